import type { ChangeSet } from './core/change-set.ts';
import type { Execution } from './execution.ts';

/** The steps of a stack's operations that only forks have. The later `forks` module provides them. Each can be repeated. */
export interface ForkSteps {
  /** Gives a new fork its secrets, data and databases. @throws ShoalError */
  copyData(run: Execution, changes: ChangeSet): Promise<void>;
  /** Deletes everything in a fork. @throws ShoalError that says what is left */
  remove(run: Execution): Promise<void>;
}
