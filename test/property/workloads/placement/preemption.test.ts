import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { ask } from '../../../../agent/workloads/placement/core/ask.ts';
import { fill } from '../../../../agent/workloads/placement/core/fill.ts';
import {
  award,
  createLedger,
  free,
  recover,
  totals,
  victimsOf,
} from '../../../../agent/workloads/placement/core/ledger.ts';
import type { Displaceable } from '../../../../agent/workloads/placement/core/victims.ts';
import { outranks, type Priority, priorities } from '../../../../protocol/workloads/priority.ts';
import { awardOf, container, facts, offer, requirement } from '../../../unit/workloads/placement/fixtures.ts';

const context = { nowMs: 0, rng: Math.random };
const rank = fc.record({ priority: fc.constantFrom(...priorities), team: fc.constantFrom('red', 'blue', undefined) });
const residents = fc.array(fc.record({ bytes: fc.integer({ min: 1, max: 9 }), rank }), { maxLength: 8 });
type Resident = { readonly bytes: number; readonly rank: { priority: Priority; team?: string | undefined } };

function hostWith(all: readonly Resident[], freeBytes: number) {
  const ledger = createLedger({
    allocatableBytes: all.reduce((sum, { bytes }) => sum + bytes, freeBytes),
    cpuMilli: 0,
  });
  const displaceable = all.map((each, at): Displaceable => {
    const containerId = container(`${at}`);
    const claim = { app: 'g/old', appUid: 'old', memoryReservationBytes: each.bytes, cpuMilli: 0, ports: [] };
    recover(ledger, [{ containerId, ...claim }]);
    return { containerId, isLeaving: false, ...each.rank };
  });
  const bid = (auctionId: string, bytes: number, preemption: Resident['rank'], replicas = 1) => {
    const needs = requirement({ appUid: auctionId, memoryReservationBytes: bytes });
    const result = ask(
      ledger,
      { auctionId, requirement: needs, replicas, preemption },
      facts({ displaceable }),
      context,
    );
    return { needs, ...result };
  };
  return { ledger, bid };
}

const subsetsOf = <T>(all: readonly T[]): T[][] =>
  all.reduce<T[][]>((sets, each) => sets.flatMap((set) => [set, [...set, each]]), [[]]);

it('offers room exactly if some set of outranked replicas frees enough, and stops as few as any such set', async () => {
  await fc.assert(
    fc.property(residents, rank, fc.nat(5), fc.integer({ min: 1, max: 30 }), (all, own, freeBytes, bytes) => {
      const [least] = subsetsOf(all.filter((each) => outranks(own, each.rank)))
        .filter((set) => set.reduce((sum, each) => sum + each.bytes, freeBytes) >= bytes)
        .map((set) => {
          const batch = set.filter((each) => each.rank.priority === 'batch').length;
          return { normal: set.length - batch, batch };
        })
        .sort((a, b) => a.normal - b.normal || a.batch - b.batch);
      const result = hostWith(all, freeBytes).bid('new', bytes, own);
      expect(result.ok ? result.offer.displaced?.[0] : undefined).toEqual(least);
    }),
    { numRuns: 500 },
  );
});

it('never counts on one victim twice, and never reserves more than the host has', async () => {
  const asks = fc.array(
    fc.record({ rank, bytes: fc.integer({ min: 1, max: 9 }), replicas: fc.integer({ min: 1, max: 3 }) }),
  );
  await fc.assert(
    fc.property(residents, fc.nat(5), asks, (all, freeBytes, requests) => {
      const { ledger, bid } = hostWith(all, freeBytes);
      const check = () => {
        const { promisedBytes, heldBytes } = totals(ledger);
        const startable = [...ledger.claims.values()].filter(
          (each) => victimsOf(ledger, each.containerId).length === 0,
        );
        const startableBytes = startable.reduce((sum, each) => sum + each.memoryReservationBytes, 0);
        expect(Math.max(promisedBytes + heldBytes, startableBytes)).toBeLessThanOrEqual(
          ledger.capacity.allocatableBytes,
        );
      };
      const bids = requests.map((each, at) => bid(`a${at}`, each.bytes, each.rank, each.replicas));
      for (const [at, result] of bids.entries()) {
        if (!result.ok) continue;
        const names = Array.from({ length: 1 + (at % result.offer.slots) }, (_, slot) => `${at}-${slot}`);
        expect(award(ledger, awardOf(result.offer.reservationId, result.needs, names), 0).ok).toBe(true);
        check();
      }
      for (const id of ledger.handovers.flatMap(({ victims }) => victims)) {
        expect(ledger.claims.has(id)).toBe(true);
        free(ledger, id);
        check();
      }
      expect(ledger.handovers).toEqual([]);
    }),
  );
});

it('lets no two replicas displace each other', async () => {
  await fc.assert(fc.property(rank, rank, (a, b) => !(outranks(a, b) && outranks(b, a))));
});

it('tells a second preemption to try again while the first holds the victims', () => {
  const { bid } = hostWith([{ bytes: 5, rank: { priority: 'batch' } }], 0);
  expect(bid('first', 5, { priority: 'normal' }).ok).toBe(true);
  expect(bid('second', 5, { priority: 'critical' })).toMatchObject({ refusal: { transient: true } });
  expect(bid('large', 6, { priority: 'critical' })).toMatchObject({ refusal: { transient: false } });
});

it('prefers free room, then the host on which one victim makes room for several replicas', () => {
  const costing = (name: string, ...counts: number[]) =>
    offer(name, { slots: counts.length, displaced: counts.map((batch) => ({ normal: 0, batch })) });
  const normal = offer('d', { slots: 1, displaced: [{ normal: 1, batch: 0 }] });
  const offers = [costing('a', 1, 2, 3), costing('b', 2, 2, 2), costing('c', 0), normal];
  const { hosts } = fill({ offers, replicas: 4, memoryReservationBytes: 1, zoneReplicas: new Map(), rng: () => 0 });
  expect(hosts).toEqual([2, 1, 1, 1].map((at) => offers[at]?.hostId));
});
