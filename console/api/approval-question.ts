import { unapprovedNeedsOf } from '../../protocol/foundation/approvals.ts';
import type { Problem } from '../../protocol/schemas/foundation/common.ts';

/** Something that a stack uses outside itself, such as `pid=host`. */
export interface Need {
  readonly need: string;
  /** The privilege that would allow it. Absent if the need names something of others. */
  readonly grant?: string | undefined;
}

/** The needs that a request would give a team's stack beyond the team's grants. */
export interface ApprovalQuestion {
  readonly stack: string;
  readonly team: string;
  readonly needs: readonly Need[];
}

/** Returns what a problem asks about, apart from the needs that its request has already approved. */
export function questionOf(problem: Problem, approved: readonly string[]): ApprovalQuestion | undefined {
  const { stack, team } = problem.codedDetail?.params ?? {};
  const needs = unapprovedNeedsOf(problem)
    .filter(({ need }) => !approved.includes(need))
    .map(({ need, error }) => ({ need, grant: error.codedDetail?.params.grant?.toString() }));
  return needs.length > 0 && typeof stack === 'string' && typeof team === 'string' ? { stack, team, needs } : undefined;
}
