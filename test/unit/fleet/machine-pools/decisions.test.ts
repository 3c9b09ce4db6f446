import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { recordKinds } from '../../../../agent/daemon/modules.ts';
import { notesOf } from '../../../../agent/data/backups/mesh-restore/core/restore-notes.ts';
import { restoredRecords } from '../../../../agent/data/backups/mesh-restore/core/restored-records.ts';
import { type MachineFacts, nextStep } from '../../../../agent/fleet/machine-pools/core/next-step.ts';
import { type Demand, planGrowth } from '../../../../agent/fleet/machine-pools/core/plan-growth.ts';
import { refuseVariables } from '../../../../agent/fleet/machine-pools/core/pools.ts';
import { machineRecords } from '../../../../agent/fleet/machine-pools/records.ts';
import { newCatalog } from '../../../../agent/foundation/mesh/core/records/catalog.ts';
import { draft } from '../../../../agent/foundation/mesh/core/records/draft.ts';
import { hostCosts } from '../../../../agent/tenancy/quotas/core/host-costs.ts';
import { reportRows } from '../../../../agent/tenancy/quotas/core/report.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { formatMessage, msg } from '../../../../protocol/messages/message.ts';
import type { MachineRecord } from '../../../../protocol/schemas/fleet/machine-pool.ts';
import type { Capacity } from '../../../../protocol/schemas/foundation/host.ts';

const machines = fc
  .record(
    {
      phase: fc.constantFrom('booting', 'joined', 'draining', 'deleting'),
      providerId: fc.constant('i-1'),
      hostId: fc.constant('h' as HostId),
    },
    { requiredKeys: ['phase'] },
  )
  .map((fields): MachineRecord => ({ pool: 'a', name: 'a-1', tokenId: 't', since: '', ...fields }));
const durations = fc.constantFrom(0, 200_000, 3_600_000);
const facts: fc.Arbitrary<MachineFacts> = fc.record({
  ageMs: durations,
  joinTimeoutMs: fc.constant(600_000),
  listed: fc.constantFrom<MachineFacts['listed']>('absent', 'unknown', { id: 'i-1' }),
  isNeeded: fc.boolean(),
  host: fc.option(
    fc.record({
      hostId: fc.constant('h' as HostId),
      state: fc.constantFrom('starting', 'ready', 'down', 'removed'),
      downMs: durations,
      drain: fc.constantFrom('none', 'running', 'finished'),
      keptFor: fc.constantFrom(undefined, msg('machine-pools.kept-volume', { volume: 'a/b' })),
    }),
    { nil: undefined },
  ),
});

it('never gives up a host with data or without a finished drain, and concludes nothing without a list', async () => {
  const isSafe = (machine: MachineRecord, given: MachineFacts) => {
    const [step, { host, listed }] = [nextStep(machine, given), given];
    const isFree = host?.drain === 'finished' && host.keptFor === undefined;
    if (step.type === 'remove-host') return isFree && host.state === 'ready';
    if (step.type === 'update' && step.change.phase === 'deleting') return isFree && host.state === 'removed';
    if (step.type === 'delete')
      return machine.phase === 'deleting' && (host === undefined || (host.state === 'removed' && !host.keptFor));
    if (step.type === 'give-up') return host === undefined;
    if (step.type === 'remove-lost-host') return listed === 'absent' && host?.keptFor === undefined;
    return step.type !== 'forget' || listed === 'absent';
  };
  await fc.assert(fc.property(machines, facts, isSafe), { numRuns: 5_000 });
});

it('restores pools without their machines, which have the tags of another mesh', () => {
  const hostId = '12D3KooWDpJ7As7BWAwRMfu1VU2WCqNjvq387JEYKDBj4kx6nXTN' as HostId;
  const writes = ['machinepools/a', 'machines/a/a-1'].map((key) => ({ key, value: '{}' }));
  const drafted = draft(newCatalog(), writes, hostId, 1);
  const joinedAt = '2027-01-01T00:00:00.000Z';
  const backup = { records: drafted.ok ? drafted.records : [], backedUpAt: joinedAt };
  const keys = restoredRecords(
    backup,
    { hostId, name: 'h1', joinedAt, addresses: [], joinedWith: 't' },
    recordKinds,
  ).map(({ key }) => key);
  expect(keys.filter((key) => key.startsWith('machine'))).toEqual(['machinepools/a']);
});

it('names the machines that a restored mesh leaves at the provider', () => {
  const records = [{ key: machineRecords.key('a', 'a-1'), value: '{}' }];
  const input = { records, meshes: [{ id: 'b', failed: [], hostPaths: [] }], stacks: [], blobs: new Set() };
  expect(notesOf(input as never, []).map((note) => formatMessage(note))).toEqual([
    expect.stringContaining('old one: a/a-1'),
  ]);
});

const offer = (name: string, freeBytes: number, slots = 100) => ({ name, freeBytes, freeCpuMilli: 2_000, slots });
const demand = (count: number, more: Partial<Demand> = {}): Demand => ({
  count,
  memoryReservationBytes: 2,
  cpuMilli: 0,
  isAllOrNothing: true,
  pools: [offer('small', 4), offer('large', 16)],
  ...more,
});

it.each<[string, Demand, Demand[], [number, number, number], string]>([
  ['the cheapest pool first', demand(3), [], [0, 5, 5], 'small small'],
  ['the next pool when one is full', demand(7), [], [0, 1, 5], 'small large'],
  ['nothing if upcoming machines suffice', demand(2), [], [1, 5, 5], ''],
  ['room that earlier demands leave', demand(2), [demand(1)], [1, 5, 5], 'small'],
  ['nothing if not all would fit', demand(11), [], [0, 1, 1], ''],
  ['what it can for lost replicas', demand(11, { isAllOrNothing: false }), [], [0, 1, 1], 'small large'],
  ['by CPU', demand(2, { cpuMilli: 1_500 }), [], [0, 5, 5], 'small small'],
  ['by replicas per host', demand(2, { pools: [offer('large', 16, 1)] }), [], [0, 5, 5], 'large large'],
])('grows: %s', (_, asked, earlier, [upcoming, small, large], created) => {
  const supplies = new Map([
    ['small', { upcoming, room: small }],
    ['large', { upcoming: 0, room: large }],
  ]);
  expect(planGrowth(asked, earlier, supplies).created.join(' ')).toBe(created);
});

it('accepts only the variables of a driver', () => {
  expect(refuseVariables('openstack', ['OS_PASSWORD'])).toBeUndefined();
  for (const name of ['NODE_OPTIONS', 'LD_PRELOAD', 'AWS_CONFIG_FILE'])
    expect(refuseVariables('aws', [name])?.detail).toContain(name);
});

it("charges a replica its share of a host's price instead of the unit prices, and never more than the price", () => {
  const capacity = { allocatableBytes: 100, cpuMilli: 1_000 } as Capacity;
  const [a, b] = [
    { memoryBytes: 25, cpuMilli: 0 },
    { memoryBytes: 10, cpuMilli: 500 },
  ];
  expect([a, b].map(hostCosts(3.6, capacity, [a, b]))).toEqual([250, 500]);
  expect(hostCosts(3.6, { ...capacity, allocatableBytes: 1 }, [a])(a)).toBe(1_000);
  const hour = { day: '2027-01-01', name: 'blue/shop/web' };
  const usage = [
    { ...hour, amounts: [1_024 * 3_600, 0, 0] as [number, number, number] },
    { ...hour, amounts: [1_024 * 3_600, 0, 900_000] as [number, number, number], isPriced: true },
  ];
  expect(reportRows(usage, 'app', { memoryGibHour: 2 })).toMatchObject([
    { memoryGibHours: 2, storageGibDays: 0, cost: 2.9 },
  ]);
});
