import { type ErrorCode, ShoalError } from '../../../protocol/errors.ts';
import type { OperationId } from '../../../protocol/ids.ts';
import { fromDetail, type Message, msg, toDetail } from '../../../protocol/messages/message.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import {
  type AppStep,
  isAppOperation,
  type StackOperationRecord,
} from '../../../protocol/schemas/foundation/operation.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { Write } from '../../foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../foundation/catalog/records.ts';
import { pause } from '../../foundation/lib/pause.ts';
import { operationWrite } from '../../foundation/operations/core/lifecycle.ts';
import { readApp } from '../../workloads/apps/core/apps.ts';
import { decideLocally } from '../../workloads/apps/local-decisions.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { databasePartOf } from './core/database-parts.ts';
import { inventoryOf } from './core/inventory.ts';
import { operationActor } from './core/stack-actor.ts';
import { runningOperationOf } from './core/stacks.ts';
import type { StacksDeps } from './deps.ts';

/** Errors that say nothing about the command, only about the mesh at this moment. */
export const transient: ReadonlySet<ErrorCode> = new Set([
  'timeout',
  'host-unreachable',
  'not-ready',
  'not-replicated',
  'not-stored',
  'rate-limited',
]);
const POLL_MS = 50;
/** Another steward may not have learned yet that the last user of an object is gone. */
const CLEANUP_ATTEMPTS = 5;
const STEP_DETAIL_MAX = 512;

/** Ends this execution without a result. The controller, here or on a new steward, then starts another one. */
export class Interrupted extends Error {}

/** Returns the error of failed work, or undefined if it succeeded. Interruptions and bugs are passed on. */
export const failureOf = (work: Promise<unknown>): Promise<ShoalError | undefined> =>
  work.then(
    () => undefined,
    (error: unknown) => (error instanceof ShoalError ? error : Promise.reject(error)),
  );

/**
 * Performs one phase of an operation. Every command has an idempotency key, so an execution can start from the beginning of its
 * phase at any time: the commands that were already sent return their first response.
 */
export class Execution {
  readonly deps: StacksDeps;
  readonly signal: AbortSignal;
  readonly stack: string;
  readonly #started: StackOperationRecord;
  readonly #abort = new AbortController();

  constructor(deps: StacksDeps, operation: StackOperationRecord, signal: AbortSignal) {
    this.deps = deps;
    this.signal = AbortSignal.any([this.#abort.signal, signal]);
    this.stack = operation.stack;
    this.#started = operation;
  }

  get #actor(): Actor {
    return operationActor(this.deps.records, this.#started, this.deps.clock.nowMs());
  }

  interrupt(): void {
    this.#abort.abort();
  }

  /** The current record. @throws Interrupted if the operation has ended or is in another phase */
  get operation(): StackOperationRecord {
    const { records } = this.deps;
    const running = runningOperationOf(records, this.stack);
    if (this.signal.aborted || running?.id !== this.#started.id || running.phase !== this.#started.phase)
      throw new Interrupted();
    return running;
  }

  step(name: string): AppStep {
    const step = this.operation.apps.find((each) => each.name === name);
    if (step === undefined) throw new Error(`the operation has no app ${name}`);
    return step;
  }

  async update(change: (operation: StackOperationRecord) => Partial<StackOperationRecord>): Promise<void> {
    await this.#write(() => [operationWrite({ ...this.operation, ...change(this.operation) })]);
  }

  /** Shows what the operation does apart from its apps. Without a message, it shows nothing. */
  async setActivity(message?: Message): Promise<void> {
    const writes = () => {
      const { activity: _, ...operation } = this.operation;
      return [operationWrite({ ...operation, ...(message && { activity: toDetail(message, STEP_DETAIL_MAX) }) })];
    };
    await this.#write(writes);
  }

  async #write(writes: () => Write[]): Promise<void> {
    const cause = await failureOf(this.deps.steward.change(stackRecords.key(this.stack), writes));
    if (cause !== undefined) throw new Interrupted(cause.message, { cause });
  }

  updateStep(name: string, change: Partial<AppStep>, detail?: Message): Promise<void> {
    const changed = ({ detail: _text, codedDetail: _coded, ...step }: AppStep) => ({
      ...step,
      ...change,
      ...(detail && toDetail(detail, STEP_DETAIL_MAX)),
    });
    return this.update(({ apps }) => ({
      apps: apps.map((step) => (step.name === name ? changed(step) : step)),
    }));
  }

  /** Runs tasks in parallel, and returns only when all have ended, so that none sends a command during the next phase. */
  async all(tasks: readonly Promise<void>[]): Promise<void> {
    const errors: unknown[] = [];
    await Promise.all(
      tasks.map((task) =>
        task.catch((error: unknown) => {
          errors.push(error);
          this.interrupt();
        }),
      ),
    );
    if (errors.length > 0) throw errors[0];
  }

  /** Waits for a condition. @throws ShoalError cancelled if a user cancels the operation meanwhile */
  async until(condition: () => boolean): Promise<void> {
    const { clock } = this.deps;
    const startMs = clock.monotonicMs();
    for (;;) {
      if (this.operation.cancelRequested === true) throw new ShoalError('cancelled', msg('apps.cancelled'));
      if (condition()) return;
      await pause(clock, Math.min(1_000, POLL_MS + (clock.monotonicMs() - startMs) / 100), this.signal);
    }
  }

  /** Sends a command once, and returns the operation that it started. @throws ShoalError its refusal */
  async send(key: string, command: Command, actor = this.#actor): Promise<OperationId | undefined> {
    const idempotencyKey = `${this.operation.id} ${key}`;
    // A fork creates its own databases while it copies the data.
    const part =
      this.operation.phase === 'copying' ? undefined : databasePartOf(this.deps.records, this.stack, command);
    if (part && command.kind.endsWith('.delete')) return undefined;
    if (part) throw new ShoalError('conflict', msg('links.name-of-database', { ...part, stack: this.stack }));
    try {
      const context = {
        actor,
        idempotencyKey,
        originalRequest: key,
        isAutomatic: true,
        signal: this.signal,
      };
      // The operation itself decides whether a release command runs.
      const hasReleaseCommand =
        command.kind === 'app.deploy' && inventoryOf(this.deps.records, this.stack).releaseCommands?.length;
      const sent = hasReleaseCommand ? { ...command, skipReleaseCommand: true } : command;
      return (await this.deps.runner.run(sent, context)).operationId;
    } catch (cause) {
      if (!(cause instanceof ShoalError)) throw cause;
      if (transient.has(cause.code) || this.signal.aborted) throw new Interrupted(cause.message, { cause });
      // An actor who has lost access gets `not-found` for things that still exist.
      if (actor.teams?.length === 0)
        throw new ShoalError('forbidden', msg('teams.access-lost', { actor: this.#started.actor }));
      if (cause.code === (command.kind.endsWith('.delete') ? 'not-found' : 'already-exists')) return undefined;
      throw cause;
    }
  }

  /**
   * Waits until an operation has succeeded.
   *
   * @param check is called while it runs, and may throw to end the wait
   * @throws ShoalError its problem, also if its rollout has paused on a failure
   */
  async succeeded(id: OperationId | undefined, check?: () => void): Promise<void> {
    const { records } = this.deps;
    if (id === undefined) return;
    await this.until(() => {
      const child = records.get(operationRecords.key(id));
      if (child === undefined) return false;
      if (child.state !== 'running' && child.problem !== undefined)
        throw new ShoalError(child.problem.code as ErrorCode, fromDetail(child.problem));
      const deployments = isAppOperation(child) ? readApp(records, child.stack, child.app)?.deployments : undefined;
      const paused = deployments?.find(({ operationId }) => operationId === id)?.rollout?.paused;
      if (paused?.by === 'failure') throw new ShoalError('container-unhealthy', fromDetail(paused));
      if (child.state === 'running') check?.();
      return child.state !== 'running';
    });
  }

  /** Runs commands in order, each to the end of its operation. */
  async perform(key: string, commands: readonly Command[]): Promise<void> {
    for (const [index, command] of commands.entries())
      await this.succeeded(await this.send(`${key} ${index}`, command));
  }

  /** Predicts the refusal of a command on this member, without recording an event. */
  refusalOf(command: Command): ShoalError | undefined {
    try {
      this.deps.runner.authorize(command, this.#actor);
      this.deps.runner.validate(command);
      decideLocally(this.deps, { stack: this.stack, ...command }, this.#actor);
      return undefined;
    } catch (error) {
      if (error instanceof ShoalError) return error;
      throw error;
    }
  }

  /** Deletes an object unless it is still in use, and returns the reason in that case. */
  async deleteIfUnused(name: string, command: Command): Promise<ShoalError | undefined> {
    const { clock } = this.deps;
    let refusal = this.refusalOf(command);
    if (refusal !== undefined) return refusal.code === 'not-found' ? undefined : refusal;
    for (let attempt = 1; ; attempt++) {
      refusal = await failureOf(this.send(`${command.kind} ${name}`, command));
      if (refusal === undefined || attempt === CLEANUP_ATTEMPTS) return refusal;
      await pause(clock, 200 * attempt, this.signal);
    }
  }
}
