import { isAborted, messageOfError, ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg, toDetail } from '../../../protocol/messages/message.ts';
import type { Message } from '../../../protocol/messages/template.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import type { OperationRecord, SequentialRecord } from '../../../protocol/schemas/foundation/operation.ts';
import type { OperationFacts, StepName, StepRecord } from '../../../protocol/schemas/foundation/operation-step.ts';
import type { Actor } from '../catalog/core/permission.ts';
import { isUnreadableError } from '../catalog/core/reading.ts';
import type { CatalogView } from '../catalog/core/verdict.ts';
import { timestamp } from '../catalog/core/verdict.ts';
import type { CatalogServices } from '../catalog/index.ts';
import type { Clock } from '../lib/clock.ts';
import { canonicalJson } from '../lib/core/canonical-json.ts';
import { pause } from '../lib/pause.ts';
import { errorOf } from './core/lifecycle.ts';
import type { StepChange, StepPath } from './core/steps.ts';
import { detailChange, findStep, isActive, stepTitle, TIMEOUT_MS, withoutInnerSteps, withStep } from './core/steps.ts';
import type { HostTasks } from './host-tasks.ts';
import type { Journal } from './journal.ts';

/** A step that meets an unreadable record is tried again at this interval, for the usual time limit. */
const UNREADABLE_RETRY_MS = 15_000;

/** The time limit of a wait for something that normally takes seconds or minutes. */
export const USUAL_TIMEOUT = { timeoutMs: TIMEOUT_MS };
/**
 * The time limit of a step or a wait whose subject has limits of its own, such as a build. A wait starts this time again if an
 * operation of its stack is then waiting for a user.
 */
export const LONG_TIMEOUT = { timeoutMs: 24 * 3_600_000 };

/** The options of a step with which the downtime of apps begins. An operation that then makes no progress is a problem. */
export const STOPS_APPS: StepOptions = { facts: { hasStoppedApps: true } };

/** Returns the error of failed work, or undefined if it has succeeded. Interruptions and bugs are passed on. */
export const failureOf = (work: Promise<unknown>): Promise<ShoalError | undefined> =>
  work.then(
    () => undefined,
    (error: unknown) => (error instanceof ShoalError ? error : Promise.reject(error)),
  );

/** What all steps of one run share. */
export interface RunContext extends Pick<CatalogServices, 'runner' | 'cipher'> {
  readonly journal: Journal;
  readonly records: CatalogView;
  readonly clock: Clock;
  readonly hostTasks: HostTasks;
  /** The operation that has sent each command. */
  readonly senders: WeakMap<Command, SequentialRecord>;
  actor(): Actor;
  kindOf(record: OperationRecord): { failureOf?(record: OperationRecord): ShoalError | undefined } | undefined;
  /** Checks whether this operation, or another one of its stack, waits for a user. */
  awaitsUser(): boolean;
  /** Names the hosts that the operation involves, and that do not respond. */
  silentHosts(): string[];
  /** Turns a bug into an error for users, and logs it. */
  explain(error: unknown): ShoalError;
}

/** The work of a step. It must be safe to repeat, and must stop when `step.signal` aborts. Its result is stored, so keep that small. */
type WorkOn<Scope, T> = (step: Scope) => T | Promise<T>;

/** One attempt of a step. */
interface Attempt extends Disposable {
  readonly signal: AbortSignal;
  readonly summary: { readonly message: Message; readonly isSkipped?: boolean } | undefined;
}

export interface StepOptions {
  /** How long it may go without progress. Its waits and inner steps have their own limits. Default: 15 minutes. */
  readonly timeoutMs?: number;
  /** Fails instead of running again after an interruption. Its start is the claim, and is stored first. */
  readonly isOnce?: boolean;
  /** Runs to its end once it has started. A cancellation takes effect afterwards. */
  readonly isUninterruptible?: boolean;
  /** Stores the result encrypted. */
  readonly isSecret?: boolean;
  /** What the operation tells other modules from the start of this step on. One write stores both. */
  readonly facts?: OperationFacts;
  /** Returns the milliseconds until another attempt, or undefined to fail. Each attempt sends its commands again. */
  retry?(error: ShoalError, attempt: number): number | undefined;
}

/** No step goes without progress for longer than a day, whatever limit it has computed. */
const limitOf = ({ timeoutMs = TIMEOUT_MS }: StepOptions): number => Math.min(timeoutMs, LONG_TIMEOUT.timeoutMs);

/** Where a step is: within which steps, and what stops it. */
export interface Place {
  readonly path: StepPath;
  /** The path with the number of each attempt. It identifies commands and host tasks. */
  readonly key: string;
  readonly signal: AbortSignal;
  readonly isUndo?: boolean;
}

/** Starts, records and replays steps. `Scope` is what their work gets. */
export abstract class StepRunner<Scope extends Attempt> {
  readonly signal: AbortSignal;
  protected readonly context: RunContext;
  protected readonly place: Place;
  protected readonly names = new Set<StepName>();

  constructor(context: RunContext, place: Place) {
    this.context = context;
    this.place = place;
    this.signal = place.signal;
  }

  /** The operation as it is now. */
  get record(): SequentialRecord {
    return this.context.journal.record;
  }

  /** Runs a step, unless it has ended before. @throws ShoalError its failure, or the cancellation of the operation */
  step<T>(name: StepName, work: WorkOn<Scope, T>, options: StepOptions = {}): Promise<T> {
    return this.#start(name, work, options, this.signal);
  }

  /** Runs steps side by side, and returns when all have ended. The first failure stops the others, unless `keepsGoing` is set. */
  async all(
    steps: readonly (readonly [name: StepName, work: WorkOn<Scope, unknown>, options?: StepOptions])[],
    { keepsGoing = false } = {},
  ): Promise<void> {
    const stop = new AbortController();
    const signal = AbortSignal.any([this.signal, stop.signal]);
    const errors: unknown[] = [];
    const onError = (error: unknown) => {
      errors.push(error);
      if (!keepsGoing) stop.abort(new ShoalError('interrupted', msg('operations.other-step-failed')));
    };
    await Promise.all(
      steps.map(([name, work, options = {}]) => this.#start(name, work, options, signal).catch(onError)),
    );
    this.context.journal.signal.throwIfAborted();
    const isCause = (error: unknown) => !(error instanceof ShoalError && isAborted(error));
    if (errors.length > 0) throw errors.find(isCause) ?? errors[0];
  }

  /** Tells the user something at the end: as a warning, or as a line of the problem. */
  note(message: Message): void {
    const { notes = [] } = this.record;
    const note = toDetail(message, 1_024);
    if (notes.every(({ detail }) => detail !== note.detail))
      this.context.journal.change({ notes: [...notes, note].slice(0, 32) }, 'state');
  }

  /** Changes some facts of the operation. They are stored like progress, at the latest with the end of the step. */
  setFacts(facts: OperationFacts): void {
    const { journal } = this.context;
    if (journal.check() === undefined) return;
    const { facts: before = {} } = this.record;
    const after = { ...before, ...facts };
    if (canonicalJson(after) !== canonicalJson(before)) journal.change({ facts: after }, 'progress');
  }

  protected abstract scopeOf(place: Place, timeoutMs: number): Scope;

  /** A second step with the same name would be skipped. */
  protected reserve(name: StepName): void {
    if (this.names.has(name)) throw new Error(`two steps are named "${name}"`);
    this.names.add(name);
  }

  /** Runs work that has a time limit of its own. */
  protected untimed<T>(work: () => Promise<T>): Promise<T> {
    return work();
  }

  async #start<T>(name: StepName, work: WorkOn<Scope, T>, options: StepOptions, signal: AbortSignal): Promise<T> {
    const { journal, cipher } = this.context;
    this.reserve(name);
    const path = [...this.place.path, name];
    const { id, steps, problem } = this.record;
    const purpose = `${id} ${path.join('/')}`;
    const before = findStep(steps, ...path);
    if (before?.state === 'done' || before?.state === 'skipped') {
      const { result } = before;
      return (result && JSON.parse(options.isSecret ? cipher.decrypt(result, purpose) : result)) as T;
    }
    if (before !== undefined && !isActive(before)) throw errorOf({ code: '', detail: '', ...before });
    if (problem !== undefined && !this.place.isUndo) throw errorOf(problem);
    if (before === undefined) signal.throwIfAborted();
    try {
      if (before !== undefined && options.isOnce)
        throw new ShoalError('host-unreachable', msg('operations.interrupted', { step: stepTitle(name) }));
      const { value, summary } = await this.untimed(() => this.#attempts(path, work, options, signal));
      const json = JSON.stringify(value) as string | undefined;
      // A record that cannot be stored could neither end nor be undone.
      if (json && json.length > limits.recordBytes / 2) throw new Error(`the result of "${name}" is too large`);
      journal.change({ steps: withoutInnerSteps(this.record.steps, path) }, 'state');
      const result = json && options.isSecret ? cipher.encrypt(json, purpose) : json;
      // Progress is sampled, so the last report of a transfer that has finished can be far below its total.
      const { bytes = 0, totalBytes = 0 } = findStep(this.record.steps, ...path) ?? {};
      this.setState(path, summary?.isSkipped ? 'skipped' : 'done', {
        ...(!summary?.isSkipped && bytes < totalBytes && { bytes: totalBytes }),
        claim: undefined,
        unneeded: undefined,
        timeoutMs: undefined,
        result,
        ...detailChange(summary?.message),
      });
      return value;
    } catch (thrown) {
      journal.signal.throwIfAborted();
      const error = this.context.explain(thrown);
      this.#storeFailure(path, error, signal);
      throw error;
    }
  }

  async #attempts<T>(path: StepPath, work: WorkOn<Scope, T>, options: StepOptions, outer: AbortSignal) {
    const { journal, clock } = this.context;
    const { isUndo = false } = this.place;
    const signal = options.isUninterruptible ? journal.signal : outer;
    const waitsUntilMs = clock.monotonicMs() + TIMEOUT_MS;
    const retry = (error: ShoalError, attempt: number): number | undefined => {
      const canWait = isUnreadableError(error) && !options.isOnce && clock.monotonicMs() < waitsUntilMs;
      return canWait ? UNREADABLE_RETRY_MS : options.retry?.(error, attempt);
    };
    for (;;) {
      const { attempt = 1, state } = findStep(this.record.steps, ...path) ?? {};
      if (state === undefined) this.#storeStart(path, options);
      // A new steward starts the time limit again, and the deadline that users see counts from the last write.
      else journal.change({}, 'progress');
      await journal.save();
      const key = `${this.place.key}/${path.at(-1)}#${attempt}`;
      const place = { path, key, signal, isUndo };
      using step = this.scopeOf(place, limitOf(options));
      try {
        return { value: await work(step), summary: step.summary };
      } catch (thrown) {
        const error: unknown = step.signal.reason ?? thrown;
        const delayMs = error instanceof ShoalError && !signal.aborted ? retry(error, attempt) : undefined;
        if (delayMs === undefined) throw error;
        const until = timestamp({ nowMs: clock.nowMs() + delayMs });
        const detail = detailChange(msg('operations.retrying', { reason: messageOfError(error) }));
        journal.change({ steps: withoutInnerSteps(this.record.steps, path) }, 'state');
        this.setState(path, 'waiting', {
          attempt: attempt + 1,
          claim: undefined,
          unneeded: undefined,
          until,
          ...detail,
        });
        await pause(clock, delayMs, signal);
        signal.throwIfAborted();
        this.setState(path, 'running', detailChange(undefined));
      }
    }
  }

  #storeStart(path: StepPath, options: StepOptions): void {
    const { facts } = options;
    const timeoutMs = options.timeoutMs && Math.ceil(limitOf(options));
    this.setState(path, 'running', { isUndo: this.place.isUndo || undefined, timeoutMs });
    if (facts !== undefined) this.setFacts(facts);
  }

  #storeFailure(path: StepPath, { code, codedMessage }: ShoalError, signal: AbortSignal): void {
    const failure = { code, ...detailChange(codedMessage) };
    if (code === 'interrupted' && signal.aborted) this.setState(path, 'interrupted', failure);
    else if (code !== 'cancelled') this.setState(path, 'failed', failure);
    else this.setState(path, 'cancelled', { ...failure, isChildCancelled: !signal.aborted || undefined });
  }

  protected setState(path: StepPath, state: StepRecord['state'], change: StepChange = {}): void {
    const since = timestamp({ nowMs: this.context.clock.nowMs() });
    this.context.journal.change(
      { steps: withStep(this.record.steps, path, { state, since, until: undefined, ...change }) },
      'state',
    );
  }
}
