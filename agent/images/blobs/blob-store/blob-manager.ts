import type { Digest } from '../../../../protocol/digest.ts';
import { digestParts } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { Message } from '../../../../protocol/messages/message.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { dropOldest } from '../../../foundation/lib/core/drop-oldest.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import type { Evictable } from '../core/eviction.ts';
import { BlobFiles } from './blob-files.ts';
import { BlobIndex } from './blob-index.ts';
import type { BlobStoreEvent } from './blob-store.ts';
import { DiskBlob } from './disk-blob.ts';
import { writing } from './disk-errors.ts';
import { LastUseTimes } from './last-use-times.ts';
import type { Layout } from './layout.ts';
import { PartialFile, removePartial } from './partial-file.ts';

/** A finished upload that is verified and synced, but not yet moved out of the uploads directory. */
export interface UploadedFile {
  readonly path: string;
  readonly sizeBytes: number;
  /** The concatenated SHA-256 hashes of the pieces. */
  readonly pieces: Buffer;
  readonly isBackup?: boolean;
}

/** How many digest mismatches to remember. The oldest is forgotten first. */
const MISMATCHES_MAX = 64;

/** Runs actions that have the same key one at a time. */
class KeyedLock {
  readonly #last = new Map<string, Promise<unknown>>();

  isBusy(key: string): boolean {
    return this.#last.has(key);
  }

  run<T>(key: string, action: () => Promise<T>): Promise<T> {
    const before = this.#last.get(key);
    const result = before === undefined ? action() : before.then(action);
    const settled = result.then(ignore, ignore).then(() => {
      if (this.#last.get(key) === settled) this.#last.delete(key);
    });
    this.#last.set(key, settled);
    return result;
  }
}

const ignore = () => undefined;

/** How many partial blobs may keep their files open. Each uses two file descriptors. */
const OPEN_MAX = 64;

/** Closes the files of the least recently used partial blobs. */
class OpenPartials {
  readonly #recent = new Set<PartialFile>();

  used(partial: PartialFile): void {
    this.#recent.delete(partial);
    this.#recent.add(partial);
    for (const oldest of this.#recent) {
      if (this.#recent.size <= OPEN_MAX) return;
      this.#recent.delete(oldest);
      void oldest.closeIfIdle().catch(() => undefined);
    }
  }

  forget(partial: PartialFile): void {
    this.#recent.delete(partial);
  }
}

/**
 * Keeps the in-memory index and the files on disk consistent. Creating, completing, pinning and removing a blob all run
 * under a per-digest lock, so two operations never change the same files at once.
 */
export class BlobManager {
  readonly index = new BlobIndex();
  readonly lock = new KeyedLock();
  readonly #layout: Layout;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #files: BlobFiles;
  readonly #lastUse: LastUseTimes;
  readonly #openPartials = new OpenPartials();
  readonly #handlers = new Set<(event: BlobStoreEvent) => void>();
  /** Errors of blobs that recently failed digest verification, for readers that start just after the blob was deleted. */
  readonly #mismatches = new Map<Digest, Error>();

  constructor(layout: Layout, clock: Clock, log: Log) {
    this.#layout = layout;
    this.#clock = clock;
    this.#log = log;
    this.#files = new BlobFiles(layout);
    this.#lastUse = new LastUseTimes(layout, clock);
  }

  onEvent(handler: (event: BlobStoreEvent) => void): () => void {
    this.#handlers.add(handler);
    return () => this.#handlers.delete(handler);
  }

  used(blob: DiskBlob): void {
    this.#lastUse.used(blob);
  }

  /** Evicting backup data would free nothing of the quota, so it is left out. */
  evictables(): readonly Evictable[] {
    return [...this.index]
      .filter(({ isBackup }) => !isBackup)
      .map((blob) => {
        const { digest, sizeBytes: bytes, isComplete, isPinned, usedAtMs } = blob;
        const isBeingRead = blob.progress.isBeingRead || blob.completing !== undefined || this.lock.isBusy(digest);
        return { digest, bytes, isComplete, isPinned, isBeingRead, usedAtMs };
      });
  }

  /** Returns the error for a blob that is not in the index. */
  notFoundError(digest: Digest): Error {
    return this.#mismatches.get(digest) ?? new ShoalError('not-found', msg('registry.blob-not-found'));
  }

  /** Returns the blob, creating it as an empty partial blob if it does not exist. */
  getOrCreate(digest: Digest, sizeBytes: number, isBackup: boolean): Promise<DiskBlob> {
    return this.lock.run(digest, async () => {
      const known = this.index.get(digest);
      if (known !== undefined) return known;
      const blob = DiskBlob.missing(digest, sizeBytes, this.#clock.nowMs());
      blob.isBackup = isBackup;
      blob.partial = await writing(() => PartialFile.create(digest, this.#layout, blob.progress, blob));
      this.index.add(blob);
      this.#mismatches.delete(digest);
      return blob;
    });
  }

  /** Stores a piece whose hash is already verified. */
  async put(blob: DiskBlob, piece: number, bytes: Uint8Array, sha256: string): Promise<void> {
    const { partial } = blob;
    if (partial === undefined) return;
    this.used(blob);
    this.#openPartials.used(partial);
    await this.#unlessBroken(blob, partial, () =>
      partial.put(piece, bytes, sha256, () => blob.setPieceHash(piece, sha256)),
    );
  }

  complete(blob: DiskBlob, mismatchError?: Error): Promise<{ readonly ok: boolean }> {
    blob.completing ??= this.#complete(blob, mismatchError).finally(() => {
      blob.completing = undefined;
    });
    return blob.completing;
  }

  /** Turns a verified, synced file into a blob, unless the blob is already complete. Waiting readers continue with the new file. */
  store(digest: Digest, { path, sizeBytes, pieces, isBackup = false }: UploadedFile): Promise<DiskBlob> {
    return this.lock.run(digest, async () => {
      const known = this.index.get(digest);
      if (known?.isComplete) {
        this.used(known);
        return known;
      }
      const isSame = known?.sizeBytes === sizeBytes;
      const blob = isSame ? known : DiskBlob.missing(digest, sizeBytes, this.#clock.nowMs());
      blob.isBackup ||= isBackup;
      await writing(() => this.#files.commit(digest, { ...blob.metadata, pieces }, path));
      if (!isSame) await this.#drop(known, new ShoalError('conflict', msg('registry.blob-size-wrong')));
      blob.setPieceHashes(pieces);
      blob.fileNumber++;
      this.index.add(blob);
      await this.#becomeComplete(blob);
      return blob;
    });
  }

  pin(digest: Digest, isPinned: boolean): Promise<void> {
    return this.lock.run(digest, async () => {
      const blob = this.index.get(digest);
      if (blob === undefined || blob.isPinned === isPinned) return;
      const { partial, metadata } = blob;
      const isBackup = blob.isBackup && isPinned;
      await writing(() =>
        partial === undefined
          ? this.#files.writeMetadata(digest, { ...metadata, isPinned, isBackup })
          : partial.pin(isPinned),
      );
      blob.isPinned = isPinned;
      blob.isBackup = isBackup;
      this.#lastUse.rewritten(blob);
    });
  }

  markAsBackup(blob: DiskBlob): Promise<void> {
    return this.lock.run(blob.digest, async () => {
      if (blob.isBackup || this.index.get(blob.digest) !== blob) return;
      blob.isBackup = true;
      if (!blob.isComplete) return;
      await writing(() => this.#files.writeMetadata(blob.digest, blob.metadata));
      this.#lastUse.rewritten(blob);
    });
  }

  remove(digest: Digest): Promise<void> {
    return this.lock.run(digest, () => this.#remove(this.index.get(digest), msg('registry.blob-removed')));
  }

  /** Resolves when the files are deleted. The blob leaves the index immediately, because evictable blobs are never locked. */
  async evict(digest: Digest): Promise<void> {
    this.#log.debug({ digest }, 'Evicting a blob');
    await this.remove(digest);
  }

  /** Removes a blob whose data is damaged. */
  async removeDamaged(blob: DiskBlob): Promise<void> {
    const { digest } = blob;
    await this.lock.run(digest, async () => {
      if (this.index.get(digest) !== blob) return;
      this.#log.warn({ digest }, 'A blob is damaged on the disk and is removed');
      await this.#remove(blob, msg('registry.blob-damaged'));
    });
  }

  async close(): Promise<void> {
    for (const { progress, partial } of this.index) {
      progress.end(new ShoalError('not-ready', msg('registry.store-closed')));
      await partial?.sync().catch((error: unknown) => this.#log.warn({ error }, 'A partial blob could not be synced'));
      await partial?.dispose();
    }
    await this.#lastUse.close();
  }

  async #complete(blob: DiskBlob, mismatchError?: Error): Promise<{ readonly ok: boolean }> {
    const { digest, partial } = blob;
    if (partial === undefined) return { ok: true };
    if (!blob.progress.have.isFull) throw new ShoalError('conflict', msg('registry.blob-incomplete'));
    this.#openPartials.used(partial);
    const whole = await this.#unlessBroken(blob, partial, () => partial.whole());
    if (whole !== undefined && whole !== digestParts(digest).hex) {
      const error = mismatchError ?? new ShoalError('not-found', msg('registry.blob-digest-mismatch'));
      dropOldest(this.#mismatches, MISMATCHES_MAX - 1);
      this.#mismatches.set(digest, error);
      await this.lock.run(digest, () => this.#drop(blob, error));
      return { ok: false };
    }
    blob.progress.checked();
    await this.#unlessBroken(blob, partial, () =>
      this.lock.run(digest, async () => {
        if (blob.isComplete) return;
        if (this.index.get(digest) !== blob) throw this.notFoundError(digest);
        await partial.sync();
        await this.#files.commit(digest, blob.metadata, this.#layout.partialBlob(digest));
        await this.#becomeComplete(blob);
      }),
    );
    return { ok: true };
  }

  async #becomeComplete(blob: DiskBlob): Promise<void> {
    const { digest, sizeBytes, partial } = blob;
    blob.partial = undefined;
    blob.progress.complete();
    this.used(blob);
    this.#emit({ type: 'stored', digest, sizeBytes });
    // Leftover files are deleted at the next start.
    if (partial !== undefined) await this.#removePartial(digest, partial).catch(() => undefined);
  }

  /** The caller must hold the lock. */
  async #remove(blob: DiskBlob | undefined, reason: Message): Promise<void> {
    if (blob === undefined) return;
    this.#emit({ type: 'removed', digest: blob.digest });
    await this.#drop(blob, new ShoalError('not-found', reason));
  }

  /** The caller must hold the lock. Readers and writers that still have the files open fail at their next step. */
  async #drop(blob: DiskBlob | undefined, error: Error): Promise<void> {
    if (blob === undefined || this.index.get(blob.digest) !== blob) return;
    const { digest, partial } = blob;
    this.index.delete(digest);
    this.#lastUse.forget(blob);
    blob.progress.end(error);
    await writing(() => (partial === undefined ? this.#files.remove(digest) : this.#removePartial(digest, partial)));
  }

  async #removePartial(digest: Digest, partial: PartialFile): Promise<void> {
    this.#openPartials.forget(partial);
    await partial.dispose();
    await removePartial(this.#layout, digest);
  }

  /** Runs an action on a partial blob's files. Returns undefined if it failed because an upload completed the blob meanwhile. */
  async #unlessBroken<T>(blob: DiskBlob, partial: PartialFile, action: () => Promise<T>): Promise<T | undefined> {
    try {
      return await writing(action);
    } catch (error) {
      if (blob.isComplete) return undefined;
      if (partial.isBroken) await this.removeDamaged(blob);
      throw error;
    }
  }

  #emit(event: BlobStoreEvent): void {
    for (const handler of [...this.#handlers]) handler(event);
  }
}
