import type { HostId } from '../../../../../protocol/ids.ts';
import { compareHash, hash64 } from '../../../lib/core/hash.ts';
import { timing } from './timing.ts';

/**
 * The overlay topology: several rings, each with all members in a different pseudo-random order. A member's neighbours
 * are the members next to it on each ring, so members with the same view choose the same links without coordination.
 * Each ring alone connects the mesh, and together they form a random regular graph with logarithmic diameter. When a
 * member is gone, its two neighbours on each ring link up and nothing else changes.
 */
export interface Rings {
  readonly self: HostId;
  readonly permutations: readonly { readonly order: readonly HostId[]; readonly selfAt: number }[];
  /** This member's links in a spanning tree of all admitted members, which each of them computes alike. */
  readonly fixed: readonly HostId[];
}

/** The peers that a member stays connected to, and the subset that forms the initial broadcast tree. */
export interface Neighbours {
  readonly peers: readonly HostId[];
  readonly tree: readonly HostId[];
  /** The peers whose links the broadcast never prunes. */
  readonly fixed: readonly HostId[];
}

/** Places all members on the rings. It takes O(n log n) and runs when members are admitted or evicted. */
export function buildRings(self: HostId, others: readonly HostId[]): Rings {
  const permutations = Array.from({ length: timing.rings }, (_, ring) => {
    const places = [self, ...others].sort().map((hostId) => ({ hostId, at: hash64(hostId, ring) }));
    places.sort((a, b) => compareHash(a.at, b.at));
    const order = places.map((place) => place.hostId);
    return { order, selfAt: order.indexOf(self) };
  });
  return {
    self,
    permutations,
    fixed: spanningLinksOf(
      self,
      permutations.map(({ order }) => order),
    ),
  };
}

/** Searches the rings breadth first from the first member, and returns the parent and the children of `self`. */
function spanningLinksOf(self: HostId, orders: readonly (readonly HostId[])[]): HostId[] {
  const positions = orders.map((order) => new Map(order.map((hostId, at) => [hostId, at])));
  const adjacentTo = (hostId: HostId) =>
    orders.flatMap((order, ring) =>
      [1, -1].flatMap((step) => order.at(((positions[ring]?.get(hostId) ?? 0) + step) % order.length) ?? []),
    );
  const reached = new Set(orders[0]?.slice(0, 1));
  const links: HostId[] = [];
  // The loop also visits the members that it adds.
  for (const parent of reached) {
    for (const child of adjacentTo(parent)) {
      if (reached.has(child)) continue;
      reached.add(child);
      if (parent === self) links.push(child);
      if (child === self) links.push(parent);
    }
    if (parent === self) break;
  }
  return links;
}

/** Returns the next usable member on a ring in one direction, or undefined if there is none. */
function nextOn(
  order: readonly HostId[],
  from: number,
  step: 1 | -1,
  isUsable: (hostId: HostId) => boolean,
): HostId | undefined {
  for (let steps = 1; steps < order.length; steps++) {
    const candidate = order[(from + step * steps + order.length * steps) % order.length];
    if (candidate !== undefined && isUsable(candidate)) return candidate;
  }
  return undefined;
}

/** Returns both neighbours on each of the first `count` rings. */
function onRings(rings: Rings, isUsable: (hostId: HostId) => boolean, count: number): HostId[] {
  const found = new Set<HostId>();
  for (const { order, selfAt } of rings.permutations.slice(0, count)) {
    for (const step of [1, -1] as const) {
      const next = nextOn(order, selfAt, step, isUsable);
      if (next !== undefined) found.add(next);
    }
  }
  return [...found];
}

/**
 * Chooses all usable members in a mesh of up to `timing.fullMeshMembers`, and the ring neighbours in a larger one. The
 * size counts admitted members rather than live ones, so that a death cannot make all members dial each other.
 */
export function chooseNeighbours(rings: Rings, isUsable: (hostId: HostId) => boolean): Neighbours {
  const tree = onRings(rings, isUsable, timing.treeRings);
  const allMembers = rings.permutations[0]?.order ?? [];
  const peers =
    allMembers.length <= timing.fullMeshMembers
      ? allMembers.filter((hostId) => hostId !== rings.self && isUsable(hostId))
      : onRings(rings, isUsable, timing.rings);
  return { peers: peers.sort(), tree, fixed: rings.fixed.filter(isUsable) };
}
