import type { Build } from '../../../protocol/schemas/build.ts';
import { queueKey } from '../records.ts';
import { dueBuilds } from './queue.ts';

/** Long enough for a waiting build to try twice. */
const YIELD_MS = 5_000;

/**
 * Checks whether a build must let other teams go first: one of its team's builds has just ended, and a team that runs no more
 * builds is waiting. The pause is short, so a build that fits nowhere blocks no one.
 */
export function mustYield(build: Build, all: readonly Build[], nowMs: number): boolean {
  const hasJustEnded = ({ team, attempts, finishedAt = '' }: Build) =>
    team === build.team && attempts.length > 0 && Math.abs(nowMs - Date.parse(finishedAt)) < YIELD_MS;
  if (build.team === undefined || !all.some(hasJustEnded)) return false;
  const due = [...Map.groupBy(all, queueKey).values()].flatMap(dueBuilds);
  const runningOf = ({ team }: Build) => due.filter((each) => each.team === team && each.state === 'running').length;
  return due.some(
    (other) => other.state === 'queued' && other.team !== build.team && runningOf(other) <= runningOf(build),
  );
}
