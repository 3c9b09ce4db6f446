import type { ContainerId, HostId } from '../../../protocol/ids.ts';
import { compareText } from '../../lib/core/order.ts';

/** A host that takes containers. */
export interface RebalanceHost {
  readonly hostId: HostId;
  readonly hostName: string;
  readonly zone: string;
  readonly allocatableBytes: number;
  readonly promisedBytes: number;
}

/** A container that may go to another host. */
export interface RebalanceContainer {
  readonly containerId: ContainerId;
  readonly hostId: HostId;
  /** Containers of one app and cluster are spread among each other. */
  readonly spreadKey: string;
  /** Its app says itself what it is spread over, so zones are nothing to it. */
  readonly hasOwnSpread: boolean;
  readonly memoryBytes: number;
  /** Whether its rules let it run there. */
  readonly fits: (hostId: HostId) => boolean;
}

export interface RebalanceMove {
  readonly containerId: ContainerId;
  readonly why: string;
}

/** Memory of two hosts is uneven from this difference of their promised shares on. */
const UNEVEN_SHARE = 0.25;

/**
 * The moves that even hosts out, best first: apps over zones, then over hosts, then memory. Each one makes things better by
 * itself, so it does no harm if those after it are not made; a mesh that is even already gets none.
 *
 * @param containers those that may move, and no others: they count for the spread as well
 */
export function planRebalance(
  hosts: readonly RebalanceHost[],
  containers: readonly RebalanceContainer[],
  maxMoves: number,
): readonly RebalanceMove[] {
  const board = new Board(hosts, containers);
  const moves: RebalanceMove[] = [];
  for (const better of [byZone, byHost, byMemory]) {
    for (let move = better(board); move !== undefined && moves.length < maxMoves; move = better(board)) {
      board.carryOut(move);
      moves.push({ containerId: move.container.containerId, why: move.why });
    }
  }
  return moves;
}

interface Candidate {
  readonly container: RebalanceContainer;
  readonly to: RebalanceHost;
  readonly why: string;
}

/** What containers of an app are spread over. */
type Place = 'zone' | 'hostId';

/** How many containers of one app each place has. */
interface Spread {
  readonly counts: ReadonlyMap<string, number>;
  readonly fewest: number;
}

/** Where everything is after the moves so far. */
class Board {
  readonly #hosts: readonly RebalanceHost[];
  readonly #containers: readonly RebalanceContainer[];
  readonly #at = new Map<ContainerId, RebalanceHost>();
  readonly #promised = new Map<HostId, number>();
  readonly #moved = new Set<ContainerId>();
  readonly #byApp: ReadonlyMap<string, readonly RebalanceContainer[]>;
  /** Of each app until one of its containers moves. */
  readonly #spreads = new Map<string, Partial<Record<Place, Spread>>>();

  constructor(hosts: readonly RebalanceHost[], containers: readonly RebalanceContainer[]) {
    this.#hosts = [...hosts].sort((a, b) => compareText(a.hostId, b.hostId));
    const byId = new Map(hosts.map((host) => [host.hostId, host]));
    this.#containers = containers
      .filter(({ hostId }) => byId.has(hostId))
      .toSorted((a, b) => compareText(a.containerId, b.containerId));
    this.#byApp = Map.groupBy(this.#containers, ({ spreadKey }) => spreadKey);
    for (const { containerId, hostId } of this.#containers) {
      const host = byId.get(hostId);
      if (host !== undefined) this.#at.set(containerId, host);
    }
    for (const { hostId, promisedBytes } of hosts) this.#promised.set(hostId, promisedBytes);
  }

  /** Promised over allocatable memory, with so many bytes more. */
  shareOf({ hostId, allocatableBytes }: RebalanceHost, extraBytes = 0): number {
    return ((this.#promised.get(hostId) ?? 0) + extraBytes) / Math.max(1, allocatableBytes);
  }

  emptiestFirst(): readonly RebalanceHost[] {
    return this.#hosts.toSorted((a, b) => this.shareOf(a) - this.shareOf(b));
  }

  spreadOf(spreadKey: string, place: Place): Spread {
    const known = this.#spreads.get(spreadKey);
    const spread = known?.[place] ?? this.#spread(spreadKey, place);
    this.#spreads.set(spreadKey, { ...known, [place]: spread });
    return spread;
  }

  /** Containers that have not moved yet, and where they are. */
  *options(): Generator<{ readonly container: RebalanceContainer; readonly from: RebalanceHost }> {
    for (const container of this.#containers) {
      const from = this.#at.get(container.containerId);
      if (from !== undefined && !this.#moved.has(container.containerId)) yield { container, from };
    }
  }

  mayTake(host: RebalanceHost, container: RebalanceContainer): boolean {
    const isElsewhere = this.#at.get(container.containerId) !== host;
    return isElsewhere && this.shareOf(host, container.memoryBytes) <= 1 && container.fits(host.hostId);
  }

  carryOut({ container, to }: Candidate): void {
    const from = this.#at.get(container.containerId);
    if (from !== undefined) this.#add(from, -container.memoryBytes);
    this.#add(to, container.memoryBytes);
    this.#at.set(container.containerId, to);
    this.#moved.add(container.containerId);
    this.#spreads.delete(container.spreadKey);
  }

  #spread(spreadKey: string, place: Place): Spread {
    const counts = new Map<string, number>(this.#hosts.map((host) => [host[place], 0]));
    for (const { containerId } of this.#byApp.get(spreadKey) ?? []) {
      const host = this.#at.get(containerId);
      if (host !== undefined) counts.set(host[place], (counts.get(host[place]) ?? 0) + 1);
    }
    return { counts, fewest: Math.min(...counts.values()) };
  }

  #add({ hostId }: RebalanceHost, bytes: number): void {
    this.#promised.set(hostId, (this.#promised.get(hostId) ?? 0) + bytes);
  }
}

const byZone = (board: Board): Candidate | undefined =>
  bySpread(board, 'zone', ({ zone }) => `zone ${zone || '(none)'}`);

const byHost = (board: Board): Candidate | undefined => bySpread(board, 'hostId', ({ hostName }) => hostName);

/**
 * A move from a place with at least two more of the app than another, to that one: from the place and host with most. Between
 * hosts it stays within the zone.
 */
function bySpread(board: Board, place: Place, shown: (host: RebalanceHost) => string): Candidate | undefined {
  const emptiest = board.emptiestFirst();
  let best: (Candidate & { readonly gap: number; readonly onHost: number }) | undefined;
  for (const { container, from } of board.options()) {
    const { spreadKey, hasOwnSpread } = container;
    if (hasOwnSpread && place === 'zone') continue;
    const { counts, fewest } = board.spreadOf(spreadKey, place);
    const countAt = (host: RebalanceHost): number => counts.get(host[place]) ?? 0;
    const onHost = board.spreadOf(spreadKey, 'hostId').counts.get(from.hostId) ?? 0;
    const isBetter = (gap: number): boolean =>
      gap >= 2 && (best === undefined || gap > best.gap || (gap === best.gap && onHost > best.onHost));
    // Looking through all hosts is dear, and most containers can't gain enough by any of them.
    if (!isBetter(countAt(from) - fewest)) continue;
    let to: RebalanceHost | undefined;
    for (const host of emptiest) {
      const hasFewer =
        countAt(host) < countAt(to ?? from) && (place === 'zone' || hasOwnSpread || host.zone === from.zone);
      if (hasFewer && board.mayTake(host, container)) to = host;
    }
    if (to === undefined) continue;
    const gap = countAt(from) - countAt(to);
    if (!isBetter(gap)) continue;
    const why = `${shown(from)} runs ${countAt(from)} of ${spreadKey}, ${shown(to)} ${countAt(to)}`;
    best = { container, to, why, gap, onHost };
  }
  return best;
}

/** A move from a full host to an empty one that evens their memory out and leaves the app as spread as it was. */
function byMemory(board: Board): Candidate | undefined {
  const emptiest = board.emptiestFirst();
  let best: (Candidate & { readonly gain: number }) | undefined;
  for (const { container, from } of board.options()) {
    const difference = (host: RebalanceHost) => board.shareOf(from) - board.shareOf(host);
    const to = emptiest.find(
      (host) =>
        difference(host) < UNEVEN_SHARE ||
        (board.mayTake(host, container) && !worsensSpread(board, container, from, host)),
    );
    if (to === undefined || difference(to) < UNEVEN_SHARE) continue;
    const after = board.shareOf(from, -container.memoryBytes) - board.shareOf(to, container.memoryBytes);
    const gain = difference(to) - Math.abs(after);
    if (gain <= 0 || (best !== undefined && best.gain >= gain)) continue;
    const percent = (host: RebalanceHost) => `${Math.round(board.shareOf(host) * 100)} %`;
    const why = `memory of ${from.hostName} is promised to ${percent(from)}, of ${to.hostName} to ${percent(to)}`;
    best = { container, to, why, gain };
  }
  return best;
}

function worsensSpread(
  board: Board,
  { spreadKey, hasOwnSpread }: RebalanceContainer,
  from: RebalanceHost,
  to: RebalanceHost,
): boolean {
  const places: readonly Place[] = hasOwnSpread ? ['hostId'] : ['zone', 'hostId'];
  return places.some((place) => {
    const { counts } = board.spreadOf(spreadKey, place);
    return from[place] !== to[place] && (counts.get(to[place]) ?? 0) + 1 > (counts.get(from[place]) ?? 0);
  });
}
