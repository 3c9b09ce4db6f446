import { createHash } from 'node:crypto';
import type { FileHandle } from 'node:fs/promises';
import { open } from 'node:fs/promises';
import { pieceCountOf, pieceRange } from '../core/pieces.ts';

/** The size of one read or write. It is large enough to keep thread pool overhead low, and small enough for many readers. */
export const CHUNK_BYTES = 512 * 1024;
/** The length of a SHA-256 hash. */
export const HASH_BYTES = 32;

export const sha256Of = (bytes: Uint8Array): Buffer => createHash('sha256').update(bytes).digest();

/** Fills `buffer` from `position`. Returns the number of bytes read, which is smaller only at the end of the file. */
export async function readFully(file: FileHandle, buffer: Uint8Array, position: number): Promise<number> {
  let length = 0;
  while (length < buffer.length) {
    const { bytesRead } = await file.read(buffer, length, buffer.length - length, position + length);
    if (bytesRead === 0) break;
    length += bytesRead;
  }
  return length;
}

export async function writeFully(file: FileHandle, bytes: Uint8Array, position: number): Promise<void> {
  let length = 0;
  while (length < bytes.length) {
    const { bytesWritten } = await file.write(bytes, length, bytes.length - length, position + length);
    length += bytesWritten;
  }
}

/** Syncs a directory, so that renames and new files in it survive a power failure. */
export async function syncFolder(path: string): Promise<void> {
  const folder = await open(path, 'r');
  try {
    await folder.sync();
  } finally {
    await folder.close();
  }
}

/** Returns the SHA-256 of one piece of a file, or undefined if the file is too short. */
export async function hashPiece(file: FileHandle, sizeBytes: number, piece: number): Promise<Buffer | undefined> {
  const hash = createHash('sha256');
  const isPresent = await eachChunk(file, pieceRange(sizeBytes, piece), (chunk) => hash.update(chunk));
  return isPresent ? hash.digest() : undefined;
}

/** The hashes of a file: the whole file's in hex, and the concatenated SHA-256 hashes of its pieces. */
export interface FileHashes {
  /** Undefined if no algorithm was requested. */
  readonly whole: string | undefined;
  readonly pieces: Buffer;
}

/** Hashes a file in one pass. Returns undefined if the file is shorter than `sizeBytes`. */
export async function hashFile(
  file: FileHandle,
  sizeBytes: number,
  algorithm: 'sha256' | 'sha512' | undefined,
  signal?: AbortSignal,
): Promise<FileHashes | undefined> {
  const whole = algorithm === undefined ? undefined : createHash(algorithm);
  const count = pieceCountOf(sizeBytes);
  const pieces = Buffer.alloc(count * HASH_BYTES);
  for (let piece = 0; piece < count; piece++) {
    const hash = createHash('sha256');
    const isPresent = await eachChunk(file, pieceRange(sizeBytes, piece), (chunk) => {
      signal?.throwIfAborted();
      hash.update(chunk);
      whole?.update(chunk);
    });
    if (!isPresent) return undefined;
    hash.digest().copy(pieces, piece * HASH_BYTES);
  }
  return { whole: whole?.digest('hex'), pieces };
}

/** Returns false if the file ends before the range does. Each chunk is valid only until `take` returns. */
async function eachChunk(
  file: FileHandle,
  range: { readonly start: number; readonly end: number },
  take: (chunk: Uint8Array) => void,
): Promise<boolean> {
  const buffer = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, range.end - range.start));
  for (let position = range.start; position < range.end; position += buffer.length) {
    const chunk = buffer.subarray(0, Math.min(buffer.length, range.end - position));
    if ((await readFully(file, chunk, position)) < chunk.length) return false;
    take(chunk);
  }
  return true;
}
