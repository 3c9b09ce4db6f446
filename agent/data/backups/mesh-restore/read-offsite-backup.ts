import { createHash } from 'node:crypto';
import { ShoalError } from '../../../../protocol/errors.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import {
  type BackupTargetRecord,
  backupTargets,
  type Repository,
} from '../../../../protocol/schemas/data/backup-target.ts';
import type { BlobBundle } from '../../../../protocol/schemas/data/backups/manifest.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { withSavedLogins } from '../../../foundation/migrations/core/early-format-2/backups.ts';
import { encryptSecret } from '../../../foundation/resources/secrets.ts';
import { backupRecords, meshBackupRecords } from '../../../storage/archives/records.ts';
import { databaseRecords } from '../../../storage/volumes/records.ts';
import { damaged } from '../archive.ts';
import { type AnyBackup, inPlace, onlyIn } from '../core/places.ts';
import { targetRecords } from '../places/records.ts';
import { originOf, paths } from '../places/restic/layout.ts';
import type { Restic } from '../places/restic/restic.ts';
import { repositoryOf } from '../places/restic/target-keys.ts';
import { type MeshArchive, readMeshArchive } from '../read-mesh-archive.ts';
import { backupsAmong, readImageBlobs, readManifest } from '../targets/manifests.ts';
import { initialRecords } from './core/initial-records.ts';
import { migratedRecords } from './core/migrated-records.ts';
import { valuesOf } from './core/restored-records.ts';
import { cipherOf, type FreshHost, type SavedMesh, storeBlob } from './saved-mesh.ts';

/** A repository, and the restic with which a host that has no agent reads it. */
export interface Offsite {
  readonly restic: Restic;
  readonly repository: Repository;
  readonly signal: AbortSignal;
}

/** Lists the backups of whole meshes in a repository, newest first, and the ids of all its backups. */
export async function listMeshBackups({ restic, repository, signal }: Offsite) {
  const snapshots = await restic.snapshots(repository, signal);
  const withCatalog = new Set(
    snapshots.filter(({ path }) => path === paths.catalog).map((each) => originOf(each)?.backupId),
  );
  const all = backupsAmong(snapshots);
  return {
    snapshots,
    backups: all.filter(({ backupId }) => withCatalog.has(backupId)),
    ids: new Set(all.map(({ backupId }) => backupId)),
  };
}

/**
 * Reads the catalog of the latest backup, or of the one with this id. It writes nothing.
 *
 * @throws ShoalError not-found, conflict if several meshes use the repository, and the errors of `Restic`
 */
export async function readOffsiteBackup(offsite: Offsite, backupId: string | undefined): Promise<SavedMesh> {
  const { restic, repository, signal } = offsite;
  const { address } = repository;
  const repositoryId = await restic.open(repository, false, signal);
  const { backups: all, ids, snapshots } = await listMeshBackups(offsite);
  const chosen = all.find((backup) => backupId === undefined || backup.backupId === backupId);
  if (chosen === undefined) throw new ShoalError('not-found', msg('offsite-restore.backup-not-found', { address }));
  // A mesh that was restored has only later backups than the old one, unless both have run at the same time.
  const first = all.findLastIndex(({ meshId }) => meshId === chosen.meshId);
  if (backupId === undefined && all.slice(0, first).some(({ meshId }) => meshId !== chosen.meshId))
    throw new ShoalError('conflict', msg('offsite-restore.several-meshes', { address }));
  const { mesh, stacks, images } = await readManifest(restic, repository, chosen.snapshotId, signal);
  const ref = mesh?.definition.refs.find((each) => 'snapshotId' in each);
  if (mesh === undefined || ref === undefined) throw damaged();
  const archive = await readMeshArchive(restic.read(repository, ref.snapshotId, ref.path, signal));
  const restore: SavedMesh['restore'] = async (host) => {
    const records = migratedRecords(archive.records, host.member);
    const databases = valuesOf(archive.records, databaseRecords);
    const { target, isChanged } = targetOf(repository, repositoryId, archive, host.member.joinedAt);
    // The catalog lists the earlier backups, which may have what a partial one lacks.
    const earlier = <T extends AnyBackup>(listed: readonly T[]) =>
      listed
        .filter(({ id, places, isForeign }) => ids.has(id) && places.includes(target.name) && !isForeign)
        .map((each) => onlyIn(each, [target.name]))
        .sort((a, b) => compareText(b.id, a.id));
    const meshes = [inPlace(mesh, target.name), ...earlier(valuesOf(records, meshBackupRecords))] as const;
    const ofStacks = [
      ...stacks.map((each) => inPlace(each, target.name)),
      ...earlier(valuesOf(records, backupRecords)),
    ].map((each) => withSavedLogins(each, databases));
    const lackImages = [...meshes, ...ofStacks].flatMap(({ id, failed }) =>
      failed.some(({ kind }) => kind === 'images') ? id : [],
    );
    const complete = meshes.find(({ id }) => !lackImages.includes(id));
    const other = all.find((each) => each !== chosen && each.backupId === complete?.id);
    const more = other ? (await readManifest(restic, repository, other.snapshotId, signal)).images : [];
    const { blobs, notes } = await storeImages(offsite, [...images, ...more], host);
    if (isChanged) notes.push(msg('offsite-restore.note-target', { target: target.name }));
    const hash = (text: string) => createHash('sha256').update(text).digest('hex');
    return initialRecords(
      {
        records,
        meshes,
        stacks: ofStacks,
        target,
        blobs,
        notes,
        member: host.member,
        hash,
        snapshots,
        isLatest: backupId === undefined,
      },
      host.kinds,
    );
  };
  return { ...archive, mesh, stacks, restore };
}

/** Damaged images do not stop the restore: every later backup may refer to the same snapshot, and images can be pushed again. */
async function storeImages(
  { restic, repository, signal }: Offsite,
  bundles: readonly BlobBundle[],
  { store, onProgress }: FreshHost,
) {
  const blobs = new Set<string>();
  const notes = [] as Message[];
  let bytes = 0;
  for (const bundle of new Map(bundles.map((each) => [each.snapshotId, each])).values()) {
    try {
      for await (const { digest, sizeBytes, content } of readImageBlobs(
        restic,
        repository,
        { images: [bundle] },
        signal,
      )) {
        if (!blobs.has(digest)) await storeBlob(store, content, () => digest);
        blobs.add(digest);
        bytes += sizeBytes;
        onProgress?.(bytes);
      }
    } catch (error) {
      if (!(error instanceof ShoalError) || !['conflict', 'not-found', 'invalid-request'].includes(error.code))
        throw error;
      notes.push(msg('offsite-restore.note-damaged-images', { reason: error.codedMessage }));
    }
  }
  return { blobs, notes };
}

/** The keys in the backup may have been revoked since, and the repository may have been copied to another server. */
function targetOf(repository: Repository, repositoryId: string, archive: MeshArchive, at: string) {
  const cipher = cipherOf(archive);
  const targets = valuesOf(archive.records, targetRecords).filter((each) => each.repositoryId === repositoryId);
  const known = targets.find(({ address }) => address === repository.address) ?? targets[0];
  if (known !== undefined && canonicalJson(repositoryOf(cipher, known)) === canonicalJson(repository))
    return { target: known, isChanged: false };
  const { name = 'restored', createdAt = at, isAppendOnly } = known ?? {};
  const { passphrase, secretAccessKey, sshPrivateKey, ...plain } = repository;
  const encrypted = Object.entries({ passphrase, secretAccessKey, sshPrivateKey }).flatMap(([field, value]) =>
    value === undefined ? [] : [[field, encryptSecret(cipher, backupTargets, { name }, field, value)]],
  );
  const target: BackupTargetRecord = {
    name,
    ...plain,
    isPassphraseStored: true,
    ...(isAppendOnly && { isAppendOnly }),
    repositoryId,
    encrypted: Object.fromEntries(encrypted),
    createdAt,
    updatedAt: at,
    updatedBy: 'restore',
  };
  return { target, isChanged: true };
}
