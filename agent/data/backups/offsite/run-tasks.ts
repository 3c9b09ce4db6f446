import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { BackedUpVolume } from '../../../../protocol/schemas/data/backup-manifest.ts';
import type { Repository } from '../../../../protocol/schemas/data/backup-target.ts';
import type { BackupTask } from '../../../../protocol/schemas/data/offsite-backup.ts';
import { isBackupOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import { stackIdOf } from '../../../foundation/catalog/core/stack-id.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { scheduleOf } from '../../../storage/snapshots/core/schedules.ts';
import { isCopyTooLarge } from '../../../storage/snapshots/tasks.ts';
import { currentCopy, readVolume } from '../../../storage/volumes/core/copies.ts';
import type { DataHost } from '../../../storage/volumes/data-host.ts';
import type { FrozenVolume, PointInTimeCopy, TakeOptions, VolumeRef } from '../../../storage/volumes/point-in-time.ts';
import { paths, tagsOf } from './core/layout.ts';
import { backupOwnerOf } from './core/owners.ts';
import { abandon, isStopped, keyOfVolume, openVolumesOf, replicaSets, taskWrite, volumeFailure } from './core/tasks.ts';
import { type OffsiteDeps, openTarget } from './deps.ts';
import { taskRecords } from './records.ts';
import type { BackupRequest } from './restic.ts';
import { watchWhile } from './watch-while.ts';

const ATTEMPTS_MAX = 3;
const PROGRESS_MS = 5_000;
/** A worker must not hold up the backup of the whole mesh for as long as it likes. */
const WORKER_TASK_HOURS = 6;
/** restic reads the holes of sparse files. Without a limit, one huge empty file would keep a host from all its other volumes. */
const readLimitOf = ({ sizeBytes }: FrozenVolume): number => 10 * sizeBytes + 64 * 1024 ** 3;

/** When volumes were read, and whether their apps were writing to them. */
interface Reading {
  readonly takenAt: string;
  readonly isLive?: boolean;
}

/**
 * Backs up this host's volumes and paths when the steward gives it a task, and the volumes of the workers that it acts for. After a
 * restart, it continues with the next volume.
 */
export function runTasks(deps: OffsiteDeps): void {
  const { controllers, catalog, records, dataHosts, runningOperations } = deps;
  const own = (keys: readonly string[]) => keys.filter((key) => dataHosts.performsFor(key.split('/')[2] as HostId));
  const operationOf = (task: BackupTask | undefined) => {
    const operation = task?.isDone === false ? readOperation(records, task.operationId) : undefined;
    return operation?.kind === 'backup-run' && operation.state === 'running' && !operation.cancelRequested
      ? operation
      : undefined;
  };
  const whileWanted = watchWhile(catalog, [taskRecords, operationRecords]);
  controllers.define({
    name: 'backup-tasks',
    watches: [
      watchRecords(catalog, [taskRecords], (key) => own([key])),
      // A task can arrive before its operation.
      runningOperations.watch(isBackupOperation, ({ id }) => own(catalog.keys(taskRecords.prefix(id)))),
      ...dataHosts.watches,
    ],
    keys: () => own(catalog.keys(taskRecords.prefix())),
    requires: ['synced', 'resumed'],
    async reconcile(key, stopped) {
      const read = () => (taskRecords.owns(key) ? records.get(key) : undefined);
      const [task, operation] = [read(), operationOf(read())];
      if (task === undefined || operation === undefined || !dataHosts.performsFor(task.hostId)) return;
      using wanted = whileWanted(() => operationOf(read()) !== undefined, stopped);
      await new TaskRun(deps, task, wanted.signal).run(operation.target).catch((error: unknown) => {
        if (!wanted.signal.aborted) throw error;
      });
    },
  });
}

class TaskRun {
  readonly #deps: OffsiteDeps;
  readonly #signal: AbortSignal;
  /** Also aborts when a worker has taken too long. */
  readonly #hostSignal: AbortSignal;
  readonly #late = new AbortController();
  readonly #host: DataHost;
  readonly #hostName: string;
  /** The volumes whose command has failed. They are backed up anyway. */
  readonly #commandFailures = new Map<string, Message>();
  #task: BackupTask;

  constructor(deps: OffsiteDeps, task: BackupTask, signal: AbortSignal) {
    this.#deps = deps;
    this.#task = task;
    this.#signal = signal;
    this.#hostSignal = AbortSignal.any([signal, this.#late.signal]);
    this.#host = deps.dataHosts.of(task.hostId);
    this.#hostName = deps.view.nameOf(task.hostId);
  }

  async run(target: string): Promise<void> {
    const { clock, view } = this.#deps;
    using cleanup = new DisposableStack();
    if (view.isWorker(this.#task.hostId)) {
      const hours = WORKER_TASK_HOURS;
      const giveUp = () => this.#late.abort(new ShoalError('timeout', msg('worker-data.too-slow', { hours })));
      cleanup.defer(clock.after(hours * 3_600_000, giveUp));
    }
    try {
      await this.#save({ attempts: this.#task.attempts + 1 });
      if (this.#task.attempts > ATTEMPTS_MAX)
        throw new ShoalError('conflict', msg('offsite.interrupted', { host: this.#hostName }));
      const { repository } = openTarget(this.#deps, target);
      if (this.#task.hostPath === undefined) await this.#backUpVolumes(repository);
      else await this.#backUpPath(repository, this.#task.hostPath);
      await this.#save({ isDone: true });
    } catch (error) {
      await this.#save(abandon(this.#deps.records, this.#task, this.#hostName, this.#reasonOf(error)));
    }
  }

  async #backUpPath(repository: Repository, path: string): Promise<void> {
    const [hostName, takenAt] = [this.#hostName, new Date(this.#deps.clock.nowMs()).toISOString()];
    const result = await this.#upload(repository, { source: { hostPath: path }, path: paths.hostPath(hostName, path) });
    await this.#save({ hostPaths: [{ path, ...result, takenAt, hostName }], bytes: 0 });
  }

  async #backUpVolumes(repository: Repository): Promise<void> {
    const { records } = this.#deps;
    const { operationId, setId, hostIds, attempts, isSeparate } = this.#task;
    const volumes = openVolumesOf(this.#task);
    for (const volume of volumes) await this.#runCommand(volume);
    const sets = replicaSets(records, volumes);
    const isAlone = hostIds.length === 1 && sets.length === 1;
    if (attempts === 1 && !isAlone) {
      const together = { id: `${operationId}/${setId}`, hostIds };
      await using copy = await this.#take(volumes, together).catch((error: unknown) => {
        this.#deps.log.warn(
          { error, operationId },
          'cannot copy the volumes of a stack together; will copy them separately',
        );
        return undefined;
      });
      if (copy) return await this.#uploadAll(repository, copy, isSeparate);
    }
    // A volume that cannot be copied must not keep the rest of its stack out of the backup.
    for (const set of sets) {
      try {
        await this.#backUpSet(repository, set, isSeparate || !isAlone || volumes.length < this.#task.wanted.length);
      } catch (error) {
        for (const volume of set) await this.#fail(volume, this.#reasonOf(error));
      }
    }
  }

  /** If no copy fits on the disk, or can be finished within a pause, it reads the volumes as their snapshot schedules allow. */
  async #backUpSet(repository: Repository, set: readonly VolumeRef[], isSeparate: boolean): Promise<void> {
    const { records, clock } = this.#deps;
    const stop = set.some((volume) => isStopped(records, volume));
    const isLive = !stop && set.every(({ stack, name }) => scheduleOf(records, stack, name)?.live);
    await using copy = await this.#take(set).catch((cause: unknown) => {
      if (!isCopyTooLarge(cause)) throw cause;
      if (stop || isLive) return undefined;
      throw new ShoalError(cause.code, msg('offsite.use-stop-or-live', { reason: cause.codedMessage }), { cause });
    });
    if (copy) return await this.#uploadAll(repository, copy, isSeparate);
    const read = (volumes: readonly FrozenVolume[]) =>
      this.#uploadAll(repository, { volumes, takenAt: new Date(clock.nowMs()).toISOString(), isLive }, isSeparate);
    await this.#host.pointInTime.readInPlace(set, { stop }, read, this.#hostSignal);
  }

  async #take(volumes: readonly VolumeRef[], together?: TakeOptions['together']): Promise<PointInTimeCopy> {
    const { records } = this.#deps;
    this.#signal.throwIfAborted();
    const stop = volumes.some((volume) => isStopped(records, volume));
    return this.#host.pointInTime.take(volumes, { stop, ...(together && { together }) }, this.#hostSignal);
  }

  async #runCommand(volume: VolumeRef): Promise<void> {
    const { records } = this.#deps;
    const { exec } = scheduleOf(records, volume.stack, volume.name) ?? {};
    const copy = currentCopy(records, volume.stack, volume.name);
    if (exec === undefined || copy === undefined) return;
    try {
      // Nothing writes to the volume of an app that is not running, so that is no failure.
      await this.#host.runCommand(copy.dockerName, exec, this.#hostSignal);
    } catch (error) {
      this.#commandFailures.set(keyOfVolume(volume), msg('offsite.command-failed', { reason: messageOfError(error) }));
    }
  }

  async #uploadAll(
    repository: Repository,
    { volumes, ...reading }: Reading & Pick<PointInTimeCopy, 'volumes'>,
    isSeparate: boolean,
  ): Promise<void> {
    for (const frozen of volumes) {
      try {
        const entry = await this.#uploadVolume(repository, frozen, reading);
        const reason = this.#commandFailures.get(keyOfVolume(frozen));
        const failed = [...this.#task.failed, ...(reason ? [volumeFailure(this.#deps.records, frozen, reason)] : [])];
        await this.#save({
          volumes: [...this.#task.volumes, { ...entry, ...(isSeparate && { isSeparate }) }],
          failed,
          bytes: 0,
        });
      } catch (error) {
        await this.#fail(frozen, this.#reasonOf(error));
      }
    }
  }

  async #uploadVolume(
    repository: Repository,
    frozen: FrozenVolume,
    { takenAt, isLive = false }: Reading,
  ): Promise<BackedUpVolume> {
    const { records } = this.#deps;
    const { stack, name, copyId, isEmpty, dataSince } = frozen;
    // Read before the upload, during which the stack could be deleted and its name taken by another team.
    const [volume, owner] = [readVolume(records, stack, name), backupOwnerOf(records, stack)];
    if (volume === undefined)
      throw new ShoalError('not-found', msg('volumes.not-found', { volume: keyOfVolume(frozen) }));
    const { sharing, multiWriter, image, createdAt } = volume;
    const settings = { sharing, createdAt, ...(multiWriter && { multiWriter }), ...(image && { image }) };
    const path = paths.volume(stackIdOf(records, stack), name);
    const upload = (dockerName: string) =>
      this.#upload(repository, { source: { dockerName, isLive }, path }, readLimitOf(frozen));
    const result = await this.#host.readHere(frozen, upload, this.#hostSignal);
    // Vanished files are no error then, so a copy that was replaced and deleted would look like a complete one.
    if (isLive && currentCopy(records, stack, name)?.id !== copyId)
      throw new ShoalError('conflict', msg('volumes.not-here', { volume: keyOfVolume(frozen) }));
    return {
      stack,
      name,
      ...result,
      takenAt,
      hostName: this.#hostName,
      isEmpty,
      copyId,
      ...(dataSince && { dataSince }),
      settings,
      ...(owner && { owner }),
    };
  }

  async #upload(repository: Repository, request: Pick<BackupRequest, 'source' | 'path'>, limitBytes = Infinity) {
    const tooLarge = new AbortController();
    const { restic, clock, meshId } = this.#deps;
    let reportedAtMs = clock.monotonicMs();
    const onProgress = (bytes: number) => {
      if (bytes > limitBytes) tooLarge.abort(new ShoalError('too-large', msg('offsite.too-sparse')));
      if (clock.monotonicMs() - reportedAtMs < PROGRESS_MS) return;
      reportedAtMs = clock.monotonicMs();
      // The write of the result reports whatever makes this one fail.
      this.#save({ bytes }).catch(() => undefined);
    };
    const tags = tagsOf({ meshId, backupId: this.#task.operationId });
    return restic
      .backUp(repository, { ...request, tags, onProgress }, AbortSignal.any([this.#hostSignal, tooLarge.signal]))
      .catch((error: unknown) => Promise.reject(tooLarge.signal.reason ?? error));
  }

  /** A volume that was deleted meanwhile is no failure. */
  async #fail({ stack, name }: VolumeRef, reason: Message): Promise<void> {
    const { records } = this.#deps;
    const isOpen = openVolumesOf(this.#task).some((each) => each.stack === stack && each.name === name);
    if (isOpen && readVolume(records, stack, name) !== undefined)
      await this.#save({ failed: [...this.#task.failed, volumeFailure(records, { stack, name }, reason)], bytes: 0 });
  }

  #reasonOf(error: unknown): Message {
    this.#signal.throwIfAborted();
    return msg('common.labelled', { label: this.#hostName, text: messageOfError(this.#late.signal.reason ?? error) });
  }

  async #save(change: Partial<BackupTask>): Promise<void> {
    const { catalog } = this.#deps;
    this.#signal.throwIfAborted();
    this.#task = { ...this.#task, ...change };
    await catalog.commit(catalog.draft([taskWrite(this.#task)]));
  }
}
