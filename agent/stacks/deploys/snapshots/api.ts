import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type {
  StackRestorePlan,
  StackRestoreRequest,
  StackSnapshot,
} from '../../../../protocol/schemas/stacks/stack-snapshot.ts';
import type { OperationsPlatform } from '../../../foundation/operations/api.ts';

/** What routes use of stack snapshots. */
export interface StackSnapshotsApi {
  readonly stackSnapshots: {
    /** Lists the finished snapshots of one stack or of all, oldest first. */
    list(stack?: string): readonly StackSnapshot[];
    /** Says what a restore would do. @throws ShoalError not-found */
    planRestore(stack: string, id: string, request: StackRestoreRequest): StackRestorePlan;
    /** Returns the command that restores a stack. @throws ShoalError not-found, unplaceable, or conflict if the plan has errors */
    restoreCommand(
      stack: string,
      id: string,
      request: StackRestoreRequest,
      signal: AbortSignal,
    ): Promise<CommandOf<'stack-snapshot.restore'>>;
  };
}

export type StackSnapshotsPlatform = StackSnapshotsApi & OperationsPlatform;
