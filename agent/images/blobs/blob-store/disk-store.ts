import { randomUUID } from 'node:crypto';
import { open, rm } from 'node:fs/promises';
import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import { pieceCountOf, pieceRange } from '../core/pieces.ts';
import { BlobManager } from './blob-manager.ts';
import { BlobReader } from './blob-reader.ts';
import type {
  BlobKind,
  BlobPieces,
  BlobStore,
  BlobStoreEvent,
  PutPiece,
  StoredBlob,
  StoreUsage,
  Upload,
} from './blob-store.ts';
import { checkedDigest, hashLike } from './digests.ts';
import type { DiskBlob } from './disk-blob.ts';
import { writing } from './disk-errors.ts';
import { DiskSpace } from './disk-space.ts';
import { sha256Of } from './file-bytes.ts';
import { Layout } from './layout.ts';
import { loadBlobs } from './load-blobs.ts';
import { Uploads } from './uploads.ts';

/** Opening a store reads the metadata of every blob. This many take about as long as the image thread takes to start. */
const REOPEN_BLOBS_MAX = 1_000;

export interface DiskStoreOptions {
  /** The store's directory, created if missing. No other store or process may use it. */
  readonly directory: string;
  readonly quotaBytes: number;
  /** Disk space to leave free. Default: 5 % of the disk, at least 512 MiB and at most 8 GiB. */
  readonly minFreeBytes?: number | undefined;
  readonly clock: Clock;
  readonly log: Log;
}

/**
 * Implements `BlobStore` on a directory. Every read, put or touch counts as a use. It emits `stored` once for each blob
 * that becomes complete (by `write`, `complete` or `finishUpload`). It emits `removed` for each blob that is deleted,
 * except when `complete` finds a digest mismatch.
 */
export class DiskStore implements BlobStore {
  readonly #layout: Layout;
  readonly #manager: BlobManager;
  readonly #space: DiskSpace;
  readonly #uploads: Uploads;
  readonly #reader: BlobReader;
  #isClosed = false;

  private constructor({ directory, quotaBytes, clock, log }: DiskStoreOptions, layout: Layout, minFreeBytes: number) {
    const manager = new BlobManager(layout, clock, log);
    const uploads = () => this.#uploads;
    this.#layout = layout;
    this.#manager = manager;
    this.#space = new DiskSpace({ directory, quotaBytes, minFreeBytes, manager, clock, uploads });
    this.#uploads = new Uploads(layout, clock, this.#space);
    this.#reader = new BlobReader(layout, manager);
  }

  /**
   * Opens the store, loads the existing blobs, and cleans up after any earlier crash.
   *
   * @throws ShoalError not-stored if the directory cannot be used
   */
  static async open(options: DiskStoreOptions): Promise<DiskStore> {
    const layout = new Layout(options.directory);
    return writing(async () => {
      const blobs = await loadBlobs(layout, options.clock.nowMs(), options.log);
      const minFreeBytes = options.minFreeBytes ?? (await DiskSpace.defaultMinFreeBytes(options.directory));
      const store = new DiskStore(options, layout, minFreeBytes);
      for (const blob of blobs) store.#manager.index.add(blob);
      await store.#space.trim();
      return store;
    });
  }

  /** Whether the store can be closed and opened again unnoticed: nothing is half written, and opening it is quick. */
  get canReopen(): boolean {
    const { index } = this.#manager;
    return this.#uploads.count === 0 && index.size <= REOPEN_BLOBS_MAX && [...index].every((blob) => blob.isComplete);
  }

  list(): readonly StoredBlob[] {
    return [...this.#manager.index].map((blob) => blob.stored);
  }

  stat(digest: Digest): StoredBlob | undefined {
    return this.#manager.index.get(digest)?.stored;
  }

  async usage(): Promise<StoreUsage> {
    const { index } = this.#manager;
    const { usedBytes, quotaBytes } = this.#space;
    const pinnedBytes = index.bytesOf(({ isPinned, isBackup }) => isPinned && !isBackup);
    const backupBytes = index.bytesOf(({ isBackup }) => isBackup);
    return { blobs: index.size, usedBytes, pinnedBytes, backupBytes, quotaBytes, ...(await this.#space.disk()) };
  }

  onEvent(handler: (event: BlobStoreEvent) => void): () => void {
    return this.#manager.onEvent(handler);
  }

  async write(bytes: Uint8Array, like?: Digest): Promise<Digest> {
    this.#assertOpen();
    const digest = hashLike(like, bytes);
    const known = this.#manager.index.get(digest);
    if (known?.isComplete) {
      this.#manager.used(known);
      return digest;
    }
    const path = this.#layout.upload(randomUUID());
    await this.#space.withReservation(bytes.length, false, async () => {
      try {
        await writing(() => writeSynced(path, bytes));
        await this.#manager.store(digest, { path, sizeBytes: bytes.length, pieces: pieceHashesOf(bytes) });
      } finally {
        await rm(path, { force: true }).catch(() => undefined);
      }
    });
    return digest;
  }

  async open(digest: Digest, sizeBytes: number, { isBackup = false }: BlobKind = {}): Promise<BlobPieces> {
    this.#assertOpen();
    checkedDigest(digest);
    checkSize(sizeBytes);
    const { index } = this.#manager;
    const blob =
      index.get(digest) ??
      (await this.#space.withReservation(sizeBytes, isBackup, () =>
        this.#manager.getOrCreate(digest, sizeBytes, isBackup),
      ));
    if (blob.sizeBytes !== sizeBytes) {
      throw new ShoalError('conflict', msg('registry.blob-size-conflict', { knownBytes: blob.sizeBytes, sizeBytes }));
    }
    if (isBackup) await this.#manager.markAsBackup(blob);
    this.#manager.used(blob);
    blob.progress.clearFailure();
    return blob.pieces;
  }

  async putPiece(digest: Digest, piece: number, bytes: Uint8Array, sha256: string): Promise<PutPiece> {
    this.#assertOpen();
    const blob = this.#get(digest);
    const { have, sizeBytes } = blob.progress;
    if (!Number.isInteger(piece) || piece < 0 || piece >= have.count) {
      throw new ShoalError('invalid-request', msg('registry.invalid-piece', { sizeBytes, count: have.count }));
    }
    if (have.has(piece)) return { ok: true };
    const { start, end } = pieceRange(sizeBytes, piece);
    if (bytes.length !== end - start || sha256Of(bytes).toString('hex') !== sha256) {
      return { ok: false, reason: 'corrupt' };
    }
    await this.#manager.put(blob, piece, bytes, sha256);
    return { ok: true };
  }

  async complete(digest: Digest, mismatchError?: Error): Promise<{ readonly ok: boolean }> {
    this.#assertOpen();
    return this.#manager.complete(this.#get(digest), mismatchError);
  }

  fail(digest: Digest, error: Error): void {
    this.#manager.index.get(digest)?.progress.fail(error);
  }

  /** Reading starts on the first iteration. The blob is not evicted until the iteration ends. */
  read(
    digest: Digest,
    range: { readonly start: number; readonly end: number },
    signal: AbortSignal,
  ): AsyncIterable<Uint8Array> {
    this.#assertOpen();
    return this.#reader.read(digest, range, signal);
  }

  async readPiece(digest: Digest, piece: number, into?: Uint8Array): Promise<Uint8Array | undefined> {
    this.#assertOpen();
    return this.#reader.readPiece(digest, piece, into);
  }

  async pin(digests: readonly Digest[], isPinned: boolean): Promise<void> {
    this.#assertOpen();
    for (const digest of digests) await this.#manager.pin(digest, isPinned);
    if (!isPinned) await this.#space.trim();
  }

  touch(digests: readonly Digest[]): void {
    for (const digest of digests) {
      const blob = this.#manager.index.get(digest);
      if (blob !== undefined) this.#manager.used(blob);
    }
  }

  async remove(digests: readonly Digest[]): Promise<void> {
    this.#assertOpen();
    for (const digest of digests) await this.#manager.remove(digest);
  }

  async verify(digest: Digest, signal: AbortSignal): Promise<'intact' | 'damaged' | 'absent'> {
    this.#assertOpen();
    return this.#reader.verify(digest, signal);
  }

  async beginUpload({ isBackup = false }: BlobKind = {}): Promise<Upload> {
    this.#assertOpen();
    return this.#uploads.begin(isBackup);
  }

  upload(id: string): Upload | undefined {
    return this.#uploads.get(id);
  }

  /** If the body stream fails, the bytes received so far are kept and the stream's error is thrown. */
  async append(id: string, body: AsyncIterable<Uint8Array>, offsetBytes: number | undefined): Promise<Upload> {
    this.#assertOpen();
    return this.#uploads.append(id, body, offsetBytes);
  }

  /** The upload is discarded afterwards, on success and on failure. */
  async finishUpload(id: string, digest: Digest): Promise<StoredBlob> {
    this.#assertOpen();
    checkedDigest(digest);
    return this.#uploads.finish(id, digest, async (file) => (await this.#manager.store(digest, file)).stored);
  }

  cancelUpload(id: string): Promise<void> {
    return this.#uploads.cancel(id);
  }

  /** Aborts readers and uploads, and syncs partial blobs so that the next `open` can resume them. */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    await this.#uploads.close();
    await this.#manager.close();
  }

  #get(digest: Digest): DiskBlob {
    const blob = this.#manager.index.get(digest);
    if (blob === undefined) throw new ShoalError('not-found', msg('registry.blob-not-found'));
    return blob;
  }

  #assertOpen(): void {
    if (this.#isClosed) throw new ShoalError('not-ready', msg('registry.store-closed'));
  }
}

function checkSize(sizeBytes: number): void {
  if (!Number.isSafeInteger(sizeBytes) || sizeBytes < 0) {
    throw new ShoalError('invalid-request', msg('registry.invalid-blob-size'));
  }
  if (sizeBytes > limits.blobBytes) {
    throw new ShoalError('too-large', msg('registry.blob-too-large', { maxBytes: limits.blobBytes }));
  }
}

function pieceHashesOf(bytes: Uint8Array): Buffer {
  const pieces = Array.from({ length: pieceCountOf(bytes.length) }, (_, piece) => {
    const { start, end } = pieceRange(bytes.length, piece);
    return sha256Of(bytes.subarray(start, end));
  });
  return Buffer.concat(pieces);
}

async function writeSynced(path: string, bytes: Uint8Array): Promise<void> {
  const file = await open(path, 'wx', 0o600);
  try {
    await file.writeFile(bytes);
    await file.sync();
  } finally {
    await file.close();
  }
}
