import { ShoalError } from '../../../protocol/errors.ts';
import type { ContainerId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { VolumeCopy } from '../../../protocol/schemas/storage/volume.ts';
import { timestamp } from '../../foundation/catalog/core/verdict.ts';
import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import { isLost } from '../../foundation/docker/engine.ts';
import { type Result, watch } from '../../foundation/lib/controllers/controller.ts';
import { controlledAmong } from '../../workloads/apps/core/restore-pause.ts';
import { adoptionRecords } from '../../workloads/apps/records.ts';
import type { VolumesContext } from './context.ts';
import { POLL } from './context.ts';
import type { CopyRecorder } from './copy-recorder.ts';
import {
  type CopyRef,
  copiesOf,
  copyKey,
  currentCopy,
  generationOf,
  isActive,
  isCurrent,
  isDisposable,
  isUsable,
  readVolume,
  runningOperationOf,
} from './core/copies.ts';
import { restoreRecordOfCopy } from './core/deletions.ts';
import { isSecondHistory, othersNaming, retirementOf, secondHistoriesOf } from './core/old-copies.ts';
import type { LocalCopies } from './local-copies.ts';
import { RecentWriters } from './recent-writers.ts';
import { copyRecords, deletionRecords, stewardKeyOf, volumeRecords } from './records.ts';
import type { VolumeUsage } from './volume-files.ts';

/** How often a copy with data is checked and measured, at most. */
const CHECK_MS = 15_000;
/** A volume is measured for at most one part in this many of the time. */
const MEASURE_SHARE = 200;
/** A smaller change of size is not worth a catalog write. */
const SIZE_STEP = 0.02;
/** The same for the time of the last write to a current copy. */
const WRITTEN_STEP_MS = 60_000;
/** How often a copy that is not current is checked for its expiry. */
const EXPIRY_CHECK_MS = 60_000;
/** The records of one change arrive within this time. */
const SETTLE_MS = 5_000;

/** The host's status shows that Docker is down, a volume stays in use until its containers have stopped, and a worker may be cut off. */
function waitForDocker(error: unknown): Result {
  if (error instanceof ShoalError && (isLost(error) || ['conflict', 'host-unreachable'].includes(error.code)))
    return POLL;
  throw error;
}

/** Keeps the records of this host's copies true, and deletes the copies that are no longer needed. */
export class CopyReconciler {
  readonly #context: VolumesContext;
  readonly #copies: LocalCopies;
  readonly #copyRecorder: CopyRecorder;
  readonly #recent: RecentWriters;
  /** When each copy is next checked, on the monotonic clock. */
  readonly #dueMs = new Map<string, number>();
  /** For each disposable copy, the last container that was about to be created on it. Docker does not know of that yet. */
  readonly #reserved = new Map<string, { readonly containerId: ContainerId; readonly atMs: number }>();
  /** The disposable copies on which a container has been ready, even if only between two checks. */
  readonly #started = new Set<string>();
  /** For each copy, the second histories that its volume had when it was last measured. */
  readonly #measuredFor = new Map<string, string>();

  constructor(context: VolumesContext, copies: LocalCopies, copyRecorder: CopyRecorder) {
    this.#context = context;
    this.#copyRecorder = copyRecorder;
    this.#copies = copies;
    this.#recent = new RecentWriters(context);
    const { controllers, catalog, records, hostChanges, hostId, view, findLocalContainer } = context;
    const byHost = new RecordIndex(catalog, copyRecords.prefix(), (copy) => [copy.hostId]);
    const mayBeHere = (owner: string) => owner === hostId || !view.isHost(owner);
    const ofVolume = watchRecords(catalog, [copyRecords, volumeRecords, deletionRecords], (key) => {
      const [, stack = '', name = ''] = key.split('/');
      return copiesOf(records, stack, name).flatMap((copy) => (mayBeHere(copy.hostId) ? copyKey(copy) : []));
    });
    const ofContainers = watch(hostChanges.record, (record) => {
      if (record.hostId !== hostId) return [];
      for (const [id, { containerId }] of this.#reserved)
        if (findLocalContainer(containerId)?.ready) this.#started.add(id);
      return byHost.get(hostId).flatMap(({ key, value }) => (this.#isKept(value) ? [] : key));
    });
    const keysOn = (owner: string) => byHost.get(owner).map(({ key }) => key);
    const withCopy =
      (work: (copy: VolumeCopy, signal: AbortSignal) => Promise<Result>) => (key: string, signal: AbortSignal) => {
        const copy = copyRecords.owns(key) ? records.get(key) : undefined;
        return copy && work(copy, signal).catch(waitForDocker);
      };
    controllers.define({
      name: 'volume-copies',
      watches: [ofVolume, ofContainers, watch(hostChanges.members), watchRecords(catalog, [adoptionRecords])],
      keys: () => byHost.terms().filter(mayBeHere).flatMap(keysOn),
      requires: ['synced'],
      debounceMs: 200,
      concurrency: 4,
      reconcile: withCopy((copy, signal) =>
        copy.hostId === hostId ? this.#reconcile(copy, signal) : this.#reclaim(copy, signal),
      ),
      forget: (key) => {
        for (const byId of [this.#dueMs, this.#reserved, this.#started, this.#measuredFor])
          byId.delete(key.split('/')[3] ?? '');
      },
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
      reconcile: withCopy((copy, signal) => this.#measure(copy, signal)),
    });
  }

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

  /** Checks whether a copy stays as it is until a record of its volume changes. */
  #isKept(copy: VolumeCopy): boolean {
    return !isDisposable(copy) && isCurrent(this.#context.records, copy);
  }

  /** Takes over a copy that this machine held under an earlier identity. Its generation stays, so a replaced copy stays replaced. */
  async #reclaim(copy: VolumeCopy, signal: AbortSignal): Promise<void> {
    const { hostId, name, view } = this.#context;
    if (view.isHost(copy.hostId) || this.#dueMs.has(copy.id)) return;
    if (await this.#copies.exists(copy, signal)) await this.#copies.observe(copy, { hostId, hostName: name });
    this.#dueMs.set(copy.id, 0);
  }

  #reconcile(listed: VolumeCopy, signal: AbortSignal): Promise<Result> {
    const { records, diskShortage } = this.#context;
    return this.#copies.exclusively(listed.stack, [listed.volume], async () => {
      const copy = records.get(copyKey(listed));
      if (copy === undefined || this.#isKept(copy)) return;
      const isDiskShort = diskShortage.bytesOf('volumes') > 0;
      const fate = isCurrent(records, copy) ? 'kept' : await this.#copyRecorder.fateOf(copy, isDiskShort);
      if (fate === 'undecided') return POLL;
      if (fate === 'taken-over') return this.#copyRecorder.forget(copy);
      if (fate === 'expired') return this.#expire(copy, signal);
      if (generationOf(copy) > 0) await this.#keep(copy, signal);
      const isChanging = isActive(copy) && (copy.isDisposable || copy.confirmedFor) && !isSecondHistory(records, copy);
      return isChanging ? POLL : { requeueAfterMs: EXPIRY_CHECK_MS };
    });
  }

  async #expire(copy: VolumeCopy, signal: AbortSignal): Promise<Result> {
    const { log, recordCleanup } = this.#context;
    await this.#removeContainers(copy, true, signal);
    if (await this.#hasWriter(copy, signal)) return POLL;
    if (await this.#isWrittenSinceDeletion(copy, signal)) return this.#copyRecorder.keepHistory(copy);
    await this.#delete(copy, signal);
    const volume = `${copy.stack}/${copy.volume}`;
    log.info({ volume, dockerName: copy.dockerName }, 'deleted an expired copy of a volume');
    if (copy.state === 'filling') recordCleanup([msg('runtime.removed-unfinished-copy', { volume })]);
  }

  /** The user who deleted a second history while this host was cut off cannot have meant the writes that it took afterwards. */
  async #isWrittenSinceDeletion(copy: VolumeCopy, signal: AbortSignal): Promise<boolean> {
    const { records, volumeFiles, clock } = this.#context;
    const history = copy.state === 'deleted' && currentCopy(records, copy.stack, copy.volume) && copy.history;
    if (!history || !(await this.#copies.exists(copy, signal))) return false;
    const { writtenAtMs = 0 } = await volumeFiles.measure(copy.dockerName, signal);
    // A file from the future would undo every deletion.
    return writtenAtMs > Date.parse(history.deletedAt) && writtenAtMs <= clock.nowMs();
  }

  /** Takes containers off a copy that was replaced, and records what has become of it. */
  async #keep(copy: VolumeCopy, signal: AbortSignal): Promise<void> {
    const { records } = this.#context;
    const mayHaveWriter = isActive(copy) && !copy.hadWriter && isSecondHistory(records, copy);
    // A container that has stopped may have used a newer copy on this host.
    const isOnlyCopy = copiesOf(records, copy.stack, copy.volume).every(
      (other) => other.hostId !== copy.hostId || generationOf(other) <= generationOf(copy),
    );
    const hadWriter = async () => (isOnlyCopy && this.#recent.hadWriterOf(copy)) || this.#hasWriter(copy, signal);
    if (mayHaveWriter && (await hadWriter())) await this.#copies.observe(copy, { hadWriter: true });
    if (!isUsable(records, copy)) await this.#removeContainers(copy, false, signal);
    if (isDisposable(copy)) await this.#settle(copy, signal);
    else if (retirementOf(records, copy) !== undefined) await this.#copyRecorder.retire(copy);
  }

  async #hasWriter(copy: VolumeCopy, signal: AbortSignal): Promise<boolean> {
    return (await this.#copies.users([copy], signal)).some(({ isRunning, isWriter }) => isRunning && isWriter);
  }

  async #removeContainers(copy: VolumeCopy, includesCompleted: boolean, signal: AbortSignal): Promise<void> {
    const { removeLocalContainer, records, view } = this.#context;
    const users = await this.#copies.users([copy], signal);
    if (users.length === 0 || !(await this.#copies.exists(copy, signal))) return;
    for (const { replica } of users) {
      const placed = replica && view.container(replica.id);
      if (placed !== undefined && controlledAmong(records, [placed]).length === 0) continue;
      if (replica !== undefined && (includesCompleted || replica.phase !== 'completed'))
        removeLocalContainer(replica.id, 'volume replaced');
    }
  }

  /** Keeps a disposable copy for good once it holds data or its app has started on it. Deletes it if it is empty and unused. */
  async #settle(copy: VolumeCopy, signal: AbortSignal): Promise<void> {
    const { records, volumeFiles, clock } = this.#context;
    const volume = readVolume(records, copy.stack, copy.volume);
    if (!(await this.#copies.exists(copy, signal))) return this.#delete(copy, signal);
    // Users first: a container that is removed after the measurement could still write.
    const users = await this.#copies.users([copy], signal);
    const hasStarted =
      this.#started.has(copy.id) ||
      users.some(({ replica }) => replica?.ready === true || replica?.phase === 'completed');
    const kept = { isDisposable: false, keptSince: timestamp({ nowMs: clock.nowMs() }) };
    if (hasStarted && volume?.image === undefined) return this.#copies.observe(copy, kept);
    const { isEmpty, sizeBytes } = await volumeFiles.measure(copy.dockerName, signal);
    if (!isEmpty) return this.#copies.observe(copy, { ...kept, sizeBytes });
    if (users.length === 0 && !this.#isReserved(copy) && runningOperationOf(records, volume) === undefined)
      await this.#delete(copy, signal);
  }

  #isReserved({ id }: VolumeCopy): boolean {
    const { findLocalContainer, clock } = this.#context;
    const reserved = this.#reserved.get(id);
    if (reserved === undefined) return false;
    const phase = findLocalContainer(reserved.containerId)?.phase;
    // A new container takes a moment to appear in the host record.
    return phase === undefined ? clock.monotonicMs() - reserved.atMs < 5_000 : phase !== 'failed';
  }

  /** This is the only place that removes the Docker volume of a recorded copy. */
  async #delete(copy: VolumeCopy, signal: AbortSignal): Promise<void> {
    const { records, engine } = this.#context;
    if ((await this.#copies.exists(copy, signal)) && othersNaming(records, copy).length === 0)
      await engine.removeVolume(copy.dockerName, signal);
    await this.#copyRecorder.forget(copy);
  }

  /** Measures a current copy again and again, and a second history until its writers have stopped. */
  async #measure(copy: VolumeCopy, signal: AbortSignal): Promise<Result> {
    const { clock, records, volumeFiles, hostId } = this.#context;
    const isHistory = isSecondHistory(records, copy);
    if (copy.hostId !== hostId || !(isHistory || this.#isKept(copy))) return;
    // Users compare the last writes of all histories, so a new one does not wait for the next measurement.
    const histories = secondHistoriesOf(records, copy.stack, copy.volume)
      .map((each) => `${each.id} ${each.hadWriter}`)
      .join();
    const isNews = histories !== '' && histories !== this.#measuredFor.get(copy.id);
    if (isHistory && !isNews) return;
    if (isHistory && (await this.#hasWriter(copy, signal))) return POLL;
    const startMs = clock.monotonicMs();
    const dueMs = this.#dueMs.get(copy.id) ?? 0;
    if (startMs < dueMs && !isNews) return { requeueAfterMs: dueMs - startMs };
    this.#dueMs.set(copy.id, startMs + CHECK_MS);
    const isMissing = !(await this.#copies.exists(copy, signal));
    if (isMissing !== (copy.isMissing ?? false)) await this.#copies.observe(copy, { isMissing });
    if (!isMissing) {
      const usage = await volumeFiles.measure(copy.dockerName, signal);
      this.#dueMs.set(copy.id, startMs + Math.max(CHECK_MS, MEASURE_SHARE * (clock.monotonicMs() - startMs)));
      await this.#recordUsage(copy, usage, isNews);
    }
    this.#measuredFor.set(copy.id, histories);
    return { requeueAfterMs: CHECK_MS };
  }

  async #recordUsage(copy: VolumeCopy, { sizeBytes, writtenAtMs }: VolumeUsage, isNews: boolean): Promise<void> {
    const { clock, records } = this.#context;
    // A container can give its files any time.
    const atMs = Math.max(0, Math.min(writtenAtMs ?? 0, clock.nowMs()));
    const written = writtenAtMs !== undefined && { writtenAt: timestamp({ nowMs: atMs }) };
    if (isSecondHistory(records, copy)) return this.#copies.observe(copy, { sizeBytes, hadWriter: false, ...written });
    const hasOtherSize = Math.abs(sizeBytes - (copy.sizeBytes ?? -1)) > sizeBytes * SIZE_STEP;
    const isCompared = written && secondHistoriesOf(records, copy.stack, copy.volume).length > 0;
    const hasOtherTime = isCompared && !(Math.abs(atMs - Date.parse(copy.writtenAt ?? '')) < WRITTEN_STEP_MS);
    if (hasOtherSize || hasOtherTime || (isCompared && isNews))
      await this.#copies.observe(copy, { sizeBytes, ...(isCompared && written) });
  }
}

/** Lists a volume again if a partition has left it with data, but without its record. The key is `STACK/VOLUME`. */
export function restoreVolumeRecords({ controllers, catalog, records, steward }: VolumesContext): void {
  const volumeOf = (key: string) => key.split('/').slice(1, 3).join('/');
  const isUnlisted = (volume: string) => {
    const [stack = '', name = ''] = volume.split('/');
    return restoreRecordOfCopy(records, stack, name).length > 0;
  };
  controllers.define({
    name: 'volume-repairs',
    watches: [watchRecords(catalog, [copyRecords, volumeRecords], (key) => [volumeOf(key)].filter(isUnlisted))],
    keys: () => catalog.keys(copyRecords.prefix()).map(volumeOf).filter(isUnlisted),
    stewardKey: (key) => stewardKeyOf(key.split('/')[0] ?? ''),
    requires: ['synced'],
    debounceMs: SETTLE_MS,
    async reconcile(key) {
      const [stack = '', name = ''] = key.split('/');
      await steward.change(stewardKeyOf(stack), () => restoreRecordOfCopy(records, stack, name));
    },
  });
}
