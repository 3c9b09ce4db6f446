import { type ErrorCode, isErrorCode, ShoalError } from '../../../protocol/errors.ts';
import { fromDetail, msg } from '../../../protocol/messages/message.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import type { DatabaseRecord } from '../../../protocol/schemas/data/database.ts';
import type { DatabaseOperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { Write } from '../../foundation/catalog/core/verdict.ts';
import { pause } from '../../foundation/lib/pause.ts';
import { changeOperation } from '../../foundation/operations/change-operation.ts';
import { operationWrite, readOperation } from '../../foundation/operations/core/lifecycle.ts';
import { databaseOperationOf, readDatabase } from '../../storage/volumes/core/database-owners.ts';
import { stewardKeyOf } from '../../workloads/secrets/records.ts';
import type { DatabasesDeps } from './deps.ts';

/** Errors that say nothing about a command, only about the mesh at this moment. */
const transient: ReadonlySet<ErrorCode> = new Set([
  'timeout',
  'host-unreachable',
  'not-ready',
  'not-replicated',
  'not-stored',
  'rate-limited',
]);
const POLL_MS = 50;
/** A command's steward may not have learned yet that the previous step has ended. */
const SEND_ATTEMPTS = 5;

/** Ends an execution without a result. The controller, here or on a new steward, then repeats the phase. */
export class Interrupted extends Error {}

/** Performs one phase of an operation. Its commands have idempotency keys, so the phase can start again at any time. */
export class Execution {
  readonly deps: DatabasesDeps;
  readonly database: DatabaseRecord;
  readonly signal: AbortSignal;
  readonly #started: DatabaseOperationRecord;

  constructor(deps: DatabasesDeps, database: DatabaseRecord, operation: DatabaseOperationRecord, signal: AbortSignal) {
    this.deps = deps;
    this.database = database;
    this.signal = signal;
    this.#started = operation;
  }

  /** The current record. @throws Interrupted if the operation has ended or is in another phase */
  get operation(): DatabaseOperationRecord {
    const { records } = this.deps;
    const running = databaseOperationOf(records, readDatabase(records, this.database.stack, this.database.name));
    if (this.signal.aborted || running?.id !== this.#started.id || running.phase !== this.#started.phase)
      throw new Interrupted();
    return running;
  }

  /** A developer of the stack's team, unless a mesh admin started the operation. A user who leaves must not strand a stopped database. */
  get actor(): Actor {
    const { actor: id, actorRole, stack } = this.#started;
    if (actorRole === 'admin') return { id, role: 'admin' };
    const team = ownerOf(this.deps.records, 'stack', stack);
    return { id, role: 'member', teams: team === undefined ? [] : [{ team, role: 'developer' }] };
  }

  /** Stores the writes that `change` returns for the current record. */
  async write(change: (operation: DatabaseOperationRecord) => readonly Write[]): Promise<void> {
    try {
      await changeOperation(this.deps, stewardKeyOf(this.database.stack), () => change(this.operation));
    } catch (cause) {
      throw cause instanceof ShoalError ? new Interrupted(cause.message, { cause }) : cause;
    }
  }

  update(change: Partial<DatabaseOperationRecord>): Promise<void> {
    return this.write((operation) => [operationWrite({ ...operation, ...change })]);
  }

  /** @throws ShoalError cancelled if a user has asked for that */
  checkCancel(): void {
    if (this.operation.cancelRequested === true) throw new ShoalError('cancelled', msg('apps.cancelled'));
  }

  /** Waits until `find` returns something. */
  async until<T>(find: () => T | undefined | false): Promise<T> {
    const { clock } = this.deps;
    const startMs = clock.monotonicMs();
    for (;;) {
      this.checkCancel();
      const found = find();
      if (found !== undefined && found !== false) return found;
      await pause(clock, Math.min(1_000, POLL_MS + (clock.monotonicMs() - startMs) / 100), this.signal);
    }
  }

  /** Runs a command to the end of its operation. What is to be removed may be missing. @throws ShoalError its refusal or failure */
  async perform(key: string, command: Command): Promise<void> {
    const id = await this.#send(key, command);
    if (id === undefined) return;
    const { problem } = await this.until(() => {
      const child = readOperation(this.deps.records, id);
      return child?.state !== 'running' && child;
    });
    if (problem) throw new ShoalError(isErrorCode(problem.code) ? problem.code : 'internal', fromDetail(problem));
  }

  async #send(step: string, command: Command): Promise<string | undefined> {
    const { runner, ownCommands, clock } = this.deps;
    const { signal } = this;
    ownCommands.add(command);
    for (let attempt = 1; ; attempt++) {
      const { id, phase, attempt: round = 0 } = this.operation;
      const key = `${id} ${phase} ${round} ${step}`;
      try {
        const context = { actor: this.actor, idempotencyKey: key, originalRequest: key, isAutomatic: true, signal };
        return (await runner.run(command, context)).operationId;
      } catch (cause) {
        if (!(cause instanceof ShoalError)) throw cause;
        if (transient.has(cause.code) || signal.aborted) throw new Interrupted(cause.message, { cause });
        if (cause.code === 'not-found' && /\.(delete|undeploy|unschedule)$/.test(command.kind)) return undefined;
        if (attempt === SEND_ATTEMPTS) throw cause;
      }
      await pause(clock, 100 * attempt, signal);
    }
  }
}
