import type { ContainerId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { VolumeCopy } from '../../../protocol/schemas/storage/volume.ts';
import { timestamp } from '../../foundation/catalog/core/verdict.ts';
import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import { type Result, watch } from '../../foundation/lib/controllers/controller.ts';
import { controlledAmong } from '../../workloads/apps/core/restore-pause.ts';
import { rejoinRecords } from '../../workloads/apps/records.ts';
import type { VolumesContext } from './context.ts';
import { POLL, pollIfTemporary } from './context.ts';
import { CHECK_MS, CopyMeasurer } from './copy-measurer.ts';
import type { CopyRecorder } from './copy-recorder.ts';
import {
  type CopyRef,
  copiesOf,
  copyKey,
  currentCopy,
  generationOf,
  isActive,
  isCurrent,
  isCurrentAndKept,
  isDisposable,
  isUsable,
  readVolume,
  runningOperationOf,
} from './core/copies.ts';
import { isSecondHistory, othersNaming, retirementOf } from './core/old-copies.ts';
import type { LocalCopies } from './local-copies.ts';
import { RecentWriters } from './recent-writers.ts';
import { copyRecords, deletionRecords, volumeRecords } from './records.ts';

/*
 * A host decides about its own copies only. A current copy that is not disposable needs nothing. For the others:
 *
 * - A *disposable* copy is kept for good once it holds data or its app has started on it. It is deleted if it is empty and unused,
 *   for example after a first deploy that failed.
 * - A replaced copy loses its containers. It is then retired, or stays as a second history (see `core/old-copies.ts`).
 * - An expired copy is deleted with its Docker volume, but never under a running writer (see `core/expired-copies.ts`).
 * - A copy of a removed host is taken over if this machine has its Docker volume, because it has rejoined under a new identity.
 */

/** How often a copy that is not current is checked for its expiry. */
const EXPIRY_CHECK_MS = 60_000;
/** A new container appears in the host record within this time. */
const APPEAR_MS = 5_000;

/** Keeps the records of this host's copies true, and deletes the copies that are no longer needed. */
export class CopyReconciler {
  readonly #context: VolumesContext;
  readonly #copies: LocalCopies;
  readonly #copyRecorder: CopyRecorder;
  readonly #recent: RecentWriters;
  readonly #measurer: CopyMeasurer;
  /** For each disposable copy, the last container that was about to be created on it. Docker does not know of that yet. */
  readonly #reserved = new Map<string, { readonly containerId: ContainerId; readonly atMs: number }>();
  /** The disposable copies on which a container has been ready, even if only between two checks. */
  readonly #started = new Set<string>();

  constructor(context: VolumesContext, copies: LocalCopies, copyRecorder: CopyRecorder) {
    this.#context = context;
    this.#copyRecorder = copyRecorder;
    this.#copies = copies;
    this.#recent = new RecentWriters(context);
    this.#measurer = new CopyMeasurer(context, copies);
    this.#defineControllers();
  }

  /** Keeps a disposable copy from being deleted while a container is being created on it. */
  reserve({ id }: CopyRef, containerId: ContainerId): void {
    this.#reserved.set(id, { containerId, atMs: this.#context.clock.monotonicMs() });
  }

  /** Keeps or deletes the disposable copies of a stack now, because one of its containers was removed. */
  async afterRemove(stack: string, containerId: ContainerId): Promise<void> {
    const { records, hostId } = this.#context;
    for (const [id, reserved] of this.#reserved) if (reserved.containerId === containerId) this.#reserved.delete(id);
    const disposable = records
      .list(copyRecords.prefix(stack))
      .flatMap(({ value }) => (value.hostId === hostId && isDisposable(value) ? value : []));
    // The controller retries, and reports a lasting failure.
    for (const copy of disposable) await this.#reconcile(copy, this.#context.stopped).catch(() => undefined);
  }

  #reconcile(listed: VolumeCopy, signal: AbortSignal): Promise<Result> {
    const { records, diskShortage } = this.#context;
    return this.#copies.exclusively(listed.stack, [listed.volume], async () => {
      // The record may have changed during the wait for the lock.
      const copy = records.get(copyKey(listed));
      if (copy === undefined || isCurrentAndKept(records, copy)) return;
      const isDiskShort = diskShortage.bytesOf('volumes') > 0;
      const fate = isCurrent(records, copy) ? 'kept' : await this.#copyRecorder.fateOf(copy, isDiskShort);
      switch (fate) {
        case 'undecided':
          return POLL;
        case 'taken-over':
          return this.#copyRecorder.forget(copy);
        case 'expired':
          return this.#expire(copy, signal);
        case 'kept':
          return this.#keep(copy, signal);
      }
    });
  }

  /** Takes containers off a copy that was replaced, and records what has become of it. */
  async #keep(copy: VolumeCopy, signal: AbortSignal): Promise<Result> {
    const { records } = this.#context;
    const isOrWasCurrent = generationOf(copy) > 0;
    if (isOrWasCurrent) {
      const isUnmarkedHistory = isActive(copy) && !copy.hadWriter && isSecondHistory(records, copy);
      if (isUnmarkedHistory && (await this.#hadWriter(copy, signal)))
        await this.#copies.observe(copy, { hadWriter: true });
      if (!isUsable(records, copy)) await this.#removeContainers(copy, { includesCompleted: false }, signal);
      if (isDisposable(copy)) await this.#keepOrDeleteDisposable(copy, signal);
      else if (retirementOf(records, copy) !== undefined) await this.#copyRecorder.retire(copy);
    }
    const mayChangeSoon = isActive(copy) && (copy.isDisposable || copy.confirmedFor) && !isSecondHistory(records, copy);
    return mayChangeSoon ? POLL : { requeueAfterMs: EXPIRY_CHECK_MS };
  }

  /** Checks whether a container writes to a copy, or did so a moment ago. */
  async #hadWriter(copy: VolumeCopy, signal: AbortSignal): Promise<boolean> {
    // A container that has stopped may have used a newer copy on this host.
    const isNewestOnHost = copiesOf(this.#context.records, copy.stack, copy.volume).every(
      (other) => other.hostId !== copy.hostId || generationOf(other) <= generationOf(copy),
    );
    if (isNewestOnHost && this.#recent.hadWriterOf(copy)) return true;
    return this.#copies.hasRunningWriter(copy, signal);
  }

  async #keepOrDeleteDisposable(copy: VolumeCopy, signal: AbortSignal): Promise<void> {
    const { records, volumeFiles, clock } = this.#context;
    const volume = readVolume(records, copy.stack, copy.volume);
    if (!(await this.#copies.exists(copy, signal))) return this.#delete(copy, signal);
    // List the containers before the measurement. In the other order, one could write and be removed in between.
    const users = await this.#copies.users([copy], signal);
    const hasStarted =
      this.#started.has(copy.id) ||
      users.some(({ replica }) => replica?.ready === true || replica?.phase === 'completed');
    const kept = { isDisposable: false, keptSince: timestamp({ nowMs: clock.nowMs() }) };
    // A volume that exists only for an image's `VOLUME` is kept only for its data.
    const isForImage = volume?.image !== undefined;
    if (hasStarted && !isForImage) return this.#copies.observe(copy, kept);
    const { isEmpty, sizeBytes } = await volumeFiles.measure(copy.dockerName, signal);
    if (!isEmpty) return this.#copies.observe(copy, { ...kept, sizeBytes });
    const isNeeded = users.length > 0 || this.#isReserved(copy) || runningOperationOf(records, volume) !== undefined;
    if (!isNeeded) await this.#delete(copy, signal);
  }

  #isReserved({ id }: VolumeCopy): boolean {
    const { findLocalContainer, clock } = this.#context;
    const reserved = this.#reserved.get(id);
    if (reserved === undefined) return false;
    const phase = findLocalContainer(reserved.containerId)?.phase;
    return phase === undefined ? clock.monotonicMs() - reserved.atMs < APPEAR_MS : phase !== 'failed';
  }

  async #expire(copy: VolumeCopy, signal: AbortSignal): Promise<Result> {
    const { log, recordCleanup } = this.#context;
    await this.#removeContainers(copy, { includesCompleted: true }, signal);
    if (await this.#copies.hasRunningWriter(copy, signal)) return POLL;
    if (await this.#isWrittenSinceDeletion(copy, signal)) return this.#copyRecorder.keepHistory(copy);
    await this.#delete(copy, signal);
    const volume = `${copy.stack}/${copy.volume}`;
    log.info({ volume, dockerName: copy.dockerName }, 'deleted an expired copy of a volume');
    if (copy.state === 'filling') recordCleanup([msg('runtime.removed-unfinished-copy', { volume })]);
  }

  /**
   * Checks whether a second history has writes that the user who deleted it cannot have meant. For example, this host was cut off
   * at that time, and its container kept running.
   */
  async #isWrittenSinceDeletion(copy: VolumeCopy, signal: AbortSignal): Promise<boolean> {
    const { records, volumeFiles, clock } = this.#context;
    if (copy.state !== 'deleted' || copy.history === undefined) return false;
    if (currentCopy(records, copy.stack, copy.volume) === undefined) return false;
    if (!(await this.#copies.exists(copy, signal))) return false;
    const { writtenAtMs = 0 } = await volumeFiles.measure(copy.dockerName, signal);
    // A file from the future would undo every deletion.
    return writtenAtMs > Date.parse(copy.history.deletedAt) && writtenAtMs <= clock.nowMs();
  }

  /** Removes the replicas that use a copy, except those that no controller may touch at the moment. */
  async #removeContainers(
    copy: VolumeCopy,
    { includesCompleted }: { readonly includesCompleted: boolean },
    signal: AbortSignal,
  ): Promise<void> {
    const { removeLocalContainer, records, view } = this.#context;
    const users = await this.#copies.users([copy], signal);
    if (users.length === 0 || !(await this.#copies.exists(copy, signal))) return;
    for (const { replica } of users) {
      if (replica === undefined) continue;
      const placed = view.container(replica.id);
      const isControlled = placed === undefined || controlledAmong(records, [placed]).length > 0;
      if (isControlled && (includesCompleted || replica.phase !== 'completed'))
        removeLocalContainer(replica.id, 'volume replaced');
    }
  }

  /** This is the only place that removes the Docker volume of a recorded copy. */
  async #delete(copy: VolumeCopy, signal: AbortSignal): Promise<void> {
    const { records, engine } = this.#context;
    if ((await this.#copies.exists(copy, signal)) && othersNaming(records, copy).length === 0)
      await engine.removeVolume(copy.dockerName, signal);
    await this.#copyRecorder.forget(copy);
  }

  /** Takes over a copy that this machine held under an earlier identity. Its generation stays, so a replaced copy stays replaced. */
  async #reclaim(copy: VolumeCopy, signal: AbortSignal): Promise<void> {
    const { hostId, name, view } = this.#context;
    // Docker is asked only once about each copy. The schedule of measurements remembers which ones this host has looked at.
    if (view.isHost(copy.hostId) || this.#measurer.isScheduled(copy)) return;
    if (await this.#copies.exists(copy, signal)) await this.#copies.observe(copy, { hostId, hostName: name });
    this.#measurer.scheduleNow(copy);
  }

  #defineControllers(): void {
    const { controllers, catalog, records, hostChanges, hostId, view } = this.#context;
    const byHost = new RecordIndex(catalog, copyRecords.prefix(), (copy) => [copy.hostId]);
    const mayBeHere = (owner: string) => owner === hostId || !view.isHost(owner);
    const ofVolume = watchRecords(catalog, [copyRecords, volumeRecords, deletionRecords], (key) => {
      const [, stack = '', name = ''] = key.split('/');
      return copiesOf(records, stack, name).flatMap((copy) => (mayBeHere(copy.hostId) ? copyKey(copy) : []));
    });
    const ofContainers = watch(hostChanges.record, (record) => {
      if (record.hostId !== hostId) return [];
      this.#noteStartedCopies();
      return byHost.get(hostId).flatMap(({ key, value }) => (isCurrentAndKept(records, value) ? [] : key));
    });
    const keysOn = (owner: string) => byHost.get(owner).map(({ key }) => key);
    controllers.define({
      name: 'volume-copies',
      watches: [ofVolume, ofContainers, watch(hostChanges.members), watchRecords(catalog, [rejoinRecords])],
      keys: () => byHost.terms().filter(mayBeHere).flatMap(keysOn),
      requires: ['synced'],
      debounceMs: 200,
      concurrency: 4,
      reconcile: this.#withCopy((copy, signal) =>
        copy.hostId === hostId ? this.#reconcile(copy, signal) : this.#reclaim(copy, signal),
      ),
      forget: (key) => this.#forget(key),
    });
    // Measuring a large volume takes minutes, so it has its own queue.
    controllers.define({
      name: 'volume-sizes',
      watches: [ofVolume],
      keys: () => keysOn(hostId),
      requires: ['synced'],
      debounceMs: 200,
      concurrency: 1,
      retry: { firstMs: 2 * CHECK_MS, maxMs: 20 * CHECK_MS },
      reconcile: this.#withCopy((copy, signal) => this.#measurer.reconcile(copy, signal)),
    });
  }

  /** Turns work on a copy into the `reconcile` function of a controller, whose keys are those of the copies' records. */
  #withCopy(work: (copy: VolumeCopy, signal: AbortSignal) => Promise<Result>) {
    return (key: string, signal: AbortSignal) => {
      const copy = copyRecords.owns(key) ? this.#context.records.get(key) : undefined;
      return copy && work(copy, signal).catch(pollIfTemporary);
    };
  }

  #noteStartedCopies(): void {
    for (const [copyId, { containerId }] of this.#reserved) {
      if (this.#context.findLocalContainer(containerId)?.ready) this.#started.add(copyId);
    }
  }

  #forget(key: string): void {
    const copyId = key.split('/')[3] ?? '';
    this.#reserved.delete(copyId);
    this.#started.delete(copyId);
    this.#measurer.forget(copyId);
  }
}
