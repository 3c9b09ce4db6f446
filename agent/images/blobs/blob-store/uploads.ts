import { createHash, type Hash, randomUUID } from 'node:crypto';
import { type FileHandle, open, rm } from 'node:fs/promises';
import { type Digest, digestParts } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { UploadedFile } from './blob-manager.ts';
import type { Upload } from './blob-store.ts';
import { writing } from './disk-errors.ts';
import type { DiskSpace } from './disk-space.ts';
import { CHUNK_BYTES, hashFile, writeFully } from './file-bytes.ts';
import type { Layout } from './layout.ts';

const UPLOADS_MAX = 256;
/** When space or an upload slot is needed, uploads that stalled this long ago are aborted. Their clients have probably gone. */
const STALLED_MS = 60_000;
const IDLE_MS = 10 * 60_000;
const SWEEP_MS = 60_000;

interface OpenUpload {
  readonly id: string;
  readonly path: string;
  readonly file: FileHandle;
  readonly hash: Hash;
  readonly isBackup: boolean;
  offsetBytes: number;
  progressAtMs: number;
  isBusy: boolean;
  isGone: boolean;
}

/** Tracks the blob uploads in progress. Uploads do not survive a restart: their files are deleted at startup. */
export class Uploads {
  readonly #layout: Layout;
  readonly #clock: Clock;
  readonly #space: DiskSpace;
  readonly #uploads = new Map<string, OpenUpload>();
  readonly #stopSweeping: () => void;
  #opening = 0;

  constructor(layout: Layout, clock: Clock, space: DiskSpace) {
    this.#layout = layout;
    this.#clock = clock;
    this.#space = space;
    this.#stopSweeping = clock.every(SWEEP_MS, () => {
      // Files that cannot be deleted now are deleted at the next start.
      this.#sweep(IDLE_MS).catch(() => undefined);
    });
  }

  get count(): number {
    return this.#uploads.size;
  }

  /** The bytes that count toward the quota. */
  get usedBytes(): number {
    let bytes = 0;
    for (const { offsetBytes, isBackup } of this.#uploads.values()) if (!isBackup) bytes += offsetBytes;
    return bytes;
  }

  /** @throws ShoalError rate-limited, not-stored */
  async begin(isBackup: boolean): Promise<Upload> {
    if (this.#uploads.size + this.#opening >= UPLOADS_MAX) await this.#sweep(STALLED_MS);
    if (this.#uploads.size + this.#opening >= UPLOADS_MAX) {
      throw new ShoalError('rate-limited', msg('registry.too-many-uploads', { count: UPLOADS_MAX }));
    }
    const id = randomUUID();
    const path = this.#layout.upload(id);
    this.#opening++;
    try {
      const file = await writing(() => open(path, 'wx+', 0o600));
      const hash = createHash('sha256');
      const progressAtMs = this.#clock.nowMs();
      this.#uploads.set(id, {
        id,
        path,
        file,
        hash,
        isBackup,
        offsetBytes: 0,
        progressAtMs,
        isBusy: false,
        isGone: false,
      });
    } finally {
      this.#opening--;
    }
    return { id, offsetBytes: 0 };
  }

  /** Aborts stalled uploads to free their space. Returns whether there were any. */
  abortStalled(): Promise<boolean> {
    return this.#sweep(STALLED_MS);
  }

  get(id: string): Upload | undefined {
    const upload = this.#uploads.get(id);
    return upload && { id, offsetBytes: upload.offsetBytes };
  }

  /** If the body stream fails, the bytes received so far are kept. @throws ShoalError, or the stream's error */
  append(id: string, body: AsyncIterable<Uint8Array>, offsetBytes: number | undefined): Promise<Upload> {
    return this.#exclusively(id, async (upload) => {
      if (offsetBytes !== undefined && offsetBytes !== upload.offsetBytes) {
        throw new ShoalError(
          'conflict',
          msg('registry.upload-wrong-offset', { currentBytes: upload.offsetBytes, offsetBytes }),
        );
      }
      const waiting: Uint8Array[] = [];
      let waitingBytes = 0;
      const flush = async () => {
        const bytes = waiting.length === 1 ? waiting[0] : Buffer.concat(waiting);
        waiting.length = 0;
        waitingBytes = 0;
        if (bytes !== undefined && bytes.length > 0) await this.#write(upload, bytes);
      };
      try {
        for await (const chunk of body) {
          waiting.push(chunk);
          waitingBytes += chunk.length;
          if (waitingBytes >= CHUNK_BYTES) await flush();
        }
      } finally {
        await flush();
      }
      return { id, offsetBytes: upload.offsetBytes };
    });
  }

  /**
   * Verifies and syncs the data, then calls `store` to move the file. The upload is discarded on success and on failure.
   *
   * @throws ShoalError invalid-request if the data does not match the digest
   */
  finish<T>(id: string, digest: Digest, store: (file: UploadedFile) => Promise<T>): Promise<T> {
    return this.#exclusively(id, async (upload) => {
      // The client is waiting, so a slow disk must not make the upload count as stalled.
      upload.progressAtMs = Number.POSITIVE_INFINITY;
      try {
        return await store(await this.#check(upload, digest));
      } finally {
        await this.#discard(upload);
      }
    });
  }

  async cancel(id: string): Promise<void> {
    const upload = this.#uploads.get(id);
    if (upload !== undefined) await this.#discard(upload);
  }

  async close(): Promise<void> {
    this.#stopSweeping();
    await Promise.all([...this.#uploads.keys()].map((id) => this.cancel(id)));
  }

  async #write(upload: OpenUpload, bytes: Uint8Array): Promise<void> {
    if (upload.offsetBytes + bytes.length > limits.blobBytes) {
      throw new ShoalError('too-large', msg('registry.blob-too-large', { maxBytes: limits.blobBytes }));
    }
    upload.progressAtMs = this.#clock.nowMs();
    await this.#space.withReservation(bytes.length, upload.isBackup, async () => {
      if (upload.isGone) throw unknownUpload();
      // If a write fails halfway, the next write overwrites it.
      await writing(() => writeFully(upload.file, bytes, upload.offsetBytes));
      upload.hash.update(bytes);
      upload.offsetBytes += bytes.length;
      upload.progressAtMs = this.#clock.nowMs();
    });
  }

  async #check(upload: OpenUpload, digest: Digest): Promise<UploadedFile> {
    const { path, file, hash, offsetBytes: sizeBytes } = upload;
    const { algorithm, hex } = digestParts(digest);
    if (algorithm === 'sha256' && hash.digest('hex') !== hex) throw wrongDigest(digest);
    await writing(async () => {
      await file.truncate(sizeBytes);
      await file.sync();
    });
    const hashes = await writing(() => hashFile(file, sizeBytes, algorithm === 'sha256' ? undefined : algorithm));
    if (hashes === undefined || (hashes.whole ?? hex) !== hex) throw wrongDigest(digest);
    return { path, sizeBytes, pieces: hashes.pieces, isBackup: upload.isBackup };
  }

  async #exclusively<T>(id: string, action: (upload: OpenUpload) => Promise<T>): Promise<T> {
    const upload = this.#uploads.get(id);
    if (upload === undefined) throw unknownUpload();
    if (upload.isBusy) throw new ShoalError('conflict', msg('registry.upload-busy'));
    upload.isBusy = true;
    upload.progressAtMs = this.#clock.nowMs();
    try {
      return await action(upload);
    } finally {
      upload.isBusy = false;
      if (upload.isGone) await upload.file.close();
    }
  }

  async #discard(upload: OpenUpload): Promise<void> {
    if (upload.isGone) return;
    upload.isGone = true;
    this.#uploads.delete(upload.id);
    if (!upload.isBusy) await upload.file.close();
    await rm(upload.path, { force: true }).catch(() => undefined);
  }

  /** Aborts the uploads that made no progress for `stalledMs`. Returns whether there were any. */
  async #sweep(stalledMs: number): Promise<boolean> {
    const oldestMs = this.#clock.nowMs() - stalledMs;
    const stalled = [...this.#uploads.values()].filter(({ progressAtMs }) => progressAtMs <= oldestMs);
    for (const upload of stalled) await this.#discard(upload);
    return stalled.length > 0;
  }
}

const unknownUpload = () => new ShoalError('not-found', msg('registry.upload-not-found'));

const wrongDigest = (digest: Digest) =>
  new ShoalError('invalid-request', msg('registry.upload-digest-mismatch', { digest }));
