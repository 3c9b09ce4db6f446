import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { BackedUpVolume } from '../../../../protocol/schemas/data/backup-manifest.ts';
import type { VolumeBackup } from '../../../../protocol/schemas/data/backup-source.ts';
import type { BackupTargetRecord } from '../../../../protocol/schemas/data/backup-target.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import { stackIdOf } from '../../../foundation/catalog/core/stack-id.ts';
import { SharedLimit } from '../../../foundation/lib/shared-limit.ts';
import { originOf, paths } from '../offsite/core/layout.ts';
import { hasSameOwner } from '../offsite/core/owners.ts';
import { backupsAmong, readManifest, type StoredBackup } from '../offsite/manifests.ts';
import { targetRecords } from '../offsite/records.ts';
import { repositoryOf } from '../offsite/target-keys.ts';
import type { BackupQuery } from './api.ts';
import { recentLosses } from './core/recent-losses.ts';
import { sourceOf } from './core/restore-volume.ts';
import type { OffsiteRestoreDeps } from './deps.ts';
import { offsiteRestoreRecord } from './records.ts';

/** Each lookup runs restic. */
const LOOKUPS_MAX = 4;
/** How many manifests a lookup reads without finding a backup that the caller may see. */
const MISSES_MAX = 8;
/** The total number of volumes in the cached manifests. */
const CACHED_VOLUMES_MAX = 20_000;

type Found = ReturnType<typeof sourceOf> & Pick<VolumeBackup, 'lostAfter'>;

/** Finds the backups of a volume in the targets themselves, so it also finds those that the catalog does not know. */
export class VolumeBackups {
  readonly #deps: OffsiteRestoreDeps;
  readonly #lookups = new SharedLimit('backup-lookups', LOOKUPS_MAX, { adminSlots: 1 });
  /** By the restic snapshot of their manifest, which never changes. */
  readonly #manifests = new Map<string, Awaited<ReturnType<typeof readVolumes>>>();

  constructor(deps: OffsiteRestoreDeps) {
    this.#deps = deps;
  }

  /** Lists backups, newest first. Only mesh admins see those that were taken while the stack had another owner. */
  async list(query: BackupQuery, limit: number, actor: Actor, signal: AbortSignal): Promise<Found[]> {
    const { access, catalog, records } = this.#deps;
    using _slot = this.#lookups.take(access.tenantOf(actor, query.stack));
    const isWanted = (each: BackedUpVolume) =>
      each.stack === query.stack &&
      each.name === query.volume &&
      (actor.role === 'admin' || hasSameOwner(records, each));
    const found: Found[] = [];
    const lossBefore = recentLosses(records, this.#meshIds());
    let misses = 0;
    for (const { target, backup } of await this.#candidates(query, signal)) {
      const { id, volumes } = await this.#read(target, backup, signal);
      const volume = volumes
        .values()
        .map((each) => catalog.stackNames.byName(BackedUpVolume, each))
        .find(isWanted);
      const lostAfter = volume && lossBefore(volume);
      if (volume === undefined) misses += 1;
      else found.push({ ...sourceOf(target.name, id, volume), ...(lostAfter && { lostAfter }) });
      if (found.length >= limit || misses >= MISSES_MAX) break;
    }
    return found;
  }

  /** Lists this mesh and those that it was restored from. */
  #meshIds(): string[] {
    const { records, meshId } = this.#deps;
    return [meshId, ...(records.get(offsiteRestoreRecord.key())?.meshIds ?? [])];
  }

  /** Returns the finished backups that have a snapshot of the volume, newest first. */
  async #candidates({ stack, volume, target: name, backup: id }: BackupQuery, signal: AbortSignal) {
    const { records, restic, cipher } = this.#deps;
    const all = records.list(targetRecords.prefix()).map(({ value }) => value);
    const targets = all.filter((target) => name === undefined || target.name === name);
    if (name !== undefined && targets.length === 0)
      throw new ShoalError('not-found', msg('offsite-restore.no-target', { target: name }));
    const meshIds = this.#meshIds();
    const candidates: { target: BackupTargetRecord; backup: StoredBackup }[] = [];
    for (const target of targets) {
      // A target that is down fails the lookup, because the others may only have older backups.
      const snapshots = await restic.snapshots(repositoryOf(cipher, target), signal);
      const ofVolume = snapshots.filter(({ path }) => path === paths.volume(stackIdOf(records, stack), volume));
      const ids = new Set(ofVolume.map((snapshot) => originOf(snapshot)?.backupId));
      for (const backup of backupsAmong(snapshots))
        if (ids.has(backup.backupId) && (id === undefined ? meshIds.includes(backup.meshId) : backup.backupId === id))
          candidates.push({ target, backup });
    }
    return candidates.sort((a, b) => Date.parse(b.backup.finishedAt) - Date.parse(a.backup.finishedAt));
  }

  async #read(target: BackupTargetRecord, { snapshotId }: StoredBackup, signal: AbortSignal) {
    const manifest = this.#manifests.get(snapshotId) ?? (await readVolumes(this.#deps, target, snapshotId, signal));
    this.#manifests.set(snapshotId, manifest);
    let count = this.#manifests.values().reduce((sum, { volumes }) => sum + volumes.length + 1, 0);
    for (const [oldest, { volumes }] of this.#manifests) {
      if (count <= CACHED_VOLUMES_MAX) break;
      count -= volumes.length + 1;
      this.#manifests.delete(oldest);
    }
    return manifest;
  }
}

async function readVolumes(
  deps: OffsiteRestoreDeps,
  target: BackupTargetRecord,
  snapshotId: string,
  signal: AbortSignal,
) {
  const { id, volumes } = await readManifest(deps.restic, repositoryOf(deps.cipher, target), snapshotId, signal);
  return { id, volumes };
}
