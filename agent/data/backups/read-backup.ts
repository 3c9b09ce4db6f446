import { Decrypter } from 'age-encryption';
import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { meshKeyLimits } from '../../../protocol/schemas/foundation/mesh-key.ts';
import type { MeshKey } from '../../foundation/keys/key-ring.ts';
import { ByteReader } from '../../foundation/lib/byte-reader.ts';
import { validateRecord } from '../../foundation/mesh/core/records/check-record.ts';
import { decodeRecord } from '../../foundation/mesh/core/records/codec.ts';
import type { CatalogRecord } from '../../foundation/mesh/core/records/record.ts';
import type { BlobStore } from '../../images/blobs/blob-store/blob-store.ts';
import { checkFormat, damaged, entryReader } from './archive.ts';

const CHUNK_BYTES = 1024 ** 2;
const RECORDS_MAX_BYTES = 2 * 1024 ** 3;

/** Decrypts a backup file. Every chunk is authenticated. @throws ShoalError invalid-request */
export async function* decryptBackup(file: AsyncIterable<Uint8Array>, passphrase: string): AsyncGenerator<Uint8Array> {
  const decrypter = new Decrypter();
  decrypter.addPassphrase(passphrase);
  // age tries identities in order, so it reaches this one only if the passphrase did not match.
  decrypter.addIdentity({
    unwrapFileKey() {
      throw new ShoalError('invalid-request', msg('backups.wrong-passphrase'));
    },
  });
  try {
    yield* await decrypter.decrypt(ReadableStream.from(file));
  } catch (error) {
    throw error instanceof ShoalError || (error instanceof Error && 'syscall' in error) ? error : damaged();
  }
}

/**
 * Reads and validates a whole archive.
 *
 * @param store receives the blobs. Without it, they are skipped
 * @throws ShoalError invalid-request, unsupported-format
 */
export async function readBackup(archive: AsyncIterable<Uint8Array>, store?: BlobStore) {
  await using reader = new ByteReader(archive);
  const next = entryReader(reader);
  const header = await next();
  if (header.type !== 'shoal-backup') throw damaged();
  checkFormat(header.version);
  const records: CatalogRecord[] = [];
  const keys: MeshKey[] = [];
  let [blobs, recordsBytes] = [0, 0];
  for (let entry = await next(); entry.type !== 'end'; entry = await next()) {
    if (entry.type === 'record') {
      const decoded = decodeRecord(Buffer.from(entry.record));
      recordsBytes += entry.record.length;
      if (!decoded.ok || recordsBytes > RECORDS_MAX_BYTES) throw damaged();
      // The mesh had quarantined an invalid record, too.
      if (validateRecord(decoded.record) === undefined) records.push(decoded.record);
    } else if (entry.type === 'key' && keys.length < meshKeyLimits.keys) keys.push(entry.key);
    else if (entry.type === 'blob') {
      blobs += 1;
      const content = take(reader, entry.sizeBytes);
      if (store === undefined) for await (const _chunk of content);
      else await storeBlob(store, entry.digest, content);
    } else throw damaged();
  }
  if ((await reader.read(1)).length > 0) throw damaged();
  return { backedUpAt: header.createdAt, firstKey: Buffer.from(header.firstKey, 'hex'), records, keys, blobs };
}

/** Verifies a blob, and stores it as a replica. */
export async function storeBlob(store: BlobStore, digest: Digest, content: AsyncIterable<Uint8Array>): Promise<void> {
  const { id } = await store.beginUpload();
  await store.append(id, content, undefined);
  await store.finishUpload(id, digest);
  await store.pin([digest], true);
}

async function* take(reader: ByteReader, sizeBytes: number): AsyncGenerator<Uint8Array> {
  for (let leftBytes = sizeBytes; leftBytes > 0; ) {
    const chunk = await reader.read(Math.min(leftBytes, CHUNK_BYTES));
    if (chunk.length === 0) throw damaged();
    leftBytes -= chunk.length;
    yield chunk;
  }
}
