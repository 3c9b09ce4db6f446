import { createHash } from 'node:crypto';
import { Compile } from 'typebox/compile';
import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { ByteReader } from '../../../../protocol/foundation/byte-reader.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Repository } from '../../../../protocol/schemas/data/backup-target.ts';
import { BackupManifest } from '../../../../protocol/schemas/data/backups/manifest.ts';
import { mapStackFields } from '../../../foundation/catalog/core/stack-fields.ts';
import { firstNameOf } from '../../../foundation/catalog/core/stack-id.ts';
import type { SecretCipher } from '../../../foundation/catalog/secret-cipher.ts';
import { tryUntrustedJson } from '../../../foundation/lib/core/try-json.ts';
import { migrateDescription } from '../../../foundation/migrations/core/migrate.ts';
import { checkFormat, damaged } from '../archive.ts';
import type { AnyBackup } from '../core/places.ts';
import { type BackupsDeps, openTarget } from '../deps.ts';
import { type Origin, originOf, paths } from '../places/restic/layout.ts';
import type { Restic, ResticSnapshot } from '../places/restic/restic.ts';

const MANIFEST_MAX_BYTES = 64 * 1024 ** 2;
/** The manifest of a whole mesh, which only mesh admins can supply. A real one has more than 16 bytes for each value. */
const MANIFEST_VALUES_MAX = MANIFEST_MAX_BYTES / 16;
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
  const manifest: { readonly version?: unknown } = migrateDescription(
    Object(tryUntrustedJson(Buffer.concat(chunks).toString(), MANIFEST_VALUES_MAX)),
  );
  if (typeof manifest.version === 'number') checkFormat(manifest.version);
  if (!isManifest(manifest)) throw invalid();
  return manifest;
}

/** Validates a manifest that has the IDs of stacks. */
export const isManifest = (value: unknown): value is BackupManifest =>
  Compile(BackupManifest).Check(mapStackFields(BackupManifest, value, firstNameOf));

/** Returns the `lineage` of this mesh's manifests. */
export const keyLineageOf = ({ firstKey }: Pick<SecretCipher, 'firstKey'>): string =>
  createHash('sha256')
    .update('backup lineage')
    .update(firstKey ?? '')
    .digest('hex');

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
          if (chunk.length === 0) throw damaged();
          leftBytes -= chunk.length;
          yield chunk;
        }
      };
      yield { ...blob, content: rest() };
      for await (const _skipped of rest());
    }
  }
}

/** Yields those of some blobs that the targets of a backup have, each once. The caller verifies them. */
export async function* openImageBlobs(
  deps: BackupsDeps,
  { manifest }: Pick<AnyBackup, 'manifest'>,
  digests: Iterable<Digest>,
  signal: AbortSignal,
): ReturnType<typeof readImageBlobs> {
  const wanted = new Set(digests);
  if (wanted.size === 0 || !manifest?.refs.length) return;
  const { repository, images } = await deps.places.firstOf(manifest, async (_place, ref) => {
    const { repository } = openTarget(deps, ref.place);
    return {
      repository,
      ...(await readManifest(deps.restic, repository, 'snapshotId' in ref ? ref.snapshotId : '', signal)),
    };
  });
  const bundles = images.filter(({ blobs }) => blobs.some(({ digest }) => wanted.has(digest)));
  for await (const blob of readImageBlobs(deps.restic, repository, { images: bundles }, signal)) {
    if (wanted.delete(blob.digest)) yield blob;
    if (wanted.size === 0) return;
  }
}
