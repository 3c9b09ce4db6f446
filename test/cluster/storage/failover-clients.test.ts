import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Volume } from '../../../protocol/schemas/storage/volume.ts';
import { RealCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';

const WAIT_MS = 120_000;
const COMPOSE = `
services:
  db:
    image: hang/app:1
    entrypoint: [sh, -c, 'date >>/data/starts; exec nc -ll -p 5432 -e sh -c "cat >/dev/null"']
    volumes: ["data:/data"]
    stop_grace_period: 1s
    deploy: {placement: {constraints: ["node.hostname != h1"]}}
  client:
    image: hang/app:1
    entrypoint: [sh, -c, 'while :; do nc db 5432 -e sh -c "echo query; read answer"; sleep 1; done']
    stop_grace_period: 1s
    deploy: {placement: {constraints: ["node.hostname == h1"]}}
volumes: {data: {x-shoal: {standby: 20s, autoFailover: true, failoverDelay: 30s}}}
`;

describe('clients that wait for a server whose volume fails over', { tags: 'long', timeout: 300_000 }, () => {
  let cluster: RealCluster;
  const shoal = (command: string) => cluster.host(1).exec('shoal', ...command.split(' '));
  const volume = async (via = cluster.host(1)) => (await via.api<Volume>('GET', '/v1/stacks/hang/volumes/data')).body;
  const serverOn = async (host: RealHost) =>
    (await host.docker.listContainers({ filters: { label: ['shoal.app=db'] } }))[0]?.Id;
  /** Returns the local end of the client's established connection to port 5432. */
  const connection = async () =>
    /(\S+) \S+:1538 01 /.exec(await shoal('exec hang/client/0 -- cat /proc/net/tcp /proc/net/tcp6'))?.[1];

  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'fc', hosts: 3 });
    const push = 'docker tag shoal-test:1 127.0.0.1:5000/hang/app:1 && docker push -q 127.0.0.1:5000/hang/app:1';
    const deploy = 'cd "$(mktemp -d)" && echo "$0" >compose.yaml && shoal up hang';
    await cluster.host(1).exec('sh', '-c', `${push} && ${deploy}`, COMPOSE);
    await shoal('route add hang/db tcp/5440:5432');
  }, 300_000);

  afterAll(() => cluster?.down());

  it.each([
    ['freeze', 'thaw'],
    ['cut', 'heal'],
    ['off', 'on'],
  ])('are reset after "%s", and keep their new connection after "%s"', async (fault, repair) => {
    await waitFor('a standby', async () => (await volume()).standby?.state === 'current', WAIT_MS);
    const number = (await volume()).hostName === 'h2' ? 2 : 3;
    const [source, target] = [cluster.host(number), cluster.host(5 - number)];
    const before = await waitFor('a connection', connection, WAIT_MS);
    await target.exec('bash', '-c', `exec 3<>/dev/tcp/${cluster.host(1).ip}/5440 && setsid -f cat <&3 &>/dev/null`);
    const throughRoute = () => target.exec('ss', '-Htn', 'state', 'established', 'dport = :5440');
    expect(await throughRoute()).toContain(':5440');

    await cluster.script(fault, source.name);
    // With WireGuard in the kernel, a frozen host still responds, which prevents an automatic failover.
    if (fault !== 'off') {
      for (const host of [cluster.host(1), target])
        await waitFor('the loss', async () => (await volume(host)).status === 'unreachable', WAIT_MS);
      await shoal('volume failover hang/data --yes');
    }
    const server = await waitFor('the new server', () => serverOn(target), WAIT_MS);
    await waitFor('a new connection', async () => ((await connection()) ?? before) !== before, 30_000);
    expect.soft(await throughRoute()).not.toContain(':5440');

    const after = await connection();
    await cluster.script(repair, source.name);
    await waitFor('the old server to stop', async () => (await serverOn(source)) === undefined, WAIT_MS);
    await waitFor('a new standby', async () => (await volume()).standby?.hostName === source.name, WAIT_MS);
    expect([await serverOn(target), await connection()]).toEqual([server, after]);
  });
});
