import { Compile } from 'typebox/compile';
import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { BackupManifest } from '../../../../protocol/schemas/data/backup-manifest.ts';
import type { Repository } from '../../../../protocol/schemas/data/backup-target.ts';
import { mapStackFields } from '../../../foundation/catalog/core/stack-fields.ts';
import { firstNameOf } from '../../../foundation/catalog/core/stack-id.ts';
import { ByteReader } from '../../../foundation/lib/byte-reader.ts';
import { checkFormat } from '../archive.ts';
import { type Origin, originOf, paths, tagsOf } from './core/layout.ts';
import type { Restic, ResticSnapshot } from './restic.ts';

const MANIFEST_MAX_BYTES = 64 * 1024 ** 2;
const CHUNK_BYTES = 1024 ** 2;

/** A finished backup in a repository. `snapshotId` holds its manifest. */
export interface StoredBackup extends Origin {
  readonly snapshotId: string;
  readonly finishedAt: string;
}

/** Returns the finished backups among snapshots, newest first. A backup has two manifests if its steward died just after it wrote one. */
export function backupsAmong(snapshots: readonly ResticSnapshot[]): StoredBackup[] {
  const byId = new Map<string, StoredBackup>();
  for (const snapshot of snapshots) {
    const origin = snapshot.path === paths.manifest ? originOf(snapshot) : undefined;
    if (origin) byId.set(origin.backupId, { ...origin, snapshotId: snapshot.id, finishedAt: snapshot.time });
  }
  return [...byId.values()].reverse();
}

/** Lists the finished backups of all meshes in a repository, newest first. */
export const listBackups = async (restic: Restic, repository: Repository, signal: AbortSignal) =>
  backupsAmong(await restic.snapshots(repository, signal));

/**
 * Reads and validates the manifest in a snapshot. It has the IDs of stacks.
 *
 * @throws ShoalError invalid-request, unsupported-format, and the errors of `Restic`
 */
export async function readManifest(
  restic: Restic,
  repository: Repository,
  snapshotId: string,
  signal: AbortSignal,
): Promise<BackupManifest> {
  const invalid = () =>
    new ShoalError('invalid-request', msg('restic.bad-manifest', { snapshot: snapshotId.slice(0, 8) }));
  const chunks: Uint8Array[] = [];
  let sizeBytes = 0;
  for await (const chunk of restic.read(repository, snapshotId, paths.manifest, signal)) {
    sizeBytes += chunk.length;
    if (sizeBytes > MANIFEST_MAX_BYTES) throw invalid();
    chunks.push(chunk);
  }
  let manifest: { readonly version?: unknown } | null;
  try {
    manifest = JSON.parse(Buffer.concat(chunks).toString());
  } catch {
    throw invalid();
  }
  if (typeof manifest?.version === 'number') checkFormat(manifest.version);
  if (!Compile(BackupManifest).Check(mapStackFields(BackupManifest, manifest, firstNameOf))) throw invalid();
  return manifest as BackupManifest;
}

/** Finishes a backup, and returns the snapshot of its manifest. */
export async function writeManifest(
  restic: Restic,
  repository: Repository,
  manifest: BackupManifest,
  signal: AbortSignal,
): Promise<string> {
  const source = { chunks: ReadableStream.from([Buffer.from(`${JSON.stringify(manifest, undefined, 1)}\n`)]) };
  const tags = tagsOf({ meshId: manifest.meshId, backupId: manifest.id });
  return (await restic.backUp(repository, { source, path: paths.manifest, tags }, signal)).snapshotId;
}

/** Streams a backup's catalog, in the format that `readBackup` takes. */
export const readCatalog = (restic: Restic, repository: Repository, { catalog }: BackupManifest, signal: AbortSignal) =>
  restic.read(repository, catalog.snapshotId, paths.catalog, signal);

/** Yields the blobs of a backup's images. A digest may repeat. The caller verifies each one. Content that it does not read is skipped. */
export async function* readImageBlobs(
  restic: Restic,
  repository: Repository,
  { images }: Pick<BackupManifest, 'images'>,
  signal: AbortSignal,
): AsyncGenerator<{ digest: Digest; sizeBytes: number; content: AsyncIterable<Uint8Array> }> {
  for (const { snapshotId, blobs } of images) {
    await using reader = new ByteReader(restic.read(repository, snapshotId, paths.images, signal));
    for (const blob of blobs) {
      let leftBytes = blob.sizeBytes;
      const rest = async function* () {
        while (leftBytes > 0) {
          const chunk = await reader.read(Math.min(leftBytes, CHUNK_BYTES));
          if (chunk.length === 0) throw new ShoalError('invalid-request', msg('backups.damaged'));
          leftBytes -= chunk.length;
          yield chunk;
        }
      };
      yield { ...blob, content: rest() };
      for await (const _skipped of rest());
    }
  }
}
