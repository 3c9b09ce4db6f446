import { type FileHandle, open } from 'node:fs/promises';
import { type Digest, digestParts } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { type PieceSet, pieceRange } from '../core/pieces.ts';
import type { BlobManager } from './blob-manager.ts';
import type { DiskBlob } from './disk-blob.ts';
import { isDamage, systemCodeOf } from './disk-errors.ts';
import { CHUNK_BYTES, hashFile, hashPiece, readFully } from './file-bytes.ts';
import type { Layout } from './layout.ts';

/**
 * Reads blobs from disk. For a partial blob it borrows the already open file. Opening the file again would block during
 * the final fsync, which is exactly when Docker and other hosts need the last pieces.
 */
export class BlobReader {
  readonly #layout: Layout;
  readonly #manager: BlobManager;

  constructor(layout: Layout, manager: BlobManager) {
    this.#layout = layout;
    this.#manager = manager;
  }

  async *read(
    digest: Digest,
    range: { readonly start: number; readonly end: number },
    signal: AbortSignal,
  ): AsyncGenerator<Uint8Array> {
    const blob = this.#manager.index.get(digest);
    if (blob === undefined) throw this.#manager.notFoundError(digest);
    const isWhole = Number.isInteger(range.start) && Number.isInteger(range.end);
    if (!(isWhole && range.start >= 0 && range.start <= range.end && range.end <= blob.sizeBytes)) {
      throw new ShoalError('invalid-request', msg('registry.invalid-range', { sizeBytes: blob.sizeBytes }));
    }
    this.#manager.used(blob);
    let file: FileHandle | undefined;
    let fileNumber = blob.fileNumber;
    // Reuse one buffer: allocating one per chunk would trigger a full V8 garbage collection every second.
    const buffer = Buffer.allocUnsafeSlow(Math.min(CHUNK_BYTES, range.end - range.start));
    try {
      for await (const { start, end } of blob.progress.walk(range, CHUNK_BYTES, signal)) {
        if (fileNumber !== blob.fileNumber) await file?.close();
        if (fileNumber !== blob.fileNumber) file = undefined;
        fileNumber = blob.fileNumber;
        const fill = (from: FileHandle) => this.#fill(blob, from, start, buffer.subarray(0, end - start));
        const borrowed = blob.partial?.withOpenFile(fill);
        if (borrowed !== undefined) {
          yield await borrowed;
          continue;
        }
        file ??= await this.#open(blob);
        yield await fill(file);
      }
    } finally {
      await file?.close();
    }
  }

  async readPiece(digest: Digest, piece: number, into?: Uint8Array): Promise<Uint8Array | undefined> {
    const blob = this.#manager.index.get(digest);
    if (blob === undefined || !hasPiece(blob.progress.have, piece)) return undefined;
    const { start, end } = pieceRange(blob.sizeBytes, piece);
    if (into !== undefined && into.length !== end - start) return undefined;
    this.#manager.used(blob);
    const fill = (file: FileHandle) => this.#fill(blob, file, start, into ?? Buffer.allocUnsafe(end - start));
    return blob.progress.whileRead(() => blob.partial?.withOpenFile(fill) ?? this.#withFile(blob, fill));
  }

  async verify(digest: Digest, signal: AbortSignal): Promise<'intact' | 'damaged' | 'absent'> {
    const blob = this.#manager.index.get(digest);
    if (blob === undefined) return 'absent';
    const isIntact = await blob.progress.whileRead(() => this.#isIntact(blob, signal));
    if (isIntact) return 'intact';
    await this.#manager.removeDamaged(blob);
    return 'damaged';
  }

  async #isIntact(blob: DiskBlob, signal: AbortSignal): Promise<boolean> {
    let file: FileHandle | undefined;
    try {
      file = await this.#openUnderLock(blob);
      return blob.isComplete ? await isWholeIntact(file, blob, signal) : await arePiecesIntact(file, blob, signal);
    } catch (error) {
      if (isDamage(error)) return false;
      throw error;
    } finally {
      await file?.close();
    }
  }

  async #withFile<T>(blob: DiskBlob, action: (file: FileHandle) => Promise<T>): Promise<T> {
    const file = await this.#open(blob);
    try {
      return await action(file);
    } finally {
      await file.close();
    }
  }

  #open(blob: DiskBlob): Promise<FileHandle> {
    return this.#withReadErrors(blob, () => this.#openUnderLock(blob));
  }

  /** The file is renamed when the blob completes. The lock keeps that from happening during the open. */
  #openUnderLock(blob: DiskBlob): Promise<FileHandle> {
    const { lock, index } = this.#manager;
    return lock.run(blob.digest, async () => {
      if (index.get(blob.digest) !== blob) throw new ShoalError('not-found', msg('registry.blob-removed'));
      return open(blob.isComplete ? this.#layout.blob(blob.digest) : this.#layout.partialBlob(blob.digest), 'r');
    });
  }

  #fill(blob: DiskBlob, file: FileHandle, start: number, bytes: Uint8Array): Promise<Uint8Array> {
    return this.#withReadErrors(blob, async () => {
      if ((await readFully(file, bytes, start)) < bytes.length) throw new TruncatedFile();
      return bytes;
    });
  }

  async #withReadErrors<T>(blob: DiskBlob, action: () => Promise<T>): Promise<T> {
    try {
      return await action();
    } catch (error) {
      if (error instanceof TruncatedFile || isDamage(error)) {
        await this.#manager.removeDamaged(blob);
        throw new ShoalError('not-found', msg('registry.blob-damaged'), { cause: error });
      }
      if (systemCodeOf(error) === undefined) throw error;
      throw new ShoalError('internal', msg('registry.blob-read-failed'), { cause: error });
    }
  }
}

/** Piece numbers come from peers, and bit operations would wrap a number larger than 32 bits. */
const hasPiece = (have: PieceSet, piece: number): boolean =>
  Number.isInteger(piece) && piece >= 0 && piece < have.count && have.has(piece);

/** The file is shorter than the blob. */
class TruncatedFile extends Error {}

async function isWholeIntact(file: FileHandle, blob: DiskBlob, signal: AbortSignal): Promise<boolean> {
  const { algorithm, hex } = digestParts(blob.digest);
  if ((await file.stat()).size !== blob.sizeBytes) return false;
  const hashes = await hashFile(file, blob.sizeBytes, algorithm, signal);
  return hashes?.whole === hex && hashes.pieces.equals(blob.metadata.pieces);
}

async function arePiecesIntact(file: FileHandle, blob: DiskBlob, signal: AbortSignal): Promise<boolean> {
  for (const piece of blob.progress.have) {
    signal.throwIfAborted();
    const hash = await hashPiece(file, blob.sizeBytes, piece);
    if (hash?.toString('hex') !== blob.pieceHash(piece)) return false;
  }
  return true;
}
