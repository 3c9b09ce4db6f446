import { expect, it, vi } from 'vitest';
import { amountOf } from '../../../../agent/cli/view/operation-text.ts';
import { pause } from '../../../../agent/foundation/lib/pause.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onMesh, settledAt } from '../../framework/agent-scenario.ts';
import { data, insertRows, onData, onlyReplica, otherThan, stageOf, three } from './scenario.ts';

const OUTAGE_MS = 60_000;
const spec = { volumes: [data], command: ['sh', '-c', 'trap "" TERM; sleep 999999'], stopGraceMs: 500 };
const stages = ['requested', 'copying', 'stopping', 'stopped', 'starting', 'switched'];

/** Runs a database on a host that is not the steward of its volume. */
async function database(mesh: MemoryMesh) {
  const steward = mesh.host(mesh.stewardOf('volumes/team/'));
  const source = otherThan(mesh, steward);
  await deployed(mesh, 1, { kind: 'volume.create', ...onData, hostId: source.id });
  await deployed(mesh, 1, deployOf('db', 1, spec));
  const checkRows = insertRows(mesh);
  await mesh.advance(500);
  return { steward, source, target: otherThan(mesh, steward, source), checkRows };
}

function cutOff(mesh: MemoryMesh, { number }: MemoryHost): void {
  const others = mesh.hosts.map((host) => host.number).filter((other) => other !== number);
  mesh.partition([number], others);
}

async function cutOffBriefly(mesh: MemoryMesh, host: MemoryHost): Promise<void> {
  cutOff(mesh, host);
  await mesh.advance(OUTAGE_MS);
  mesh.heal();
}

async function reach(mesh: MemoryMesh, host: MemoryHost, id: () => string, stage: string): Promise<void> {
  for (let step = 0; stage !== 'requested' && stageOf(host, id()) !== stage; step++) {
    if (step === 5_000) throw new Error(`the move never reached the stage ${stage}`);
    await mesh.advance(2);
  }
}

async function expectSuccess(mesh: MemoryMesh, id: string): Promise<void> {
  const { state, problem } = await mesh.finished(1, id, 180_000);
  expect([state, problem?.detail]).toEqual(['succeeded', undefined]);
  await settledAt(mesh, 'db', 1);
  await mesh.advance(100);
}

const sides = ['source', 'target', 'steward'] as const;

it.each(sides.flatMap((side) => stages.map((stage) => [side, stage] as const)))(
  'a move succeeds if its %s is cut off for 60 s when it is %s',
  (side, stage) =>
    onMesh(three, async (mesh) => {
      const { checkRows, ...hosts } = await database(mesh);
      const id = await begin(mesh, 1, { kind: 'volume.move', ...onData, toHostId: hosts.target.id });
      await reach(mesh, hosts.source, () => id, stage);
      await cutOffBriefly(mesh, hosts[side]);
      await expectSuccess(mesh, id);
      expect(onlyReplica(mesh).host.name).toBe(hosts.target.name);
      checkRows();
    }),
);

it.each(['Docker on the target is down', 'the agent of the source restarts'])('a move succeeds if %s', (fault) =>
  onMesh(three, async (mesh) => {
    const { source, target, checkRows } = await database(mesh);
    const id = await begin(mesh, 1, { kind: 'volume.move', ...onData, toHostId: target.id });
    await reach(mesh, source, () => id, 'copying');
    if (fault.startsWith('Docker')) target.engine.crash();
    else mesh.kill(source.number);
    await mesh.advance(OUTAGE_MS);
    if (fault.startsWith('Docker')) target.engine.recover();
    else await mesh.restart(source.number);
    await expectSuccess(mesh, id);
    checkRows();
  }),
);

it.each(sides.flatMap((side) => ['requested', 'switched'].map((stage) => [side, stage] as const)))(
  'a drain succeeds if the %s of its move is cut off for 60 s when that is %s',
  (side, stage) =>
    onMesh(three, async (mesh) => {
      const { source, steward, target, checkRows } = await database(mesh);
      const drain = { kind: 'host.drain', hostId: source.id, moveVolumes: true, deadlineMs: 600_000 } as const;
      const id = await begin(mesh, 1, { ...drain, moves: [] });
      const move = () => source.platform.operations().find(({ kind }) => kind === 'volume-move')?.id ?? '';
      await reach(mesh, source, move, stage);
      await cutOffBriefly(mesh, { source, steward, target }[side]);
      await expectSuccess(mesh, id);
      checkRows();
    }),
);

it('a drain waits 60 s for the only host on which its app may run', () =>
  onMesh(three, async (mesh) => {
    const { source, steward, target } = await database(mesh);
    await mesh.run(1, { kind: 'host.set', hostId: steward.id, cordoned: true });
    cutOff(mesh, target);
    const drain = { kind: 'host.drain', hostId: source.id, moveVolumes: true, deadlineMs: 600_000 } as const;
    const id = await begin(mesh, source.number, { ...drain, moves: [] });
    await cutOffBriefly(mesh, target);
    await expectSuccess(mesh, id);
  }));

it('a rollout that waits for a host says why the others have refused', () =>
  onMesh(three, async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 1));
    const source = mesh.host(mesh.stewardOf('apps/team/web'));
    for (const { machine } of mesh.hosts) machine.diskFreeBytes = 1_000;
    await mesh.advance(60_000);
    cutOff(mesh, otherThan(mesh, source));
    const id = await begin(mesh, source.number, deployOf('web', 1, { image: 'other:2' }));
    await mesh.advance(40_000);
    expect(source.platform.operation(id)?.waiting?.detail).toMatch(/h\d: Docker's disk/);
  }));

it.each(['host', 'steward'].flatMap((side) => [0, 300].map((afterMs) => [side, afterMs] as const)))(
  'a deploy succeeds if its %s is cut off for 60 s after %i ms',
  (side, afterMs) =>
    onMesh(three, async (mesh) => {
      const steward = mesh.host(mesh.stewardOf('apps/team/db'));
      const host = otherThan(mesh, steward);
      await deployed(mesh, 1, { kind: 'volume.create', ...onData, hostId: host.id });
      await deployed(mesh, 1, deployOf('db', 1, spec));
      const id = await begin(mesh, 1, deployOf('db', 1, { ...spec, stopGraceMs: 600 }));
      await mesh.advance(afterMs);
      await cutOffBriefly(mesh, side === 'host' ? host : steward);
      await expectSuccess(mesh, id);
    }),
);

it('a first deploy waits for the host of its volume, and says until when', () =>
  onMesh(three, async (mesh) => {
    const steward = mesh.host(mesh.stewardOf('apps/team/db'));
    const host = otherThan(mesh, steward);
    await deployed(mesh, 1, { kind: 'volume.create', ...onData, hostId: host.id });
    cutOff(mesh, host);
    await mesh.advance(10_000);
    const id = await begin(mesh, steward.number, deployOf('db', 1, spec));
    await mesh.advance(45_000);
    const { waiting } = steward.platform.operation(id) ?? {};
    expect(waiting).toMatchObject({ detail: expect.stringContaining('auction'), until: expect.any(String) });
    mesh.heal();
    await expectSuccess(mesh, id);
  }));

it('a move names a source that stays away, while it waits and when it fails', () =>
  onMesh(three, async (mesh) => {
    const { source, steward, target } = await database(mesh);
    const id = await begin(mesh, steward.number, { kind: 'volume.move', ...onData, toHostId: target.id });
    mesh.kill(source.number);
    await mesh.advance(30_000);
    const { waiting } = steward.platform.operation(id) ?? {};
    expect(waiting).toMatchObject({ silentHosts: [source.name], until: expect.any(String) });
    const { state, problem } = await mesh.finished(steward.number, id, 120_000);
    expect([state, problem?.detail]).toEqual(['failed', expect.stringContaining(source.name)]);
  }));

/** Starts a move, and waits until its first pass has arrived. */
async function halfMoved(mesh: MemoryMesh) {
  const hosts = await database(mesh);
  const { source, steward, target } = hosts;
  onlyReplica(mesh).files.set('large', 'x'.repeat(10_000));
  source.volumeFiles.passMs = 12_000;
  const id = await begin(mesh, steward.number, { kind: 'volume.move', ...onData, toHostId: target.id });
  const arrived = () => [...target.engine.volumes.values()].find(({ files }) => files.has('large'));
  await mesh.until('the first pass', () => arrived() !== undefined, 30_000);
  source.volumeFiles.passMs = 500;
  return { ...hosts, id, files: arrived()?.files };
}

it.each(['source', 'target'].flatMap((side) => ['restarts', 'is cut off'].map((fault) => [side, fault] as const)))(
  'a move continues with what has arrived if its %s %s',
  (side, fault) =>
    onMesh(three, async (mesh) => {
      const { source, target, id, files, checkRows } = await halfMoved(mesh);
      const host = side === 'source' ? source : target;
      if (fault === 'restarts') {
        mesh.kill(host.number);
        await mesh.restart(host.number);
      } else await cutOffBriefly(mesh, host);
      await expectSuccess(mesh, id);
      expect(onlyReplica(mesh).files).toBe(files);
      expect(target.engine.volumes.size).toBe(1);
      checkRows();
    }),
);

it('a move that is cancelled during an outage discards what has arrived', () =>
  onMesh(three, async (mesh) => {
    const { steward, target, id } = await halfMoved(mesh);
    cutOff(mesh, target);
    await mesh.advance(30_000);
    await mesh.cancel(steward.number, id);
    expect((await mesh.finished(steward.number, id, 60_000)).state).not.toBe('succeeded');
    mesh.heal();
    await mesh.until('no copy on the target', () => target.engine.volumes.size === 0, 60_000);
  }));

it('a move shows its rate and the time left, but only while it copies', () =>
  onMesh(three, async (mesh) => {
    const { source, steward, target } = await database(mesh);
    vi.spyOn(source.volumeFiles, 'measure').mockResolvedValue({ sizeBytes: 100_000, isEmpty: false });
    vi.spyOn(source.volumeFiles, 'send').mockImplementationOnce(async (_volume, { onProgress }, signal) => {
      for (let bytes = 100; bytes <= 30_000 && (await pause(mesh.clock, 100, signal)); bytes += 100) onProgress(bytes);
    });
    const id = await begin(mesh, steward.number, { kind: 'volume.move', ...onData, toHostId: target.id });
    const step = () => steward.platform.operation(id)?.steps.find(({ name }) => name.startsWith('copy-live'));
    await mesh.advance(25_000);
    expect(amountOf(step() ?? expect.unreachable())).toMatch(/MB, (9\d\d|10\d\d) B\/s, 1m[12]\ds left$/);
    await expectSuccess(mesh, id);
    expect(step()).not.toHaveProperty('bytesPerS');
  }));

it('a move keeps a setting that was changed before on the other side of a partition', () =>
  onMesh(three, async (mesh) => {
    const { steward, source, target } = await database(mesh);
    cutOff(mesh, steward);
    await mesh.advance(OUTAGE_MS);
    await mesh.run(steward.number, { kind: 'volume.update', ...onData, backupMode: 'stop' });
    await deployed(mesh, source.number, { kind: 'volume.move', ...onData, toHostId: target.id });
    mesh.heal();
    await mesh.advance(OUTAGE_MS);
    for (const { platform } of mesh.hosts)
      expect(platform.volumes.list('team')).toMatchObject([{ hostId: target.id, backupMode: 'stop' }]);
  }));
