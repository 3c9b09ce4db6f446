import type { ContainerId, HostId } from '../../../../protocol/ids.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { labelValue } from './fill.ts';

/** A host that accepts new containers. */
export interface RebalanceHost {
  readonly hostId: HostId;
  readonly hostName: string;
  readonly zone: string;
  readonly allocatableBytes: number;
  readonly promisedBytes: number;
}

/** A container that can be moved to another host. */
export interface RebalanceContainer {
  readonly containerId: ContainerId;
  readonly hostId: HostId;
  /** Containers with the same key belong to one app and are spread apart. */
  readonly spreadKey: string;
  /** True if the app has its own `spread` rule, in which case zones are ignored. */
  readonly hasOwnSpread: boolean;
  readonly memoryReservationBytes: number;
  /** Checks whether the container's placement rules allow the host. */
  readonly fits: (hostId: HostId) => boolean;
}

export interface RebalanceMove {
  readonly containerId: ContainerId;
  readonly why: Message;
}

/** Two hosts are unbalanced if their shares of reserved memory differ by at least this much. */
const UNEVEN_SHARE = 0.25;

/**
 * Plans the moves that balance the hosts, most useful first: it spreads apps over zones, then over hosts, and then balances
 * memory. Each move is an improvement on its own, so it is safe to skip the later ones. A balanced mesh gets no moves.
 *
 * @param containers only the containers that may move; the spread is computed from them too
 */
export function planRebalance(
  hosts: readonly RebalanceHost[],
  containers: readonly RebalanceContainer[],
  maxMoves: number,
): readonly RebalanceMove[] {
  const layout = new Layout(hosts, containers);
  const moves: RebalanceMove[] = [];
  for (const better of [byZone, byHost, byMemory]) {
    for (let move = better(layout); move !== undefined && moves.length < maxMoves; move = better(layout)) {
      layout.apply(move);
      moves.push({ containerId: move.container.containerId, why: move.why });
    }
  }
  return moves;
}

interface Candidate {
  readonly container: RebalanceContainer;
  readonly to: RebalanceHost;
  readonly why: Message;
}

/** The unit that an app's containers are spread over. */
type Place = 'zone' | 'hostId';

/** The number of an app's containers in each zone or on each host. */
interface Spread {
  readonly counts: ReadonlyMap<string, number>;
  readonly fewest: number;
}

/** The placement of all containers after the moves planned so far. */
class Layout {
  readonly #hosts: readonly RebalanceHost[];
  readonly #containers: readonly RebalanceContainer[];
  readonly #at = new Map<ContainerId, RebalanceHost>();
  readonly #reservedBytes = new Map<HostId, number>();
  readonly #moved = new Set<ContainerId>();
  readonly #byApp: ReadonlyMap<string, readonly RebalanceContainer[]>;
  /** Cached per app until one of its containers moves. */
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
    for (const { hostId, promisedBytes } of hosts) this.#reservedBytes.set(hostId, promisedBytes);
  }

  /** Returns reserved memory, plus `extraBytes`, as a share of allocatable memory. */
  shareOf({ hostId, allocatableBytes }: RebalanceHost, extraBytes = 0): number {
    return ((this.#reservedBytes.get(hostId) ?? 0) + extraBytes) / Math.max(1, allocatableBytes);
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

  /** Yields the containers that have not moved yet, with their hosts. */
  *options(): Generator<{ readonly container: RebalanceContainer; readonly from: RebalanceHost }> {
    for (const container of this.#containers) {
      const from = this.#at.get(container.containerId);
      if (from !== undefined && !this.#moved.has(container.containerId)) yield { container, from };
    }
  }

  mayTake(host: RebalanceHost, container: RebalanceContainer): boolean {
    const isElsewhere = this.#at.get(container.containerId) !== host;
    return isElsewhere && this.shareOf(host, container.memoryReservationBytes) <= 1 && container.fits(host.hostId);
  }

  apply({ container, to }: Candidate): void {
    const from = this.#at.get(container.containerId);
    if (from !== undefined) this.#add(from, -container.memoryReservationBytes);
    this.#add(to, container.memoryReservationBytes);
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
    this.#reservedBytes.set(hostId, (this.#reservedBytes.get(hostId) ?? 0) + bytes);
  }
}

const byZone = (layout: Layout): Candidate | undefined =>
  bySpread(layout, 'zone', ({ zone }) => labelValue('zone', zone));

const byHost = (layout: Layout): Candidate | undefined => bySpread(layout, 'hostId', ({ hostName }) => hostName);

/**
 * Finds a move to a zone or host that has at least two fewer of the app's containers than the source. It prefers the largest
 * gap, then the source host with the most containers. A move that spreads over hosts stays within its zone.
 */
function bySpread(
  layout: Layout,
  place: Place,
  nameOf: (host: RebalanceHost) => Message | string,
): Candidate | undefined {
  const emptiest = layout.emptiestFirst();
  let best: (Candidate & { readonly gap: number; readonly onHost: number }) | undefined;
  for (const { container, from } of layout.options()) {
    const { spreadKey, hasOwnSpread } = container;
    if (hasOwnSpread && place === 'zone') continue;
    const { counts, fewest } = layout.spreadOf(spreadKey, place);
    const countAt = (host: RebalanceHost): number => counts.get(host[place]) ?? 0;
    const onHost = layout.spreadOf(spreadKey, 'hostId').counts.get(from.hostId) ?? 0;
    const isBetter = (gap: number): boolean =>
      gap >= 2 && (best === undefined || gap > best.gap || (gap === best.gap && onHost > best.onHost));
    // Scanning all hosts is expensive, and for most containers no host is a large enough improvement.
    if (!isBetter(countAt(from) - fewest)) continue;
    let to: RebalanceHost | undefined;
    for (const host of emptiest) {
      const hasFewer =
        countAt(host) < countAt(to ?? from) && (place === 'zone' || hasOwnSpread || host.zone === from.zone);
      if (hasFewer && layout.mayTake(host, container)) to = host;
    }
    if (to === undefined) continue;
    const gap = countAt(from) - countAt(to);
    if (!isBetter(gap)) continue;
    const why = msg('placement.rebalance-spread', {
      app: spreadKey,
      from: nameOf(from),
      fromCount: countAt(from),
      to: nameOf(to),
      toCount: countAt(to),
    });
    best = { container, to, why, gap, onHost };
  }
  return best;
}

/** Finds a move from a full host to an emptier one that balances their memory without making the app's spread worse. */
function byMemory(layout: Layout): Candidate | undefined {
  const emptiest = layout.emptiestFirst();
  let best: (Candidate & { readonly gain: number }) | undefined;
  for (const { container, from } of layout.options()) {
    const difference = (host: RebalanceHost) => layout.shareOf(from) - layout.shareOf(host);
    const to = emptiest.find(
      (host) =>
        difference(host) < UNEVEN_SHARE ||
        (layout.mayTake(host, container) && !worsensSpread(layout, container, from, host)),
    );
    if (to === undefined || difference(to) < UNEVEN_SHARE) continue;
    const after =
      layout.shareOf(from, -container.memoryReservationBytes) - layout.shareOf(to, container.memoryReservationBytes);
    const gain = difference(to) - Math.abs(after);
    if (gain <= 0 || (best !== undefined && best.gain >= gain)) continue;
    const percent = (host: RebalanceHost) => Math.round(layout.shareOf(host) * 100);
    const why = msg('placement.rebalance-memory', {
      from: from.hostName,
      fromPercent: percent(from),
      to: to.hostName,
      toPercent: percent(to),
    });
    best = { container, to, why, gain };
  }
  return best;
}

function worsensSpread(
  layout: Layout,
  { spreadKey, hasOwnSpread }: RebalanceContainer,
  from: RebalanceHost,
  to: RebalanceHost,
): boolean {
  const places: readonly Place[] = hasOwnSpread ? ['hostId'] : ['zone', 'hostId'];
  return places.some((place) => {
    const { counts } = layout.spreadOf(spreadKey, place);
    return from[place] !== to[place] && (counts.get(to[place]) ?? 0) + 1 > (counts.get(from[place]) ?? 0);
  });
}
