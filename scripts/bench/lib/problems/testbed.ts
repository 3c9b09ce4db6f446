import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import type { GitStack } from '../../../../protocol/schemas/stacks/git-stack.ts';
import { ended, succeeded } from '../../../../test/framework/deploys.ts';
import { Forge } from '../../../../test/framework/forge.ts';
import { exposeOnHost } from '../../../../test/framework/port-forward.ts';
import { pushBaseImage } from '../../../../test/framework/real-builds.ts';
import { RealCluster } from '../../../../test/framework/real-cluster.ts';
import { waitFor } from '../../../../test/framework/wait.ts';
import { waitUntilAllAlive } from '../agent-process.ts';

/** An incident that the webhook has received. */
interface Received {
  readonly id: string;
  readonly kind: string;
  readonly stack?: string;
  readonly hostId?: string;
  readonly atMs: number;
}

export type Services = Readonly<Record<string, object>>;
export type Testbed = Awaited<ReturnType<typeof startTestbed>>;

const SETUP_MS = 240_000;

/** The page first runs `/tmp/fault`, and has status 500 if that fails. The server exits while `/data/crash` exists. */
const SERVER = `touch /tmp/fault
echo '#!/bin/sh
if sh /tmp/fault && eval "$QUERY"; then echo "Status: 200 OK"; else echo "Status: 500 Failed"; fi; echo' > /www/cgi-bin/page
chmod +x /www/cgi-bin/page; httpd -p "\${PORT:-80}" -h /www; eval "$AFTER_START"
until [ -e /data/crash ]; do sleep 1; done; echo 'cannot open the queue' >&2; exit 3`;

/** Returns a Compose file with a routed service `web`, changed or extended by `services`, that runs on one host. */
export function composeFile(stack: string, services: Services = {}, hostName = 'h1'): Record<string, string> {
  const common = {
    image: 'bench/base:1',
    init: true,
    restart: 'always',
    mem_limit: '32m',
    deploy: { placement: { constraints: [`node.hostname == ${hostName}`] } },
  };
  const web = { command: ['sh', '-c', SERVER], 'x-shoal': { routes: [`${stack}.test:80`] }, ...services.web };
  const all = Object.entries({ ...services, web }).map(([name, keys]) => [name, { ...common, ...keys }]);
  const text = JSON.stringify({ services: Object.fromEntries(all), volumes: { data: {} } });
  return { 'compose.yaml': text.replaceAll('$', () => '$$') };
}

/** Starts three hosts with a webhook channel and a git server. Both are reached through h1, which is never broken. */
export async function startTestbed(cleanup: AsyncDisposableStack) {
  const received: Received[] = [];
  const webhook = createServer(async (request, response) => {
    const { incidents } = (await json(request)) as { incidents: Received[] };
    received.push(...incidents.map((incident) => ({ ...incident, atMs: performance.now() })));
    response.end();
  });
  await once(cleanup.use(webhook).listen(0, '127.0.0.1'), 'listening');
  const forge = cleanup.use(await Forge.start());
  const cluster = cleanup.adopt(await RealCluster.up({ purpose: 'p', hosts: 3, memory: '4g' }), (up) => up.down());
  const [one, three] = [cluster.host(1), cluster.host(3)];
  const expose = async (port: number, localPort: number) =>
    cleanup.adopt(await exposeOnHost(cluster, one, port, localPort), (open) => open.close()).baseUrl;
  const forgeUrl = await expose(3_000, forge.port);
  const webhookUrl = await expose(3_001, (webhook.address() as AddressInfo).port);

  // The hosts share this machine's disk, so h3 gets one that can be filled. An agent finds its disks when it starts.
  const smallDisk = `${(await three.docker.info()).DockerRootDir}/volumes`;
  await three.stop('agent');
  await three.exec('mount', '-t', 'tmpfs', '-o', 'size=20m', 'tmpfs', smallDisk);
  await three.start('agent');
  await waitUntilAllAlive(cluster.hosts);
  await pushBaseImage(one, 'bench/base');
  await one.exec('sh', '-c', `echo ${webhookUrl} | shoal notify set ops --format json --url-file -`);

  async function call<T>(method: string, path: string, body?: object): Promise<T> {
    const options = { body, timeoutMs: SETUP_MS, headers: { 'idempotency-key': randomUUID() } };
    // On a busy machine, a second member may not confirm a change in time.
    const response = await waitFor(`${method} ${path}`, async () => {
      const attempt = await one.api<T>(method, path, options);
      return attempt.status !== 503 && attempt;
    });
    if (response.status >= 400) throw new Error(`${method} ${path}: ${JSON.stringify(response.body)}`);
    return response.body;
  }
  const startDeploy = (stack: string, files: Record<string, string>) =>
    call<Parameters<typeof ended>[1]>('PUT', `/v1/stacks/${stack}`, { compose: { files } });

  async function deploy(stack: string, files: Record<string, string>): Promise<void> {
    succeeded(await ended(one, await startDeploy(stack, files), SETUP_MS));
  }

  async function deployFromGit(stack: string, files: Record<string, string>): Promise<void> {
    const path = `/v1/stacks/${stack}/git`;
    const buildLimits = { memoryBytes: 2 ** 28, diskBytes: 2 ** 30 };
    forge.repository(stack).commit(files);
    await call('PUT', path, { url: `${forgeUrl}/${stack}.git`, pollIntervalMs: 10_000, buildLimits });
    const finished = async () => {
      const { push } = await call<GitStack>('GET', path);
      return push?.finishedAt !== undefined && push;
    };
    const { state, detail } = await waitFor(`the first push of ${stack}`, finished, SETUP_MS);
    if (state !== 'succeeded') throw new Error(`the first push of ${stack} failed: ${detail}`);
  }

  /** Runs a script in a container on h1, without the agent's knowledge. */
  async function runIn(stack: string, app: string, script: string): Promise<void> {
    const label = [`shoal.stack=${stack}`, `shoal.app=${app}`];
    const [container] = await one.docker.listContainers({ filters: { label } });
    if (container === undefined) throw new Error(`${stack}/${app} has no container`);
    await one.exec('docker', 'exec', container.Id, 'sh', '-c', script);
  }

  return { cluster, forge, received, smallDisk, call, startDeploy, deploy, deployFromGit, runIn };
}
