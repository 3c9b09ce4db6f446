import { createHash } from 'node:crypto';
import type { ErrorCode } from '../../../protocol/errors.ts';
import { isTemporary, ShoalError } from '../../../protocol/errors.ts';
import type { HostId, OperationId } from '../../../protocol/ids.ts';
import { fromDetail, msg, toDetail } from '../../../protocol/messages/message.ts';
import type { Message } from '../../../protocol/messages/template.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import type { StepName, StepRecord } from '../../../protocol/schemas/foundation/operation-step.ts';
import { formatDuration } from '../../../protocol/units.ts';
import type { Actor } from '../catalog/core/permission.ts';
import type { Write } from '../catalog/core/verdict.ts';
import { timestamp } from '../catalog/core/verdict.ts';
import { backoffMs } from '../lib/core/backoff.ts';
import { canonicalJson } from '../lib/core/canonical-json.ts';
import { pause } from '../lib/pause.ts';
import { errorOf, readOperation } from './core/lifecycle.ts';
import type { StepChange } from './core/steps.ts';
import { childrenChange, detailChange, findStep, isActive, stepTitle, TIMEOUT_MS, withStep } from './core/steps.ts';
import { rateOf, type Sample, withSample } from './core/transfer-rate.ts';
import type { HostTask, Progress, Silence } from './host-tasks.ts';
import type { Place, RunContext, StepOptions } from './steps.ts';
import { LONG_TIMEOUT, StepRunner, USUAL_TIMEOUT } from './steps.ts';

/** Work that a step waits for stores its deadline only after this time, so that short work costs no write. */
const SHORT_WORK_MS = 20_000;
const POLL_MS = { first: 50, max: 1_000 };
/** A command's steward may not have learned yet what the previous step has done. */
const SEND_TRIES = 5;
const lagCodes: readonly ErrorCode[] = ['conflict', 'in-progress', 'not-found'];

interface WaitOptions {
  /** See `USUAL_TIMEOUT` and `LONG_TIMEOUT`. It must be finite. */
  readonly timeoutMs: number;
  /** Set it if waiting is the step's work, as for a job that it has started. The step then stays `running`. */
  readonly isWork?: boolean;
  /** Is asked at the deadline, and starts the time again by returning true. */
  isProgressing?(): boolean;
  /** Set it if the check is expensive. By default it runs on every change of an operation, and at least once a second. */
  readonly intervalMs?: number;
}

export interface SendOptions {
  /** Distinguishes the commands of one step. Default: the kind. */
  readonly key?: string;
  readonly actor?: Actor | undefined;
  /** Set it if a refusal is normal, so that the command is not tried again. */
  readonly mayBeRefused?: boolean;
}

export type Work<T> = (step: StepScope) => T | Promise<T>;

/** Starts steps: those of an operation, or the inner ones of a step. */
export class Steps extends StepRunner<StepScope> {
  /** Runs a step that sends one command, and waits for its operation. */
  command(name: StepName, command: Command, options?: StepOptions): Promise<void> {
    return this.step(name, (step) => step.run(command), options);
  }

  protected scopeOf(place: Place, timeoutMs: number): StepScope {
    return new StepScope(this.context, place, timeoutMs);
  }
}

/** What the work of a step can do. */
export class StepScope extends Steps implements Disposable {
  /** Set it to say what the step has done, or why it had nothing to do. It is shown once the step has ended. */
  summary: { readonly message: Message; readonly isSkipped?: boolean } | undefined;
  readonly #timeout: AbortController;
  readonly #timeoutMs: number;
  readonly #sent = new Map<string, Command>();
  /** The hosts that do not respond about their tasks, and when the step gives up on each. */
  readonly #silences = new Map<HostId, { readonly what: Message; readonly until: string }>();
  #cancelTimer: (() => void) | undefined;
  /** The number of waits and inner steps under way. */
  #untimed = 0;
  #samples: readonly Sample[] = [];

  constructor(context: RunContext, place: Place, timeoutMs: number) {
    const timeout = new AbortController();
    super(context, { ...place, signal: AbortSignal.any([place.signal, timeout.signal]) });
    this.#timeout = timeout;
    this.#timeoutMs = timeoutMs;
    this.#restartTimer();
  }

  /** Who sends the operation's commands. */
  get actor(): Actor {
    return this.context.actor();
  }

  /** Starts at 1. */
  get attempt(): number {
    return this.#stored.attempt ?? 1;
  }

  /** Whether this or an earlier steward has called `begin`. */
  get hasBegun(): boolean {
    return this.#stored.hasBegun === true;
  }

  /** Records that the step's turn has come, so that others can tell it from one that has only waited. Its next command stores that first. */
  begin(): void {
    this.signal.throwIfAborted();
    this.setState(this.place.path, 'running', { hasBegun: true, ...detailChange(undefined) });
  }

  /** Shows what the step is doing, and restarts its time limit if that has changed. Call it as often as you like. */
  progress({ status, ...amounts }: Progress): void {
    if (this.#update({ ...amounts, ...(status && detailChange(status)) })) this.#restartTimer();
    if (amounts.bytes === undefined) return;
    this.#samples = withSample(this.#samples, { atMs: this.context.clock.monotonicMs(), bytes: amounts.bytes });
    this.#update({ bytesPerS: rateOf(this.#samples) });
  }

  /**
   * Waits until `find` returns something other than undefined or false. Meanwhile the step shows `what`, since when, and until when.
   *
   * @throws ShoalError timeout, which names `what` and the hosts that do not respond, or what `find` throws
   */
  async wait<T>(
    what: Message | (() => Message),
    find: () => T | undefined | false | Promise<T | undefined | false>,
    options: WaitOptions,
  ): Promise<T> {
    const { journal, clock } = this.context;
    const { timeoutMs, intervalMs, isWork = false } = options;
    if (!Number.isFinite(timeoutMs)) throw new Error('a wait needs a deadline');
    let startMs = clock.monotonicMs();
    let until = this.#timeIn(timeoutMs);
    return this.untimed(async () => {
      for (;;) {
        this.signal.throwIfAborted();
        const found = await find();
        if (found !== undefined && found !== false) {
          this.#showWait(undefined);
          return found;
        }
        const subject = typeof what === 'function' ? what() : what;
        const waitedMs = clock.monotonicMs() - startMs;
        if (waitedMs >= timeoutMs) {
          this.#failUnlessExtended(subject, options);
          startMs = clock.monotonicMs();
          until = this.#timeIn(timeoutMs);
        }
        if (isWork) this.#showWork(waitedMs, until);
        else this.#showWait(subject, until);
        if (intervalMs !== undefined) await pause(clock, intervalMs, this.signal);
        else await journal.nap(Math.min(POLL_MS.max, POLL_MS.first + waitedMs / 100), this.signal);
      }
    });
  }

  /** Waits for a time. After an interruption it waits again. */
  async sleep(what: Message, ms: number): Promise<void> {
    const dueMs = this.context.clock.monotonicMs() + ms;
    await this.wait(what, () => this.context.clock.monotonicMs() >= dueMs, { timeoutMs: ms + POLL_MS.max });
  }

  /** Waits while the operation is paused. With a reason, it pauses the operation first. A command of its kind resumes it. */
  async pause(reason?: Message): Promise<void> {
    // The wait is stored with the pause, so that a new steward does not pause again what a user has just resumed.
    if (reason !== undefined && this.#stored.state !== 'waiting')
      await this.context.journal.save(() => {
        this.#showWait(reason);
        return { record: { ...this.record, paused: toDetail(reason, 2_048) } };
      });
    const what = () => fromDetail(this.record.paused ?? { detail: '' });
    await this.wait(what, () => this.record.paused === undefined, LONG_TIMEOUT);
  }

  /** Stores writes through the operation's steward, unless the run has been interrupted. */
  write(writes: () => readonly Write[]): Promise<void> {
    return this.context.journal.save(() => ({ writes: writes() }));
  }

  /**
   * Sends a command, which takes effect once even if the step is repeated. What is to be removed may be missing.
   *
   * @returns the child operation that it has started or joined
   * @throws ShoalError its refusal
   */
  async send(given: Command, options: SendOptions = {}): Promise<OperationId | undefined> {
    const command = this.#withCause(given);
    const { key = command.kind, mayBeRefused = false } = options;
    const { runner, senders, journal, clock } = this.context;
    if (canonicalJson(this.#sent.get(key) ?? command) !== canonicalJson(command))
      throw new Error(`two commands of one step have the key "${key}"`);
    const idempotencyKey = createHash('sha256').update(`${this.place.key} ${key}`).digest('hex');
    if (this.#stored.unneeded?.includes(idempotencyKey.slice(0, 8))) return undefined;
    senders.set(command, this.record);
    await journal.save();
    let { signal } = this;
    const until = this.#timeIn(this.#timeoutMs);
    for (let tries = 1; ; tries++) {
      await journal.confirm();
      signal.throwIfAborted();
      const { actor = this.actor } = options;
      try {
        // A cancellation must not cut the command short, or the undo steps could overtake it.
        const context = { idempotencyKey, originalRequest: key, isAutomatic: true, signal: journal.signal };
        const { operationId } = await runner.run(command, { ...context, actor });
        this.#sent.set(key, command);
        this.#showWait(undefined);
        if (operationId !== undefined) this.addChild(operationId);
        return operationId;
      } catch (error) {
        if (!(error instanceof ShoalError)) throw error;
        // An actor who has lost access gets `not-found` for things that still exist.
        if (actor.teams?.length === 0 && !isTemporary(error))
          throw new ShoalError('forbidden', msg('teams.access-lost', { actor: actor.id }));
        if (error.code === 'not-found' && /\.(delete|undeploy|unschedule)$/.test(command.kind))
          return this.#markUnneeded(idempotencyKey.slice(0, 8));
        if (isTemporary(error)) this.#showWait(msg('operations.retrying', { reason: error.codedMessage }), until);
        else if (mayBeRefused || tries >= SEND_TRIES || !lagCodes.includes(error.code)) throw error;
        // A command with an unknown outcome may still take effect, so a cancellation waits a few tries for it.
        signal = error.code === 'not-replicated' && tries < SEND_TRIES ? journal.signal : this.signal;
      }
      await pause(clock, backoffMs(tries, 100, 5_000), signal);
    }
  }

  /**
   * Waits until a child operation has succeeded. It goes on if this operation fails, so cancel it in an undo step if need be.
   *
   * @param check is called while it runs, and may throw to end the wait
   * @throws ShoalError its problem, also if it waits for a user after a failure
   */
  async join(id: OperationId | undefined, check?: () => void): Promise<void> {
    if (id === undefined) return;
    const { records, kindOf, clock } = this.context;
    this.addChild(id);
    const what = msg('operations.waiting-for-operation', { id });
    await this.wait(what, () => readOperation(records, id), USUAL_TIMEOUT);
    const hasSucceeded = () => {
      const child = readOperation(records, id);
      if (child === undefined) throw new ShoalError('not-found', msg('operations.not-found', { id }));
      const failure =
        child.state === 'running' ? kindOf(child)?.failureOf?.(child) : child.problem && errorOf(child.problem);
      if (failure !== undefined) throw failure;
      // A restore of the mesh ends operations without a problem.
      if (child.state === 'superseded') throw new ShoalError('superseded', msg('operations.ended-by-restore'));
      if (child.state === 'running') check?.();
      return child.state !== 'running';
    };
    const isProgressing = () => clock.nowMs() - Date.parse(readOperation(records, id)?.updatedAt ?? '') < TIMEOUT_MS;
    await this.wait(what, hasSucceeded, { ...LONG_TIMEOUT, isWork: true, isProgressing });
  }

  /** Shows an operation as a child of the step. `send` and `join` do that themselves. */
  addChild(id: OperationId): void {
    const { operationIds = [] } = this.#stored;
    if (operationIds.includes(id)) return;
    const steps = withStep(this.record.steps, this.place.path, childrenChange([...operationIds, id]));
    this.context.journal.change({ steps }, 'state');
  }

  /** Sends a command, and waits for its operation. */
  async run(command: Command, options?: SendOptions): Promise<void> {
    await this.join(await this.send(command, options));
  }

  /**
   * Runs a task on a host, which goes on while the operation changes its steward.
   *
   * @param among is needed if the step runs several tasks. Nothing is then stored of them, so `isOnce` holds only within this call
   */
  onHost<Input, Result>(
    hostId: HostId,
    task: HostTask<Input, Result>,
    input: NoInfer<Input>,
    among?: { readonly key: string; onProgress(progress: Progress): void },
  ): Promise<Result> {
    const { hostTasks, journal } = this.context;
    if (among === undefined) this.#update({ hostId });
    return hostTasks.follow(hostId, task, input, {
      operationId: this.record.id,
      key: this.place.key,
      title: this.#title,
      signal: this.signal,
      interrupted: journal.signal,
      claim: this.#stored.claim,
      saveClaim: (claim) => {
        this.setState(this.place.path, 'running', { claim });
        return journal.save();
      },
      onProgress: (progress) => this.progress(progress),
      onSilence: (silence) => this.#showSilence(hostId, silence),
      ...(among && { ...among, key: `${this.place.key} ${among.key}`, async saveClaim() {} }),
    });
  }

  [Symbol.dispose](): void {
    this.#untimed += 1;
    this.#restartTimer();
  }

  protected override async untimed<T>(work: () => Promise<T>): Promise<T> {
    this.#untimed += 1;
    this.#restartTimer();
    try {
      return await work();
    } finally {
      this.#untimed -= 1;
      this.#restartTimer();
    }
  }

  get #stored(): Partial<StepRecord> {
    return findStep(this.record.steps, ...this.place.path) ?? {};
  }

  get #title(): Message {
    return stepTitle(this.place.path.at(-1) ?? '');
  }

  /** A child is cancelled only if a user has cancelled this operation. After a failure, it is withdrawn. */
  #withCause(command: Command): Command {
    if (command.kind !== 'operation.cancel') return command;
    const { cancelRequested, problem, isWithdrawn } = this.record;
    const isByUser = !isWithdrawn && (problem === undefined ? cancelRequested : problem.code === 'cancelled');
    return isByUser ? command : { ...command, isWithdrawn: true };
  }

  /** A refusal is not stored like a response. A repeated step would otherwise remove what it has created since. */
  #markUnneeded(key: string): undefined {
    const unneeded = [...(this.#stored.unneeded ?? []), key];
    this.context.journal.change({ steps: withStep(this.record.steps, this.place.path, { unneeded }) }, 'state');
  }

  /** A wait that a new steward continues keeps its start. */
  #showWait(what: Message | undefined, until?: string): void {
    const state = what === undefined ? 'running' : 'waiting';
    if (state !== this.#stored.state) this.setState(this.place.path, state, { ...detailChange(what), until });
    else this.#update({ ...(what && detailChange(what)), until });
  }

  #showWork(waitedMs: number, until: string): void {
    this.#showWait(undefined, waitedMs < SHORT_WORK_MS ? undefined : until);
  }

  #showSilence(hostId: HostId, silence: Silence | undefined): void {
    if (silence === undefined) this.#silences.delete(hostId);
    else if (!this.#silences.has(hostId))
      this.#silences.set(hostId, {
        what: silence.what,
        until: this.#timeIn(Math.min(silence.leftMs, this.#timeoutMs)),
      });
    const [first] = this.#silences.values();
    this.#showWait(first?.what, first?.until);
  }

  #timeIn(ms: number): string {
    return timestamp({ nowMs: this.context.clock.nowMs() + ms });
  }

  /** @throws ShoalError timeout */
  #failUnlessExtended(what: Message, { timeoutMs, isProgressing }: WaitOptions): void {
    if (isProgressing?.() || (timeoutMs >= LONG_TIMEOUT.timeoutMs && this.context.awaitsUser())) return;
    throw this.#timedOut(msg('operations.timed-out', { duration: formatDuration(timeoutMs), what }));
  }

  /** A host that does not respond is a known cause, so it comes first. */
  #timedOut(message: Message): ShoalError {
    const hosts = this.context.silentHosts();
    const sentences = [msg('operations.silent-hosts', { hosts }), message];
    return new ShoalError('timeout', hosts.length === 0 ? message : msg('common.sentences', { sentences }));
  }

  /** Returns whether the step has changed. */
  #update(change: StepChange): boolean {
    if (this.context.journal.check() === undefined || !isActive(this.#stored)) return false;
    const steps = withStep(this.record.steps, this.place.path, change);
    const hasChanged = JSON.stringify(findStep(steps, ...this.place.path)) !== JSON.stringify(this.#stored);
    if (hasChanged) this.context.journal.change({ steps }, 'progress');
    return hasChanged;
  }

  #restartTimer(): void {
    this.#cancelTimer?.();
    if (this.#untimed > 0) return;
    this.#cancelTimer = this.context.clock.after(this.#timeoutMs, () => {
      if (this.context.journal.check() === undefined) return;
      const duration = formatDuration(this.#timeoutMs);
      const { state, detail = '', codedDetail } = this.#stored;
      const what = state === 'waiting' && fromDetail({ detail, codedDetail });
      const message = what
        ? msg('operations.timed-out', { duration, what })
        : msg('operations.no-progress', { step: this.#title, duration });
      this.#timeout.abort(this.#timedOut(message));
    });
  }
}
