import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { manifestCall } from '../../../../agent/images/registry/worker-pulls.ts';
import type { Build } from '../../../../protocol/schemas/stacks/build.ts';
import type { BuildDefinitionSpec } from '../../../../protocol/schemas/stacks/build-definition.ts';
import { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { MiB } from '../../framework/agent-scenario.ts';
import {
  asAdmin,
  descriptorOf,
  MANIFEST_TYPE,
  namedBy,
  pulling,
  push,
  pushingBlob,
  sha256,
  type TestImage,
  testImage,
} from '../../images/registry/image-scenario.ts';

const W = 2;
const url = 'https://git.test/web.git';
const base = testImage('base', 1_000);
const foreign = testImage('foreign', 1_000);
const onWorker = { allowWorkers: true } as const;
let mesh: MemoryMesh;

beforeAll(async () => {
  const registry = [`127.0.0.1:5000/team/base@${base.digest}`];
  mesh = await MemoryMesh.start({ hosts: 2, workers: [W], latencyMs: 1, memoryBytes: 2_560 * MiB, registry });
  await mesh.run(1, { kind: 'stack.put', stack: 'team' });
  await push(mesh, 1, base, 'team/base', 'v1');
  await push(mesh, 1, foreign, 'rival/app', 'v1');
  for (const secret of ['npm', 'git']) {
    const encrypted = mesh.host(1).platform.secrets.encrypt('team', secret, Buffer.from(`${secret}-marker`));
    await mesh.run(1, { kind: 'secret.set', stack: 'team', secret, encrypted });
  }
  await mesh.run(1, { kind: 'host.set', hostId: mesh.host(1).id, labels: { builds: 'off' } });
});
afterEach(() => {
  vi.restoreAllMocks();
  mesh.buildSteps = async () => {};
});
afterAll(() => mesh.stop());

async function start(change: Partial<BuildDefinitionSpec['git']>): Promise<() => Build | undefined> {
  const recipe: BuildDefinitionSpec['recipe'] = { type: 'script', baseImage: 'team/base:v1', secrets: ['npm'] };
  const git = { url, auth: { type: 'token', secret: 'git' }, pollIntervalMs: 0, ...change } as const;
  const spec = { git, recipe, repository: 'team/web' };
  await mesh.run(1, { kind: 'build-definition.put', stack: 'team', name: 'web', spec });
  const repository = mesh.git.repository(url);
  const commit = repository.commit({ version: String(repository.commits.size) });
  const ref = 'refs/heads/main';
  const { body } = await mesh.run(1, {
    kind: 'build.start',
    stack: 'team',
    definition: 'web',
    trigger: 'manual',
    ref,
    commit,
  });
  return () =>
    mesh
      .host(1)
      .platform.builds.list()
      .find(({ id }) => id === (body as Build).id);
}

async function finished(build: () => Build | undefined): Promise<Build> {
  await mesh.until('the end of the build', () => build()?.finishedAt !== undefined, 120_000);
  return build() as Build;
}

/** Makes the worker report another manifest than its builder's. */
function reportInstead({ manifest: bytes, mediaType }: TestImage): void {
  const { registry } = mesh.host(W).services;
  const put = registry.putManifest.bind(registry);
  vi.spyOn(registry, 'putManifest').mockImplementation((manifest, caller) =>
    put({ ...manifest, bytes, mediaType }, caller),
  );
}

const imageOf = (config: Uint8Array, layers: readonly Uint8Array[], rest = {}) =>
  namedBy(
    MANIFEST_TYPE,
    { config: descriptorOf(config), layers: layers.map((each) => descriptorOf(each)), ...rest },
    base,
  );

it('never runs a build that has not asked for workers', async () => {
  const build = await start({});
  await mesh.advance(5_000);
  expect(build()).toMatchObject({ state: 'queued', attempts: [] });
  await mesh.run(1, { kind: 'build.cancel', stack: 'team', definition: 'web', id: build()?.id ?? '' });
});

it('gets only its secrets and base image, and the member keeps the log and the image', async () => {
  const worker = mesh.host(W);
  const seen: unknown[] = [];
  mesh.buildSteps = async ({ onLog, secrets }) => {
    seen.push([...secrets.values()].map(String));
    await pulling(worker, 'team/base', base.digest);
    seen.push(await pulling(worker, 'rival/app', foreign.digest).catch(({ code }) => code));
    onLog('compiling\n');
  };
  const build = await finished(await start(onWorker));
  expect(build).toMatchObject({ state: 'succeeded', attempts: [{ hostName: 'h2' }] });
  expect(build.result?.baseImages).toEqual([{ image: 'team/base:v1', resolvedImage: `team/base@${base.digest}` }]);
  expect(seen).toEqual([['npm-marker'], 'forbidden']);
  await mesh.settle(pulling(mesh.host(1), 'team/web', build.result?.tag ?? ''));
  const { text } = await mesh.settle(mesh.host(1).platform.builds.log(build, undefined, asAdmin.signal));
  expect(text).toMatch(/^Building on h2\n.*compiling\nPushed team\/web:/s);
  const request = { repository: 'team/base', digest: base.digest, tickets: [] };
  const refused = mesh.settle(worker.services.calls.call(mesh.host(1).id, manifestCall, request));
  await expect(refused).rejects.toMatchObject({ code: 'forbidden' });
  await mesh.until('free memory', () => mesh.host(1).platform.host('h2')?.capacity.promisedBytes === 0);
});

it("may name the base image's layers, but not another image's", async () => {
  const config = Buffer.from('{}');
  mesh.buildSteps = () => pushingBlob(mesh.host(W), 'team/web', config);
  const results: Build[] = [];
  for (const image of [
    imageOf(config, base.layers),
    imageOf(config, foreign.layers),
    imageOf(config, [], { subject: descriptorOf(base.manifest, MANIFEST_TYPE) }),
  ]) {
    vi.restoreAllMocks();
    reportInstead(image);
    results.push(await finished(await start(onWorker)));
  }
  expect(results.map(({ state, detail }) => detail ?? state)).toEqual([
    'succeeded',
    expect.stringContaining('No host has the blob'),
    expect.stringContaining('an attachment'),
  ]);
  const { registry } = mesh.host(1).services;
  expect(await mesh.settle(registry.blobSize('team/web', sha256(foreign.layers[0] ?? config)))).toBeUndefined();
});

it('starts again after its worker restarts, and stops when it is cancelled', async () => {
  const signals: AbortSignal[] = [];
  mesh.buildSteps = ({ signal }) => new Promise(() => signals.push(signal));
  const build = await start(onWorker);
  await mesh.until('the first attempt', () => signals.length === 1);
  mesh.kill(W);
  await mesh.restart(W);
  await mesh.until('the second attempt', () => signals.length === 2, 120_000);
  await mesh.run(1, { kind: 'build.cancel', stack: 'team', definition: 'web', id: build()?.id ?? '' });
  await mesh.until('the stop', () => signals[1]?.aborted === true);
});
