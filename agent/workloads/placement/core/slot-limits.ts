import { limits } from '../../../../protocol/limits.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { RefusalRule } from '../../../../protocol/schemas/foundation/operation.ts';
import { formatBytesRoundedDown } from '../../../../protocol/units.ts';
import { type Ledger, RESERVATIONS_MAX, type Reservation, totals } from './ledger.ts';
import type { Requirement } from './types.ts';

/** The number of replicas that one rule allows, and the reason why it allows no more. */
export interface Limit {
  readonly rule: RefusalRule;
  readonly slots: number;
  /** The number of replicas that the rule would allow if no other auction held a reservation. */
  readonly slotsUnheld: number;
  readonly message: Message;
  readonly numbers: Readonly<Record<string, number>>;
}

/** Returns the limit of each rule that counts resources. The ledger must not contain the asking auction's own reservation. */
export const slotLimits = (ledger: Ledger, requirement: Requirement): Limit[] =>
  [memoryLimit, cpuLimit, perHostLimit, containersLimit, reservationsLimit].map((rule) => rule(ledger, requirement));

function memoryLimit(ledger: Ledger, { memoryReservationBytes }: Requirement): Limit {
  const { promisedBytes, heldBytes } = totals(ledger);
  const { allocatableBytes } = ledger.capacity;
  const freeBytes = allocatableBytes - promisedBytes - heldBytes;
  const numbers = { neededBytes: memoryReservationBytes, allocatableBytes, promisedBytes, heldBytes };
  return {
    rule: 'insufficient-memory',
    slots: fitting(freeBytes, memoryReservationBytes),
    slotsUnheld: fitting(freeBytes + heldBytes, memoryReservationBytes),
    message: memoryMessage(numbers),
    numbers,
  };
}

function cpuLimit(ledger: Ledger, { cpuMilli }: Requirement): Limit {
  const { promisedCpuMilli, heldCpuMilli } = totals(ledger);
  const totalCpuMilli = ledger.capacity.cpuMilli;
  const freeCpuMilli = totalCpuMilli - promisedCpuMilli - heldCpuMilli;
  const numbers = { neededCpuMilli: cpuMilli, totalCpuMilli, promisedCpuMilli, heldCpuMilli };
  return {
    rule: 'insufficient-cpu',
    slots: fitting(freeCpuMilli, cpuMilli),
    slotsUnheld: fitting(freeCpuMilli + heldCpuMilli, cpuMilli),
    message: cpuMessage(numbers),
    numbers,
  };
}

/** Adds what other auctions hold, if anything, to the explanation of a limit. */
export const withHeld = (limit: Message, amount: number, held: Message | string | number = amount): Message =>
  amount > 0 ? msg('placement.held-by-auctions', { limit, held }) : limit;

/** Formats thousandths of a core for users: `0.5 cores`, `1 core`. */
export const cores = (cpuMilli: number): Message =>
  msg('placement.cores', { count: Math.round(Math.max(0, cpuMilli) / 10) / 100 });

/** Explains a memory limit: `needs 512 MiB, 300 MiB free of 2 GiB: 1.2 GiB reserved, 500 MiB held by other auctions`. */
export function memoryMessage(numbers: {
  readonly neededBytes: number;
  readonly allocatableBytes: number;
  readonly promisedBytes: number;
  readonly heldBytes: number;
}): Message {
  const { neededBytes, allocatableBytes, promisedBytes, heldBytes } = numbers;
  const limit = msg('placement.not-enough', {
    needed: formatBytesRoundedDown(neededBytes),
    free: formatBytesRoundedDown(allocatableBytes - promisedBytes - heldBytes),
    total: formatBytesRoundedDown(allocatableBytes),
    reserved: formatBytesRoundedDown(promisedBytes),
  });
  return withHeld(limit, heldBytes, formatBytesRoundedDown(heldBytes));
}

/** Explains a CPU limit: `needs 2 cores, 0.5 cores free of 4 cores: 3.5 cores reserved`. */
export function cpuMessage(numbers: {
  readonly neededCpuMilli: number;
  readonly totalCpuMilli: number;
  readonly promisedCpuMilli: number;
  readonly heldCpuMilli: number;
}): Message {
  const { neededCpuMilli, totalCpuMilli, promisedCpuMilli, heldCpuMilli } = numbers;
  const needed = cores(neededCpuMilli);
  const total = cores(totalCpuMilli);
  if (neededCpuMilli > totalCpuMilli) return msg('placement.cpu-exceeds-host', { needed, total });
  const free = cores(totalCpuMilli - promisedCpuMilli - heldCpuMilli);
  const limit = msg('placement.not-enough', { needed, free, total, reserved: cores(promisedCpuMilli) });
  return withHeld(limit, heldCpuMilli, cores(heldCpuMilli));
}

/** A replica that needs none of a resource fits any number of times, even on an overcommitted host. */
const fitting = (free: number, each: number): number =>
  each === 0 ? Number.MAX_SAFE_INTEGER : Math.max(0, Math.floor(free / each));

function perHostLimit(ledger: Ledger, { appUid, maxPerHost = Number.MAX_SAFE_INTEGER }: Requirement): Limit {
  const running = [...ledger.claims.values()].filter((claim) => claim.appUid === appUid).length;
  const held = slotCount(ledger, (reservation) => reservation.appUid === appUid);
  return {
    rule: 'max-per-host',
    slots: Math.max(0, maxPerHost - running - held),
    slotsUnheld: Math.max(0, maxPerHost - running),
    message: withHeld(msg('placement.max-per-host', { max: maxPerHost, count: running }), held),
    numbers: { maxPerHost, replicas: running, reserved: held },
  };
}

function containersLimit(ledger: Ledger): Limit {
  const containers = ledger.claims.size;
  const held = slotCount(ledger, () => true);
  const max = limits.containersPerHost;
  return {
    rule: 'too-many-containers',
    slots: Math.max(0, max - containers - held),
    slotsUnheld: Math.max(0, max - containers),
    message: withHeld(msg('placement.max-containers', { max, count: containers }), held),
    numbers: { containersPerHost: max, containers, reserved: held },
  };
}

function reservationsLimit(ledger: Ledger): Limit {
  const open = ledger.reservations.size;
  return {
    rule: 'too-many-containers',
    slots: open < RESERVATIONS_MAX ? Number.MAX_SAFE_INTEGER : 0,
    slotsUnheld: Number.MAX_SAFE_INTEGER,
    message: msg('placement.max-reservations', { count: open }),
    numbers: { reservations: open, reservationsMax: RESERVATIONS_MAX },
  };
}

const slotCount = (ledger: Ledger, isCounted: (reservation: Reservation) => boolean): number =>
  [...ledger.reservations.values()].filter(isCounted).reduce((sum, { slots }) => sum + slots.length, 0);
