import { expect, it } from 'vitest';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployOf, MiB, onMesh, replicasOn, seeds } from '../../framework/agent-scenario.ts';
import { intBetween, makeRng, type Rng, sample } from '../../framework/rng.ts';
import { cutPower } from '../../storage/standbys/scenario.ts';
import { asAdmin, lossOf, on } from './scenario.ts';

/** Longer than a failover, a delay of the policy, and the longest backoff of placement together. */
const SETTLE_MS = 130_000;
const zones = ['a', 'b', 'c'];
const pick = <T>(rng: Rng, items: readonly T[]): T => sample(rng, items, 1)[0] ?? expect.unreachable();

/** Deploys an app with random needs. It may not fit, which leaves the mesh tight. */
async function addApp(mesh: MemoryMesh, rng: Rng, app: string, earlier: readonly string[]): Promise<boolean> {
  const chance = (share: number) => rng() < share;
  const names = mesh.hosts.map(({ name }) => name);
  const kind = pick(rng, ['plain', 'plain', 'plain', 'plain', 'volume', 'volume', 'per-replica', 'plugin', 'global']);
  const volume = { stack: 'team', volume: app };
  const spec: Partial<VersionSpec> = {
    memoryBytes: pick(rng, [32, 64, 100, 150, 200, 300, 400]) * MiB,
    ...(chance(0.25) && { cpuMilli: pick(rng, [1_000, 3_000, 5_000]) }),
    ...(chance(0.2) && { ports: [{ container: 80, host: pick(rng, [8080, 8081]) }] }),
    ...(chance(0.15) && { maxPerHost: 1 }),
    ...(chance(0.15) && on(...sample(rng, names, intBetween(rng, 1, 2)))),
    ...(chance(0.1) && { constraints: [{ label: 'zone', op: '==', values: [pick(rng, zones)] }] }),
    ...(chance(0.1) && { image: 'local:1' }),
    ...(earlier.length > 0 &&
      chance(0.25) && {
        affinity: [{ app: pick(rng, earlier), rule: pick(rng, ['with', 'apart'] as const), required: true }],
      }),
    ...(kind !== 'plain' &&
      kind !== 'global' && {
        volumes: [{ name: app, target: '/data', ...(kind === 'per-replica' && { sharing: kind }) }],
      }),
  };
  if (kind === 'plugin') {
    const plugin = mesh.host(1).platform.volumes.encryptPlugin('team', app, { driver: 'san', options: {} });
    await mesh.run(1, { kind: 'volume.create', ...volume, plugin, failover: chance(0.6) });
  }
  const { replicas, ...deploy } = deployOf(
    app,
    kind === 'volume' || kind === 'plugin' ? 1 : pick(rng, [1, 1, 2, 3]),
    spec,
  );
  const command = kind === 'global' ? { ...deploy, mode: 'global' as const } : { ...deploy, replicas: replicas ?? 1 };
  if ((await mesh.finished(1, await begin(mesh, 1, command), 120_000)).state !== 'succeeded') return false;
  if (chance(0.25)) {
    const onHostLoss = {
      replace: pick(rng, ['never', 'majority', 'always'] as const),
      afterMs: pick(rng, [0, 20_000]),
    };
    await mesh.run(1, { kind: 'app.put', stack: 'team', app, onHostLoss });
  }
  const autoFailover = mesh.hosts.length >= 3 && chance(0.8);
  if ((kind === 'volume' || kind === 'per-replica') && chance(0.7))
    await mesh.run(1, {
      kind: 'volume.update',
      ...volume,
      standbyIntervalMs: 30_000,
      autoFailover,
      failoverDelayMs: 30_000,
    });
  return true;
}

async function fillRandomly(mesh: MemoryMesh, rng: Rng): Promise<string[]> {
  for (const { id: hostId, engine, machine } of mesh.hosts) {
    await mesh.run(1, { kind: 'host.set', hostId, labels: { zone: pick(rng, zones) } });
    if (rng() < 0.6) await mesh.settle(engine.importImage('local:1', new Uint8Array(), asAdmin.signal));
    if (rng() < 0.8) engine.plugins.set('san', { state: 'ready' });
    if (rng() < 0.15) machine.taken.add('tcp/8080');
  }
  await mesh.run(1, { kind: 'volume-plugin.put', name: 'san' });
  await mesh.advance(1_000);
  const apps: string[] = [];
  for (let index = 0, count = mesh.hosts.length * intBetween(rng, 2, 4); index < count; index++)
    if (await addApp(mesh, rng, `app${index}`, apps)) apps.push(`app${index}`);
  // Hosts list their images every 30 s.
  await mesh.advance(30_000);
  if (rng() < 0.2) await mesh.run(1, { kind: 'host.set', hostId: pick(rng, mesh.hosts).id, cordoned: true });
  await mesh.advance(2_000);
  return apps;
}

/** Fills about two thirds of the memory with single replicas, so that those of a lost host compete for the rest. */
async function fillTightly(mesh: MemoryMesh, rng: Rng): Promise<string[]> {
  const apps = Array.from({ length: 3 * mesh.hosts.length }, (_, index) => `app${index}`);
  for (const app of apps)
    await mesh.finished(1, await begin(mesh, 1, deployOf(app, 1, { memoryBytes: intBetween(rng, 150, 330) * MiB })));
  await mesh.advance(2_000);
  return apps;
}

const compare = (fill: typeof fillRandomly) => (seed: number) => {
  const rng = makeRng(seed);
  return onMesh({ hosts: pick(rng, [2, 3, 3, 3, 4, 4, 5]), seed, latencyMs: 2 }, async (mesh) => {
    const apps = await fill(mesh, rng);
    const victim = pick(rng, mesh.host(1).platform.hosts());
    const { hosts, findings } = await lossOf(mesh, rng() < 0.25 ? { zone: victim.zone } : { host: victim.name });
    const before = new Map(apps.map((app) => [app, replicasOn(mesh, app).length]));

    for (const host of mesh.hosts.filter(({ name }) => hosts.includes(name))) cutPower(mesh, host);
    const countOf = (app: string) => replicasOn(mesh, app, mesh.running).length;
    const downMs = new Map<string, number>();
    for (let ms = 0; ms < SETTLE_MS; ms += 1_000) {
      for (const app of apps) if (before.get(app) && countOf(app) === 0) downMs.set(app, ms);
      await mesh.advance(1_000);
    }

    for (const app of apps) {
      const own = findings.filter(({ subject, kind }) => subject === `team/${app}` && kind !== 'volume');
      const context = `${app} without ${hosts}: ${own.map(({ detail }) => detail).join('; ')}`;
      const stop = own.find(({ kind }) => kind === 'app-stops');
      expect(downMs.has(app), `stops: ${context}`).toBe(stop !== undefined);
      if (stop?.until === 'host-returns') expect(countOf(app), `stays down: ${context}`).toBe(0);
      if (stop?.estimatedMs) expect(downMs.get(app), `is back: ${context}`).toBeLessThan(stop.estimatedMs + 10_000);
      const isGlobal = mesh.running[0]?.platform.app('team', app)?.item.mode === 'global';
      if (isGlobal || (stop !== undefined && stop.estimatedMs === undefined)) continue;
      const missing = (until: string) =>
        own.reduce((sum, each) => sum + (each.until === until ? (each.replicas ?? 0) : 0), 0);
      const most = (before.get(app) ?? 0) - missing('host-returns');
      expect(countOf(app), `all fit: ${context}`).toBeGreaterThanOrEqual(most - missing('uncertain'));
      expect(countOf(app), `do not fit: ${context}`).toBeLessThanOrEqual(most);
    }
  });
};

it.each(seeds(75).flatMap((seed) => [seed, seed + 10_000]))(
  'predicts which apps stop and which replicas fit when hosts really lose power (seed %i)',
  compare(fillRandomly),
);

it('does not say that a global app stays down if it follows another app', { tags: 'long' }, () =>
  compare(fillRandomly)(7),
);

it.each([12, 22])('says that an app stops for as long as the app that it follows (seed %i)', compare(fillRandomly));

it('says that a global app stops if its only replica is on a cordoned host', () => compare(fillRandomly)(16));

it.each(seeds(50))('never wrongly says that competing replicas fit (seed %i)', compare(fillTightly));
