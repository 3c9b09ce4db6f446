import { createHash } from 'node:crypto';
import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { appendBytes } from './blob-store/append-bytes.ts';
import type {
  BlobKind,
  BlobPieces,
  BlobStore,
  BlobStoreEvent,
  StoredBlob,
  StoreUsage,
} from './blob-store/blob-store.ts';
import { readWhole } from './blob-store/read-whole.ts';
import type {
  Blobs,
  FetchedPiece,
  FetchOrigin,
  FetchPiece,
  TransferCaps,
  TransferStats,
  UpstreamAccess,
} from './blobs.ts';
import { pieceRange } from './core/pieces.ts';
import type { FakePieceNetwork, PieceEndpoint } from './pieces/piece-network-fake.ts';

/** The part of a simulated upstream registry that serves blobs. */
interface FakeUpstream {
  openBlob(access: UpstreamAccess, repository: string, digest: Digest, signal: AbortSignal): Promise<Uint8Array>;
  send(access: UpstreamAccess, bytes: number, cap: number | undefined, signal: AbortSignal): Promise<void>;
}

export interface FakeBlobsOptions {
  readonly hostId: HostId;
  /** Survives an agent restart, like a disk. */
  readonly store: BlobStore;
  readonly network: FakePieceNetwork;
  readonly upstream: FakeUpstream;
}

const NO_CAPS: TransferCaps = { uploadBytesPerS: undefined, downloadBytesPerS: undefined, originBytesPerS: undefined };

/**
 * An in-memory `Blobs` for simulations of whole agents. Pieces travel through a `FakePieceNetwork`, upstream registries
 * are a `FakeUpstream`, and all delays use the given clock.
 */
export class FakeBlobs implements Blobs {
  readonly piecePort = 7_422;
  readonly upstream: FakeUpstream;
  readonly #store: BlobStore;
  readonly #network: FakePieceNetwork;
  readonly #end: PieceEndpoint;
  readonly #handlers = new Set<(event: BlobStoreEvent) => void>();
  readonly #stopped = new AbortController();
  readonly #stopStore: () => void;
  readonly #got = { downloadedBytes: 0, originBytes: 0, wastedBytes: 0 };

  /** Replaces any earlier instance for the same host, which simulates a restart. */
  constructor({ hostId, store, network, upstream }: FakeBlobsOptions) {
    this.upstream = upstream;
    this.#store = store;
    this.#network = network;
    this.#end = {
      hostId,
      store,
      members: new Set(),
      caps: NO_CAPS,
      uploadedBytes: 0,
      uploadsOpen: 0,
      upFreeMs: 0,
      downFreeMs: 0,
    };
    this.#stopStore = store.onEvent((event) => {
      for (const handler of this.#handlers) handler(event);
    });
    network.attach(this.#end);
  }

  /** Simulates a killed process: transfers abort and peers can no longer connect. */
  stop(): void {
    this.#network.detach(this.#end);
    this.#stopStore();
    this.#handlers.clear();
    this.#stopped.abort();
  }

  async list(): Promise<readonly StoredBlob[]> {
    return this.#store.list();
  }

  usage(): Promise<StoreUsage> {
    return this.#store.usage();
  }

  async stats(): Promise<TransferStats> {
    const { uploadedBytes, uploadsOpen } = this.#end;
    return { ...this.#got, uploadedBytes, uploadsOpen };
  }

  onEvent(handler: (event: BlobStoreEvent) => void): () => void {
    this.#handlers.add(handler);
    return () => this.#handlers.delete(handler);
  }

  open(digest: Digest, sizeBytes: number, kind?: BlobKind): Promise<BlobPieces> {
    return this.#store.open(digest, sizeBytes, kind);
  }

  complete(digest: Digest, mismatchError?: Error): Promise<{ readonly ok: boolean }> {
    return this.#store.complete(digest, mismatchError);
  }

  async fail(digest: Digest, error: Error): Promise<void> {
    this.#store.fail(digest, error);
  }

  readAll(digest: Digest, maxBytes: number): Promise<Uint8Array> {
    return readWhole(this.#store, digest, maxBytes);
  }

  write(bytes: Uint8Array, like?: Digest): Promise<Digest> {
    return this.#store.write(bytes, like);
  }

  readPiece(digest: Digest, piece: number) {
    return this.#store.readPiece(digest, piece);
  }

  putPiece(digest: Digest, piece: number, bytes: Uint8Array, sha256: string) {
    return this.#store.putPiece(digest, piece, bytes, sha256);
  }

  beginUpload(kind?: BlobKind) {
    return this.#store.beginUpload(kind);
  }

  append(id: string, bytes: Uint8Array) {
    return appendBytes(this.#store, id, bytes);
  }

  finishUpload(id: string, digest: Digest) {
    return this.#store.finishUpload(id, digest);
  }

  cancelUpload(id: string) {
    return this.#store.cancelUpload(id);
  }

  pin(digests: readonly Digest[], isPinned: boolean): Promise<void> {
    return this.#store.pin(digests, isPinned);
  }

  async touch(digests: readonly Digest[]): Promise<void> {
    this.#store.touch(digests);
  }

  remove(digests: readonly Digest[]): Promise<void> {
    return this.#store.remove(digests);
  }

  verify(digest: Digest, signal: AbortSignal): Promise<'intact' | 'damaged' | 'absent'> {
    return this.#store.verify(digest, signal);
  }

  async fetchPiece({ digest, piece, sha256, from }: FetchPiece, signal: AbortSignal): Promise<FetchedPiece> {
    const ended = AbortSignal.any([signal, this.#stopped.signal]);
    const transferred = await this.#network.transfer(digest, piece, from.hostId, this.#end, ended);
    if (!transferred.ok) return transferred;
    const bytes = transferred.bytes.length;
    this.#got.downloadedBytes += bytes;
    try {
      const put = await this.#store.putPiece(digest, piece, transferred.bytes, sha256);
      if (put.ok) return { ok: true, bytes };
      this.#got.wastedBytes += bytes;
      return { ok: false, reason: 'corrupt' };
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      this.#got.wastedBytes += bytes;
      return { ok: false, reason: 'not-stored' };
    }
  }

  /** Makes one request per run of consecutive pieces. Unlike the real implementation, it does not retry. */
  async fetchOrigin(
    { digest, sizeBytes, access, repository, pieces }: FetchOrigin,
    onPiece: (piece: number, sha256: string) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const ended = AbortSignal.any([signal, this.#stopped.signal]);
    let whole: Uint8Array | undefined;
    for (const [at, piece] of pieces.entries()) {
      if (whole === undefined || pieces[at - 1] !== piece - 1)
        whole = await this.upstream.openBlob(access, repository, digest, ended);
      if (whole.length !== sizeBytes)
        throw new ShoalError(
          'upstream-unavailable',
          msg('registry.upstream-blob-size', { resource: `${access.url}/${repository}@${digest}` }),
        );
      const { start, end } = pieceRange(sizeBytes, piece);
      await this.upstream.send(access, end - start, this.#end.caps.originBytesPerS, ended);
      const bytes = whole.slice(start, end);
      const sha256 = createHash('sha256').update(bytes).digest('hex');
      this.#got.originBytes += bytes.length;
      await this.#store.putPiece(digest, piece, bytes, sha256);
      onPiece(piece, sha256);
    }
  }

  async setMembers(members: readonly HostId[]): Promise<void> {
    this.#end.members = new Set(members);
  }

  async setCaps(caps: TransferCaps): Promise<void> {
    this.#end.caps = caps;
  }
}
