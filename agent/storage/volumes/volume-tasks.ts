import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { tenantOfStack } from '../../foundation/access/core/tenants.ts';
import { operationRecords } from '../../foundation/catalog/records.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { Controller, Result } from '../../foundation/lib/controllers/controller.ts';
import { watch } from '../../foundation/lib/controllers/controller.ts';
import { pause } from '../../foundation/lib/pause.ts';
import { ignore } from '../../foundation/mesh/byte-streams.ts';
import { readOperation } from '../../foundation/operations/core/lifecycle.ts';
import { rivalOf } from '../../foundation/operations/core/locks.ts';
import { OUTAGE_MS } from '../../foundation/operations/core/steps.ts';
import { readMoveOperation } from '../../workloads/apps/core/drains.ts';
import { whyNotUp } from './choose-host.ts';
import type { VolumesContext } from './context.ts';
import { POLL } from './context.ts';
import { cleanupWrites } from './core/cleanup-writes.ts';
import { currentCopy, handoverOf, hasTakenEffect } from './core/copies.ts';
import { whyStranded } from './core/locations.ts';
import type { OnVolumes, VolumeOperation } from './core/operations.ts';
import { isVolumeOperation, volumeMove } from './core/operations.ts';
import { mayHold } from './core/worker-volumes.ts';
import type { DataHost } from './data-host.ts';
import { isOutage } from './retry-timeouts.ts';
import { VolumeSlots } from './volume-slots.ts';
import { isBrieflyDown } from './volume-steps.ts';
import type { TaskContext, TaskProgress, TaskResult, VolumeTask } from './volume-task.ts';
import { createTaskContext, prepareTask, recordsOfTask } from './volume-task.ts';

/** A move stops when its worker, or the Docker engine of its host, has been lost for this long. It begins again if that returns. */
const HOST_LOST_MS = 15_000;
/** An agent stops well within this time. */
const AGENT_STOP_MS = 60_000;
/** The step that waits for the task has a deadline, and stops it. */
const FOREVER = Number.POSITIVE_INFINITY;

/**
 * What an operation holds on this member from its first task until it ends. It is only in memory: an operation that an earlier agent
 * process began is not resumed, because its containers may have run since.
 */
interface Session {
  readonly operation: VolumeOperation;
  readonly abort: AbortController;
  /** The slot, and the claim of a worker. */
  readonly resources: DisposableStack;
  /** Settles when its latest task has ended. */
  work: Promise<void>;
  /** True once this member alone works on the volumes. Only then does it know what is unfinished. */
  isClaimed: boolean;
  /** True while all its tasks have been resumable. */
  isResumable: boolean;
  /** True if an outage has left unfinished copies, which are discarded when the operation ends. */
  hasKeptCopies: boolean;
  closed?: Promise<void>;
}

/**
 * Runs the tasks of volume operations for this host, and for the workers that it acts for. It gives up and cleans up by itself, so
 * that no container stays stopped while the operation's steward is out of reach.
 */
export class VolumeTasks {
  readonly #context: VolumesContext;
  readonly #hostOf: (hostId: HostId) => DataHost;
  readonly #slots = new VolumeSlots();
  readonly #sessions = new Map<string, Session>();
  readonly #controller: Controller;

  constructor(context: VolumesContext, hostOf: (hostId: HostId) => DataHost) {
    this.#context = context;
    this.#hostOf = hostOf;
    const { controllers, hostChanges, catalog, stopped } = context;
    const keys = () => [...this.#sessions.keys()];
    this.#controller = controllers.define({
      name: 'volume-operations',
      watches: [watchRecords(catalog, [operationRecords], keys), watch(hostChanges.liveness, keys)],
      keys,
      requires: ['synced'],
      debounceMs: 10,
      reconcile: (id) => this.#supervise(id),
    });
    stopped.addEventListener('abort', () => {
      for (const session of this.#sessions.values()) void this.#close(session, stopped.reason);
    });
    this.#serve(prepareTask, (operation, signal, report) => this.#prepare(operation, signal, report));
  }

  /** Waits for a slot of this host's limit. Its holder must not wait for another host, which may be waiting for a slot too. */
  takeSlot(stack: string, signal: AbortSignal): Promise<Disposable> {
    return this.#slots.take(tenantOfStack(this.#context.records, stack), signal);
  }

  /** Runs a task on this host whenever a step asks. The handler fails the operation by throwing a ShoalError. */
  serve<Input extends OnVolumes>(task: VolumeTask<Input>, handle: (task: TaskContext<Input>) => Promise<void>): void {
    this.#serve(task, async (operation, taskSignal, report) => {
      const session = this.#sessions.get(operation.id);
      if (session === undefined) return this.#failInterrupted(operation, task.isResumable === true);
      session.isResumable &&= task.isResumable === true;
      const host = this.#hostOf(operation.hostId);
      const { signal } = session.abort;
      await this.#run(session, taskSignal, async () => {
        if (!session.isClaimed) await this.#claim(session, host);
        await handle(createTaskContext(this.#context, { operation, host, signal, report }));
      });
    });
  }

  /** Once an operation has made its copies current, its tasks succeed. */
  #serve<Input extends OnVolumes>(
    task: VolumeTask<Input>,
    work: (operation: VolumeOperation<Input>, signal: AbortSignal, report: TaskContext['report']) => Promise<void>,
  ): void {
    const { hostTasks, steward, records, clock, stopped, waitUntil, isReady } = this.#context;
    hostTasks.serve(task.hostTask, async (known, { operationId: id, signal, progress }) => {
      await steward.merge(known);
      await waitUntil(() => isReady() && readOperation(records, id) !== undefined, FOREVER, signal);
      const operation = readOperation(records, id);
      if (!task.type.is(operation)) throw new ShoalError('not-found', msg('operations.not-found', { id }));
      const result: Omit<TaskResult, 'known'> = {};
      const report = ({ status, summary, ...amounts }: TaskProgress) => {
        Object.assign(result, amounts, summary && { summary });
        progress({ ...amounts, ...(status && { status }) });
      };
      try {
        if (!hasTakenEffect(records, operation)) await work(operation, signal, report);
      } catch (error) {
        // The next agent process responds instead, and cleans up.
        if (stopped.aborted) await pause(clock, AGENT_STOP_MS, signal);
        if (!hasTakenEffect(records, operation)) throw error;
      }
      return { ...result, known: recordsOfTask(this.#context, task, operation) };
    });
  }

  async #prepare(operation: VolumeOperation, signal: AbortSignal, report: TaskContext['report']): Promise<void> {
    const { records, stopped, name: host } = this.#context;
    stopped.throwIfAborted();
    const known = this.#sessions.get(operation.id);
    if (known !== undefined && known.closed === undefined) return this.#run(known, signal, async () => {});
    // A move begins again after an outage.
    await known?.closed;
    const abort = new AbortController();
    const resources = new DisposableStack();
    const session: Session = {
      operation,
      abort,
      resources,
      work: Promise.resolve(),
      isClaimed: false,
      isResumable: true,
      hasKeptCopies: known?.hasKeptCopies ?? false,
    };
    this.#sessions.set(operation.id, session);
    this.#controller.wake(operation.id);
    // A drain is a mesh admin's work, for the volumes of any team.
    const isOfDrain = volumeMove.is(operation) && operation.input.drainId !== undefined;
    const tenant = { ...tenantOfStack(records, operation.stack), ...(isOfDrain && { isAdmin: true }) };
    await this.#run(session, signal, async () => {
      if (!this.#slots.hasRoomFor(tenant)) report({ status: msg('volumes.waiting-for-slot', { host }) });
      resources.use(await this.#slots.take(tenant, abort.signal));
      this.#checkHost(operation);
    });
  }

  #checkHost({ kind, stack, hostId, input: { volumes, hostName } }: VolumeOperation): void {
    const { records, stateOf } = this.#context;
    const [name = ''] = volumes;
    if (currentCopy(records, stack, name)?.hostId !== hostId && !mayHold(records, hostId, stack, name, true))
      throw new ShoalError('conflict', msg('worker-data.not-allowed', { host: hostName, volume: `${stack}/${name}` }));
    if (kind !== 'volume-seed' && kind !== 'volume-reset') return;
    const reason = whyStranded(records, { stack, name }, { hostId, hostName }, stateOf);
    if (reason !== undefined) throw new ShoalError('conflict', reason);
  }

  /** Waits while a member on the other side of a partition performs the operation for a worker. */
  async #claim(session: Session, host: DataHost): Promise<void> {
    const { signal } = session.abort;
    const isClaimed = async () => {
      const { lost } = session.resources.use(await host.claim(session.operation.id, signal));
      lost.addEventListener('abort', () => void this.#close(session, lost.reason));
      return true;
    };
    const unlessTaken = (error: unknown) =>
      error instanceof ShoalError && error.code === 'in-progress' ? false : Promise.reject(error);
    session.isClaimed = await this.#context.waitUntil(() => isClaimed().catch(unlessTaken), FOREVER, signal);
  }

  /** Runs a task after the earlier ones of its session. A failure closes the session. */
  async #run(session: Session, taskSignal: AbortSignal, work: () => Promise<void>): Promise<void> {
    const { signal } = session.abort;
    taskSignal.addEventListener('abort', () => void this.#close(session, taskSignal.reason));
    session.work = session.work.then(() => {
      const reason: unknown = signal.reason ?? taskSignal.reason ?? this.#whyAbort(session.operation.id);
      return reason === undefined ? work() : Promise.reject(reason);
    });
    await session.work.catch(async (error: unknown) => {
      await this.#close(session, error);
      throw signal.reason;
    });
  }

  async #failInterrupted(operation: VolumeOperation, isResumable: boolean): Promise<never> {
    const { hostId, name: host } = this.#context;
    // Without the claim of a worker, this member does not know for sure that no other one has switched.
    if (!isResumable && (operation.kind !== 'volume-move' || operation.hostId === hostId))
      await this.#cleanUp(operation);
    throw new ShoalError('not-ready', msg('volumes.interrupted', { host }));
  }

  #supervise(id: string): Result {
    const session = this.#sessions.get(id);
    if (session === undefined) return;
    const reason = this.#whyAbort(id);
    if (reason !== undefined) void this.#close(session, reason);
    if (readOperation(this.#context.records, id)?.state === 'running') return POLL;
    this.#sessions.delete(id);
    void session.closed?.then(() => (session.hasKeptCopies ? this.#cleanUp(session.operation) : undefined));
  }

  #whyAbort(id: string): ShoalError | undefined {
    const { records, stateOf, view } = this.#context;
    const operation = readOperation(records, id);
    const cancelled = new ShoalError('cancelled', msg('apps.cancelled'));
    const unavailable = (hostId: HostId) =>
      new ShoalError('host-unreachable', msg('volumes.host-unavailable', { host: view.nameOf(hostId) }));
    const ended = new ShoalError('interrupted', msg('operations.no-longer-needed'));
    if (!isVolumeOperation(operation) || operation.state !== 'running') return ended;
    if (operation.cancelRequested) return operation.isWithdrawn ? ended : cancelled;
    if (operation.problem || rivalOf(records, operation)) return ended;
    const { hostId } = operation;
    const lostMs = volumeMove.is(operation) ? HOST_LOST_MS : OUTAGE_MS;
    if (view.isEvicted(hostId) || view.effectiveStatusOf(hostId).hostLostMs >= lostMs) return unavailable(hostId);
    if (!volumeMove.is(operation)) return undefined;
    const { toHostId, drainId = '' } = operation.input;
    const drain = readMoveOperation(records, drainId);
    if (drain?.cancelRequested) return drain.isWithdrawn ? ended : cancelled;
    // Copying can wait for the target, but stopped apps must not.
    const mayWait = handoverOf(records, operation) === undefined && isBrieflyDown(this.#context, toHostId);
    const reason = mayWait ? undefined : whyNotUp(this.#context, toHostId);
    return reason && new ShoalError(stateOf(toHostId) === 'drained' ? 'unplaceable' : 'host-unreachable', reason);
  }

  /** Stops the running task, discards what is unfinished, and then releases the slot and the claim. The first reason counts. */
  #close(session: Session, reason: unknown): Promise<void> {
    session.abort.abort(reason);
    session.closed ??= session.work
      .catch(ignore)
      .then(async () => {
        if (!session.isClaimed) return;
        session.hasKeptCopies = session.isResumable && isOutage(reason);
        if (!session.hasKeptCopies) await this.#cleanUp(session.operation);
      })
      .finally(() => session.resources.dispose());
    return session.closed;
  }

  async #cleanUp(operation: VolumeOperation): Promise<void> {
    const { records, write, stopped, log } = this.#context;
    const writes = stopped.aborted ? [] : cleanupWrites(records, operation);
    if (writes.length === 0) return;
    await write(writes).catch((error: unknown) =>
      log.warn({ operation: operation.id, error }, 'failed to discard the unfinished copies of a volume operation'),
    );
  }
}
