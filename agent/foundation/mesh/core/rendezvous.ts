import type { HostId } from '../../../../protocol/ids.ts';
import { compareHash, type Hash64, hash64 } from '../../lib/core/hash.ts';
import { compareText } from '../../lib/core/order.ts';

/** Sorts by descending score, and breaks ties by host id. */
function byScore(a: { member: HostId; score: Hash64 }, b: { member: HostId; score: Hash64 }): number {
  return compareHash(b.score, a.score) || compareText(a.member, b.member);
}

const scored = (key: string, member: HostId) => ({ member, score: hash64(`${key}\n${member}`) });

/**
 * Returns the steward of a key: the member with the highest rendezvous hash (Thaler and Ravishankar 1998), or undefined
 * if there are no members. Members with the same view agree without coordination. When a member leaves, only its own
 * keys move.
 */
export function stewardOf(key: string, members: Iterable<HostId>): HostId | undefined {
  let best: { member: HostId; score: Hash64 } | undefined;
  for (const member of members) {
    const candidate = scored(key, member);
    if (best === undefined || byScore(candidate, best) < 0) best = candidate;
  }
  return best?.member;
}

/** Checks whether `stewardOf` would return this member. On average, it hashes only a logarithmic number of the others. */
export function isStewardOf(key: string, member: HostId, members: readonly HostId[]): boolean {
  const own = scored(key, member);
  return members.every((other) => byScore(own, scored(key, other)) <= 0) && members.includes(member);
}

/** Returns the top `n` members for a key: the steward, followed by its successors. */
export function rank(key: string, members: Iterable<HostId>, n: number): readonly HostId[] {
  return [...members]
    .map((member) => scored(key, member))
    .sort(byScore)
    .slice(0, n)
    .map(({ member }) => member);
}
