import Type from 'typebox';
import { isTemporary, messageOfError, ShoalError } from '../../../protocol/errors.ts';
import { isDown } from '../../../protocol/foundation/host-status.ts';
import type { HostId, OperationId } from '../../../protocol/ids.ts';
import { fromDetail, msg, toDetail } from '../../../protocol/messages/message.ts';
import type { Message } from '../../../protocol/messages/template.ts';
import { Bytes, OperationIdSchema } from '../../../protocol/schemas/foundation/common.ts';
import { CodedMessage } from '../../../protocol/schemas/foundation/message.ts';
import { STEP_DETAIL_MAX } from '../../../protocol/schemas/foundation/operation-step.ts';
import { formatDuration } from '../../../protocol/units.ts';
import type { CatalogServices } from '../catalog/index.ts';
import { operationRecords } from '../catalog/records.ts';
import { hostLostError } from '../hosts/host-loss.ts';
import type { MeshView } from '../hosts/mesh-view.ts';
import type { Clock } from '../lib/clock.ts';
import type { Log } from '../lib/log.ts';
import { pause } from '../lib/pause.ts';
import type { CallDefinition, Method } from '../mesh/define-call.ts';
import { defineCall } from '../mesh/define-call.ts';
import { errorOf } from './core/lifecycle.ts';
import { TIMEOUT_MS } from './core/steps.ts';

/** How long a host holds a request before it reports the progress. */
const POLL_MS = 1_000;
/** A step fails when its host is down, and has not responded for this long. */
const HOST_LOST_MS = 15_000;
/** How long a cancelled task may take to stop. */
const STOP_MS = 60_000;
/** A host that has no record of the operation, such as a worker, stops a task that no steward has asked about for this long. */
const LEASE_MS = 300_000;

/** What a step or a task is doing. */
export interface Progress {
  readonly status?: Message;
  readonly bytes?: number;
  readonly totalBytes?: number;
}

interface TaskRequest<Input> {
  readonly operationId: OperationId;
  readonly key: string;
  readonly input: Input;
  readonly claim?: string;
  readonly isCancelled?: boolean;
}

/** `unclaimed`: the task runs only once, and the request does not name this agent process, which `claim` identifies. */
type TaskState<Result> =
  | { readonly state: 'unclaimed'; readonly claim: string }
  | { readonly state: 'running'; readonly progress: Progress }
  | { readonly state: 'done'; readonly result: Result }
  | { readonly state: 'failed'; readonly code: string; readonly reason: Message };

interface TaskOptions {
  /** Fails instead of running again after its agent has restarted. */
  readonly isOnce?: boolean;
  /** Waits for a host that is down, as during its reboot, until the step's time limit. */
  readonly waitsForHost?: boolean;
  /** How long a host that is down may take to return, unless the step is cancelled. Default: 15 s. */
  readonly hostLostMs?: number;
  readonly toWorkers?: boolean;
}

/** Work that a step has done on some host. */
export interface HostTask<Input, Result> extends TaskOptions {
  readonly call: CallDefinition<TaskRequest<Input>, TaskState<Result>>;
}

/** Defines a task, for `HostTasks.serve` and `StepScope.onHost`. */
export function defineHostTask<Input extends Type.TSchema, Result extends Type.TSchema>(
  method: Method,
  { input, result, ...options }: { readonly input: Input; readonly result: Result } & TaskOptions,
): HostTask<Type.Static<Input>, Type.Static<Result>> {
  const text = Type.String({ maxLength: 64 });
  const progress = Type.Partial(Type.Object({ status: CodedMessage, bytes: Bytes, totalBytes: Bytes }));
  const request: Type.TSchema = Type.Object({
    operationId: OperationIdSchema,
    key: Type.String(),
    input,
    claim: Type.Optional(text),
    isCancelled: Type.Optional(Type.Boolean()),
  });
  const response: Type.TSchema = Type.Union([
    Type.Object({ state: Type.Literal('unclaimed'), claim: text }),
    Type.Object({ state: Type.Literal('running'), progress }),
    Type.Object({ state: Type.Literal('done'), result }),
    Type.Object({ state: Type.Literal('failed'), code: text, reason: CodedMessage }),
  ]);
  const call = defineCall(method, { request, response, timeoutMs: 5 * POLL_MS, toWorkers: options.toWorkers === true });
  return { ...options, call } as HostTask<Type.Static<Input>, Type.Static<Result>>;
}

/** What the handler of a task gets. */
export interface TaskContext {
  readonly operationId: OperationId;
  /** Aborts when the step is cancelled, the operation ends, or the agent stops. */
  readonly signal: AbortSignal;
  progress(progress: Progress): void;
}

/** A host does not respond about its task. `leftMs` is the time until the step gives up on it. */
export interface Silence {
  readonly what: Message;
  readonly leftMs: number;
}

/** The step that waits for a task. */
interface Follower extends Pick<TaskRequest<unknown>, 'operationId' | 'key'> {
  readonly title: Message;
  readonly claim: string | undefined;
  readonly signal: AbortSignal;
  /** Aborts when another steward takes over, which leaves the task running. */
  readonly interrupted: AbortSignal;
  saveClaim(claim: string): Promise<void>;
  onProgress(progress: Progress): void;
  onSilence(silence: Silence | undefined): void;
}

/** A task on this host. It is kept with its result until its operation ends. */
interface Job {
  readonly abort: AbortController;
  readonly ended: AbortController;
  state: TaskState<unknown>;
  askedAtMs: number;
}

type HostTasksDeps = Pick<CatalogServices, 'calls' | 'catalog' | 'isReady'> & {
  readonly view: MeshView;
  readonly clock: Clock;
  readonly log: Log;
};

/** Runs tasks for the steps of operations. A steward repeats one request, which starts the task, reports on it or cancels it. */
export class HostTasks {
  readonly #deps: HostTasksDeps;
  readonly #jobs = new Map<string, Job>();
  readonly #stopped = new AbortController();
  #claim: string | undefined;

  constructor(deps: HostTasksDeps) {
    this.#deps = deps;
  }

  /** Runs a task on this host whenever a step asks. The handler fails the step by throwing a ShoalError. */
  serve<Input, Result>(
    task: HostTask<Input, Result>,
    handle: NoInfer<(input: Input, context: TaskContext) => Promise<Result>>,
  ): void {
    const { calls, clock, view, isReady } = this.#deps;
    calls.serve(task.call, async (request) => {
      let job = this.#jobs.get(request.key);
      if (job === undefined) {
        // A member that was away may not know yet that the operation has ended.
        const isBehind = view.abilitiesOf(calls.hostId).hasCatalog && !isReady();
        if (this.#stopped.signal.aborted || isBehind) throw notReady();
        this.#claim ??= `${clock.nowMs()}-${clock.random()}`;
        if (task.isOnce && request.claim !== this.#claim) return { state: 'unclaimed' as const, claim: this.#claim };
        job = this.#start(task, request, (context) => handle(request.input, context));
      }
      job.askedAtMs = clock.monotonicMs();
      if (request.isCancelled) job.abort.abort(abandoned());
      await pause(clock, POLL_MS, job.ended.signal);
      // The next agent process continues the task, or reports that it was interrupted.
      if (this.#stopped.signal.aborted) throw notReady();
      return job.state as TaskState<Result>;
    });
  }

  /** Starts a task unless it has started, and waits for its end. After a cancellation that may still be a success. */
  async follow<Input, Result>(
    hostId: HostId,
    task: HostTask<Input, Result>,
    input: Input,
    step: Follower,
  ): Promise<Result> {
    const { calls, clock } = this.#deps;
    const { operationId, key, signal, interrupted } = step;
    let { claim } = step;
    let heardMs = clock.monotonicMs();
    let wantedMs = clock.monotonicMs();
    for (;;) {
      interrupted.throwIfAborted();
      if (!signal.aborted) wantedMs = clock.monotonicMs();
      if (clock.monotonicMs() - wantedMs > STOP_MS) throw signal.reason;
      const request = {
        operationId,
        key,
        input,
        ...(claim && { claim }),
        ...(signal.aborted && { isCancelled: true }),
      };
      const askedMs = clock.monotonicMs();
      const response = await calls
        .call(hostId, task.call, request, { signal: interrupted })
        .catch((error: unknown) => (isTemporary(error) ? undefined : Promise.reject(error)));
      if (response === undefined) {
        this.#checkSilence(hostId, task, step, clock.monotonicMs() - heardMs);
        await pause(clock, POLL_MS, interrupted);
        continue;
      }
      heardMs = clock.monotonicMs();
      step.onSilence(undefined);
      if (response.state === 'done') return response.result;
      if (response.state === 'failed') throw failureOfTask(response, signal);
      if (response.state === 'running') {
        step.onProgress(response.progress);
        // A worker might not hold the request.
        await pause(clock, askedMs + POLL_MS / 2 - clock.monotonicMs(), interrupted);
      } else if (claim !== undefined)
        throw new ShoalError('host-unreachable', msg('operations.interrupted', { step: step.title }));
      else {
        claim = response.claim;
        await step.saveClaim(claim);
      }
    }
  }

  /** Shows that a host does not respond. @throws ShoalError host-unreachable or timeout once it has been silent for too long */
  #checkSilence(hostId: HostId, task: TaskOptions, step: Follower, silentMs: number): void {
    const { view } = this.#deps;
    const host = view.nameOf(hostId);
    const status = view.host(hostId)?.status;
    const patienceMs = task.waitsForHost ? Number.POSITIVE_INFINITY : (task.hostLostMs ?? HOST_LOST_MS);
    const leftMs = (step.signal.aborted ? HOST_LOST_MS : patienceMs) - silentMs;
    const what = msg('operations.waiting-for-host', { host });
    // A host that is alive may only be slow, so it gets more time than one that is down.
    const aliveLeftMs = Math.max(leftMs, TIMEOUT_MS - silentMs);
    const isLost = status === undefined || (isDown(status) && leftMs <= 0);
    const isOver = isLost || aliveLeftMs <= 0;
    step.onSilence(isOver ? undefined : { what, leftMs: aliveLeftMs });
    if (isLost) throw hostLostError(host, status);
    if (isOver)
      throw new ShoalError('timeout', msg('operations.timed-out', { duration: formatDuration(silentMs), what }));
  }

  /** Call it before any module stops, or the tasks that depend on that module would be reported as failed. */
  stop(): void {
    this.#stopped.abort(new ShoalError('interrupted', msg('operations.agent-stopping')));
  }

  #start(
    { isOnce }: TaskOptions,
    { operationId, key, isCancelled }: TaskRequest<unknown>,
    handle: (context: TaskContext) => Promise<unknown>,
  ): Job {
    const { catalog, clock, log } = this.#deps;
    const abort = new AbortController();
    const ended = new AbortController();
    const job: Job = { abort, ended, state: { state: 'running', progress: {} }, askedAtMs: clock.monotonicMs() };
    const signal = AbortSignal.any([abort.signal, this.#stopped.signal]);
    const isWanted = () => {
      const state = catalog.get(operationRecords.key(operationId))?.value.state;
      return state === undefined ? clock.monotonicMs() - job.askedAtMs < LEASE_MS : state === 'running';
    };
    const progress = ({ status, ...amounts }: Progress) => {
      if (job.state.state !== 'running') return;
      job.state = {
        state: 'running',
        progress: { ...job.state.progress, ...amounts, ...(status && { status: clipped(status) }) },
      };
    };
    const run = async () => {
      try {
        // A steward may be behind, or a request may arrive after its cancellation.
        if (isCancelled || !isWanted()) throw abandoned();
        job.state = { state: 'done', result: await handle({ operationId, signal, progress }) };
      } catch (thrown) {
        const error: unknown = signal.reason ?? thrown;
        if (!(error instanceof ShoalError)) log.error({ error, operation: operationId }, 'a task failed unexpectedly');
        job.state = {
          state: 'failed',
          code: error instanceof ShoalError ? error.code : 'internal',
          reason: clipped(messageOfError(error)),
        };
      }
      ended.abort();
    };
    const keep = async () => {
      while (isWanted() && (await pause(clock, POLL_MS, this.#stopped.signal)));
      abort.abort(abandoned());
      // The lease has expired. A steward that returns with its claim must not start the task again.
      if (isOnce && catalog.get(operationRecords.key(operationId)) === undefined) this.#claim = undefined;
    };
    this.#jobs.set(key, job);
    void Promise.all([run(), keep()]).then(() => this.#jobs.delete(key));
    return job;
  }
}

/** Only the steward knows why it has stopped a task, so its step reports the reason. */
const abandoned = (): ShoalError => new ShoalError('interrupted', msg('operations.task-abandoned'));
function failureOfTask({ code, reason }: { code: string; reason: Message }, signal: AbortSignal): unknown {
  return code === 'interrupted' && signal.aborted ? signal.reason : errorOf({ code, ...toDetail(reason) });
}
const notReady = (): ShoalError => new ShoalError('not-ready', msg('catalog.not-synced'));

/** A longer message would make the whole response invalid. */
const clipped = (message: Message): Message => fromDetail(toDetail(message, STEP_DETAIL_MAX));
