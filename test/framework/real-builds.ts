import { createHmac, randomUUID } from 'node:crypto';
import { text } from 'node:stream/consumers';
import type { Build, BuildLog } from '../../protocol/schemas/stacks/build.ts';
import type { BuildDefinitionSpec } from '../../protocol/schemas/stacks/build-definition.ts';
import type { BuildWebhook } from '../../protocol/schemas/stacks/build-trigger.ts';
import { itemsOf, shownByAll } from './deploys.ts';
import type { RealCluster } from './real-cluster.ts';
import type { RealHost } from './real-host.ts';
import { waitFor } from './wait.ts';

/** Saves a definition named like `team/web`, and returns its new webhook once every host knows it. */
export async function defineBuild(
  cluster: RealCluster,
  name: string,
  spec: BuildDefinitionSpec,
): Promise<BuildWebhook> {
  const path = `/v1/stacks/${name.replace('/', '/build-definitions/')}`;
  const saved = await cluster.host(1).api('PUT', path, { body: spec });
  if (saved.status >= 400) throw new Error(`not saved: ${JSON.stringify(saved.body)}`);
  const [stack, definition] = name.split('/');
  const change = { body: { definition, isEnabled: true } };
  const { body } = await cluster.host(1).api<BuildWebhook>('PUT', `/v1/stacks/${stack}/git/webhook`, change);
  await shownByAll<{ webhook: BuildWebhook }>(cluster.hosts, path, (response) => response.body.webhook.isEnabled);
  return body;
}

/** Reports a push to `main`, as GitHub does. */
export function deliverPush(host: RealHost, { path, secret = '' }: BuildWebhook, id: string = randomUUID()) {
  const body = '{ "ref": "refs/heads/main" }\n';
  const signature = `sha256=${createHmac('sha256', secret).update(body).digest('hex')}`;
  return host.api('POST', path, {
    token: '',
    body,
    headers: { 'x-github-delivery': id, 'x-hub-signature-256': signature },
  });
}

/** Returns the build of a commit, if it exists yet. */
export const buildOf = async (host: RealHost, commit: string): Promise<Build | undefined> =>
  (await itemsOf<Build>(host, '/v1/builds')).find(({ source }) => source.type === 'git' && source.commit === commit);

/** Returns the first part of a build's log. */
export const logOf = async (host: RealHost, { stack, id }: Build): Promise<string> =>
  (await host.api<BuildLog>('GET', `/v1/stacks/${stack}/builds/${id}/log`)).body.text;

/** Waits until the build of a commit and its deploy have ended, whether they succeed or fail. */
export function buildEnded(host: RealHost, commit: string): Promise<Build> {
  const poll = async () => {
    const build = await buildOf(host, commit);
    return build?.finishedAt !== undefined && !['pending', 'deploying'].includes(build.deploy?.state ?? '') && build;
  };
  return waitFor(`the build of ${commit} to end`, poll, 120_000);
}

/** Pushes the test image to the mesh as `NAME:1`, for use as a base image. */
export async function pushBaseImage(host: RealHost, name: string): Promise<void> {
  const repo = `127.0.0.1:5000/${name}`;
  await host.docker.getImage('shoal-test:1').tag({ repo, tag: '1' });
  const output = await text(await host.docker.getImage(`${repo}:1`).push(await host.registryAuth()));
  if (output.includes('"error"')) throw new Error(`not pushed: ${output}`);
}
