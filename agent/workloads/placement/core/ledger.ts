import type { ContainerId, ReservationId } from '../../../../protocol/ids.ts';
import type { PublishedPort } from '../../../../protocol/schemas/foundation/host.ts';
import { gpusOf } from '../../../../protocol/workloads/gpu-requests.ts';
import { replicaReservationOf } from '../../../../protocol/workloads/replica-resources.ts';
import { countedBytes } from './memory-use.ts';
import { fitsSpecs, type PortKey, portKey } from './ports.ts';
import type { Award, Claim } from './types.ts';

/** The most open reservations on one host. Further auctions are refused until some of them end. */
export const RESERVATIONS_MAX = 256;
/** The lifetime of a reservation that is neither awarded nor released. It is longer than the time between an auction's rounds. */
export const RESERVATION_MS = 10_000;

/** The total resources that a host can reserve. */
export interface LedgerCapacity {
  readonly allocatableBytes: number;
  readonly cpuMilli: number;
}

/** Capacity for `slots.length` replicas of one app, held for one auction until `expiresAtMs`. */
export interface Reservation {
  readonly id: ReservationId;
  readonly auctionId: string;
  /** The app, as `stack/name`. */
  readonly app: string;
  readonly appUid: string;
  /** Per replica. */
  readonly memoryReservationBytes: number;
  /** Per replica. */
  readonly cpuMilli: number;
  /** Per replica. */
  readonly entryBytes?: number | undefined;
  /** The host ports of each replica. */
  readonly slots: readonly (readonly PublishedPort[])[];
  /** The containers to displace if 1, 2 and more slots are awarded. No other auction may count on them. */
  readonly victims?: readonly (readonly ContainerId[])[] | undefined;
  readonly expiresAtMs: number;
}

/** Claims that take over the room of displaced containers. The successors are created only after all victims have stopped. */
interface Handover {
  readonly victims: readonly ContainerId[];
  readonly successors: readonly ContainerId[];
}

/**
 * A host's record of the resources that it has reserved. Only the host itself writes it, so no other member can overcommit the
 * host.
 *
 * Invariant after every accepted step: claims + reservations <= capacity, for both memory and CPU, and no port is used twice.
 * Claims recovered from Docker may exceed the capacity, and so may existing claims after the capacity shrinks or their use grows.
 * The ledger then has no reservations and accepts nothing new.
 */
export interface Ledger {
  capacity: LedgerCapacity;
  readonly claims: Map<ContainerId, Claim>;
  /** The memory counted for claims whose containers use more than they reserve. */
  overuse: ReadonlyMap<ContainerId, number>;
  /** Oldest first; at most one per auction. */
  readonly reservations: Map<ReservationId, Reservation>;
  /** Both sides of each have claims. They never run together, so only the larger side is counted. */
  handovers: readonly Handover[];
}

export interface Totals {
  /** The sum of the claims, each at the greater of its reservation and its measured use. */
  readonly promisedBytes: number;
  readonly promisedCpuMilli: number;
  /** The sum of the open reservations. */
  readonly heldBytes: number;
  readonly heldCpuMilli: number;
}

export type AwardResult =
  | { readonly ok: true; readonly claims: readonly Claim[] }
  /** The reason is an error code. `invalid-request` means that the award does not match the reservation. */
  | { readonly ok: false; readonly reason: 'reservation-expired' | 'invalid-request' };

export const createLedger = (capacity: LedgerCapacity): Ledger => ({
  capacity,
  claims: new Map(),
  overuse: new Map(),
  reservations: new Map(),
  handovers: [],
});

/** An amount of memory and CPU. */
export interface Size {
  readonly bytes: number;
  readonly cpuMilli: number;
}

/** Adds up what claims count for. An id without a claim counts for nothing. */
export function sizeOf({ claims, overuse }: Ledger, ids: Iterable<ContainerId>): Size {
  const sum = { bytes: 0, cpuMilli: 0 };
  for (const id of ids) {
    const claim = claims.get(id);
    if (claim === undefined) continue;
    sum.bytes += Math.max(claim.memoryReservationBytes, overuse.get(id) ?? 0);
    sum.cpuMilli += claim.cpuMilli;
  }
  return sum;
}

export function totals(ledger: Ledger): Totals {
  const claimed = sizeOf(ledger, ledger.claims.keys());
  const sum = { promisedBytes: claimed.bytes, promisedCpuMilli: claimed.cpuMilli, heldBytes: 0, heldCpuMilli: 0 };
  for (const { victims, successors } of ledger.handovers) {
    const before = sizeOf(ledger, victims);
    const after = sizeOf(ledger, successors);
    sum.promisedBytes -= Math.min(before.bytes, after.bytes);
    sum.promisedCpuMilli -= Math.min(before.cpuMilli, after.cpuMilli);
  }
  for (const { memoryReservationBytes, cpuMilli, slots, victims } of ledger.reservations.values()) {
    // A preemption holds what its victims do not cover, however many of its slots are awarded.
    const awards = victims?.map((ids, at) => ({ count: at + 1, freed: sizeOf(ledger, ids) })) ?? [
      { count: slots.length, freed: { bytes: 0, cpuMilli: 0 } },
    ];
    sum.heldBytes += Math.max(0, ...awards.map(({ count, freed }) => count * memoryReservationBytes - freed.bytes));
    sum.heldCpuMilli += Math.max(0, ...awards.map(({ count, freed }) => count * cpuMilli - freed.cpuMilli));
  }
  return sum;
}

/**
 * Turns all or part of a reservation into claims and releases the rest. An award for an expired reservation is refused.
 *
 * An award is sent again if the response was lost. Container ids are never reused, so a claim with one of the award's ids proves
 * that the award was already applied. The result is then the claims that still exist; a container may have been removed since.
 */
export function award(
  ledger: Ledger,
  { reservationId, appUid, spec, assignments }: Pick<Award, 'reservationId' | 'appUid' | 'spec' | 'assignments'>,
  nowMs: number,
): AwardResult {
  const earlier = assignments.flatMap(({ containerId }) => ledger.claims.get(containerId) ?? []);
  if (earlier.some((claim) => claim.appUid !== appUid)) return { ok: false, reason: 'invalid-request' };
  if (earlier.length > 0) return { ok: true, claims: earlier };

  const reservation = ledger.reservations.get(reservationId);
  if (reservation === undefined || hasExpired(reservation, nowMs)) return { ok: false, reason: 'reservation-expired' };
  const isAsReserved =
    reservation.appUid === appUid &&
    reservation.memoryReservationBytes === replicaReservationOf(spec).memoryReservationBytes &&
    reservation.cpuMilli === replicaReservationOf(spec).cpuMilli &&
    reservation.slots.every((ports) => fitsSpecs(ports, spec.ports ?? []));
  const ids = new Set(assignments.map((assignment) => assignment.containerId));
  if (!isAsReserved || ids.size !== assignments.length || ids.size > reservation.slots.length) {
    return { ok: false, reason: 'invalid-request' };
  }

  ledger.reservations.delete(reservationId);
  const { memoryReservationBytes, cpuMilli, entryBytes, app } = reservation;
  const claims = [...ids].map((containerId, index): Claim => {
    return {
      containerId,
      app,
      appUid,
      memoryReservationBytes,
      cpuMilli,
      entryBytes,
      ...gpusOf(spec),
      ports: reservation.slots[index] ?? [],
    };
  });
  for (const claim of claims) ledger.claims.set(claim.containerId, claim);
  const victims = reservation.victims?.[ids.size - 1]?.filter((id) => ledger.claims.has(id)) ?? [];
  if (victims.length > 0) ledger.handovers = [...ledger.handovers, { victims, successors: [...ids] }];
  return { ok: true, claims };
}

/** Turns a reservation into one claim for work that is not a container, such as a build. Returns false if it has expired. */
export function claimReservation(ledger: Ledger, id: ReservationId, claimId: ContainerId, nowMs: number): boolean {
  const reservation = ledger.reservations.get(id);
  if (reservation === undefined || hasExpired(reservation, nowMs) || ledger.claims.has(claimId)) return false;
  const { app, appUid, memoryReservationBytes, cpuMilli } = reservation;
  ledger.reservations.delete(id);
  ledger.claims.set(claimId, { containerId: claimId, app, appUid, memoryReservationBytes, cpuMilli, ports: [] });
  return true;
}

/** Releases a reservation. Does nothing if the reservation is unknown, expired or already awarded. */
export function release(ledger: Ledger, reservationId: ReservationId): void {
  ledger.reservations.delete(reservationId);
}

/** Removes expired reservations and returns how many there were. Call it on every tick. */
export function expire(ledger: Ledger, nowMs: number): number {
  const before = ledger.reservations.size;
  for (const reservation of ledger.reservations.values()) {
    if (hasExpired(reservation, nowMs)) ledger.reservations.delete(reservation.id);
  }
  return before - ledger.reservations.size;
}

/** A reservation that ends too far in the future also counts as expired: the clock was set back, and its auction is over. */
const hasExpired = ({ expiresAtMs }: Reservation, nowMs: number): boolean =>
  expiresAtMs <= nowMs || expiresAtMs > nowMs + RESERVATION_MS;

/** Removes the claim of a container that no longer exists in Docker. */
export function free(ledger: Ledger, containerId: ContainerId): void {
  ledger.claims.delete(containerId);
  const hasClaim = (id: ContainerId) => ledger.claims.has(id);
  ledger.handovers = ledger.handovers.filter(
    ({ victims, successors }) => victims.some(hasClaim) && successors.some(hasClaim),
  );
}

/** Returns the containers that must still stop before a claim's container may be created. */
export function victimsOf({ handovers, claims }: Ledger, containerId: ContainerId): ContainerId[] {
  const victims = handovers.find(({ successors }) => successors.includes(containerId))?.victims ?? [];
  return victims.filter((id) => claims.has(id));
}

/** Adds claims for containers that Docker already runs, even beyond the capacity. Conflicting reservations are dropped. */
export function recover(ledger: Ledger, claims: readonly Claim[]): void {
  for (const claim of claims) ledger.claims.set(claim.containerId, claim);
  const taken = new Set(claims.flatMap((claim) => claim.ports.map(portKey)));
  for (const { id, slots } of ledger.reservations.values()) {
    if (slots.some((ports) => ports.some((port) => taken.has(portKey(port))))) ledger.reservations.delete(id);
  }
  dropExcessReservations(ledger);
}

/** Sets the capacity after the host or its unmanaged containers changed. Drops the newest reservations that no longer fit. */
export function setCapacity(ledger: Ledger, capacity: LedgerCapacity): void {
  ledger.capacity = capacity;
  dropExcessReservations(ledger);
}

/**
 * Records the measured memory use of the running containers, and drops the newest reservations that no longer fit. Returns
 * whether the counted memory changed.
 */
export function setMemoryUse(ledger: Ledger, usedBytes: ReadonlyMap<ContainerId, number>): boolean {
  const before = totals(ledger).promisedBytes;
  const overuse = new Map<ContainerId, number>();
  for (const { containerId: id, memoryReservationBytes } of ledger.claims.values()) {
    const used = usedBytes.get(id);
    const counted = used === undefined ? 0 : countedBytes(memoryReservationBytes, used, ledger.overuse.get(id));
    if (counted > memoryReservationBytes) overuse.set(id, counted);
  }
  ledger.overuse = overuse;
  dropExcessReservations(ledger);
  return totals(ledger).promisedBytes !== before;
}

/** Returns the host ports used by claims and by open reservations. */
export function portsInUse({ claims, reservations }: Ledger): { claimed: Set<PortKey>; held: Set<PortKey> } {
  const claimed = new Set([...claims.values()].flatMap((claim) => claim.ports.map(portKey)));
  const held = new Set([...reservations.values()].flatMap(({ slots }) => slots.flat().map(portKey)));
  return { claimed, held };
}

function dropExcessReservations(ledger: Ledger): void {
  for (const id of [...ledger.reservations.keys()].reverse()) {
    const { promisedBytes, heldBytes, promisedCpuMilli, heldCpuMilli } = totals(ledger);
    const { allocatableBytes, cpuMilli } = ledger.capacity;
    if (promisedBytes + heldBytes <= allocatableBytes && promisedCpuMilli + heldCpuMilli <= cpuMilli) return;
    ledger.reservations.delete(id);
  }
}
