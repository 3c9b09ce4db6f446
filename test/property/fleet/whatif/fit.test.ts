import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { Bids } from '../../../../agent/fleet/whatif/core/bids.ts';
import { type Fit, fitOf, type Move, marketOf } from '../../../../agent/fleet/whatif/core/fit.ts';
import type { LiveHost } from '../../../../agent/fleet/whatif/core/state.ts';
import { ask } from '../../../../agent/workloads/placement/core/ask.ts';
import { award, createLedger, type Ledger } from '../../../../agent/workloads/placement/core/ledger.ts';
import { defaultPortRange } from '../../../../agent/workloads/placement/core/ports.ts';
import type { Requirement } from '../../../../agent/workloads/placement/core/types.ts';
import type { ContainerId, HostId } from '../../../../protocol/ids.ts';

function hostOf(allocatableBytes: number, index: number): LiveHost {
  const [id, name] = [`h${index}` as HostId, `h${index}`];
  const labels = { host: name };
  const unused = { memoryBytes: 0, reserveBytes: 0, unmanagedBytes: 0, promisedBytes: 0, heldBytes: 0 };
  const capacity = { ...unused, allocatableBytes, cpuMilli: 4, promisedCpuMilli: 0 };
  const facts = {
    hostId: id,
    hostName: name,
    zone: '',
    labels,
    isCordoned: false,
    isEngineReady: true,
    hasImage: true,
  };
  return {
    id,
    name,
    labels,
    capacity,
    status: 'alive',
    zone: '',
    cordoned: false,
    containers: 0,
    engine: { state: 'ready', version: '' },
    ledger: createLedger(capacity),
    facts: {
      ...facts,
      unmanagedContainers: 0,
      takenPorts: new Set(),
      portRange: defaultPortRange,
      addresses: [],
      recentFailures: 0,
    },
    images: [],
    freeAddressCount: 100,
    overuseBytes: 0,
    isUnreliable: false,
    isLowOnDisk: false,
    arePortsKnown: true,
    isIngress: true,
  };
}

function moveOf(index: number, count: number, needs: Partial<Requirement>): Move {
  const [stack, name, cluster] = ['g', `a${index}`, 'default'];
  const deployment = { cluster, version: 1, replicas: count, operationId: '' };
  const app = { stack, name, uid: name, latestVersion: 1, deployments: [], createdAt: '', updatedAt: '' };
  const plain = { stack, app: name, appUid: name, cluster, image: 'i', cpuMilli: 0, ports: [], constraints: [] };
  const workload = {
    key: `g/${name}`,
    app: { ...app, state: 'active' as const },
    team: undefined,
    deployment,
    isIdle: false,
    selector: [],
    requirement: { ...plain, memoryReservationBytes: 1, ...needs },
    replicas: [],
    localImages: [],
    fencingVolumes: [],
    isSingleWriter: false,
  };
  return { workload, count };
}

function predict(hosts: readonly LiveHost[], moves: readonly Move[]): Fit[] {
  const market = marketOf({ hosts, moves, bids: new Bids(), overuseBytes: 0 });
  return moves.map((move) => {
    const steps = fitOf(move, market);
    let step = steps.next();
    while (!step.done) step = steps.next();
    return step.value;
  });
}

/** Lets hosts accept replicas in every possible order until none fits, and returns how many of each move they can end up with. */
function everyOutcome(hosts: readonly LiveHost[], moves: readonly Move[]): number[][] {
  const outcomes: number[][] = [];
  const seen = new Set<string>();
  function visit(ledgers: readonly Ledger[], placed: readonly number[]): void {
    const state = ledgers.map(({ claims }) => [...claims.values()].map(({ app }) => app).sort()).join('|');
    if (seen.has(state)) return;
    seen.add(state);
    let isFinal = true;
    for (const [
      index,
      {
        workload: { requirement },
        count,
      },
    ] of moves.entries())
      for (const [at, before] of placed[index] === count ? [] : ledgers.entries()) {
        const ledger = { ...before, claims: new Map(before.claims), reservations: new Map() };
        const { facts } = hosts[at] ?? expect.unreachable();
        const bid = ask(ledger, { auctionId: '', requirement, replicas: 1 }, facts, { nowMs: 0, rng: () => 0 });
        if (!bid.ok) continue;
        const { appUid, image, memoryReservationBytes: memoryBytes, cpuMilli, ports } = requirement;
        const assignments = [{ containerId: `c${ledger.claims.size}` as ContainerId, replica: 0 }];
        const spec = { image, memoryBytes, cpuMilli, ports: [...ports] };
        expect(award(ledger, { reservationId: bid.offer.reservationId, appUid, spec, assignments }, 0).ok).toBe(true);
        isFinal = false;
        visit(ledgers.with(at, ledger), placed.with(index, (placed[index] ?? 0) + 1));
      }
    if (isFinal) outcomes.push([...placed]);
  }
  visit(
    hosts.map(({ ledger }) => ledger),
    moves.map(() => 0),
  );
  return outcomes;
}

const sometimes = <T extends object>(value: fc.Arbitrary<T>) => fc.option(value, { freq: 2, nil: {} });
const rarely = <T extends object>(value: fc.Arbitrary<T>) =>
  fc.oneof({ arbitrary: fc.constant({}), weight: 3 }, { arbitrary: value, weight: 1 });
const rule = fc.record({
  app: fc.constantFrom('g/a0', 'g/a1', 'g/a2'),
  rule: fc.constantFrom('with', 'apart'),
  required: fc.constant(true),
});
const needs = fc.tuple(
  fc.record({ memoryReservationBytes: fc.integer({ min: 1, max: 7 }) }),
  sometimes(fc.record({ cpuMilli: fc.integer({ min: 1, max: 3 }) })),
  rarely(fc.constant({ maxPerHost: 1 })),
  rarely(fc.constant({ ports: [{ container: 80, host: 80 }] })),
  rarely(fc.constantFrom('h0', 'h1').map((name) => ({ constraints: [{ label: 'host', op: '!=', values: [name] }] }))),
  rarely(rule.map((each) => ({ affinity: [each] }))),
);

it('bounds the replicas that fit, for every order of the auctions and every choice of hosts', async () => {
  const sizes = fc.array(fc.integer({ min: 1, max: 14 }), { minLength: 1, maxLength: 3 });
  const apps = fc.array(fc.tuple(fc.integer({ min: 1, max: 2 }), needs), { minLength: 2, maxLength: 3 });
  await fc.assert(
    fc.property(sizes, apps, (free, wanted) => {
      const hosts = free.map(hostOf);
      const moves = wanted.map(([count, parts], index) => moveOf(index, count, Object.assign({}, ...parts)));
      const outcomes = everyOutcome(hosts, moves);
      for (const [index, { least, most }] of predict(hosts, moves).entries()) {
        const counts = outcomes.map((placed) => placed[index] ?? 0);
        expect(Math.min(...counts)).toBeGreaterThanOrEqual(least);
        expect(Math.max(...counts)).toBeLessThanOrEqual(most);
      }
    }),
    { numRuns: process.env.SHOAL_TEST_LONG ? 5_000 : 200 },
  );
});

it.each([
  ['equal replicas that need a host each', [7, 7], [6, 6], [1, 1]],
  ['small replicas that cannot crowd out a large one', [90, 90], [50, 2, 2, 2, 2, 2], [1, 1, 1, 1, 1, 1]],
  ['a large replica that fits only if the small ones share a host', [10, 10], [9, 4, 4], [0, 1, 1]],
])('is exact for %s', (_title, free, sizes, expected) => {
  const moves = sizes.map((memoryReservationBytes, index) => moveOf(index, 1, { memoryReservationBytes }));
  expect(predict(free.map(hostOf), moves)).toEqual(expected.map((least) => ({ least, most: 1 })));
});

it('lets a replica follow the app that it must be with', () => {
  const moves = [moveOf(0, 1, {}), moveOf(1, 1, { affinity: [{ app: 'g/a0', rule: 'with', required: true }] })];
  expect(predict([5, 5].map(hostOf), moves)[1]).toEqual({ least: 1, most: 1, after: moves[0] });
  expect(predict([5, 1].map(hostOf), moves)[1]).toEqual({ least: 0, most: 1 });
});
