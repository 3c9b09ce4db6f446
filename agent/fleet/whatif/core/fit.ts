import type { HostId } from '../../../../protocol/ids.ts';
import { ENTRY_BASE_BYTES } from '../../../workloads/placement/core/entry-bytes.ts';
import { defaultPortRange } from '../../../workloads/placement/core/ports.ts';
import type { Requirement } from '../../../workloads/placement/core/types.ts';
import { type Bid, type Bids, bidOf, freeBytesOf, hasFixedPort } from './bids.ts';
import type { LiveHost, Workload } from './state.ts';

/** Replicas of one workload that an auction would have to place. */
export interface Move {
  readonly workload: Workload;
  readonly count: number;
  /** The only host that may take them. */
  readonly to?: HostId | undefined;
}

/** At least `least` replicas are placed in every order of the auctions, and at most `most` in any. */
export interface Fit {
  readonly least: number;
  readonly most: number;
  /** The move that must end first, because the replicas fit only next to its replicas. */
  readonly after?: Move;
}

export interface Market {
  readonly moves: readonly Move[];
  /** The moves, with those of equal size added up. */
  readonly sizes: ReadonlyMap<string, Move>;
  readonly hosts: readonly LiveHost[];
  readonly bids: Bids;
  /** Memory that the moving replicas may use beyond their reservations, on any host. */
  readonly overuseBytes: number;
}

interface Offer {
  readonly host: LiveHost;
  readonly bid: Bid;
}

/** Something for which replicas compete: what the replica needs, how much a host has left, and what another replica takes. */
interface Resource {
  readonly size: number;
  readonly freeOn: (offer: Offer) => number;
  readonly takenBy: (other: Requirement) => number;
}

/** The number of offers with which a proof is first tried. A proof for some hosts holds for all. */
const FIRST_OFFERS = 4;
/** A proof may ask for this many bids of other moves. Beyond that, it assumes that they can go anywhere. */
const RIVAL_BIDS = 10_000;

const sum = <T>(items: readonly T[], of: (item: T) => number): number => items.reduce((all, each) => all + of(each), 0);
const fitting = (free: number, size: number): number => (size === 0 ? Infinity : Math.max(0, Math.floor(free / size)));

/** How many slots of a host's limits a replica takes at most. */
const weightOf = ({ ports, entryBytes = 0 }: Requirement): number =>
  Math.max(1, ports.length, Math.ceil(entryBytes / ENTRY_BASE_BYTES));
const sizeOf = ({ workload: { requirement } }: Move): string =>
  `${requirement.memoryReservationBytes} ${requirement.cpuMilli} ${weightOf(requirement)}`;

export function marketOf(market: Omit<Market, 'sizes'>): Market {
  const sizes = new Map<string, Move>();
  for (const move of market.moves)
    sizes.set(sizeOf(move), { ...move, count: move.count + (sizes.get(sizeOf(move))?.count ?? 0) });
  return { ...market, sizes };
}

/** Lists the apps with which a replica must share its host, and which move too. */
const movingCompanions = ({ affinity = [] }: Requirement, { moves }: Market): Move[] =>
  affinity.flatMap(({ app, rule, required }) =>
    required && rule === 'with' ? moves.filter(({ workload }) => workload.key === app) : [],
  );

/** Returns a host's bid if the moving companions of the workload have arrived there. */
function hopefulBid({ workload, to }: Move, host: LiveHost, market: Market): Bid | undefined {
  if ((to ?? host.id) !== host.id) return undefined;
  const { requirement } = workload;
  if (requirement.affinity === undefined) return market.bids.of(workload, host);
  const arriving = movingCompanions(requirement, market).map((move) => move.workload.key);
  if (arriving.length === 0) return market.bids.of(workload, host);
  const affinity = requirement.affinity.filter(({ app, rule }) => rule !== 'with' || !arriving.includes(app));
  return bidOf(workload, { ...requirement, affinity }, host);
}

/** Checks whether one replica of `other` on a host can keep all replicas of `own` away from it. */
function excludes(other: Workload, own: Workload): boolean {
  const { first, last } = defaultPortRange;
  const { affinity = [], ports, maxPerHost } = own.requirement;
  if (other.key === own.key && maxPerHost !== undefined) return true;
  if (affinity.some(({ app, rule, required }) => required && rule === 'apart' && app === other.key)) return true;
  return (
    hasFixedPort(own.requirement) &&
    other.requirement.ports.some(({ host: taken, protocol: its = 'tcp' }) =>
      ports.some(
        ({ host, protocol = 'tcp' }) =>
          host !== undefined && protocol === its && (taken ? host === taken : host >= first && host <= last),
      ),
    )
  );
}

function resourcesOf({ memoryReservationBytes, cpuMilli }: Requirement, overuseBytes: number): Resource[] {
  return [
    {
      size: memoryReservationBytes,
      freeOn: ({ host }: Offer) => freeBytesOf(host) - overuseBytes,
      takenBy: (other: Requirement) => other.memoryReservationBytes,
    },
    {
      size: cpuMilli,
      freeOn: ({ host: { capacity } }: Offer) => capacity.cpuMilli - capacity.promisedCpuMilli,
      takenBy: (other: Requirement) => other.cpuMilli,
    },
    {
      size: 1,
      freeOn: ({ bid }: Offer) => bid.shareSlots,
      takenBy: weightOf,
    },
  ].filter(({ size }) => size > 0);
}

/**
 * Returns how many slots of these offers are left at least, wherever the other moves go. It counts in three ways how many the
 * others can take. Each count is an upper bound, so the lowest one holds.
 *
 * @param asksRivals whether to find out which hosts would accept the other moves, which is slower and proves more
 */
function slotsLeft(move: Move, offers: readonly Offer[], market: Market, asksRivals: boolean): number {
  const { workload, count } = move;
  const isAlone = market.moves.length === 1 && count === 1;
  const resources = resourcesOf(workload.requirement, isAlone ? 0 : market.overuseBytes);
  const contested = offers.map((offer) => {
    const { host, bid } = offer;
    const slots = Math.min(count, bid.sureSlots, ...resources.map(({ freeOn, size }) => fitting(freeOn(offer), size)));
    const rivals = (asksRivals ? market.moves : []).flatMap((other) => {
      const most = other === move ? 0 : Math.min(other.count, hopefulBid(other, host, market)?.slots ?? 0);
      return most === 0 ? [] : { other, most };
    });
    return { offer, slots, rivals };
  });
  const ownSize = sizeOf(move);
  const others = asksRivals
    ? [...new Set(contested.flatMap(({ rivals }) => rivals.map(({ other }) => other)))]
    : [...market.sizes].map(([size, all]) => (size === ownSize ? { ...all, count: all.count - count } : all));
  const candidates = asksRivals ? others : possibleBlockersOf(workload, market);
  const blockers = new Set(candidates.filter((other) => other !== move && excludes(other.workload, workload)));
  const isBlockable = (rivals: readonly { other: Move }[]) =>
    !asksRivals || rivals.some(({ other }) => blockers.has(other));
  const blockable = contested.flatMap(({ slots, rivals }) => (isBlockable(rivals) ? slots : [])).sort((a, b) => b - a);
  const blockerCount = sum([...blockers], (each) => each.count);
  const blocked = sum(blockable.slice(0, blockerCount), (slots) => slots);

  // 1. Every host gets all the replicas that it would accept.
  const byHost = sum(contested, ({ offer, slots, rivals }) => {
    if (isBlockable(rivals)) return slots;
    const left = resources.map(({ freeOn, size, takenBy }) =>
      fitting(freeOn(offer) - sum(rivals, ({ other, most }) => most * takenBy(other.workload.requirement)), size),
    );
    return slots - Math.min(slots, ...left);
  });
  // 2. Every replica takes as many slots as its size can overlap, in a resource that can run out.
  const demandFor = ({ takenBy }: Resource) =>
    sum(others, (other) => other.count * takenBy(other.workload.requirement));
  const scarce = resources.filter((resource) => {
    const demand = demandFor(resource);
    return contested.some(({ offer, slots }) => resource.freeOn(offer) - demand < slots * resource.size);
  });
  const byReplica = sum(others, (other) => {
    const overlaps = scarce.map(({ size, takenBy }) => Math.ceil(takenBy(other.workload.requirement) / size));
    // What a blocker takes is in `blocked`.
    return blockers.has(other) ? 0 : other.count * Math.max(0, ...overlaps);
  });
  // 3. The sum of their sizes is spent on the slots that are cheapest to take. A host's spare room must be filled first.
  const byTotal = sum(scarce, (resource) => {
    const { size, freeOn } = resource;
    const costs = contested.flatMap(({ offer, slots }) => slotCostsOf(freeOn(offer), slots, size));
    // Half a unit makes up for the rounding of averages.
    let budget = 0.5 + demandFor(resource);
    const affordable = costs
      .sort((a, b) => a - b)
      .filter((cost) => {
        budget -= cost;
        return budget >= 0;
      });
    return affordable.length;
  });
  const taken = Math.min(asksRivals ? byHost : Infinity, blocked + Math.min(byReplica, byTotal));
  return Math.min(count, Math.max(0, sum(contested, ({ slots }) => slots) - taken));
}

/** Bounds how many replicas of a move are placed, in any order of the auctions and whichever offers win. It yields often. */
export function* fitOf(move: Move, market: Market, isFollowed = false): Generator<void, Fit> {
  const { workload, count } = move;
  const [companion, ...more] = movingCompanions(workload.requirement, market);
  const offers: Offer[] = [];
  let least = 0;
  let most = 0;
  let tried = 0;
  for (const host of market.hosts) {
    const slots = hopefulBid(move, host, market)?.slots ?? 0;
    most = Math.min(count, most + slots);
    if (slots > 0) offers.push({ host, bid: market.bids.of(workload, host) });
    const isDue = offers.length >= Math.max(FIRST_OFFERS, count, 4 * tried);
    if (!isDue && (host !== market.hosts.at(-1) || offers.length === tried)) continue;
    tried = offers.length;
    least = slotsLeft(move, offers, market, false);
    if (least === count) return { least, most };
    yield;
  }
  if (offers.length * market.moves.length <= RIVAL_BIDS) {
    // The quotes are slow, so they are made here, where the caller can pause.
    for (const { host } of offers) {
      for (const other of market.moves) hopefulBid(other, host, market);
      yield;
    }
    least = Math.max(least, slotsLeft(move, offers, market, true));
  }
  if (least === count || companion === undefined || more.length > 0 || isFollowed) return { least, most };
  // The replicas follow their companion, so every host that could get it must have room.
  let following = (yield* fitOf(companion, market, true)).least > 0 ? count : 0;
  for (const host of market.hosts) {
    if (following === 0 || !hopefulBid(companion, host, market)?.slots) continue;
    const bid = hopefulBid(move, host, market);
    following = Math.min(following, bid ? slotsLeft(move, [{ host, bid }], market, true) : 0);
    yield;
  }
  return following > least ? { least: following, most, after: companion } : { least, most };
}

/** Other replicas can exclude a workload from a host only through its affinity rules, its limit per host or a fixed port. */
function possibleBlockersOf({ requirement }: Move['workload'], market: Market): readonly Move[] {
  const { affinity, maxPerHost } = requirement;
  const canBeBlocked = affinity !== undefined || maxPerHost !== undefined || hasFixedPort(requirement);
  return canBeBlocked ? market.moves : [];
}

/**
 * Returns how much of a resource other replicas must use to take each slot of a host. The first slot also costs the spare room.
 * If that makes it the dearest, all get the average, because no other slot can be taken before it.
 */
function slotCostsOf(free: number, slots: number, size: number): number[] {
  const first = free - slots * size + 1;
  if (first <= size) return Array.from({ length: slots }, (_, at) => (at === 0 ? first : size));
  const average = (first + (slots - 1) * size) / slots;
  return Array.from({ length: slots }, () => average);
}
