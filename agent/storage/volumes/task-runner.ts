import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import type { HostId, OperationId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { problemOfError } from '../../../protocol/problem.ts';
import type { VolumeOperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import {
  isMoveOperation,
  isStackDataOperation,
  isVolumeOperation,
} from '../../../protocol/schemas/foundation/operation.ts';
import { tenantOfStack } from '../../foundation/access/core/tenants.ts';
import type { CatalogView, Write } from '../../foundation/catalog/core/verdict.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import { type Controller, type Result, watch } from '../../foundation/lib/controllers/controller.ts';
import { pause } from '../../foundation/lib/pause.ts';
import { type LimitSlot, SharedLimit } from '../../foundation/lib/shared-limit.ts';
import { recordEnds } from '../../foundation/operations/change-operation.ts';
import { endOperation, operationWrite, readOperation } from '../../foundation/operations/core/lifecycle.ts';
import { endOrphanedOperations } from '../../foundation/operations/end-orphaned-operations.ts';
import { readMoveOperation } from '../../workloads/apps/core/drains.ts';
import type { VolumesContext } from './context.ts';
import { POLL } from './context.ts';
import { cleanupWrites } from './core/cleanup-writes.ts';
import {
  activation,
  currentCopy,
  expiry,
  hasTakenEffect,
  KEEP_REPLACED_MS,
  readVolume,
  readVolumeOperation,
  runningOperationOf,
} from './core/copies.ts';
import { whyStranded } from './core/locations.ts';
import { mayHold } from './core/worker-volumes.ts';
import type { DataHost } from './data-host.ts';
import { volumeTask } from './extension-points.ts';
import type { MoveTarget } from './move-target.ts';
import { stewardKeyOf, volumeRecords } from './records.ts';
import type { TaskContext, TaskProgress } from './volume-task.ts';

const AT_ONCE_MAX = 4;
const PROGRESS_MS = 1_000;
/** The steward ends an operation whose host has been unreachable for this long. */
const HOST_LOST_MS = 15_000;

const hasRunningParent = (view: CatalogView, { parentId }: VolumeOperationRecord): boolean =>
  parentId !== undefined && readOperation(view, parentId)?.state === 'running';

const isOnVolume = (view: CatalogView, { id, stack, volumes }: VolumeOperationRecord): boolean =>
  volumes.some((name) => readVolume(view, stack, name)?.operationId === id);

/** Performs the volume operations of this host and of the workers that it acts for, and ends those of lost hosts. */
export class TaskRunner {
  readonly #context: VolumesContext;
  readonly #hostOf: (hostId: HostId) => DataHost;
  readonly #limit = new SharedLimit('volume-operations', AT_ONCE_MAX, { adminSlots: 1 });
  readonly #running = new Map<OperationId, AbortController>();
  readonly #controller: Controller;

  constructor(context: VolumesContext, hostOf: (hostId: HostId) => DataHost, target: MoveTarget) {
    this.#context = context;
    this.#hostOf = hostOf;
    const { controllers, runningOperations, hostChanges, catalog, records, hostId, performsFor } = context;
    const ifInvolved = (op?: VolumeOperationRecord) =>
      op && (performsFor(op.hostId) || op.toHostId === hostId || this.#running.has(op.id)) ? [op.id] : [];
    const ofVolume = (key: string) =>
      runningOperationOf(records, volumeRecords.owns(key) ? records.get(key) : undefined);
    const active = () => [...this.#running.keys()];
    this.#controller = controllers.define({
      name: 'volume-operations',
      watches: [
        runningOperations.watch(isVolumeOperation, (operation) => ifInvolved(operation)),
        runningOperations.watch(isMoveOperation, active),
        watchRecords(catalog, [volumeRecords], (key) => [...ifInvolved(ofVolume(key)), ...active()]),
        watch(hostChanges.liveness, active),
        ...context.performerWatches,
      ],
      keys: () => runningOperations.list(isVolumeOperation).flatMap(ifInvolved).sort(),
      requires: ['synced'],
      debounceMs: 10,
      reconcile: (id) => {
        target.prune();
        return this.#supervise(id as OperationId);
      },
    });
    const keyOf = (op?: VolumeOperationRecord) => (op ? [`${op.stack}/${op.id}`] : []);
    controllers.define({
      name: 'lost-volume-operations',
      watches: [
        runningOperations.watch(isVolumeOperation, (operation) => keyOf(operation)),
        watchRecords(catalog, [volumeRecords], (key) => keyOf(ofVolume(key))),
        runningOperations.watch(isStackDataOperation, ({ state, parts }) =>
          state === 'running' ? [] : parts.flatMap(({ id }) => keyOf(readVolumeOperation(records, id))),
        ),
      ],
      keys: () => runningOperations.list(isVolumeOperation).flatMap(keyOf),
      stewardKey: (key) => stewardKeyOf(key.split('/')[0] ?? ''),
      requires: ['synced', 'connected'],
      reconcile: (key) => this.#endIfHostLost(key.split('/')[1] as OperationId),
    });
    endOrphanedOperations<VolumeOperationRecord>(context, {
      name: 'orphaned-volume-operations',
      isOfKind: isVolumeOperation,
      subjectKey: ({ stack }) => stewardKeyOf(stack),
      isReferenced: (view, operation) => hasRunningParent(view, operation) || isOnVolume(view, operation),
      reason: msg('apps.superseded-by-other-side'),
    });
  }

  /** Waits for a slot of this host's limit. Its holder must not wait for another host, which may be waiting for a slot too. */
  async takeSlot(stack: string, signal: AbortSignal): Promise<LimitSlot> {
    const tenant = () => tenantOfStack(this.#context.records, stack);
    while (!this.#limit.hasRoomFor(tenant()))
      await this.#context.waitUntil(() => this.#limit.hasRoomFor(tenant()), Number.POSITIVE_INFINITY, signal);
    return this.#limit.take(tenant());
  }

  /** Returns a running operation, unless its volumes refer to another one. */
  #read(id: OperationId): VolumeOperationRecord | undefined {
    const { records } = this.#context;
    const operation = readVolumeOperation(records, id);
    // The `deploys` module performs the parts of its operations, and decides what a lost host means for them.
    if (operation?.state !== 'running' || hasRunningParent(records, operation)) return undefined;
    return isOnVolume(records, operation) ? operation : undefined;
  }

  /** Starts or aborts the task of an operation. The task outlives this run, so that a later one can abort it. */
  #supervise(id: OperationId): Result {
    const { records, performsFor, log } = this.#context;
    const operation = this.#read(id);
    const reason = this.#whyAbort(operation);
    if (reason !== undefined) this.#running.get(id)?.abort(reason);
    if (operation === undefined || !performsFor(operation.hostId) || operation.parentId !== undefined) return;
    // A drain is a mesh admin's work, whoever owns the volume.
    const tenant = { ...tenantOfStack(records, operation.stack), ...(operation.drainId && { isAdmin: true }) };
    if (this.#running.has(id) || !this.#limit.hasRoomFor(tenant)) return POLL;
    this.#perform(operation)
      .finally(this.#limit.take(tenant).release)
      .then(() => this.#controller.wakeAll())
      .catch((error: unknown) =>
        log.warn({ operation: id, error }, 'failed to store the result of a volume operation'),
      );
    return POLL;
  }

  #whyAbort(operation: VolumeOperationRecord | undefined): ShoalError | undefined {
    const { records, stateOf, view } = this.#context;
    const cancelled = new ShoalError('cancelled', msg('apps.cancelled'));
    if (operation === undefined || operation.cancelRequested === true) return cancelled;
    const { toHostId, drainId = '' } = operation;
    if (toHostId === undefined || hasTakenEffect(records, operation)) return undefined;
    if (readMoveOperation(records, drainId)?.cancelRequested === true) return cancelled;
    if (stateOf(toHostId) === 'up') return undefined;
    return new ShoalError('host-unreachable', msg('volumes.host-unavailable', { host: view.nameOf(toHostId) }));
  }

  async #perform(operation: VolumeOperationRecord): Promise<void> {
    const { records, stopped, clock, write } = this.#context;
    const abort = new AbortController();
    this.#running.set(operation.id, abort);
    const progress: TaskProgress = {};
    const signal = AbortSignal.any([abort.signal, stopped]);
    // The claim outlasts the write of the result, or the next member would take the operation for an interrupted one.
    using claims = new DisposableStack();
    // If another member has begun a move from a worker, only that one knows for sure that it has not switched.
    let mayCleanUp = operation.kind !== 'volume-move' || operation.hostId === this.#context.hostId;
    const claimed = async () => {
      if (hasTakenEffect(records, operation)) return operation;
      const { lost } = claims.use(await this.#claim(operation, signal));
      lost.addEventListener('abort', () => hasTakenEffect(records, operation) || abort.abort(lost.reason));
      const latest = readVolumeOperation(records, operation.id) ?? operation;
      mayCleanUp ||= latest.phase === 'pending';
      return latest;
    };
    const error = await claimed()
      .then((latest) => this.#attempt(latest, progress, signal))
      .then(
        () => undefined,
        (thrown: unknown) => {
          const cause: unknown = abort.signal.reason ?? thrown;
          return cause instanceof ShoalError ? cause : new ShoalError('internal', messageOfError(cause), { cause });
        },
      );
    try {
      if (stopped.aborted) return;
      const latest = readVolumeOperation(records, operation.id) ?? operation;
      const cleanup = mayCleanUp ? cleanupWrites(records, operation, clock.nowMs()) : [];
      if (latest.state === 'running') await this.#end({ ...latest, ...progress }, error, cleanup);
      else await write([operationWrite(latest), ...cleanup]);
    } finally {
      this.#running.delete(operation.id);
    }
  }

  /** Waits while a member that was the worker's steward before is still performing the operation. */
  async #claim({ id, hostId }: VolumeOperationRecord, signal: AbortSignal) {
    for (;;) {
      try {
        return await this.#hostOf(hostId).claim(id, signal);
      } catch (error) {
        const isClaimed = error instanceof ShoalError && error.code === 'in-progress';
        if (!isClaimed || !(await pause(this.#context.clock, POLL.requeueAfterMs, signal))) throw error;
      }
    }
  }

  /** An operation that an earlier agent process began is not resumed, because its containers may have run since. */
  async #attempt(operation: VolumeOperationRecord, progress: TaskProgress, signal: AbortSignal): Promise<void> {
    const { records } = this.#context;
    const { name: host } = this.#hostOf(operation.hostId);
    const hasEffect = hasTakenEffect(records, operation);
    if (hasEffect && operation.kind !== 'volume-move') return;
    const reason = this.#whyAbort(operation);
    if (reason !== undefined) throw reason;
    if (!hasEffect && operation.phase !== 'pending')
      throw new ShoalError('not-ready', msg('volumes.interrupted', { host }));
    const [task] = this.#context.extensions.all(
      volumeTask(operation.backup === undefined ? operation.kind : 'backup-restore'),
    );
    if (task === undefined) throw new Error(`no module performs operations of kind ${operation.kind}`);
    this.#checkHost(operation);
    const report = this.#reporter(operation.id, progress);
    if (!hasEffect) report({ phase: 'copying' });
    await task(this.#contextOf(operation, report, signal));
  }

  #checkHost({ kind, stack, volumes: [name = ''], hostId }: VolumeOperationRecord): void {
    const { records, stateOf } = this.#context;
    const { name: hostName } = this.#hostOf(hostId);
    if (currentCopy(records, stack, name)?.hostId !== hostId && !mayHold(records, hostId, stack, name, true))
      throw new ShoalError('conflict', msg('worker-data.not-allowed', { host: hostName, volume: `${stack}/${name}` }));
    if (kind !== 'volume-restore' && kind !== 'volume-reset') return;
    const reason = whyStranded(records, { stack, name }, { hostId, hostName }, stateOf);
    if (reason !== undefined) throw new ShoalError('conflict', reason);
  }

  #reporter(id: OperationId, progress: TaskProgress): TaskContext['report'] {
    const { records, clock, write, log } = this.#context;
    let nextMs = 0;
    return ({ phase, ...bytes }) => {
      Object.assign(progress, bytes);
      const latest = readVolumeOperation(records, id);
      if (latest?.state !== 'running') return;
      if ((phase ?? latest.phase) === latest.phase && clock.monotonicMs() < nextMs) return;
      if (progress.bytes !== undefined) nextMs = clock.monotonicMs() + PROGRESS_MS;
      // As a follow-up, it cannot override a user's request to cancel.
      write([{ ...operationWrite({ ...latest, ...progress, ...(phase && { phase }) }), isFollowUp: true }]).catch(
        (error: unknown) => log.debug({ operation: id, error }, 'failed to store the progress of a volume operation'),
      );
    };
  }

  #contextOf(operation: VolumeOperationRecord, report: TaskContext['report'], signal: AbortSignal): TaskContext {
    const { records, clock, write } = this.#context;
    const {
      id,
      kind,
      stack,
      volumes: [name = ''],
    } = operation;
    const host = this.#hostOf(operation.hostId);
    const copies = host.localCopies;
    const current = () => copies.current(stack, name, signal);
    return {
      operation,
      host,
      signal,
      report,
      currentCopy: async () => (await current()).dockerName,
      whileStopped: async (work) => copies.whileStoppedUntilReady([await current()], signal, work),
      whileWritersStopped: async (work) => copies.whileStopped([await current()], signal, work, 'writers'),
      replaceCopy: async (fill, dataSince) => {
        const copy = await copies.stage(stack, name, id, signal);
        await fill(copy.dockerName);
        signal.throwIfAborted();
        const replaced = kind === 'volume-restore' ? currentCopy(records, stack, name) : undefined;
        await write([
          activation(records, dataSince ? { ...copy, dataSince } : copy),
          ...(replaced ? [expiry(replaced, clock.nowMs() + KEEP_REPLACED_MS)] : []),
        ]);
      },
    };
  }

  /** It touches no copy: the host may only be cut off, and then its own decision counts. */
  async #endIfHostLost(id: OperationId): Promise<Result> {
    const { view, hostId, records } = this.#context;
    const operation = this.#read(id);
    if (operation === undefined || operation.hostId === hostId) return;
    const isLost =
      view.isEvicted(operation.hostId) || view.effectiveStatusOf(operation.hostId).hostLostMs >= HOST_LOST_MS;
    if (!isLost) return POLL;
    const error = new ShoalError(
      'host-unreachable',
      msg('volumes.host-unavailable', { host: view.nameOf(operation.hostId) }),
    );
    await this.#end(operation, hasTakenEffect(records, operation) ? undefined : error, []);
  }

  async #end(operation: VolumeOperationRecord, error: ShoalError | undefined, cleanup: Write[]): Promise<void> {
    const { write, events, clock, performsFor } = this.#context;
    const ended = endOperation(operation, error && problemOfError(error, operation.id), clock.nowMs());
    const writes = [{ ...operationWrite(ended), isFollowUp: !performsFor(operation.hostId) }, ...cleanup];
    await write(writes);
    recordEnds(events, writes);
  }
}
