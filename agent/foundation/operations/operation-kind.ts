import type Type from 'typebox';
import type { ShoalError } from '../../../protocol/errors.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import type {
  Operation,
  OperationRecord,
  SequentialOperation,
  SequentialRecord,
} from '../../../protocol/schemas/foundation/operation.ts';
import type { Step, StepName } from '../../../protocol/schemas/foundation/operation-step.ts';
import type { CommandContext } from '../catalog/api.ts';
import type { Actor } from '../catalog/core/permission.ts';
import type { CatalogView } from '../catalog/core/verdict.ts';
import type { Quorum } from './core/may-run.ts';
import type { OperationType, RecordOf } from './core/operation-type.ts';
import type { Op } from './op.ts';

/** What the operations module needs to know about a kind of operation, whether a function or a controller does its work. */
export interface OperationKind<R extends OperationRecord = OperationRecord> {
  /** Returns the catalog key whose steward runs the operation. The command that starts it must have the same one. */
  stewardKey(record: R): string;
  /** Checks whether its subject still refers to it. After a partition, the two records may come from different sides. */
  isReferenced?(view: CatalogView, record: R): boolean;
  /** Returns why a running operation will not go on without a user, which fails an operation that waits for it. */
  failureOf?(record: R): ShoalError | undefined;
  /** Returns the ordinary command that tries a failed or cancelled operation again. @throws ShoalError what to do instead */
  retry?(record: R, context: CommandContext): Command | Promise<Command>;
  /** Returns false if `retry` would only say what to do instead, so that clients do not offer it. */
  canRetry?(record: R): boolean;
  /** Returns when the operation of a controller stops waiting at the latest, in milliseconds since the epoch. */
  deadlineMsOf?(record: R): number;
  /** Adds live progress to the record of a controller's operation. Lists do not need the steps of one that has ended. */
  present?(record: R, hasSteps: boolean): Operation;
  readonly sequence?: Sequence<object> & { readonly input: Type.TSchema };
}

/** How a sequential operation runs. */
export interface Sequence<Input> {
  /** Default: `half`. See `mayRun`. Require a majority if two stewards could lose data, and none if they can do no harm. */
  readonly quorum?: Quorum;
  /** Lists the steps that will run if all goes well, so that users see what is left. */
  plan?(record: RecordOf<Input>): readonly StepName[];
  /** Returns what clients need to know about its steps, as fields of the API, so that they need not look for steps by name. */
  summarize?(steps: readonly Step[]): Pick<SequentialOperation, 'releaseCommands'>;
  /** Returns who sends its commands. Default: a mesh admin if one has started it, and otherwise a developer of the stack's team. */
  actor?(record: RecordOf<Input>): Actor;
  /** Returns false while this member lacks something that `run` reads outside steps. A failure there would skip the undo steps. */
  isReady?(record: RecordOf<Input>): boolean;
  /**
   * Does the work, and fails the operation by throwing a ShoalError. A new steward calls it again from the top, and finished steps
   * then return or throw what they did before. So outside steps it must change nothing, and read only its input and their results.
   */
  run(op: Op<Input>): Promise<void>;
}

/** Defines a sequential operation. Its module adds the result to `operationKind`. */
export const defineOperation = <Input extends object>(
  { input }: OperationType<Input>,
  {
    quorum,
    plan,
    summarize,
    actor,
    isReady,
    run,
    ...kind
  }: OperationKind<SequentialRecord & RecordOf<Input>> & Sequence<Input>,
): OperationKind => ({
  ...kind,
  sequence: {
    input,
    run,
    ...(quorum && { quorum }),
    ...(plan && { plan }),
    ...(summarize && { summarize }),
    ...(actor && { actor }),
    ...(isReady && { isReady }),
  },
});
