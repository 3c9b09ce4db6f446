import { createHash } from 'node:crypto';
import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { BlobClaim } from '../../../protocol/schemas/images/image.ts';
import type { Catalog } from '../../foundation/catalog/catalog.ts';
import { ifReadable, mapReadable } from '../../foundation/catalog/core/reading.ts';
import type { Steward } from '../../foundation/catalog/steward.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Log } from '../../foundation/lib/log.ts';
import type { ReplicaRules } from './blob-references.ts';
import type { BlobKind } from './blob-store/blob-store.ts';
import type { Blobs } from './blobs.ts';
import { pieceBytesOf, pieceCountOf } from './core/pieces.ts';
import { hiddenBlobRecords, hideBlob } from './records.ts';
import type { Replication, SizedBlob } from './replication/replication.ts';
import type { Swarm } from './swarm/swarm.ts';

/** Shorter than the duration of a lease. */
const LEASE_RENEWAL_MS = 30_000;
/** A download that makes no progress for this long fails. */
const STALLED_MS = 60_000;

/** The bytes from `start` up to, but not including, `end`. */
export interface ByteRange {
  readonly start: number;
  readonly end: number;
}

export interface PrivateBlobsDeps {
  readonly blobs: Blobs;
  readonly catalog: Pick<Catalog, 'get'>;
  readonly steward: Pick<Steward, 'change'>;
  readonly replication: Replication;
  readonly swarm: Pick<Swarm, 'download' | 'progressOf'>;
  /** Returns the implementations of `keptBlobs`. */
  readonly lookups: () => readonly (() => ReadonlyMap<Digest, number>)[];
  readonly replicaRules?: () => ReplicaRules;
  readonly clock: Clock;
  readonly log: Log;
}

const NONE: ReadonlyMap<Digest, number> = new Map();

/** Stores the blobs of a later module. They are replicated like pushed layers, but the registry treats them as absent. */
export class PrivateBlobs {
  readonly #deps: PrivateBlobsDeps;
  #parts: ReadonlyMap<Digest, number>[] = [];
  #kept = new Map<Digest, number>();

  constructor(deps: PrivateBlobsDeps) {
    this.#deps = deps;
  }

  /** Returns the blobs to keep, with their sizes. It is the same map until they change. Call `requireAll` before you delete others. */
  kept(): ReadonlyMap<Digest, number> {
    const parts = this.#deps.lookups().map((lookup) => ifReadable(lookup, NONE));
    if (parts.some((part, index) => part !== this.#parts[index]))
      this.#kept = new Map(parts.flatMap((part) => [...part]));
    this.#parts = parts;
    return this.#kept;
  }

  /** @throws UnreadableRecordError if `kept` may lack some blobs */
  requireAll(): void {
    for (const lookup of this.#deps.lookups()) lookup();
    this.#deps.replicaRules?.().requireAll();
  }

  /** Writes a blob to this host's disk, and protects it from garbage collection until the result is disposed. A claimed blob is backup data. */
  write(chunks: AsyncIterable<Uint8Array>, claim?: () => BlobClaim): Promise<SizedBlob & Disposable> {
    return this.#write(chunks, { isBackup: claim !== undefined }, (digest) => this.#hide(digest, false, claim?.()));
  }

  /** Like `write`, but needs no record. Use it only for encrypted backup data, whose digest no client of the registry can know. */
  writeEncrypted(chunks: AsyncIterable<Uint8Array>): Promise<SizedBlob & Disposable> {
    return this.#write(chunks, { isBackup: true }, async () => {});
  }

  async #write(chunks: AsyncIterable<Uint8Array>, kind: BlobKind, hide: (digest: Digest) => Promise<void>) {
    const { blobs, replication, clock, log } = this.#deps;
    const { id } = await blobs.beginUpload(kind);
    try {
      const hash = createHash('sha256');
      // The next chunk is produced while the store's thread writes this one.
      let appended: Promise<unknown> = Promise.resolve();
      for await (const chunk of chunks) {
        hash.update(chunk);
        await appended;
        appended = blobs.append(id, chunk);
        appended.catch(() => undefined);
      }
      await appended;
      const digest = `sha256:${hash.digest('hex')}` as Digest;
      await hide(digest);
      const { sizeBytes } = await blobs.finishUpload(id, digest);
      const lease = () =>
        void replication.find([digest], true).catch((error: unknown) => log.warn({ error }, 'could not lease a blob'));
      replication.leaseBriefly(digest);
      lease();
      return { digest, sizeBytes, [Symbol.dispose]: clock.every(LEASE_RENEWAL_MS, lease) };
    } finally {
      await blobs.cancelUpload(id);
    }
  }

  /** Resolves once a second host has the blob, unless no other host is alive. If that fails, the blob is deleted. */
  async replicate({ digest, sizeBytes }: SizedBlob, signal: AbortSignal, full?: readonly HostId[]): Promise<void> {
    const aborted = Promise.withResolvers<never>();
    const onAbort = () => aborted.reject(signal.reason);
    signal.addEventListener('abort', onAbort);
    try {
      signal.throwIfAborted();
      await Promise.race([this.#deps.replication.replicate({ digest, sizeBytes }, full), aborted.promise]);
    } catch (error) {
      // If this write fails too, garbage collection frees the blob.
      await this.#hide(digest, true).catch(() => undefined);
      throw error;
    } finally {
      signal.removeEventListener('abort', onAbort);
    }
  }

  /** Ensures that this host has an intact copy, and returns its content. @throws ShoalError not-found if no host provides one */
  async open(blob: SizedBlob, signal: AbortSignal): Promise<AsyncIterable<Uint8Array>> {
    const { blobs } = this.#deps;
    const isHere = (await blobs.list()).some(({ digest, isComplete }) => digest === blob.digest && isComplete);
    if (!isHere || (await blobs.verify(blob.digest, signal)) !== 'intact') await this.#download(blob, signal);
    return this.read(blob, signal);
  }

  /** Reads a blob that this host has, or a part of it. @throws ShoalError not-found */
  async *read(blob: SizedBlob, signal: AbortSignal, range?: ByteRange): AsyncGenerator<Uint8Array> {
    const { start = 0, end = blob.sizeBytes } = range ?? {};
    const pieceBytes = pieceBytesOf(blob.sizeBytes);
    const pieceCount = Math.min(pieceCountOf(blob.sizeBytes), Math.max(1, Math.ceil(end / pieceBytes)));
    for (let piece = Math.floor(start / pieceBytes); piece < pieceCount; piece++) {
      signal.throwIfAborted();
      const bytes = await this.#deps.blobs.readPiece(blob.digest, piece);
      if (bytes === undefined) throw notFound(blob);
      yield bytes.subarray(Math.max(0, start - piece * pieceBytes), end - piece * pieceBytes);
    }
  }

  /** Frees this host's copies of deleted blobs, without waiting for garbage collection. */
  catalogChanged(keys: readonly string[]): void {
    const { catalog, blobs, log } = this.#deps;
    const records = mapReadable(keys.filter(hiddenBlobRecords.owns), (key) => catalog.get(key)?.value ?? []);
    const deleted = records.filter(({ isDeleted }) => isDeleted).map(({ digest }) => digest);
    if (deleted.length > 0)
      blobs.remove(deleted).catch((error: unknown) => log.warn({ error }, 'could not delete blobs'));
  }

  #hide(digest: Digest, isDeleted: boolean, claim?: BlobClaim): Promise<void> {
    return this.#deps.steward.change(hiddenBlobRecords.prefix(), () => [hideBlob(digest, isDeleted, claim)]);
  }

  async #download(blob: SizedBlob, signal: AbortSignal): Promise<void> {
    const { swarm, clock } = this.#deps;
    const stalled = new AbortController();
    let last = { bytes: 0, atMs: clock.monotonicMs() };
    const stop = clock.every(STALLED_MS / 10, () => {
      const bytes = swarm.progressOf(blob.digest)?.doneBytes ?? 0;
      if (bytes > last.bytes) last = { bytes, atMs: clock.monotonicMs() };
      // Verifying a complete blob may take longer.
      if (bytes < blob.sizeBytes && clock.monotonicMs() - last.atMs >= STALLED_MS) stalled.abort(notFound(blob));
    });
    try {
      await swarm.download(blob, AbortSignal.any([signal, stalled.signal])).done;
    } finally {
      stop();
    }
  }
}

const notFound = ({ digest }: SizedBlob) => new ShoalError('not-found', msg('images.blob-not-found', { digest }));
