import type { HostId } from '../../../../../protocol/ids.ts';
import { type Message, msg, toDetail } from '../../../../../protocol/messages/message.ts';
import type { BackupFailure } from '../../../../../protocol/schemas/data/backup-manifest.ts';
import { type BackupTask, backupLimits } from '../../../../../protocol/schemas/data/offsite-backup.ts';
import type { BackupOperationRecord } from '../../../../../protocol/schemas/foundation/operation.ts';
import { type CatalogView, timestamp, type Write } from '../../../../foundation/catalog/core/verdict.ts';
import { hashHex } from '../../../../foundation/lib/core/hash.ts';
import { stackDataOf } from '../../../../stacks/deploys/snapshots/core/stack-data.ts';
import { scheduleOf } from '../../../../storage/snapshots/core/schedules.ts';
import { linkedVolumes } from '../../../../storage/volumes/core/mounts.ts';
import type { VolumeRef } from '../../../../storage/volumes/point-in-time.ts';
import { stackRecords } from '../../../../workloads/apps/records.ts';
import { taskRecords } from '../records.ts';
import { sumOf } from './backup-index.ts';
import { type CoveredVolume, volumeCoverage } from './coverage.ts';
import { backupOwnerOf } from './owners.ts';
import { readSchedule } from './schedule.ts';

/** With its coded form, a page of these fits in a record. */
const FAILURE_DETAIL_MAX = 640;
const START_MS = 10 * 60_000;
const BACKUP_MAX_MS = 24 * 3_600_000;

export const keyOfVolume = ({ stack, name }: VolumeRef): string => `${stack}/${name}`;
const taskKey = ({ operationId, hostId, setId }: BackupTask) => taskRecords.key(operationId, hostId, setId);
export const taskWrite = (task: BackupTask): Write => ({ key: taskKey(task), value: task });
export const tasksOf = (view: CatalogView, operationId: string): BackupTask[] =>
  view.list(taskRecords.prefix(operationId)).map(({ value }) => value);

export const failureOf = (kind: BackupFailure['kind'], name: string, reason: Message): BackupFailure => ({
  kind,
  name,
  ...toDetail(reason, FAILURE_DETAIL_MAX),
});

export function volumeFailure(view: CatalogView, { stack, name }: VolumeRef, reason: Message): BackupFailure {
  const owner = backupOwnerOf(view, stack);
  return { ...failureOf('volume', name, reason), stack, ...(owner && { owner }) };
}

/** Lists the volumes of a task that have no result yet. */
export const openVolumesOf = ({ wanted, volumes, failed }: BackupTask): VolumeRef[] =>
  wanted.filter(
    ({ stack, name }) => ![...volumes, ...failed].some((each) => each.stack === stack && each.name === name),
  );

/** Ends a task. What it has not backed up has failed. */
export function abandon(view: CatalogView, task: BackupTask, hostName: string, reason: Message): BackupTask {
  const failed = [...task.failed, ...openVolumesOf(task).map((volume) => volumeFailure(view, volume, reason))];
  if (task.hostPath !== undefined && task.hostPaths.length + failed.length === 0)
    failed.push(failureOf('host-path', `${hostName}:${task.hostPath}`, reason));
  return { ...task, failed, isDone: true };
}

export const isStopped = (view: CatalogView, { stack, name }: VolumeRef): boolean =>
  scheduleOf(view, stack, name)?.stop === true;

/** Splits volumes into sets. Two volumes are in one set if a chain of `links` joins them. */
function joined<T extends VolumeRef>(volumes: readonly T[], links: readonly (readonly VolumeRef[])[]): T[][] {
  const sets = new Map(volumes.map((volume) => [keyOfVolume(volume), [volume]]));
  for (const link of links) {
    const merged = [...new Set(link.map((volume) => sets.get(keyOfVolume(volume))))].flatMap((set) => set ?? []);
    for (const volume of merged) sets.set(keyOfVolume(volume), merged);
  }
  return [...new Set(sets.values())];
}

/** Splits volumes into the smallest sets that must be copied within one pause: those that a replica mounts together. */
export const replicaSets = <T extends VolumeRef>(view: CatalogView, volumes: readonly T[]): T[][] =>
  joined(
    volumes,
    volumes.map(({ stack, name }) => linkedVolumes(view, stack, name).map((each) => ({ stack, name: each }))),
  );

type Placed = VolumeRef & Pick<CoveredVolume['copy'], 'hostId' | 'hostName' | 'sizeBytes'>;

/**
 * Returns the sets of a backup, smallest first: each stack with its linked databases, and each other replica. A replica that must be
 * stopped is a set of its own, so that nothing else is stopped with it.
 */
export function volumeSets(view: CatalogView, { createdAt }: BackupOperationRecord): Placed[][] {
  const volumes = volumeCoverage(view)
    .covered.filter(({ volume }) => volume.createdAt <= createdAt)
    .map(({ volume: { stack, name }, copy: { hostId, hostName, sizeBytes = 0 } }) => ({
      stack,
      name,
      hostId,
      hostName,
      sizeBytes,
    }));
  const { stopped = [], paused = [] } = Object.groupBy(replicaSets(view, volumes), (set) =>
    set.some((each) => isStopped(view, each)) ? 'stopped' : 'paused',
  );
  const stacks = view
    .list(stackRecords.prefix())
    .filter(({ value }) => value.deploys !== undefined)
    .map(({ value }) => stackDataOf(view, value.name).volumes.map(({ volume }) => volume));
  const sizeOf = (set: readonly Placed[]) => sumOf(set, ({ sizeBytes = 0 }) => sizeBytes);
  return [...joined(paused.flat(), [...paused, ...stacks]), ...stopped].sort((a, b) => sizeOf(a) - sizeOf(b));
}

/** What the steward knows about the hosts. */
export interface Hosts {
  /** `down` for a host that may soon be back, and `lost` once the backup no longer waits for it. */
  stateOf(hostId: HostId): 'up' | 'down' | 'lost';
  nameOf(hostId: HostId): string;
  idOf(name: string): HostId | undefined;
}

export interface Step {
  readonly tasks: readonly BackupTask[];
  readonly total: number;
  /** Present once nothing is left to wait for. It lists what no host could begin. */
  readonly unreached?: readonly BackupFailure[];
}

/** Decides which tasks of a backup begin or are given up. A host has one task at a time, and the tasks of a set begin together. */
export function nextStep(
  view: CatalogView,
  operation: BackupOperationRecord,
  sets: readonly Placed[][],
  hosts: Hosts,
  nowMs: number,
): Step {
  const existing = tasksOf(view, operation.id);
  const running = existing.filter(({ isDone }) => !isDone);
  const isLate = nowMs - Date.parse(operation.createdAt) > BACKUP_MAX_MS;
  const reasonFor = (host: string) => (isLate ? msg('offsite.too-slow') : msg('offsite.host-lost', { host }));
  const isLost = (hostId: HostId) => isLate || hosts.stateOf(hostId) === 'lost';
  const tasks = running
    .filter(
      ({ hostId, attempts, createdAt }) =>
        isLost(hostId) || (attempts === 0 && nowMs - Date.parse(createdAt) > START_MS),
    )
    .map((task) => abandon(view, task, hosts.nameOf(task.hostId), reasonFor(hosts.nameOf(task.hostId))));
  const busy = new Set(running.map(({ hostId }) => hostId));
  const isFree = (hostId: HostId) => hosts.stateOf(hostId) === 'up' && !busy.has(hostId);
  const stoppedStacks = (volumes: readonly VolumeRef[]) =>
    volumes.filter((each) => isStopped(view, each)).map(({ stack }) => stack);
  const stopping = new Set(stoppedStacks(running.flatMap(({ wanted }) => wanted)));
  const begin = (hostId: HostId, subject: string, fields: Partial<BackupTask>) => {
    busy.add(hostId);
    const results = { volumes: [], hostPaths: [], failed: [] };
    const progress = { isDone: false, createdAt: timestamp({ nowMs }), attempts: 0, bytes: 0 };
    tasks.push({
      operationId: operation.id,
      setId: hashHex(subject),
      hostId,
      hostIds: [hostId],
      wanted: [],
      isSeparate: false,
      ...progress,
      ...results,
      ...fields,
    });
  };
  const assigned = new Set(existing.flatMap(({ wanted }) => wanted.map(keyOfVolume)));
  const unreached: BackupFailure[] = [];
  let isWaiting = running.length > 0;
  for (const set of sets) {
    const left = set.filter((volume) => !assigned.has(keyOfVolume(volume)));
    const { lost = [], reachable = [] } = Object.groupBy(left, ({ hostId }) => (isLost(hostId) ? 'lost' : 'reachable'));
    unreached.push(...lost.map((volume) => volumeFailure(view, volume, reasonFor(volume.hostName))));
    isWaiting ||= reachable.length > 0;
    const batch = reachable.slice(0, backupLimits.page);
    if (!batch.every(({ hostId }) => isFree(hostId)) || stoppedStacks(batch).some((stack) => stopping.has(stack)))
      continue;
    for (const stack of stoppedStacks(batch)) stopping.add(stack);
    const byHost = Map.groupBy(batch, ({ hostId }) => hostId);
    for (const [hostId, volumes] of byHost) {
      const wanted = volumes.map(({ stack, name }) => ({ stack, name }));
      begin(hostId, batch.map(keyOfVolume).join(), {
        wanted,
        hostIds: [...byHost.keys()],
        isSeparate: batch.length < set.length,
      });
    }
  }
  const hostPaths = readSchedule(view)?.hostPaths ?? [];
  for (const { host, path } of hostPaths) {
    const hostId = hosts.idOf(host);
    if (existing.some((task) => task.hostId === hostId && task.hostPath === path)) continue;
    if (hostId === undefined || isLost(hostId))
      unreached.push(failureOf('host-path', `${host}:${path}`, reasonFor(host)));
    else {
      isWaiting = true;
      if (isFree(hostId)) begin(hostId, path, { hostPath: path });
    }
  }
  return { tasks, total: sumOf(sets, ({ length }) => length) + hostPaths.length, ...(!isWaiting && { unreached }) };
}
