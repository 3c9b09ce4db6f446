import { describe, expect, it, vi } from 'vitest';
import { retentionRules } from '../../../../agent/daemon/modules.ts';
import { eventRecords } from '../../../../agent/foundation/events/records.ts';
import { evictionRecords, memberRecords } from '../../../../agent/foundation/hosts/records.ts';
import type { Clock } from '../../../../agent/foundation/lib/clock.ts';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { isNewRun } from '../../../../agent/foundation/mesh/core/membership/liveness.ts';
import { newCatalog } from '../../../../agent/foundation/mesh/core/records/catalog.ts';
import { draft } from '../../../../agent/foundation/mesh/core/records/draft.ts';
import type { SignedHostRecord } from '../../../../agent/foundation/mesh/core/records/host-record.ts';
import { merge } from '../../../../agent/foundation/mesh/core/records/merge.ts';
import type { CatalogRecord } from '../../../../agent/foundation/mesh/core/records/record.ts';
import { FakeIdentity } from '../../../../agent/foundation/mesh/identity-fake.ts';
import { loadMesh, storeRecords } from '../../../../agent/foundation/mesh/mesh-disk.ts';
import { type MeshListener, MeshService } from '../../../../agent/foundation/mesh/mesh-service.ts';
import { FakeStore } from '../../../../agent/foundation/mesh/store-fake.ts';
import { FakeNetwork } from '../../../../agent/foundation/mesh/transport-fake.ts';
import { stackRecords } from '../../../../agent/workloads/apps/records.ts';
import type { Digest } from '../../../../protocol/digest.ts';
import { type HostId, newId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { HostRecord, Liveness } from '../../../../protocol/schemas/foundation/host.ts';

/** A mesh service and the notifications that its listener received. */
class Node {
  readonly identity: FakeIdentity;
  readonly store = new FakeStore();
  readonly records: HostRecord[] = [];
  readonly liveness: [HostId, Liveness, Liveness | undefined][] = [];
  readonly keys: string[] = [];
  duplicateReports = 0;
  readonly #world: World;
  mesh: MeshService | undefined;
  /** While it is set, the node's timers do not run. */
  isFrozen = false;

  constructor(name: string, world: World) {
    this.identity = new FakeIdentity(name);
    this.#world = world;
  }

  async start(): Promise<MeshService> {
    const { clock, network, nodes } = this.#world;
    const transport = network.transport(this.identity.hostId);
    const disk = await loadMesh(this.store, clock, silentLog, retentionRules);
    const own: Clock = {
      nowMs: () => clock.nowMs(),
      monotonicMs: () => clock.monotonicMs(),
      random: () => clock.random(),
      after: (delayMs, callback) => clock.after(delayMs, callback),
      every: (periodMs, callback) => clock.every(periodMs, () => this.isFrozen || callback()),
    };
    const mesh = new MeshService({ transport, identity: this.identity, disk, clock: own, log: silentLog });
    this.mesh = mesh;
    const listener: MeshListener = {
      onCatalogChanged: (changed) => this.keys.push(...changed),
      onHostRecord: (record) => this.records.push(record),
      onLiveness: (...change) => this.liveness.push(change),
      onMistaken: () => {},
      onIsolated: () => {},
      onConflict: () => {},
      onDuplicateIdentity: () => {
        this.duplicateReports += 1;
      },
    };
    mesh.start(listener);
    mesh.step({ type: 'members', members: nodes.map(({ identity }) => ({ hostId: identity.hostId })) });
    await transport.start({ isMember: () => true, isJoinOpen: () => false, addressesOf: () => [] });
    return mesh;
  }
}

class World {
  readonly clock = new FakeClock();
  readonly network = new FakeNetwork(this.clock);
  readonly nodes: readonly Node[];

  constructor(count: number) {
    this.nodes = Array.from({ length: count }, (_, index) => new Node(`n${index}`, this));
  }

  node(index: number): Node {
    const node = this.nodes[index];
    if (node === undefined) throw new Error(`no node ${index}`);
    return node;
  }

  /** Cuts or heals the links between some nodes and all others. */
  change(how: 'cut' | 'heal', ...indexes: number[]): void {
    const side = indexes.map((index) => this.node(index));
    for (const a of side)
      for (const b of this.nodes) if (!side.includes(b)) this.network[how](a.identity.hostId, b.identity.hostId);
  }
}

function recordOf(hostId: HostId, name: string): HostRecord {
  const capacity = { memoryBytes: 1, reserveBytes: 0, unmanagedBytes: 0, allocatableBytes: 1, promisedBytes: 0 };
  return {
    hostId,
    name,
    addresses: [],
    agentVersion: 'test',
    protocolVersion: 1,
    zone: '',
    labels: {},
    engine: { state: 'ready', version: '1' },
    capacity: { ...capacity, heldBytes: 0, cpuMilli: 1, promisedCpuMilli: 0 },
    containers: [],
    unmanaged: [],
    images: [],
  };
}

const at = '2026-01-01T00:00:00.000Z';

function recordsOf(key: string, value: object): readonly CatalogRecord[] {
  const author = new FakeIdentity('admin').hostId;
  const drafted = draft(newCatalog(), [{ key, value: JSON.stringify(value) }], author, Date.parse(at));
  return drafted.ok ? drafted.records : [];
}

/** Creates a stack record written by this node. */
function stackOf(node: Node, clock: FakeClock): readonly CatalogRecord[] {
  const value = JSON.stringify({ name: 'team', createdAt: 'now' });
  const writes = [{ key: stackRecords.key('team'), value }];
  const drafted = draft(node.mesh?.state.catalog ?? newCatalog(), writes, node.identity.hostId, clock.nowMs());
  return drafted.ok ? drafted.records : [];
}

const publish = (node: Node, name: string) => {
  const record = recordOf(node.identity.hostId, name);
  return node.mesh?.publishHost(record, JSON.stringify(record));
};

describe('a member that returns', () => {
  const key = stackRecords.key('team');

  async function started(count: number): Promise<World> {
    const world = new World(count);
    for (const node of world.nodes) await node.start().then(() => publish(node, 'first'));
    await world.clock.advance(15_000);
    return world;
  }

  /** Returns how long each node was not caught up. Once a node has waited, it must have the last node's record. */
  async function waitsOf(world: World, meanwhile: () => unknown = () => {}): Promise<number[]> {
    const waits = world.nodes.map(() => 0);
    for (let leftMs = 12_000; leftMs > 0; leftMs -= 20) {
      await meanwhile();
      await world.clock.advance(20);
      for (const [index, { mesh }] of world.nodes.entries())
        if (!mesh?.isCaughtUp()) waits[index] = (waits[index] ?? 0) + 20;
        else if (waits[index] !== 0) expect(mesh.state.catalog.records.has(key)).toBe(true);
    }
    return waits;
  }

  const writeOnLast = (world: World) => {
    const last = world.node(world.nodes.length - 1);
    return last.mesh?.commit(stackOf(last, world.clock));
  };
  const briefly = expect.toSatisfy((ms: number) => ms > 0 && ms <= 1_500);

  it.each([
    { count: 3, side: [0], forMs: 60_000, waits: [briefly, 0, 0] },
    { count: 5, side: [0, 1], forMs: 20_000, waits: [briefly, briefly, 0, 0, 0] },
    { count: 7, side: [0], forMs: 5_000, waits: [briefly, 0, 0, 0, 0, 0, 0] },
    { count: 2, side: [0], forMs: 20_000, waits: [briefly, briefly] },
    { count: 3, side: [0], forMs: 1_000, waits: [0, 0, 0] },
  ])('waits only if it had no majority: $side of $count, for $forMs ms', async ({ count, side, forMs, waits }) => {
    const world = await started(count);
    world.change('cut', ...side);
    await world.clock.advance(forMs);
    await writeOnLast(world);
    expect(world.nodes.every(({ mesh }) => mesh?.isCaughtUp())).toBe(true);
    world.change('heal', ...side);
    expect(await waitsOf(world)).toEqual(waits);
  });

  it('does not wait for a busy mesh to rest', async () => {
    const world = await started(3);
    world.change('cut', 0);
    await world.clock.advance(20_000);
    await writeOnLast(world);
    world.change('heal', 0);
    // The writes are not broadcast, so the catalogs are never equal.
    const writeSilently = () => {
      const { catalog } = world.node(2).mesh?.state ?? { catalog: newCatalog() };
      merge(catalog, stackOf(world.node(2), world.clock), world.clock.nowMs());
      return publish(world.node(1), `at ${world.clock.nowMs()}`);
    };
    expect(await waitsOf(world, writeSilently)).toEqual([briefly, 0, 0]);
  });

  it('notices a freeze before any timer has run, and lets writes wait', async () => {
    const world = await started(3);
    const frozen = world.node(0);
    frozen.isFrozen = true;
    world.change('cut', 0);
    await world.clock.advance(10_000);
    await writeOnLast(world);
    frozen.isFrozen = false;
    expect([frozen.mesh?.isCaughtUp(), frozen.mesh?.hasCaughtUpOnce()]).toEqual([false, true]);
    const hasRecord = frozen.mesh?.whenCaughtUp().then(() => frozen.mesh?.state.catalog.records.has(key));
    world.change('heal', 0);
    expect(await waitsOf(world)).toEqual([expect.toSatisfy((ms: number) => ms <= 2_500), 0, 0]);
    expect(await hasRecord).toBe(true);
  });

  it('goes on with what it knows if contact ends again', async () => {
    const world = await started(3);
    world.change('cut', 0);
    await world.clock.advance(20_000);
    world.change('heal', 0);
    while (world.node(0).mesh?.isCaughtUp()) await world.clock.advance(10);
    world.change('cut', 0);
    await world.clock.advance(9_000);
    expect(world.node(0).mesh?.isCaughtUp()).toBe(false);
    await world.clock.advance(1_500);
    expect(world.node(0).mesh?.isCaughtUp()).toBe(true);
  });
});

describe('a starting member', () => {
  it('is caught up at once if it is the only member', async () => {
    const world = new World(1);
    const mesh = await world.node(0).start();
    expect([mesh.isCaughtUp(), mesh.isIsolated()]).toEqual([true, false]);
  });

  it('lacks its own record until it has inspected its engine', async () => {
    const world = new World(1);
    const mesh = await world.node(0).start();
    expect(mesh.hasEveryRecord()).toBe(false);
    await publish(world.node(0), 'n0');
    expect(mesh.hasEveryRecord()).toBe(true);
  });

  it('is not caught up until its catalog equals that of a peer, and ignores stale summaries', async () => {
    const world = new World(2);
    await world.node(1).start();
    await world.clock.advance(6_000);
    await world.node(1).mesh?.commit(stackOf(world.node(1), world.clock));
    const mesh = await world.node(0).start();
    while (!mesh.isCaughtUp()) await world.clock.advance(10);
    expect(mesh.state.catalog.records.has(stackRecords.key('team'))).toBe(true);
    expect(world.clock.monotonicMs()).toBeLessThan(10_000);
  });

  it('continues alone when no peer responds, and considers itself isolated for 30 s', async () => {
    const world = new World(3);
    const mesh = await world.node(0).start();
    await world.clock.advance(4_900);
    expect(mesh.isCaughtUp()).toBe(false);
    await world.clock.advance(200);
    expect([mesh.isCaughtUp(), mesh.isIsolated()]).toEqual([true, true]);
    await world.clock.advance(30_000);
    expect(mesh.isIsolated()).toBe(false);
  });

  it('treats members that it has not heard from as dead', async () => {
    const world = new World(2);
    const mesh = await world.node(0).start();
    const other = world.node(1).identity.hostId;
    expect(mesh.status(other).status).toBe('dead');
    await world.node(1).start();
    await world.clock.advance(2_000);
    expect(mesh.status(other).status).toBe('alive');
    expect(world.node(0).liveness[0]).toEqual([other, 'alive', undefined]);
  });

  it('lacks a record until every running member has published one', async () => {
    const world = new World(2);
    const mesh = await world.node(0).start();
    await publish(world.node(0), 'n0');
    await world.node(1).start();
    await world.clock.advance(2_000);
    expect(mesh.hasEveryRecord()).toBe(false);
    await publish(world.node(1), 'n1');
    await world.clock.advance(1_000);
    expect(mesh.hasEveryRecord()).toBe(true);
    expect(world.node(0).records.map(({ name }) => name)).toEqual(['n0', 'n1']);
  });
});

describe('host records', () => {
  const second = (world: World): SignedHostRecord => {
    const { hostId } = world.node(1).identity;
    const payload = new TextEncoder().encode(JSON.stringify(recordOf(hostId, 'forged')));
    return { hostId, incarnation: 1, sequence: 1, payload, signature: new Uint8Array(32) };
  };

  it('are rejected without a valid signature of their host', async () => {
    const world = new World(3);
    const mesh = await world.node(0).start();
    const liar = world.network.transport(world.node(2).identity.hostId);
    await liar.start({ isMember: () => true, isJoinOpen: () => false, addressesOf: () => [] });
    liar.send(world.node(0).identity.hostId, { type: 'host-records', records: [second(world)] });
    await world.clock.advance(500);
    expect(world.node(0).records).toEqual([]);
    expect(mesh.state.hosts.get(world.node(1).identity.hostId)).toBeUndefined();
  });

  it('reach other members in publication order', async () => {
    const world = new World(2);
    await world.node(0).start();
    await world.node(1).start();
    await world.clock.advance(2_000);
    await Promise.all(['one', 'two', 'three'].map((name) => publish(world.node(1), name)));
    await world.clock.advance(1_000);
    expect(world.node(0).records.at(-1)?.name).toBe('three');
    expect(world.node(1).records.map(({ name }) => name)).toEqual(['one', 'two', 'three']);
  });

  it.each([
    { status: 'suspect', afterMs: 10_000, why: 'it counts as before' },
    { status: 'dead', afterMs: 0, why: 'what ran there was taken for lost' },
  ] as const)('are said again $afterMs ms after a mistake ($status): $why', async ({ status, afterMs }) => {
    const world = new World(2);
    const { hostId } = world.node(0).identity;
    const mesh = await world.node(0).start();
    await publish(world.node(0), 'n0');
    const other = world.network.transport(world.node(1).identity.hostId);
    await other.start({ isMember: () => true, isJoinOpen: () => false, addressesOf: () => [] });
    const { incarnation } = mesh.status(hostId);
    const update = { hostId, status, incarnation, by: world.node(1).identity.hostId };
    other.send(hostId, { type: 'liveness-list', updates: [update], isReply: true });
    await world.clock.advance(Math.max(100, afterMs - 100));
    expect(world.node(0).records).toHaveLength(afterMs === 0 ? 2 : 1);
    await world.clock.advance(500);
    expect(world.node(0).records).toHaveLength(2);
    expect(mesh.state.hosts.get(hostId)?.signed.incarnation).toBe(incarnation + 1);
    expect(mesh.hasEveryRecord()).toBe(true);
  });

  it('are republished once after late reports of death, however many arrive', async () => {
    const world = new World(2);
    const { hostId } = world.node(0).identity;
    const mesh = await world.node(0).start();
    await publish(world.node(0), 'n0');
    const other = world.network.transport(world.node(1).identity.hostId);
    await other.start({ isMember: () => true, isJoinOpen: () => false, addressesOf: () => [] });
    const by = world.node(1).identity.hostId;
    const update = { hostId, status: 'dead', incarnation: mesh.status(hostId).incarnation, by } as const;
    for (let time = 0; time < 3; time++) {
      other.send(hostId, { type: 'liveness-list', updates: [update], isReply: true });
      await world.clock.advance(100);
    }
    expect(world.node(0).records).toHaveLength(2);
    await world.clock.advance(30_000);
    expect(world.node(0).records).toHaveLength(3);
  });

  it('are republished with a higher version after a host has lost its disk', async () => {
    const world = new World(2);
    await world.node(0).start();
    await world.node(1).start();
    await world.clock.advance(2_000);
    await publish(world.node(1), 'before');
    await world.clock.advance(1_000);
    await world.node(1).mesh?.stop();
    // Its clock is a year behind, and it has no stored incarnation.
    const { clock } = world;
    const now = clock.nowMs.bind(clock);
    clock.nowMs = () => now() - 365 * 86_400_000;
    for await (const [key] of world.node(1).store.entries('')) await world.node(1).store.write([{ type: 'del', key }]);
    await world.node(1).start();
    await publish(world.node(1), 'after');
    await world.clock.advance(5_000);
    expect(world.node(0).records.at(-1)?.name).toBe('after');
  });
});

describe('a duplicate host identity from a copied disk', () => {
  it('is reported if the copy keeps publishing, but not after a single disk loss', async () => {
    const world = new World(2);
    const { identity } = world.node(0);
    const mesh = await world.node(0).start();
    await publish(world.node(0), 'n0');
    const other = world.network.transport(world.node(1).identity.hostId);
    await other.start({ isMember: () => true, isJoinOpen: () => false, addressesOf: () => [] });
    const payload = new TextEncoder().encode(JSON.stringify(recordOf(identity.hostId, 'copy')));
    const start = mesh.status(identity.hostId).incarnation;
    const copySays = async (time: number) => {
      const incarnation = start + 10 * time;
      const head = new TextEncoder().encode(`shoal-host-record\n${incarnation}\n1\n`);
      const signature = await identity.sign(new Uint8Array([...head, ...payload]));
      const record: SignedHostRecord = { hostId: identity.hostId, incarnation, sequence: 1, payload, signature };
      other.send(identity.hostId, { type: 'host-records', records: [record] });
      await world.clock.advance(1_000);
    };
    for (let time = 1; time <= 4; time++) await copySays(time);
    expect(world.node(0).duplicateReports).toBe(0);
    for (let time = 5; time <= 20; time++) await copySays(time);
    expect(world.node(0).duplicateReports).toBe(1);
  });
});

describe('a change to a large host record', () => {
  const images = Array.from({ length: 100 }, (_, index) => `registry.example.com/team/image-${index}:latest`);

  async function setUp() {
    const world = new World(2);
    const [sender, receiver] = [await world.node(0).start(), await world.node(1).start()];
    const { hostId } = world.node(0).identity;
    const change = (name: string) => {
      const record = { ...recordOf(hostId, name), images };
      return sender.publishHost(record, JSON.stringify(record));
    };
    await change('first');
    await world.clock.advance(5_000);
    const step = vi.spyOn(sender, 'step');
    const grafts = () =>
      step.mock.calls.filter(([event]) => event.type === 'message' && event.message.type === 'graft');
    return { world, receiver, hostId, change, grafts };
  }

  it('arrives as a patch, even directly after another one', async () => {
    const { world, receiver, change, grafts } = await setUp();
    await Promise.all([change('second'), change('third')]);
    await world.clock.advance(100);
    expect(world.node(1).records.at(-1)).toMatchObject({ name: 'third', images });
    expect([...receiver.state.gossip.seen.kept.values()].at(-1)?.delta).toHaveProperty('patch', expect.any(Uint8Array));
    expect(grafts()).toEqual([]);
  });

  it('is fetched whole by a member that lacks the previous version', async () => {
    const { world, receiver, hostId, change, grafts } = await setUp();
    receiver.state.hosts.remove(hostId);
    await change('second');
    await world.clock.advance(100);
    expect(world.node(1).records.at(-1)).toMatchObject({ name: 'second', images });
    expect([grafts().length, receiver.refused.forged]).toEqual([1, 0]);
  });
});

describe('the catalog', () => {
  it('is on disk when a commit resolves, and survives a restart', async () => {
    const world = new World(1);
    const mesh = await world.node(0).start();
    await mesh.commit(stackOf(world.node(0), world.clock));
    await mesh.stop();
    const again = await world.node(0).start();
    expect(again.state.catalog.records.has(stackRecords.key('team'))).toBe(true);
  });

  it('fails commits while the disk rejects writes', async () => {
    const world = new World(1);
    const node = world.node(0);
    const mesh = await node.start();
    const write = node.store.write.bind(node.store);
    node.store.write = () => Promise.reject(new Error('no space left'));
    const records = stackOf(node, world.clock);
    await expect(mesh.commit(records)).rejects.toThrow('no space');
    await expect(mesh.commit(records)).rejects.toThrow('no space');
    node.store.write = write;
    await mesh.commit(records);
    expect(
      (await loadMesh(node.store, world.clock, silentLog, retentionRules)).catalog.records.has(
        stackRecords.key('team'),
      ),
    ).toBe(true);
  });

  it('reaches the other member', async () => {
    const world = new World(2);
    await world.node(0).start();
    await world.node(1).start();
    await world.clock.advance(2_000);
    await world.node(0).mesh?.commit(stackOf(world.node(0), world.clock));
    await world.clock.advance(500);
    expect(world.node(1).keys).toContain(stackRecords.key('team'));
  });
});

describe('loadMesh', () => {
  it('uses a higher incarnation than every previous run, even if the clock was set back', async () => {
    const store = new FakeStore();
    const clock = new FakeClock();
    const first = await loadMesh(store, clock, silentLog, retentionRules);
    clock.nowMs = () => 1_000;
    const second = await loadMesh(store, clock, silentLog, retentionRules);
    expect(isNewRun(first.startIncarnation, second.startIncarnation)).toBe(true);
    expect(isNewRun(second.startIncarnation, second.startIncarnation + 20)).toBe(false);
  });

  it('leaves unreadable records on disk and loads the rest', async () => {
    const store = new FakeStore();
    const clock = new FakeClock();
    await store.write([{ type: 'put', key: 'catalog/stacks/odd', value: new Uint8Array([1, 2, 3]) }]);
    const disk = await loadMesh(store, clock, silentLog, retentionRules);
    expect(disk.catalog.records.size).toBe(0);
    expect(disk.catalog.quarantine.list()).toMatchObject([{ what: 'stacks/odd' }]);
    expect(await store.get('catalog/stacks/odd')).toBeDefined();
  });

  it('logs that records are unreadable', async () => {
    const store = new FakeStore();
    await store.write([{ type: 'put', key: 'catalog/stacks/odd', value: new Uint8Array([1, 2, 3]) }]);
    const warn = vi.fn();
    await loadMesh(store, new FakeClock(), { ...silentLog, warn }, retentionRules);
    expect(warn).toHaveBeenCalledExactlyOnceWith({ count: 1 }, 'stored records cannot be read');
  });

  it('deletes expired records from the disk', async () => {
    const store = new FakeStore();
    const clock = new FakeClock();
    const [event, stack] = [eventRecords.key(newId('event', 0, Math.random)), stackRecords.key('team')];
    await storeRecords(store, [...recordsOf(event, {}), ...recordsOf(stack, {})]);
    const laterMs = Date.parse(at) + 2 * limits.eventRetentionMs;
    clock.nowMs = () => laterMs;
    await loadMesh(store, clock, silentLog, retentionRules);
    const left = await Array.fromAsync(store.entries('catalog/'), ([key]) => key);
    expect(left).toEqual([`catalog/${stack}`]);
  });
});

describe('the address of a member', () => {
  it('survives a restart at its last published value, until the member is evicted', async () => {
    const world = new World(2);
    const [node, other] = [world.node(0), world.node(1)];
    const { hostId } = other.identity;
    const admitted = { hostId, name: 'n1', addresses: ['/ip4/10.0.0.1/tcp/7421'], joinedAt: at, joinedWith: 'init' };
    await storeRecords(node.store, recordsOf(memberRecords.key(hostId), admitted));
    await node.start();
    await other.start();
    const addresses = ['/ip4/10.0.0.7/tcp/7421', '/ip4/10.1.0.7/tcp/7421'];
    const record = { ...recordOf(hostId, 'n1'), addresses };
    await other.mesh?.publishHost(record, JSON.stringify(record));
    await world.clock.advance(2_000);
    const lastOf = async () =>
      (await loadMesh(node.store, world.clock, silentLog, retentionRules)).addresses.of(hostId);
    expect(await lastOf()).toEqual(addresses);

    await storeRecords(node.store, recordsOf(evictionRecords.key(hostId), { hostId, reason: '', at, by: 'admin' }));
    expect(await lastOf()).toEqual([]);
  });
});

describe('a swarm message', () => {
  it('reaches the registered handler if it comes from a member', async () => {
    const world = new World(2);
    const mesh = await world.node(0).start();
    const heard: HostId[] = [];
    mesh.onSwarm((from) => heard.push(from));
    const member = world.node(1).identity.hostId;
    for (const hostId of [new FakeIdentity('non-member').hostId, member]) {
      const transport = world.network.transport(hostId);
      await transport.start({ isMember: () => true, isJoinOpen: () => false, addressesOf: () => [] });
      transport.send(world.node(0).identity.hostId, {
        type: 'swarm-bye',
        digest: `sha256:${'0'.repeat(64)}` as Digest,
      });
    }
    await world.clock.advance(1_000);
    expect(heard).toEqual([member]);
  });
});
