import { createHash } from 'node:crypto';
import type { Digest } from '../../../../protocol/digest.ts';
import type { BackupRecord, MeshBackupRecord } from '../../../../protocol/schemas/data/backups/backup.ts';
import type { MemberRecord } from '../../../../protocol/schemas/foundation/member.ts';
import type { AnyRecordKind } from '../../../foundation/catalog/core/record-kind.ts';
import { SecretCipher } from '../../../foundation/catalog/secret-cipher.ts';
import type { Archive } from '../../../foundation/lib/archive-file.ts';
import type { CatalogRecord } from '../../../foundation/mesh/core/records/record.ts';
import type { BlobStore } from '../../../images/blobs/blob-store/blob-store.ts';
import type { Restic } from '../places/restic/restic.ts';
import type { MeshArchive } from '../read-mesh-archive.ts';
/** The fresh host on which a mesh is restored. Its agent does not run yet. */
export interface FreshHost {
  readonly member: MemberRecord;
  readonly store: BlobStore;
  readonly restic: Restic;
  readonly kinds: readonly AnyRecordKind[];
  readonly onProgress?: (bytes: number) => void;
}

/** A backup of a mesh that has been read from a file or a target. Its records have the IDs of stacks. */
export interface SavedMesh extends MeshArchive {
  readonly mesh: MeshBackupRecord;
  readonly stacks: readonly BackupRecord[];
  /** Fills the host's blob store, and returns the first catalog of the new mesh. */
  restore(host: FreshHost): Promise<CatalogRecord[]>;
}

/** Returns a cipher that encrypts with the newest key of an archive, because evicted hosts know the first. */
export function cipherOf({ firstKey, keys }: MeshArchive): SecretCipher {
  const cipher = new SecretCipher(firstKey);
  for (const { hex, record } of keys.toSorted((a, b) => a.record.generation - b.record.generation)) {
    cipher.add(Buffer.from(hex, 'hex'));
    cipher.currentId = record.id;
  }
  return cipher;
}

/** Stores a blob whose digest is not known yet. */
export function storeNewBlob(store: BlobStore, content: Archive) {
  const hash = createHash('sha256');
  async function* hashed(): Archive {
    for await (const chunk of content) {
      hash.update(chunk);
      yield chunk;
    }
  }
  return storeBlob(store, hashed(), () => `sha256:${hash.digest('hex')}` as Digest);
}

/** Verifies a blob, and stores it as a replica. `digestOf` is called after the content has been read. */
export async function storeBlob(store: BlobStore, content: Archive, digestOf: () => Digest) {
  const { id } = await store.beginUpload();
  await store.append(id, content, undefined);
  const digest = digestOf();
  const { sizeBytes } = await store.finishUpload(id, digest);
  await store.pin([digest], true);
  return { digest, storedBytes: sizeBytes };
}
