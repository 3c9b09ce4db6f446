import type { HealthProblem } from '../../../protocol/schemas/health/health-problem.ts';
import type { FoundProblem } from './problem-list.ts';
/** What routes use of the problems module. */
export interface ProblemsApi {
  readonly problems: {
    /** Returns the problems of all teams, ungrouped and with unmasked messages. */
    find(): readonly FoundProblem[];
    /** Groups some of them by cause, adds their output, and masks secrets. */
    present(problems: readonly FoundProblem[]): Promise<HealthProblem[]>;
  };
}
