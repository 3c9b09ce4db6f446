import { describe, expect, it } from 'vitest';
import { MEMBER_ABILITIES, WORKER_ABILITIES } from '../../../../agent/foundation/hosts/core/host-abilities.ts';
import { MeshView } from '../../../../agent/foundation/hosts/mesh-view.ts';
import { evictionRecords, hostIntentRecords, memberRecords } from '../../../../agent/foundation/hosts/records.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { ContainerState, HostRecord, Liveness } from '../../../../protocol/schemas/foundation/host.ts';
import { CatalogMember, hostIdOf } from '../../../framework/catalog-member.ts';

const [one, two] = [hostIdOf('one'), hostIdOf('two')];

async function world() {
  const member = new CatalogMember('one');
  const status = new Map<HostId, { readonly status: Liveness; readonly sinceMs: number }>();
  const view = new MeshView({
    catalog: member.catalog,
    clock: member.clock,
    liveness: {
      status: (hostId) => ({ status: 'alive', sinceMs: 0, ...status.get(hostId), incarnation: 1 }),
      isIsolated: () => false,
    },
  });
  const admit = (hostId: HostId, name: string) =>
    member.put(memberRecords.key(hostId), { hostId, name, addresses: ['/x'], joinedAt: 'now', joinedWith: 'init' });
  await admit(one, 'h1');
  await admit(two, 'h2');
  const setStatus = (hostId: HostId, to: Liveness) => {
    status.set(hostId, { status: to, sinceMs: member.clock.nowMs() });
    view.livenessChanged(hostId);
  };
  return { member, view, admit, setStatus };
}

const recordOf = (hostId: HostId, name: string, apps: readonly string[] = [], engine = 'ready') =>
  ({
    hostId,
    name,
    addresses: [],
    labels: { zone: 'a' },
    engine: { state: engine },
    containers: apps.map((app) => ({ id: `ct_${app}`, stack: 'team', app }) as unknown as ContainerState),
  }) as unknown as HostRecord;

describe('MeshView', () => {
  it('gives a worker none of the abilities of a member, and lets a member run its tasks', async () => {
    const { member, view } = await world();
    const hostId = hostIdOf('edge');
    const joined = { hostId, name: 'edge', addresses: ['/ip4/203.0.113.7/tcp/1'], joinedAt: 'now', joinedWith: 'init' };
    await member.put(memberRecords.key(hostId), { ...joined, worker: {} });
    expect(Object.values(view.abilitiesOf(one))).not.toContain(false);
    expect(Object.values(view.abilitiesOf(hostId))).not.toContain(true);
    expect([view.taskHostOf(one, two), view.taskHostOf(hostId, two)]).toEqual([one, two]);
    expect(view.publicAddressesOf(hostId)).toEqual({});
    expect(view.replicationTargets(hostId)).toEqual([]);
  });

  it('knows that its own host is a worker without a member record', () => {
    const { catalog, clock } = new CatalogMember('one');
    const liveness = {
      status: () => ({ status: 'alive' as const, sinceMs: 0, incarnation: 1 }),
      isIsolated: () => true,
    };
    const view = new MeshView({ catalog, clock, liveness, hostId: one, isWorkerHost: true });
    expect([view.abilitiesOf(one), view.abilitiesOf(two)]).toEqual([WORKER_ABILITIES, MEMBER_ABILITIES]);
  });

  it('caches its lists until something changes', async () => {
    const { view } = await world();
    for (const read of [() => view.memberIds(), () => view.aliveIds(), () => view.hosts(), () => view.containers()]) {
      expect(read()).toBe(read());
    }
  });

  it.each([
    {
      name: 'an eviction',
      change: (w: World) => w.member.put(evictionRecords.key(two), { any: 1 }),
      expected: ['h1 alive'],
    },
    {
      name: 'an admission',
      change: (w: World) => w.admit(hostIdOf('three'), 'h3'),
      expected: ['h1 alive', 'h2 alive', 'h3 alive'],
    },
    {
      name: 'a dead host',
      change: async (w: World) => w.setStatus(two, 'dead'),
      expected: ['h1 alive', 'h2 dead'],
    },
    {
      name: 'a host record',
      change: async (w: World) => w.view.setRecord(recordOf(two, 'renamed'), 1),
      expected: ['h1 alive', 'renamed alive zone=a'],
    },
    {
      name: "operators' labels",
      change: (w: World) =>
        w.member.put(hostIntentRecords.key(one), { hostId: one, labels: { disk: 'ssd' }, cordoned: true }),
      expected: ['h1 alive cordoned disk=ssd', 'h2 alive'],
    },
  ])('shows $name immediately', async ({ change, expected }) => {
    const w = await world();
    w.view.hosts();
    await change(w);
    const shown = w.view.hosts().map(({ name, status, cordoned, labels }) => {
      const marks = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
      return [name, status, ...(cordoned ? ['cordoned'] : []), ...marks].join(' ');
    });
    expect(shown).toEqual(expected);
  });

  it('counts suspect members as alive, but not dead ones', async () => {
    const { view, setStatus } = await world();
    setStatus(two, 'suspect');
    expect(view.aliveIds()).toEqual([one, two].sort());
    setStatus(two, 'dead');
    expect(view.aliveIds()).toEqual([one]);
    expect(view.conditions()).toMatchObject({ majority: false });
  });

  it('lists containers with their hosts, and finds those of an app', async () => {
    const { view, setStatus } = await world();
    view.setRecord(recordOf(one, 'h1', ['web']), 1);
    view.setRecord(recordOf(two, 'h2', ['web', 'db']), 1);
    view.containers();
    setStatus(two, 'dead');
    expect(view.containers().map((c) => `${c.app}@${c.hostName} ${c.hostStatus}`)).toEqual([
      'web@h1 alive',
      'web@h2 dead',
      'db@h2 dead',
    ]);
    expect(view.containersOf('team', 'web').map(({ hostId }) => hostId)).toEqual([one, two]);
    expect(view.containersOf('other', 'web')).toEqual([]);
  });

  it('treats a host as dead for scheduling once its engine has been unreachable for a minute', async () => {
    const { view, member, setStatus } = await world();
    const statuses = () => view.containersOf('team', 'web').map((c) => `${c.hostStatus} ${c.hostLostMs}`);
    view.setRecord(recordOf(two, 'h2', ['web'], 'unreachable'), 1);
    await member.clock.advance(59_999);
    expect(statuses()).toEqual(['alive 0']);
    view.setRecord(recordOf(two, 'h2', ['web'], 'unreachable'), 1);
    await member.clock.advance(5_001);
    expect(statuses()).toEqual(['dead 5000']);
    expect(view.aliveIds()).toContain(two);
    setStatus(two, 'left');
    expect(view.effectiveStatusOf(two).hostStatus).toBe('left');
    setStatus(two, 'alive');
    view.setRecord(recordOf(two, 'h2', ['web']), 2);
    expect(statuses()).toEqual(['alive 0']);
  });

  it('treats a host that is alive again as dead until it reports its containers', async () => {
    const { view, member, setStatus } = await world();
    const statuses = () => view.containersOf('team', 'web').map((c) => `${c.hostStatus} ${c.hostLostMs}`);
    view.setRecord(recordOf(two, 'h2', ['web']), 1);
    setStatus(two, 'dead');
    await member.clock.advance(3_000);
    setStatus(two, 'alive');
    // Another member relays the record from before the failure.
    view.setRecord(recordOf(two, 'h2', ['web']), 1);
    expect(statuses()).toEqual(['dead 3000']);
    // The host cannot list its containers yet.
    view.setRecord(recordOf(two, 'h2', ['web'], 'unreachable'), 2);
    expect(statuses()).toEqual(['dead 3000']);
    expect(view.containers()).toMatchObject([{ hostStatus: 'alive' }]);
    view.setRecord(recordOf(two, 'h2', ['web']), 2);
    expect(statuses()).toEqual(['alive 0']);
  });

  it('forgets an evicted host and its containers', async () => {
    const { view, member } = await world();
    view.setRecord(recordOf(two, 'h2', ['web']), 1);
    await member.put(evictionRecords.key(two), {});
    view.forget(two);
    expect(view.containers()).toEqual([]);
    expect(view.containersOf('team', 'web')).toEqual([]);
    expect(view.host(two)).toBeUndefined();
    expect(view.isMember(two)).toBe(false);
  });

  it("reports how long a member's host record has been missing", async () => {
    const { view, member, setStatus } = await world();
    view.setRecord(recordOf(one, 'h1'), 1);
    await member.clock.advance(7_000);
    expect(view.conditions().unseenMs).toBe(7_000);
    setStatus(two, 'left');
    expect(view.conditions().unseenMs).toBe(7_000);
    setStatus(two, 'dead');
    view.setRecord(recordOf(two, 'h2'), 1);
    expect(view.conditions().unseenMs).toBeUndefined();
  });
});

type World = Awaited<ReturnType<typeof world>>;
