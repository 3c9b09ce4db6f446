import { createHash, randomFillSync } from 'node:crypto';
import type { BlobStore } from '../../../../agent/images/blobs/blob-store/blob-store.ts';
import { pieceCountOf, pieceRange } from '../../../../agent/images/blobs/core/pieces.ts';
import { type Digest, isDigest } from '../../../../protocol/digest.ts';

export const MiB = 1024 * 1024;

export const randomBytes = (size: number): Buffer => randomFillSync(Buffer.alloc(size));

export function digestOf(bytes: Uint8Array, algorithm: 'sha256' | 'sha512' = 'sha256'): Digest {
  const digest = `${algorithm}:${createHash(algorithm).update(bytes).digest('hex')}`;
  if (!isDigest(digest)) throw new Error('not a digest');
  return digest;
}

export const sha256Of = (bytes: Uint8Array): string => createHash('sha256').update(bytes).digest('hex');

/** Splits data into pieces the same way every member does. */
export function cut(bytes: Uint8Array): { piece: number; part: Uint8Array; sha256: string }[] {
  return Array.from({ length: pieceCountOf(bytes.length) }, (_, piece) => {
    const { start, end } = pieceRange(bytes.length, piece);
    const part = bytes.subarray(start, end);
    return { piece, part, sha256: sha256Of(part) };
  });
}

/** Opens the blob and stores the given pieces, or all of them by default. */
export async function fill(
  store: BlobStore,
  digest: Digest,
  bytes: Uint8Array,
  only?: readonly number[],
): Promise<void> {
  await store.open(digest, bytes.length);
  const pieces = cut(bytes);
  for (const number of only ?? pieces.keys()) {
    const { piece, part, sha256 } = pieces[number] ?? { piece: -1, part: bytes, sha256: '' };
    const put = await store.putPiece(digest, piece, part, sha256);
    if (!put.ok) throw new Error(put.reason);
  }
}

/** Reads a complete blob. */
export async function readAll(store: BlobStore, digest: Digest): Promise<Buffer> {
  const end = store.stat(digest)?.sizeBytes ?? 0;
  return Buffer.concat(await chunksOf(store.read(digest, { start: 0, end }, new AbortController().signal)));
}

/** Collects copies of the chunks, because each chunk's buffer is reused. */
export const chunksOf = (chunks: AsyncIterable<Uint8Array>): Promise<Uint8Array[]> =>
  Array.fromAsync(chunks, (chunk) => new Uint8Array(chunk));

/** Yields a request body in socket-sized chunks. */
export async function* bodyOf(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  for (let start = 0; start < bytes.length; start += 65_536) yield bytes.subarray(start, start + 65_536);
}
