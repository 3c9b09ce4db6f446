import type { Digest } from '../../../protocol/digest.ts';
import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import type { HostId, OperationId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { type Message, msg, toDetail } from '../../../protocol/messages/message.ts';
import type { HostTask } from '../../../protocol/schemas/foundation/host.ts';
import type { ImageOperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import { isImageOperation } from '../../../protocol/schemas/foundation/operation.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Controllers } from '../../foundation/lib/controllers/controller.ts';
import type { RunningOperations } from '../../foundation/operations/running-operations.ts';
import type { EngineCleaner } from '../../workloads/runtime/engine-cleaner.ts';
import type { Blobs } from '../blobs/blobs.ts';
import type { Replication } from '../blobs/replication/replication.ts';
import type { UsageReporter } from '../blobs/replication/usage-reporter.ts';
import type { BucketObjects } from './bucket/bucket-objects.ts';
import type { BucketSweeper } from './bucket/bucket-sweeper.ts';
import { type GarbageCollector, GRACE_MS } from './garbage-collector.ts';
import type { ImageMetadata } from './image-metadata.ts';

/** The minimum interval between progress reports. Each report is gossiped to the whole mesh. */
const REPORT_EVERY_MS = 500;
const DETAIL_MAX = 1_024;

/** Pulls an image into this host's Docker engine. */
type PullImage = (
  image: { readonly repository: string; readonly digest: Digest },
  onProgress: (progress: { readonly bytes: number; readonly totalBytes: number; readonly peers: number }) => void,
  signal: AbortSignal,
) => Promise<void>;

export interface ImageTasksDeps {
  readonly hostId: HostId;
  readonly controllers: Controllers;
  readonly runningOperations: RunningOperations;
  readonly blobs: Pick<Blobs, 'list' | 'verify'>;
  readonly collector: Pick<GarbageCollector, 'collect'>;
  readonly engineCleaner: Pick<EngineCleaner, 'sweep'>;
  readonly sweeper: Pick<BucketSweeper, 'collect' | 'verify'>;
  readonly objects: Pick<BucketObjects, 'has'>;
  readonly replication: Pick<Replication, 'locate'>;
  readonly images: Pick<ImageMetadata, 'isReferenced'>;
  readonly usage: Pick<UsageReporter, 'sample'>;
  readonly pull: PullImage;
  readonly clock: Clock;
  /** Called when the host record must be published again. */
  readonly changed: () => void;
}

interface Running {
  task: HostTask;
  readonly cancel: AbortController;
}

/**
 * Runs this host's tasks in image operations. The catalog holds the request and the host record reports the progress. After a
 * restart, the agent starts its tasks from the beginning, which is safe because they are idempotent.
 */
export class ImageTasks {
  readonly #deps: ImageTasksDeps;
  readonly #running = new Map<OperationId, Running>();
  #reportedMs = Number.NEGATIVE_INFINITY;
  #isStopped = false;

  constructor(deps: ImageTasksDeps) {
    this.#deps = deps;
    const watches = [deps.runningOperations.watch(isImageOperation, () => 'all')];
    deps.controllers.define({ name: 'image-tasks', watches, reconcile: () => this.#reconcile() });
  }

  stop(): void {
    this.#isStopped = true;
    for (const { cancel } of this.#running.values())
      cancel.abort(new ShoalError('not-ready', msg('images.agent-stopping')));
    this.#running.clear();
  }

  /** Returns the tasks for the host record, sorted by operation id. */
  tasks(): readonly HostTask[] {
    return [...this.#running.values()].map(({ task }) => task).sort((a, b) => (a.operationId < b.operationId ? -1 : 1));
  }

  /** Starts and cancels tasks to match the running operations in the catalog. */
  #reconcile(): void {
    const wanted = new Map(this.#requested().map((operation) => [operation.id, operation]));
    for (const [id, { cancel }] of this.#running) {
      if (wanted.has(id)) continue;
      cancel.abort(new ShoalError('cancelled', msg('images.operation-ended')));
      this.#running.delete(id);
      this.#deps.changed();
    }
    for (const operation of wanted.values()) {
      if (!this.#running.has(operation.id) && this.#running.size < limits.tasksPerHost) this.#begin(operation);
    }
  }

  #requested(): readonly ImageOperationRecord[] {
    const { runningOperations, hostId } = this.#deps;
    return runningOperations.list(isImageOperation).filter(({ hosts }) => hosts.includes(hostId));
  }

  #begin(operation: ImageOperationRecord): void {
    const task: HostTask = {
      operationId: operation.id,
      state: 'running',
      bytes: 0,
      totalBytes: 0,
      peers: 0,
      detail: '',
    };
    const running: Running = { task, cancel: new AbortController() };
    this.#running.set(operation.id, running);
    this.#deps.changed();
    // Sample the disk usage first, so that the record that reports the end of the task also has the new usage.
    const performed = this.#perform(operation, running).finally(() => this.#deps.usage.sample({ force: true }));
    performed.then(
      (findings) => this.#end(running, 'done', findings),
      (error: unknown) => this.#end(running, 'failed', messageOfError(error)),
    );
  }

  /** Runs a task. Resolves with its findings, or undefined if there is nothing to report. */
  async #perform(operation: ImageOperationRecord, running: Running): Promise<Message | undefined> {
    const { collector, sweeper, pull } = this.#deps;
    const { signal } = running.cancel;
    switch (operation.kind) {
      case 'preheat': {
        if (operation.image === undefined)
          throw new ShoalError('invalid-request', msg('images.operation-without-image'));
        await pull(operation.image, (progress) => this.#reportIfAhead(running, progress), signal);
        return undefined;
      }
      case 'verify': {
        if (!operation.isBucket) return this.#verify(running, signal);
        const onProgress = (bytes: number, totalBytes: number) =>
          this.#report(running, { bytes, totalBytes, peers: 0 });
        return sweeper.verify(operation.hosts, onProgress, signal);
      }
      case 'collect': {
        const { freedBytes, blobs } = await collector.collect(operation.graceMs);
        await sweeper.collect(operation.hosts, operation.graceMs, signal);
        this.#report(running, { bytes: freedBytes, totalBytes: freedBytes, peers: 0 });
        const what = await this.#sweepEngine(operation.graceMs ?? GRACE_MS, signal);
        const lines = [
          ...(blobs === 0 ? [] : [msg('images.blobs-removed', { count: blobs })]),
          ...(what.length === 0 ? [] : [msg('images.engine-cleaned', { what })]),
        ];
        return lines.length > 1 ? msg('common.lines', { lines }) : lines[0];
      }
    }
  }

  /** A host without Docker still collects its blobs. */
  #sweepEngine(graceMs: number, signal: AbortSignal): Promise<Message[]> {
    return this.#deps.engineCleaner.sweep(graceMs, signal).catch((error: unknown) => {
      if (error instanceof ShoalError && error.code === 'engine-unavailable') return [];
      throw error;
    });
  }

  async #verify(running: Running, signal: AbortSignal): Promise<Message> {
    const { blobs, replication, images, hostId } = this.#deps;
    const stored = (await blobs.list()).filter(({ isComplete }) => isComplete);
    const totalBytes = stored.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
    const damaged: Digest[] = [];
    let bytes = 0;
    for (const { digest, sizeBytes } of stored) {
      signal.throwIfAborted();
      if ((await blobs.verify(digest, signal)) === 'damaged') damaged.push(digest);
      bytes += sizeBytes;
      this.#report(running, { bytes, totalBytes, peers: 0 });
    }
    if (damaged.length === 0) return msg('images.blobs-intact', { count: stored.length });
    const located = await replication.locate(damaged);
    const isElsewhere = (digest: Digest): boolean =>
      this.#deps.objects.has(digest) || (located.get(digest)?.holders ?? []).some((holder) => holder.hostId !== hostId);
    const lost = damaged.filter((digest) => images.isReferenced(digest) && !isElsewhere(digest));
    if (lost.length > 0) throw new ShoalError('blob-unknown', msg('images.blobs-lost', { digests: lost.join(' ') }));
    return msg('images.blobs-corrupt', { count: damaged.length, total: stored.length, digests: damaged.join(' ') });
  }

  /** Keeps progress from going backwards. It comes from the swarm while layers download, and then from Docker, which lags behind. */
  #reportIfAhead(running: Running, progress: Pick<HostTask, 'bytes' | 'totalBytes' | 'peers'>): void {
    const { bytes, totalBytes } = running.task;
    if (progress.bytes >= bytes || progress.totalBytes > totalBytes) this.#report(running, progress);
  }

  #report(running: Running, progress: Pick<HostTask, 'bytes' | 'totalBytes' | 'peers'>): void {
    running.task = { ...running.task, ...progress };
    const nowMs = this.#deps.clock.monotonicMs();
    if (nowMs - this.#reportedMs < REPORT_EVERY_MS) return;
    this.#reportedMs = nowMs;
    this.#deps.changed();
  }

  #end(running: Running, state: HostTask['state'], message: Message | undefined): void {
    const detail = message === undefined ? {} : toDetail(message, DETAIL_MAX);
    running.task = { ...running.task, state, peers: 0, ...detail };
    if (!this.#isStopped) this.#deps.changed();
  }
}
