import { createHash } from 'node:crypto';
import { ShoalError } from '../../../../protocol/errors.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { BackupManifest } from '../../../../protocol/schemas/data/backup-manifest.ts';
import type { BackupTargetRecord, Repository } from '../../../../protocol/schemas/data/backup-target.ts';
import { backupTargets } from '../../../../protocol/schemas/data/backup-target.ts';
import type { MemberRecord } from '../../../../protocol/schemas/foundation/member.ts';
import type { AnyRecordKind } from '../../../foundation/catalog/core/record-kind.ts';
import { SecretCipher } from '../../../foundation/catalog/secret-cipher.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { encryptSecret } from '../../../foundation/resources/secrets.ts';
import type { BlobStore } from '../../../images/blobs/blob-store/blob-store.ts';
import { valuesOf } from '../core/restored-records.ts';
import { listBackups, readCatalog, readImageBlobs, readManifest, type StoredBackup } from '../offsite/manifests.ts';
import { targetRecords } from '../offsite/records.ts';
import type { Restic } from '../offsite/restic.ts';
import { repositoryOf } from '../offsite/target-keys.ts';
import { readBackup, storeBlob } from '../read-backup.ts';
import { initialRecords } from './core/initial-records.ts';

/** How far a restore looks back for what a partial backup lacks. */
const EARLIER_BACKUPS_MAX = 200;

/** A repository, and the restic with which a host that has no agent reads it. */
export interface Offsite {
  readonly restic: Restic;
  readonly repository: Repository;
  readonly signal: AbortSignal;
}

type Manifests = [BackupManifest, ...BackupManifest[]];

/**
 * Reads the catalog of the latest backup, or of the one with this id. It writes nothing.
 *
 * @throws ShoalError not-found, conflict if several meshes use the repository, and the errors of `Restic`
 */
export async function readOffsiteBackup(offsite: Offsite, backupId: string | undefined) {
  const { restic, repository, signal } = offsite;
  const { address } = repository;
  const repositoryId = await restic.open(repository, false, signal);
  const all = await listBackups(restic, repository, signal);
  const chosen = all.find((backup) => backupId === undefined || backup.backupId === backupId);
  if (chosen === undefined) throw new ShoalError('not-found', msg('offsite-restore.backup-not-found', { address }));
  const earlier = all.slice(all.indexOf(chosen) + 1);
  // A mesh that was restored has only later backups than the old one, unless both have run at the same time.
  const first = all.findLastIndex(({ meshId }) => meshId === chosen.meshId);
  if (backupId === undefined && all.slice(0, first).some(({ meshId }) => meshId !== chosen.meshId))
    throw new ShoalError('conflict', msg('offsite-restore.several-meshes', { address }));
  const manifest = await readManifest(restic, repository, chosen.snapshotId, signal);
  const backup = await readBackup(readCatalog(restic, repository, manifest, signal));
  const ofMesh = earlier.filter(({ meshId }) => meshId === chosen.meshId).slice(0, EARLIER_BACKUPS_MAX);
  return { ...backup, repositoryId, manifests: await withEarlier(offsite, manifest, ofMesh) };
}

type OffsiteBackup = Awaited<ReturnType<typeof readOffsiteBackup>>;

/** Adds earlier manifests for as long as they failed to back up something that this one lacks too. */
async function withEarlier(
  { restic, repository, signal }: Offsite,
  manifest: BackupManifest,
  earlier: readonly StoredBackup[],
): Promise<Manifests> {
  const idOf = ({ kind, stack, name }: BackupManifest['failed'][number]) => `${kind} ${stack} ${name}`;
  const manifests: Manifests = [manifest];
  let missing = manifest.failed;
  for (const { snapshotId } of earlier) {
    if (missing.length === 0) break;
    const other = await readManifest(restic, repository, snapshotId, signal);
    manifests.push(other);
    const failed = new Set(other.failed.map(idOf));
    const volumes = new Set(other.volumes.map(({ stack, name }) => `${stack}/${name}`));
    missing = missing.filter((each) =>
      each.kind === 'volume' ? !volumes.has(`${each.stack}/${each.name}`) : failed.has(idOf(each)),
    );
  }
  return manifests;
}

/** Stores the images of a backup, and returns the first catalog of the restored mesh. */
export async function restoreFromOffsite(
  offsite: Offsite,
  backup: OffsiteBackup,
  member: MemberRecord,
  store: BlobStore,
  kinds: readonly AnyRecordKind[],
  onProgress: (bytes: number, totalBytes: number) => void = () => {},
) {
  const { blobs, notes } = await storeImages(offsite, backup.manifests, store, onProgress);
  const { target, isChanged } = targetOf(offsite.repository, backup, member.joinedAt);
  if (isChanged) notes.push(msg('offsite-restore.note-target', { target: target.name }));
  const hash = (text: string) => createHash('sha256').update(text).digest('hex');
  return initialRecords({ ...backup, target, blobs, notes, member, hash }, kinds);
}

/** Damaged images do not stop the restore: every later backup may refer to the same snapshot, and images can be pushed again. */
async function storeImages(
  { restic, repository, signal }: Offsite,
  manifests: Manifests,
  store: BlobStore,
  onProgress: (bytes: number, totalBytes: number) => void,
) {
  const hasFailed = manifests[0].failed.some(({ kind }) => kind === 'images');
  const listed = manifests.slice(0, hasFailed ? undefined : 1).flatMap(({ images }) => images);
  const bundles = [...new Map(listed.map((bundle) => [bundle.snapshotId, bundle])).values()];
  const totalBytes = bundles.flatMap((bundle) => bundle.blobs).reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  const [blobs, notes] = [new Set<string>(), [] as Message[]];
  let bytes = 0;
  for (const bundle of bundles) {
    try {
      for await (const { digest, sizeBytes, content } of readImageBlobs(
        restic,
        repository,
        { images: [bundle] },
        signal,
      )) {
        if (!blobs.has(digest)) await storeBlob(store, digest, content);
        blobs.add(digest);
        bytes += sizeBytes;
        onProgress(bytes, totalBytes);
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
function targetOf(repository: Repository, { records, repositoryId, firstKey, keys }: OffsiteBackup, at: string) {
  const cipher = new SecretCipher(firstKey);
  for (const { hex } of keys) cipher.add(Buffer.from(hex, 'hex'));
  const targets = valuesOf(records, targetRecords).filter((each) => each.repositoryId === repositoryId);
  const known = targets.find(({ address }) => address === repository.address) ?? targets[0];
  if (known !== undefined && canonicalJson(repositoryOf(cipher, known)) === canonicalJson(repository))
    return { target: known, isChanged: false };
  // Evicted hosts know the first key.
  const newest = keys.toSorted((a, b) => a.record.generation - b.record.generation).at(-1);
  if (newest !== undefined) cipher.currentId = newest.record.id;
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
