import { createHash } from 'node:crypto';
import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import { formatBytesRoundedDown } from '../../../../protocol/units.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { chooseEvictions, type Evictable, quotaShortage, type Shortage, willBeFree } from '../core/eviction.ts';
import { PieceSet, pieceCountOf, pieceRange } from '../core/pieces.ts';
import { BlobProgress } from './blob-progress.ts';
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
import { checkedDigest, hasDigest, hashLike } from './digests.ts';

const CHUNK_BYTES = 512 * 1024;
const UPLOADS_MAX = 256;
const UPLOAD_IDLE_MS = 10 * 60_000;
const UPLOAD_STALLED_MS = 60_000;

interface FakeBlob {
  readonly digest: Digest;
  bytes: Uint8Array;
  readonly sha256: string[];
  readonly progress: BlobProgress;
  readonly addedAtMs: number;
  usedAtMs: number;
  isPinned: boolean;
  isBackup: boolean;
}

interface FakeUpload {
  readonly id: string;
  bytes: Uint8Array;
  progressAtMs: number;
  isBusy: boolean;
  readonly isBackup: boolean;
}

/** An in-memory `BlobStore` for tests and simulations. It behaves like a `DiskStore` on a disk that never fills up. */
export class FakeBlobStore implements BlobStore {
  readonly #clock: Clock;
  /** The size that it reports for its disk, and what else uses that. Without it, the disk has eight times the quota. For tests. */
  disk: { readonly sizeBytes: number; readonly otherBytes?: number } | undefined;
  #quotaBytes: number;
  readonly #blobs = new Map<Digest, FakeBlob>();
  readonly #uploads = new Map<string, FakeUpload>();
  readonly #handlers = new Set<(event: BlobStoreEvent) => void>();
  #uploadsBegun = 0;

  constructor({ clock, quotaBytes }: { readonly clock: Clock; readonly quotaBytes: number }) {
    this.#clock = clock;
    this.#quotaBytes = quotaBytes;
  }

  list(): readonly StoredBlob[] {
    return [...this.#blobs.values()].map(storedOf);
  }

  stat(digest: Digest): StoredBlob | undefined {
    const blob = this.#blobs.get(digest);
    return blob && storedOf(blob);
  }

  async usage(): Promise<StoreUsage> {
    const pinned = [...this.#blobs.values()].filter((blob) => blob.isPinned && !blob.isBackup);
    const pinnedBytes = pinned.reduce((sum, blob) => sum + blob.bytes.length, 0);
    const usedBytes = this.#usedBytes();
    const quotaBytes = this.#quotaBytes;
    const backupBytes = [...this.#blobs.values()].reduce(
      (sum, blob) => sum + (blob.isBackup ? blob.bytes.length : 0),
      0,
    );
    const { sizeBytes: diskBytes, otherBytes = 0 } = this.disk ?? { sizeBytes: 8 * quotaBytes };
    const diskFreeBytes = Math.max(0, diskBytes - otherBytes - usedBytes - backupBytes);
    return { blobs: this.#blobs.size, usedBytes, pinnedBytes, backupBytes, quotaBytes, diskBytes, diskFreeBytes };
  }

  /** Changes the quota. For tests. */
  setQuota(quotaBytes: number): void {
    this.#quotaBytes = quotaBytes;
  }

  onEvent(handler: (event: BlobStoreEvent) => void): () => void {
    this.#handlers.add(handler);
    return () => this.#handlers.delete(handler);
  }

  async write(bytes: Uint8Array, like?: Digest): Promise<Digest> {
    const digest = hashLike(like, bytes);
    if (this.#blobs.get(digest)?.progress.isComplete) this.touch([digest]);
    else {
      this.#ensureSpace(bytes.length);
      this.#store(digest, bytes.slice());
    }
    return digest;
  }

  async open(digest: Digest, sizeBytes: number, { isBackup = false }: BlobKind = {}): Promise<BlobPieces> {
    checkedDigest(digest);
    if (!Number.isSafeInteger(sizeBytes) || sizeBytes < 0)
      throw new ShoalError('invalid-request', msg('registry.invalid-blob-size'));
    if (sizeBytes > limits.blobBytes)
      throw new ShoalError('too-large', msg('registry.blob-too-large', { maxBytes: limits.blobBytes }));
    if (!this.#blobs.has(digest)) {
      if (!isBackup) this.#ensureSpace(sizeBytes);
      this.#make(digest, sizeBytes);
    }
    const { progress, sha256 } = this.#get(digest);
    if (progress.sizeBytes !== sizeBytes)
      throw new ShoalError(
        'conflict',
        msg('registry.blob-size-conflict', { knownBytes: progress.sizeBytes, sizeBytes }),
      );
    this.#get(digest).isBackup ||= isBackup;
    progress.clearFailure();
    this.touch([digest]);
    return { sizeBytes, isComplete: progress.isComplete, have: progress.have.bits.slice(), sha256: [...sha256] };
  }

  async putPiece(digest: Digest, piece: number, bytes: Uint8Array, sha256: string): Promise<PutPiece> {
    const blob = this.#get(digest);
    const { have, sizeBytes } = blob.progress;
    if (!Number.isInteger(piece) || piece < 0 || piece >= have.count) {
      throw new ShoalError('invalid-request', msg('registry.invalid-piece', { sizeBytes, count: have.count }));
    }
    if (have.has(piece)) return { ok: true };
    const { start, end } = pieceRange(sizeBytes, piece);
    if (bytes.length !== end - start || hexOf('sha256', bytes) !== sha256) return { ok: false, reason: 'corrupt' };
    this.touch([digest]);
    blob.bytes.set(bytes, start);
    blob.sha256[piece] = sha256;
    blob.progress.add(piece);
    return { ok: true };
  }

  async complete(digest: Digest, mismatchError?: Error): Promise<{ readonly ok: boolean }> {
    const { bytes, progress } = this.#get(digest);
    if (progress.isComplete) return { ok: true };
    if (!progress.have.isFull) throw new ShoalError('conflict', msg('registry.blob-incomplete'));
    if (!hasDigest(bytes, digest)) {
      this.#drop(digest, mismatchError ?? new ShoalError('not-found', msg('registry.blob-digest-mismatch')));
      return { ok: false };
    }
    this.#store(digest, bytes);
    return { ok: true };
  }

  fail(digest: Digest, error: Error): void {
    this.#blobs.get(digest)?.progress.fail(error);
  }

  async *read(
    digest: Digest,
    range: { readonly start: number; readonly end: number },
    signal: AbortSignal,
  ): AsyncGenerator<Uint8Array> {
    const blob = this.#get(digest);
    const isWhole = Number.isInteger(range.start) && Number.isInteger(range.end);
    if (!(isWhole && range.start >= 0 && range.start <= range.end && range.end <= blob.progress.sizeBytes)) {
      throw new ShoalError('invalid-request', msg('registry.invalid-range', { sizeBytes: blob.progress.sizeBytes }));
    }
    this.touch([digest]);
    const buffer = new Uint8Array(Math.min(CHUNK_BYTES, range.end - range.start));
    for await (const { start, end } of blob.progress.walk(range, CHUNK_BYTES, signal)) {
      buffer.set(blob.bytes.subarray(start, end));
      yield buffer.subarray(0, end - start);
    }
  }

  async readPiece(digest: Digest, piece: number, into?: Uint8Array): Promise<Uint8Array | undefined> {
    const blob = this.#blobs.get(digest);
    if (blob === undefined || !(piece < blob.progress.have.count && blob.progress.have.has(piece))) return undefined;
    this.touch([digest]);
    const { start, end } = pieceRange(blob.progress.sizeBytes, piece);
    const bytes = blob.bytes.slice(start, end);
    if (into !== undefined && into.length !== bytes.length) return undefined;
    into?.set(bytes);
    return into ?? bytes;
  }

  async pin(digests: readonly Digest[], isPinned: boolean): Promise<void> {
    for (const digest of digests) {
      const blob = this.#blobs.get(digest);
      if (blob === undefined || blob.isPinned === isPinned) continue;
      blob.isPinned = isPinned;
      blob.isBackup &&= isPinned;
    }
    if (!isPinned) this.#free(quotaShortage(this.#usedBytes(), 0, this.#quotaBytes));
  }

  touch(digests: readonly Digest[]): void {
    for (const digest of digests) {
      const blob = this.#blobs.get(digest);
      if (blob !== undefined) blob.usedAtMs = this.#clock.nowMs();
    }
  }

  async remove(digests: readonly Digest[]): Promise<void> {
    for (const digest of digests) this.#remove(digest, msg('registry.blob-removed'));
  }

  async verify(digest: Digest, signal: AbortSignal): Promise<'intact' | 'damaged' | 'absent'> {
    signal.throwIfAborted();
    const blob = this.#blobs.get(digest);
    if (blob === undefined) return 'absent';
    if (isIntact(blob)) return 'intact';
    this.#remove(digest, msg('registry.blob-damaged'));
    return 'damaged';
  }

  /** Flips one bit to simulate disk corruption. For tests. */
  damage(digest: Digest, position: number): void {
    const { bytes } = this.#get(digest);
    bytes[position] = (bytes[position] ?? 0) ^ 1;
  }

  async beginUpload({ isBackup = false }: BlobKind = {}): Promise<Upload> {
    this.#endUploads(UPLOAD_IDLE_MS);
    if (this.#uploads.size >= UPLOADS_MAX)
      throw new ShoalError('rate-limited', msg('registry.too-many-uploads', { count: UPLOADS_MAX }));
    const id = `00000000-0000-4000-8000-${String(++this.#uploadsBegun).padStart(12, '0')}`;
    this.#uploads.set(id, { id, bytes: new Uint8Array(), progressAtMs: this.#clock.nowMs(), isBusy: false, isBackup });
    return { id, offsetBytes: 0 };
  }

  upload(id: string): Upload | undefined {
    this.#endUploads(UPLOAD_IDLE_MS);
    const upload = this.#uploads.get(id);
    return upload && { id, offsetBytes: upload.bytes.length };
  }

  async append(id: string, body: AsyncIterable<Uint8Array>, offsetBytes: number | undefined): Promise<Upload> {
    const upload = this.#uploadIfFree(id);
    const at = upload.bytes.length;
    if (offsetBytes !== undefined && offsetBytes !== at) {
      throw new ShoalError('conflict', msg('registry.upload-wrong-offset', { currentBytes: at, offsetBytes }));
    }
    upload.isBusy = true;
    try {
      for await (const chunk of body) {
        if (this.#uploads.get(id) !== upload) throw unknownUpload();
        if (upload.bytes.length + chunk.length > limits.blobBytes)
          throw new ShoalError('too-large', msg('registry.blob-too-large', { maxBytes: limits.blobBytes }));
        upload.progressAtMs = this.#clock.nowMs();
        if (!upload.isBackup) this.#ensureSpace(chunk.length);
        upload.bytes = joined(upload.bytes, chunk);
      }
    } finally {
      upload.isBusy = false;
    }
    return { id, offsetBytes: upload.bytes.length };
  }

  async finishUpload(id: string, digest: Digest): Promise<StoredBlob> {
    checkedDigest(digest);
    const { bytes, isBackup } = this.#uploadIfFree(id);
    this.#uploads.delete(id);
    if (!hasDigest(bytes, digest)) {
      throw new ShoalError('invalid-request', msg('registry.upload-digest-mismatch', { digest }));
    }
    if (this.#blobs.get(digest)?.progress.isComplete) this.touch([digest]);
    else this.#store(digest, bytes);
    this.#get(digest).isBackup ||= isBackup;
    return storedOf(this.#get(digest));
  }

  async cancelUpload(id: string): Promise<void> {
    this.#uploads.delete(id);
  }

  #get(digest: Digest): FakeBlob {
    const blob = this.#blobs.get(digest);
    if (blob === undefined) throw new ShoalError('not-found', msg('registry.blob-not-found'));
    return blob;
  }

  #make(digest: Digest, sizeBytes: number): FakeBlob {
    const count = pieceCountOf(sizeBytes);
    const progress = new BlobProgress(sizeBytes, new PieceSet(count), false);
    const nowMs = this.#clock.nowMs();
    const bytes = new Uint8Array(sizeBytes);
    const sha256 = Array.from({ length: count }, () => '');
    const blob = {
      digest,
      bytes,
      sha256,
      progress,
      addedAtMs: nowMs,
      usedAtMs: nowMs,
      isPinned: false,
      isBackup: false,
    };
    this.#blobs.set(digest, blob);
    return blob;
  }

  /** Stores verified data as a complete blob. The space must already be available. */
  #store(digest: Digest, bytes: Uint8Array): void {
    const sizeBytes = bytes.length;
    if (this.#blobs.get(digest)?.progress.sizeBytes !== sizeBytes) {
      this.#drop(digest, new ShoalError('not-found', msg('registry.blob-size-wrong')));
    }
    const blob = this.#blobs.get(digest) ?? this.#make(digest, sizeBytes);
    blob.bytes = bytes;
    for (let piece = 0; piece < blob.progress.have.count; piece++) {
      const { start, end } = pieceRange(sizeBytes, piece);
      blob.sha256[piece] = hexOf('sha256', bytes.subarray(start, end));
    }
    this.touch([digest]);
    blob.progress.complete();
    this.#emit({ type: 'stored', digest, sizeBytes });
  }

  #remove(digest: Digest, reason: Message): void {
    if (!this.#blobs.has(digest)) return;
    this.#emit({ type: 'removed', digest });
    this.#drop(digest, new ShoalError('not-found', reason));
  }

  #drop(digest: Digest, error: Error): void {
    const blob = this.#blobs.get(digest);
    this.#blobs.delete(digest);
    blob?.progress.end(error);
  }

  #usedBytes(): number {
    let bytes = 0;
    for (const blob of this.#blobs.values()) if (!blob.isBackup) bytes += blob.progress.sizeBytes;
    for (const upload of this.#uploads.values()) if (!upload.isBackup) bytes += upload.bytes.length;
    return bytes;
  }

  #ensureSpace(neededBytes: number): void {
    const shortage = quotaShortage(this.#usedBytes(), neededBytes, this.#quotaBytes);
    if (this.#free(shortage)) return;
    if (this.#endUploads(UPLOAD_STALLED_MS) > 0) {
      this.#ensureSpace(neededBytes);
      return;
    }
    const isFreeSoon = willBeFree(this.#evictables(), shortage, this.#clock.nowMs());
    if (isFreeSoon) throw new ShoalError('not-ready', msg('registry.store-busy'));
    const used = formatBytesRoundedDown(this.#usedBytes());
    const quota = formatBytesRoundedDown(this.#quotaBytes);
    throw new ShoalError('not-stored', msg('registry.store-full', { used, quota }));
  }

  /** Evicts blobs. Returns whether it freed the required amount. */
  #free(shortage: Shortage): boolean {
    const chosen = chooseEvictions(this.#evictables(), shortage, this.#clock.nowMs());
    for (const digest of chosen ?? []) this.#remove(digest, msg('registry.blob-removed'));
    return chosen !== undefined;
  }

  #evictables(): readonly Evictable[] {
    return [...this.#blobs.values()]
      .filter(({ isBackup }) => !isBackup)
      .map(({ digest, progress, isPinned, usedAtMs }) => {
        const { sizeBytes: bytes, isComplete, isBeingRead } = progress;
        return { digest, bytes, isComplete, isPinned, isBeingRead, usedAtMs };
      });
  }

  #uploadIfFree(id: string): FakeUpload {
    this.#endUploads(UPLOAD_IDLE_MS);
    const upload = this.#uploads.get(id);
    if (upload === undefined) throw unknownUpload();
    if (upload.isBusy) throw new ShoalError('conflict', msg('registry.upload-busy'));
    return upload;
  }

  /** Aborts the uploads that made no progress for `stalledMs`. Returns how many there were. */
  #endUploads(stalledMs: number): number {
    const oldestMs = this.#clock.nowMs() - stalledMs;
    const stalled = [...this.#uploads.values()].filter(({ progressAtMs }) => progressAtMs <= oldestMs);
    for (const { id } of stalled) this.#uploads.delete(id);
    return stalled.length;
  }

  #emit(event: BlobStoreEvent): void {
    for (const handler of [...this.#handlers]) handler(event);
  }
}

const hexOf = (algorithm: string, bytes: Uint8Array): string => createHash(algorithm).update(bytes).digest('hex');

function isIntact({ digest, bytes, sha256, progress }: FakeBlob): boolean {
  if (progress.isComplete) return hasDigest(bytes, digest);
  return [...progress.have].every((piece) => {
    const { start, end } = pieceRange(bytes.length, piece);
    return hexOf('sha256', bytes.subarray(start, end)) === sha256[piece];
  });
}

function storedOf({ digest, progress, isPinned, usedAtMs, addedAtMs }: FakeBlob): StoredBlob {
  const { sizeBytes, isComplete, heldBytes } = progress;
  return { digest, sizeBytes, isComplete, isPinned, heldBytes, usedAtMs, addedAtMs };
}

function joined(a: Uint8Array, b: Uint8Array): Uint8Array {
  const both = new Uint8Array(a.length + b.length);
  both.set(a);
  both.set(b, a.length);
  return both;
}

const unknownUpload = () => new ShoalError('not-found', msg('registry.upload-not-found'));
