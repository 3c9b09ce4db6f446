import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { activeFeatureRecords, restartRecords } from '../../../../agent/foundation/hosts/records.ts';
import {
  type ReleaseManifest,
  releaseLimits,
  type UpgradeRequest,
} from '../../../../protocol/schemas/fleet/release.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { releaseSigner } from '../../../framework/release-signer.ts';
import { begin, deployed, deployOf, onMesh, settledAt } from '../../framework/agent-scenario.ts';
import { atEveryStep } from '../../framework/every-step.ts';
import { kindsOn, notifiedKinds } from '../../health/notifications/alert-scenario.ts';

const OLD: ReleaseManifest = { id: '1-a', version: '1', platform: 'linux-x64', features: ['one'] };
const NEW = { ...OLD, id: '2-b', version: '2' };

function upload(mesh: MemoryMesh, manifest: ReleaseManifest, sha256?: string) {
  const bytes = Buffer.from(JSON.stringify(manifest));
  const context = { actor: { id: 'admin', role: 'admin' as const }, signal: new AbortController().signal };
  async function* content() {
    yield bytes;
  }
  return mesh.settle(
    mesh.host(1).platform.releases.add(sha256 ?? createHash('sha256').update(bytes).digest('hex'), content(), context),
  );
}

const onInstalledMesh = (hosts: number, play: (mesh: MemoryMesh) => Promise<void>) =>
  onMesh({ hosts, latencyMs: 2 }, async (mesh) => {
    for (const { installation } of mesh.hosts) installation.release = OLD;
    await deployed(mesh, 1, deployOf('web', hosts));
    await upload(mesh, NEW);
    await play(mesh);
  });

const start = async (mesh: MemoryMesh, request: Partial<UpgradeRequest> = {}) =>
  begin(mesh, 1, await mesh.settle(mesh.host(1).platform.planMeshUpgrade({ release: NEW.id, ...request })));

function latest(mesh: MemoryMesh) {
  const listed = mesh
    .host(1)
    .platform.operations()
    .findLast((operation) => operation.kind === 'mesh-upgrade');
  const upgrade = listed && mesh.host(1).platform.operation(listed.id);
  if (upgrade?.kind !== 'mesh-upgrade') throw new Error('there is no upgrade');
  return upgrade;
}

const steps = (mesh: MemoryMesh) =>
  latest(mesh)
    .steps.flatMap(({ depth, name, state }) => (depth === 0 ? `${name.split(' ')[1]} ${state}` : []))
    .join(', ');
const control = (mesh: MemoryMesh, action: 'pause' | 'resume') =>
  mesh.run(1, { kind: 'mesh-upgrade.control', operationId: latest(mesh).id, action });
const containers = (mesh: MemoryMesh) => structuredClone(mesh.hosts.flatMap(({ engine }) => engine.containers));
const switching = (mesh: MemoryMesh) =>
  mesh.hosts.filter(({ installation }) => installation.request).map(({ number }) => number);
const requested = (mesh: MemoryMesh) => mesh.until('a switch is requested', () => switching(mesh).length > 0);

/** Acts as bin/shoal-upgrade, with an agent that is down for long enough to be declared dead. */
async function switchHost(mesh: MemoryMesh, number: number, failure?: string): Promise<void> {
  const { installation } = mesh.host(number);
  await requested(mesh);
  const before = containers(mesh);
  await mesh.stopAgent(number);
  await mesh.advance(60_000);
  expect(switching(mesh)).toEqual([number]);
  if (failure === undefined) installation.release = installation.staged;
  else installation.failures.set(installation.request?.attempt ?? '', failure);
  await mesh.restart(number);
  if (failure === undefined) await mesh.until('the agent is healthy', () => installation.isConfirmed);
  installation.request = undefined;
  await mesh.advance(10_000);
  expect(containers(mesh)).toEqual(before);
}

it.each([1, 2, 3])('upgrades %i hosts in turn, including the steward, and replaces no container', (count) =>
  onInstalledMesh(count, async (mesh) => {
    const notified = await notifiedKinds(mesh);
    const id = await start(mesh);
    for (let turn = 1; turn <= count; turn++) await switchHost(mesh, (turn % count) + 1);
    expect(await mesh.finished(1, id)).toMatchObject({ state: 'succeeded', done: count });
    expect([...notified]).toEqual([]);
    for (const { installation } of mesh.hosts) expect(installation.release).toEqual(NEW);
  }),
);

it('pauses after a rollback, and lets a restart finish before a pause or a cancellation', () =>
  onInstalledMesh(3, async (mesh) => {
    await start(mesh);
    await switchHost(mesh, 2, 'It crashed');
    expect(steps(mesh)).toBe('h2 waiting, h3 pending, h1 pending');
    expect(latest(mesh).paused?.detail).toContain('h2 failed: It crashed');
    expect(kindsOn(mesh)).toEqual(['maintenance.stuck']);
    await expect(start(mesh)).rejects.toMatchObject({ code: 'in-progress' });

    await control(mesh, 'resume');
    await requested(mesh);
    await control(mesh, 'pause');
    await switchHost(mesh, 2);
    expect(steps(mesh)).toBe('h2 done, h3 running, h1 pending');
    expect(kindsOn(mesh)).toEqual([]);

    await control(mesh, 'resume');
    await requested(mesh);
    await mesh.cancel(1, latest(mesh).id);
    await switchHost(mesh, 3);
    expect([latest(mesh).state, steps(mesh)]).toEqual(['cancelled', 'h2 done, h3 done, h1 skipped']);
  }));

it('replaces the containers of a host that never returns, and continues once it is evicted', () =>
  onInstalledMesh(3, async (mesh) => {
    await start(mesh);
    await requested(mesh);
    mesh.kill(2);
    await mesh.until('the pause', () => latest(mesh).paused !== undefined, releaseLimits.restartMs + 30_000);
    await settledAt(mesh, 'web', 3, mesh.running);
    await control(mesh, 'resume');
    await mesh.advance(65_000);
    expect(latest(mesh).paused?.detail).toContain('does not respond');
    await mesh.run(1, { kind: 'member.evict', hostId: mesh.host(2).id, reason: 'test' });
    await control(mesh, 'resume');
    await mesh.until('the next host', () => steps(mesh) === 'h2 skipped, h3 running, h1 pending');
  }));

it('upgrades the only member that is left', () =>
  onInstalledMesh(3, async (mesh) => {
    for (const number of [2, 3]) mesh.kill(number);
    await mesh.advance(30_000);
    const id = await start(mesh, { skipOffline: true });
    await switchHost(mesh, 1);
    expect((await mesh.finished(1, id)).state).toBe('succeeded');
  }));

it.each([1, 2, 3])('stays paused, and needs one resume, if h%i restarts during the pause', (number) =>
  onInstalledMesh(3, async (mesh) => {
    await start(mesh);
    await switchHost(mesh, 2, 'It crashed');
    await mesh.stopAgent(number);
    await mesh.restart(number);
    await mesh.advance(15_000);
    expect(switching(mesh)).toEqual([]);
    await control(mesh, 'resume');
    await requested(mesh);
  }),
);

atEveryStep('mesh-upgrade', {
  run: (play) =>
    onInstalledMesh(2, async (mesh) => {
      let switchCount = 0;
      // The switch takes no time, because the faults of this test restart agents already.
      mesh.clock.every(500, () => {
        expect(switching(mesh).length).toBeLessThan(2);
        for (const { installation } of mesh.hosts.filter((host) => host.installation.request)) {
          Object.assign(installation, { release: installation.staged, request: undefined });
          switchCount += 1;
        }
      });
      await play(mesh, async () => {
        switchCount = 0;
        for (const { installation } of mesh.hosts) installation.release = OLD;
        return {
          start: () => start(mesh),
          check({ state }) {
            const upgraded = mesh.hosts.filter(({ installation }) => installation.release?.id === NEW.id);
            expect(state).toBe(upgraded.length === 2 ? 'succeeded' : 'cancelled');
            expect(switchCount).toBe(upgraded.length);
            expect(mesh.host(1).services.catalog.list(restartRecords.prefix())).toEqual([]);
          },
        };
      });
    }),
});

it('refuses an upgrade that cannot succeed on every host', () =>
  onInstalledMesh(3, async (mesh) => {
    const { installation } = mesh.host(2);
    await expect(upload(mesh, OLD, '0'.repeat(64))).rejects.toThrow('does not match its checksum');
    await expect(start(mesh, { release: OLD.id })).rejects.toThrow('was not found');
    installation.release = undefined;
    await expect(start(mesh)).rejects.toThrow('cannot upgrade themselves: h2');
    installation.release = { ...OLD, platform: 'linux-arm64', features: ['one', 'two'] };
    await expect(start(mesh, { force: true })).rejects.toThrow('no archive for linux-arm64');
    await upload(mesh, { ...NEW, platform: 'linux-arm64' });
    await expect(start(mesh)).rejects.toThrow('that h2 has: two');
    mesh.kill(3);
    await mesh.advance(30_000);
    await expect(start(mesh, { force: true })).rejects.toThrow('do not respond: h3');
    await start(mesh, { force: true, skipOffline: true });
    await requested(mesh);
    expect(steps(mesh)).toBe('h2 running, h3 pending, h1 pending');
    expect(latest(mesh).input).toMatchObject({ members: [{}, { name: 'h3', skip: 'offline' }, {}] });
    expect(installation.staged?.platform).toBe('linux-arm64');
  }));

const [publisher, stranger] = [releaseSigner('publisher'), releaseSigner('stranger')];
const FORGED = { ...NEW, features: ['one', 'backdoor'] };
const sumsOf = (manifest: ReleaseManifest) =>
  `${createHash('sha256').update(JSON.stringify(manifest)).digest('hex')}  shoal.tar.gz\n`;
const pin = (mesh: MemoryMesh, publicKey: string) => mesh.run(1, { kind: 'release-key.put', publicKey });
const verify = async (mesh: MemoryMesh, manifest: ReleaseManifest, signature = publisher.sign(sumsOf(NEW))) =>
  mesh.run(1, mesh.host(1).platform.releases.verify({ checksums: sumsOf(manifest), signature }));

it('refuses an unsigned, foreign or tampered release until an admin confirms it', () =>
  onInstalledMesh(2, async (mesh) => {
    await pin(mesh, publisher.publicKey);
    await verify(mesh, NEW);
    await upload(mesh, FORGED);
    await expect(verify(mesh, NEW)).rejects.toThrow('lists no uploaded archive');
    await expect(verify(mesh, FORGED)).rejects.toThrow('tampered');
    await expect(verify(mesh, FORGED, stranger.sign(sumsOf(FORGED)))).rejects.toThrow('another key');
    await expect(start(mesh, { force: true })).rejects.toThrow('not signed with the pinned key');
    await start(mesh, { allowUnverified: true });
    await requested(mesh);
    expect(mesh.host(2).installation.staged).toEqual(FORGED);
  }));

it('has each host check the signer, because the key and the archives can change during an upgrade', () =>
  onInstalledMesh(2, async (mesh) => {
    await pin(mesh, publisher.publicKey);
    await verify(mesh, NEW);
    await upload(mesh, NEW);
    await start(mesh);
    await requested(mesh);
    await upload(mesh, FORGED);
    await pin(mesh, stranger.publicKey);
    await switchHost(mesh, 2);
    await mesh.until('the pause', () => latest(mesh).paused !== undefined);
    expect(latest(mesh).paused?.detail).toMatch(/h1 failed: .* not signed/);
    await pin(mesh, publisher.publicKey);
    await control(mesh, 'resume');
    await requested(mesh);
    expect(mesh.host(1).installation.staged).toEqual(NEW);
  }));

it('refuses a confirmed downgrade to a release that lacks a feature in use', () =>
  onInstalledMesh(1, async (mesh) => {
    const { catalog } = mesh.host(1).services;
    const write = { key: activeFeatureRecords.key('colours'), value: { feature: 'colours' } };
    await mesh.settle(catalog.commit(catalog.draft([write])));
    await expect(start(mesh, { allowDowngrade: true })).rejects.toThrow(/lacks features.*colours/);
  }));

it('refuses a downgrade of any host until an admin confirms it', () =>
  onInstalledMesh(2, async (mesh) => {
    mesh.host(2).installation.release = { ...OLD, version: '10', features: ['one', 'unused'] };
    await expect(start(mesh, { allowUnverified: true })).rejects.toThrow('2 is older than 10, which h2 runs');
    await start(mesh, { allowDowngrade: true });
    await requested(mesh);
  }));
