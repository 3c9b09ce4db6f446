import type { HostId } from '../../../../../protocol/ids.ts';
import type { HostLossPolicy } from '../../../../../protocol/schemas/workloads/app.ts';
import { isMinority } from '../../../../foundation/mesh/core/membership/isolation.ts';
import { rank } from '../../../../foundation/mesh/core/rendezvous.ts';

/** In a larger mesh only this many members vote, so that the cost of a tick does not grow with the mesh. */
const VOTERS_MAX = 32;

/**
 * `taken`: the voter gave the tick to another member. `stale`: the voter has newer records of the cron job than the candidate.
 * `not-stored`: the voter agrees, but could not write that to its disk. Such a vote does not count, because a restart would undo it.
 */
export type Vote = 'granted' | 'taken' | 'stale' | 'not-stored';

/** The tick that a member has voted on, and for whom. */
export interface GrantedTick {
  readonly tickMs: number;
  readonly candidate: HostId;
}

/** What a member knows about a cron job: the revision of its app record, and its last recorded tick. */
export interface CronKnowledge {
  readonly revision: string;
  readonly lastTickMs: number;
}

/** Decides a member's vote. Each tick goes to one candidate only. Without `tickMs`, the candidate only asks whether it is up to date. */
export function voteOn(
  request: CronKnowledge & { readonly tickMs?: number | undefined; readonly candidate: HostId },
  own: CronKnowledge,
  granted: GrantedTick | undefined,
): Vote {
  if (own.lastTickMs > request.lastTickMs || own.revision > request.revision) return 'stale';
  if (request.tickMs === undefined || granted === undefined || request.tickMs > granted.tickMs) return 'granted';
  return request.tickMs === granted.tickMs && request.candidate === granted.candidate ? 'granted' : 'taken';
}

/** The mesh as the candidate sees it. */
export interface Electorate {
  readonly self: HostId;
  readonly members: readonly HostId[];
  readonly alive: readonly HostId[];
  readonly isIsolated: boolean;
}

/**
 * Returns the members whose majority must grant a tick, or undefined if this member is on a side that must not fire. Lost members
 * count as well, because they may be the other side of a partition, unless the app explicitly replaces lost containers on any side.
 */
export function votersOf(
  key: string,
  mesh: Electorate,
  policy: HostLossPolicy | undefined,
): readonly HostId[] | undefined {
  const { self, alive, isIsolated } = mesh;
  const counted = policy?.replace === 'always' ? alive : mesh.members;
  const isHalf = policy?.replace === 'majority' && alive.length * 2 <= counted.length;
  if (isIsolated || isHalf || !isMajority(self, counted, new Set(alive))) return undefined;
  return counted.length <= VOTERS_MAX ? counted : rank(key, alive, VOTERS_MAX);
}

/** Checks a candidate's own vote. With a full disk, it can still win by the votes of the others. */
export const mayBeCandidate = (own: Vote | undefined): boolean => own === 'granted' || own === 'not-stored';

/** Checks whether a candidate has won. Members that did not respond have no vote in the map. */
export function isVoteWon(self: HostId, voters: readonly HostId[], votes: ReadonlyMap<HostId, Vote>): boolean {
  if (!mayBeCandidate(votes.get(self)) || [...votes.values()].includes('stale')) return false;
  const granters = [...votes].flatMap(([hostId, vote]) => (vote === 'granted' ? hostId : []));
  const [first] = granters;
  return first !== undefined && isMajority(first, [...new Set([self, ...voters])], new Set(granters));
}

/** Of two equal halves, the one with the lowest host id is the majority, so any two majorities share a member. `self` is on `side`. */
function isMajority(self: HostId, all: readonly HostId[], side: ReadonlySet<HostId>): boolean {
  const others = all.filter((hostId) => hostId !== self);
  return !isMinority(
    self,
    others.map((hostId) => ({ hostId, isReachable: side.has(hostId) })),
  );
}
