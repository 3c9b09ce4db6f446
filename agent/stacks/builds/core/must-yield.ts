import type { Build } from '../../../../protocol/schemas/stacks/build.ts';
import { queueKey } from '../records.ts';
import { dueBuilds } from './queue.ts';

/** Long enough for a waiting build to try twice. */
const YIELD_MS = 5_000;

/** A build with the team of its stack. */
type TeamBuild = Build & { readonly team: string | undefined };

/** Checks whether a build must let another team, or another user of its own team, go first. */
export function mustYield(build: TeamBuild, all: readonly TeamBuild[], nowMs: number): boolean {
  if (build.team === undefined) return false;
  const ofTeam = all.filter(({ team }) => team === build.team);
  return hadTurn('team', build, all, nowMs) || hadTurn('createdBy', build, ofTeam, nowMs);
}

/**
 * Checks that a build of the same holder has just ended, and that a holder who runs no more builds is waiting. The pause is
 * short, so a build that fits nowhere blocks no one.
 */
function hadTurn(holder: 'team' | 'createdBy', build: TeamBuild, all: readonly TeamBuild[], nowMs: number): boolean {
  const isOwn = (other: TeamBuild) => other[holder] === build[holder];
  const hasJustEnded = ({ attempts, finishedAt = '' }: Build) =>
    attempts.length > 0 && Math.abs(nowMs - Date.parse(finishedAt)) < YIELD_MS;
  if (!all.filter(isOwn).some(hasJustEnded)) return false;
  const dueIds = new Set([...Map.groupBy(all, queueKey).values()].flatMap(dueBuilds).map(({ id }) => id));
  const due = all.filter(({ id }) => dueIds.has(id));
  const runningOf = (of: TeamBuild) =>
    due.filter((each) => each[holder] === of[holder] && each.state === 'running').length;
  return due.some((other) => other.state === 'queued' && !isOwn(other) && runningOf(other) <= runningOf(build));
}
