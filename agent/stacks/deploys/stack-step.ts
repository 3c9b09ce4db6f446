import { ShoalError } from '../../../protocol/errors.ts';
import type { OperationId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import { canonicalJson } from '../../foundation/lib/core/canonical-json.ts';
import type { SendOptions, StepScope, Work } from '../../foundation/operations/step-scope.ts';
import { failureOf } from '../../foundation/operations/steps.ts';
import { decideLocally } from '../../workloads/apps/local-decisions.ts';
import { databasePartOf } from './core/database-parts.ts';
import { inventoryOf } from './core/inventory.ts';
import type { StackRun } from './core/operation-types.ts';
import { asStackRun } from './core/operation-types.ts';
import { isCopying } from './core/progress.ts';
import type { StacksDeps } from './deps.ts';

/** Returns the work of a step that sends commands for a stack. */
export const onStack =
  <T>(deps: StacksDeps, work: (step: StackStep) => Promise<T>): Work<T> =>
  (scope) =>
    work(new StackStep(deps, scope));

/** Sends the commands of one step of a stack's operation, and keeps them away from the stack's databases. */
export class StackStep {
  readonly deps: StacksDeps;
  readonly scope: StepScope;
  readonly stack: string;
  readonly signal: AbortSignal;

  constructor(deps: StacksDeps, scope: StepScope) {
    this.deps = deps;
    this.scope = scope;
    this.stack = this.operation.stack;
    this.signal = scope.signal;
  }

  get operation(): StackRun {
    return asStackRun(this.scope.record);
  }

  /** Sends a command once, and returns the operation that it started. What it creates may exist. @throws ShoalError its refusal */
  async send(key: string, command: Command, options: SendOptions = {}): Promise<OperationId | undefined> {
    const { stack, deps } = this;
    // A fork creates its own databases while it copies the data.
    const part = isCopying(this.operation) ? undefined : databasePartOf(deps.records, stack, command);
    if (part && command.kind.endsWith('.delete')) return undefined;
    if (part) throw new ShoalError('conflict', msg('links.name-of-database', { ...part, stack }));
    // The operation itself decides whether a release command runs, and the stack what a crash leads to.
    const skips = inventoryOf(deps.records, stack).releaseCommands?.length ? { skipReleaseCommand: true } : {};
    const sent =
      command.kind === 'app.deploy' ? { ...command, ...skips, stackOperationId: this.operation.id } : command;
    try {
      return await this.scope.send(sent, { ...options, key });
    } catch (error) {
      if (error instanceof ShoalError && error.code === 'already-exists') return undefined;
      throw error;
    }
  }

  /** Runs commands in order, each to the end of its operation. */
  async perform(key: string, commands: readonly Command[]): Promise<void> {
    for (const [index, command] of commands.entries())
      await this.scope.join(await this.send(`${key} ${index}`, command));
  }

  /** Predicts the refusal of a command on this member, without recording an event. */
  refusalOf(command: Command): ShoalError | undefined {
    const { actor } = this.scope;
    try {
      this.deps.runner.authorize(command, actor);
      this.deps.runner.validate(command);
      decideLocally(this.deps, { stack: this.stack, ...command }, actor);
      return undefined;
    } catch (error) {
      if (error instanceof ShoalError) return error;
      throw error;
    }
  }

  /** Deletes an object unless it is still in use, and returns the reason in that case. */
  async deleteIfUnused(command: Command): Promise<ShoalError | undefined> {
    const refusal = this.refusalOf(command) ?? (await failureOf(this.send(canonicalJson(command), command)));
    this.signal.throwIfAborted();
    return refusal?.code === 'not-found' ? undefined : refusal;
  }
}
