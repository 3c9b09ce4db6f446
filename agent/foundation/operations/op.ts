import { problemOf, problemOfError } from '../../../protocol/foundation/problem.ts';
import { fromDetail, msg } from '../../../protocol/messages/message.ts';
import type { SequentialRecord } from '../../../protocol/schemas/foundation/operation.ts';
import type { StepName } from '../../../protocol/schemas/foundation/operation-step.ts';
import type { Write } from '../catalog/core/verdict.ts';
import { endOperation, errorOf } from './core/lifecycle.ts';
import { findStep, stepTitle } from './core/steps.ts';
import type { Journal } from './journal.ts';
import type { Work } from './step-scope.ts';
import { Steps } from './step-scope.ts';
import type { RunContext, StepOptions } from './steps.ts';
import { failureOf } from './steps.ts';

/** Returns the writes that go with the end of an operation. The record has a problem unless it has succeeded. */
type AtEnd = (record: SequentialRecord) => readonly Write[];

/** What the function of an operation can do. See `Sequence.run`. */
export class Op<Input> extends Steps {
  readonly #undos: (readonly [name: StepName, work: Work<unknown>, options: StepOptions])[] = [];
  readonly #atEnd: AtEnd[] = [];

  constructor(context: RunContext) {
    const { journal } = context;
    super(context, { path: [], key: journal.record.id, signal: stopSignalOf(journal) });
  }

  get input(): Input {
    return this.record.input as Input;
  }

  /** The stack of an operation that has one. */
  get stack(): string {
    const { id, stack } = this.record;
    if (stack === undefined) throw new Error(`the operation ${id} has no stack`);
    return stack;
  }

  /**
   * Adds a step that runs if the operation fails or is cancelled, before those that were added earlier. Add it before the step that
   * it undoes, because that one may fail halfway. It may therefore find nothing to do. If another step with its name has
   * ended, it counts as that step, and does not run.
   */
  undo(name: StepName, work: Work<unknown>, options: StepOptions = {}): void {
    this.reserve(name);
    this.#undos.push([name, work, options]);
  }

  /** Passes the point of no return: the undo steps so far are dropped, and users can no longer cancel. @throws ShoalError cancelled */
  async commit(): Promise<void> {
    const { isCommitted, problem } = this.record;
    if (!isCommitted && problem !== undefined) throw errorOf(problem);
    if (!isCommitted)
      await this.context.journal.save((record) => {
        this.signal.throwIfAborted();
        return { record: { ...record, isCommitted: true } };
      });
    for (const [name] of this.#undos.splice(0)) this.names.delete(name);
  }

  /** Adds writes to the one that ends the operation, so that both happen or neither does. */
  atEnd(writes: AtEnd): void {
    this.#atEnd.push(writes);
  }

  /** Runs the function, then its undo steps if it fails, and stores the result. @throws Interrupted */
  static async execute<Input>(context: RunContext, run: (op: Op<Input>) => Promise<void>): Promise<SequentialRecord> {
    const { journal, clock } = context;
    const op = new Op<Input>(context);
    try {
      await run(op);
    } catch (thrown) {
      if (op.record.problem === undefined)
        await journal.clearCancel({ problem: problemOfError(context.explain(thrown), op.record.id) });
    }
    if (op.record.problem !== undefined) await op.#undoAll();
    let ended = op.record;
    await journal.save((current) => {
      const writes = op.#atEnd.flatMap((atEnd) => atEnd(current));
      ended = withResult(op.record, clock.nowMs());
      return { record: ended, writes };
    });
    return ended;
  }

  /** An undo step that fails, or that a user cancels, does not stop the others. */
  async #undoAll(): Promise<void> {
    const { journal } = this.context;
    for (const [name, work, options] of this.#undos.toReversed()) {
      const before = findStep(this.record.steps, name);
      // A cancellation that a new steward finds is meant for a later step.
      if (before?.state === 'done') continue;
      const place = { path: [], key: this.record.id, signal: stopSignalOf(journal), isUndo: true };
      const failure = await failureOf(new Steps(this.context, place).step(name, work, options));
      if (failure !== undefined)
        this.note(msg('operations.undo-failed', { step: stepTitle(name), reason: failure.codedMessage }));
      if (this.record.cancelRequested) await journal.clearCancel();
    }
  }
}

const stopSignalOf = ({ signal, cancelSignal }: Journal): AbortSignal => AbortSignal.any([signal, cancelSignal]);

function withResult({ paused: _paused, ...record }: SequentialRecord, nowMs: number): SequentialRecord {
  const { notes = [], problem, ...rest } = record;
  if (problem === undefined || notes.length === 0) return endOperation(record, problem, nowMs);
  const lines = [problem, ...notes].map(fromDetail);
  return endOperation(rest, problemOf(problem.code, msg('common.lines', { lines }), record.id), nowMs);
}
