import { describe, expect, it } from 'vitest';
import {
  award,
  createLedger,
  expire,
  free,
  RESERVATION_MS,
  recover,
  release,
  setCapacity,
  totals,
} from '../../../../agent/workloads/placement/core/ledger.ts';
import type { ReservationId } from '../../../../protocol/ids.ts';
import { awardOf, container, MiB, offered, requirement } from './fixtures.ts';

const needs = requirement();
const newLedger = (allocatableBytes = 2_048 * MiB) => createLedger({ allocatableBytes, cpuMilli: 4_000 });
const usage = (ledger: ReturnType<typeof newLedger>) => {
  const { promisedBytes, heldBytes } = totals(ledger);
  return { claimedMiB: promisedBytes / MiB, heldMiB: heldBytes / MiB };
};

describe('award', () => {
  it('turns a reservation into claims and frees what it does not use', () => {
    const ledger = newLedger();
    const { reservationId } = offered(ledger, { replicas: 3 });
    expect(usage(ledger)).toEqual({ claimedMiB: 0, heldMiB: 1_536 });
    const reply = award(ledger, awardOf(reservationId, needs, ['one', 'two']), 0);
    expect(reply.ok && reply.claims.map((claim) => claim.containerId)).toEqual([container('one'), container('two')]);
    expect(usage(ledger)).toEqual({ claimedMiB: 1_024, heldMiB: 0 });
  });

  it('returns the same claims when it is repeated', () => {
    const ledger = newLedger();
    const { reservationId } = offered(ledger, { replicas: 2 });
    const call = awardOf(reservationId, needs, ['one', 'two']);
    const first = award(ledger, call, 0);
    expect(award(ledger, call, RESERVATION_MS * 2)).toEqual(first);
    expect(usage(ledger).claimedMiB).toBe(1_024);
  });

  it('returns the remaining claims and adds none when it is repeated after a container was removed', () => {
    const ledger = newLedger();
    const { reservationId } = offered(ledger, { replicas: 2 });
    const call = awardOf(reservationId, needs, ['one', 'two']);
    award(ledger, call, 0);
    free(ledger, container('one'));
    const reply = award(ledger, call, 0);
    expect(reply.ok && reply.claims.map((claim) => claim.containerId)).toEqual([container('two')]);
    free(ledger, container('two'));
    expect(award(ledger, call, 0)).toEqual({ ok: false, reason: 'reservation-expired' });
  });

  it.each([
    { name: 'expired', nowMs: RESERVATION_MS, change: {} },
    { name: 'unknown', nowMs: 0, change: { reservationId: 'rs_other' as ReservationId } },
    { name: 'made before the clock was set back', nowMs: -1, change: {} },
  ])('of a reservation that is $name is refused', ({ nowMs, change }) => {
    const ledger = newLedger();
    const { reservationId } = offered(ledger);
    const call = { ...awardOf(reservationId, needs, ['one']), ...change };
    expect(award(ledger, call, nowMs)).toEqual({ ok: false, reason: 'reservation-expired' });
    expect(ledger.claims.size).toBe(0);
  });

  it('of a released reservation is refused', () => {
    const ledger = newLedger();
    const { reservationId } = offered(ledger);
    release(ledger, reservationId);
    const reply = award(ledger, awardOf(reservationId, needs, ['one']), 0);
    expect(reply).toEqual({ ok: false, reason: 'reservation-expired' });
  });

  it.each([
    { name: 'more memory', needs: requirement({ memoryReservationBytes: 1_024 * MiB }), containers: ['one'] },
    { name: 'more CPU', needs: requirement({ cpuMilli: 1_000 }), containers: ['one'] },
    { name: 'a port', needs: requirement({ ports: [{ container: 80 }] }), containers: ['one'] },
    { name: 'another app', needs: requirement({ appUid: 'ap_other' }), containers: ['one'] },
    { name: 'more containers', needs, containers: ['one', 'two', 'three'] },
    { name: 'one container twice', needs, containers: ['one', 'one'] },
  ])('that does not match the reservation ($name) is refused and changes nothing', ({ needs: taken, containers }) => {
    const ledger = newLedger();
    const { reservationId } = offered(ledger, { replicas: 2 });
    const reply = award(ledger, awardOf(reservationId, taken, containers), 0);
    expect(reply).toEqual({ ok: false, reason: 'invalid-request' });
    expect(usage(ledger)).toEqual({ claimedMiB: 0, heldMiB: 1_024 });
  });
});

describe('reserved capacity', () => {
  it('is freed when a reservation expires or a container is removed', () => {
    const ledger = newLedger();
    const { reservationId } = offered(ledger, { auction: 'a' });
    award(ledger, awardOf(reservationId, needs, ['one']), 0);
    offered(ledger, { auction: 'b' });
    expect(expire(ledger, RESERVATION_MS - 1)).toBe(0);
    expect(expire(ledger, RESERVATION_MS)).toBe(1);
    expect(usage(ledger)).toEqual({ claimedMiB: 512, heldMiB: 0 });
    free(ledger, container('one'));
    expect(usage(ledger)).toEqual({ claimedMiB: 0, heldMiB: 0 });
  });

  it('loses its newest reservations first when the host shrinks', () => {
    const ledger = newLedger();
    const old = offered(ledger, { auction: 'a', replicas: 2 });
    offered(ledger, { auction: 'b', replicas: 2 });
    setCapacity(ledger, { allocatableBytes: 1_200 * MiB, cpuMilli: 4_000 });
    expect([...ledger.reservations.keys()]).toEqual([old.reservationId]);
  });

  it('can exceed the capacity of a host that shrank, but only by claims', () => {
    const ledger = newLedger();
    const { reservationId } = offered(ledger, { auction: 'a', replicas: 2 });
    offered(ledger, { auction: 'b' });
    award(ledger, awardOf(reservationId, needs, ['one', 'two']), 0);
    setCapacity(ledger, { allocatableBytes: 600 * MiB, cpuMilli: 4_000 });
    expect(usage(ledger)).toEqual({ claimedMiB: 1_024, heldMiB: 0 });
  });

  it('includes recovered containers, and conflicting reservations are dropped', () => {
    const ledger = newLedger();
    const ports = [{ container: 80, host: 8_080, protocol: 'tcp' as const }];
    offered(ledger, { auction: 'a', needs: requirement({ ports: [{ container: 80, host: 8_080 }] }) });
    const other = offered(ledger, { auction: 'b' });
    recover(ledger, [
      {
        containerId: container('one'),
        app: 'shop/old',
        appUid: 'ap_old',
        memoryReservationBytes: 64 * MiB,
        cpuMilli: 0,
        ports,
      },
    ]);
    expect([...ledger.reservations.keys()]).toEqual([other.reservationId]);
    expect(usage(ledger)).toEqual({ claimedMiB: 64, heldMiB: 512 });
  });
});
