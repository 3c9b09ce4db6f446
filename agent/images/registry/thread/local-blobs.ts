import type { Digest } from '../../../../protocol/digest.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { TokenBucket } from '../../../foundation/lib/token-bucket.ts';
import { appendBytes } from '../../blobs/blob-store/append-bytes.ts';
import type { BlobKind, BlobStore, BlobStoreEvent } from '../../blobs/blob-store/blob-store.ts';
import { readWhole } from '../../blobs/blob-store/read-whole.ts';
import type { FetchOrigin, FetchPiece, TransferCaps, TransferStats } from '../../blobs/blobs.ts';
import type { PieceClient } from '../../blobs/pieces/piece-client.ts';
import type { PieceServer } from '../../blobs/pieces/piece-server.ts';
import type { OriginFetcher } from '../upstream/origin-fetcher.ts';
import type { BlobCalls } from './blob-calls.ts';

export interface LocalBlobsDeps {
  readonly store: BlobStore;
  readonly server: Pick<PieceServer, 'stats' | 'setMembers'>;
  readonly client: Pick<PieceClient, 'stats' | 'setMembers' | 'fetchPiece'>;
  readonly origin: Pick<OriginFetcher, 'stats' | 'fetchOrigin'>;
  readonly caps: { readonly upload: TokenBucket; readonly download: TokenBucket; readonly origin: TokenBucket };
}

/** Implements `Blobs` inside the image thread, using the store, the piece server and client, and the upstream fetcher. */
export class LocalBlobs implements BlobCalls {
  readonly #deps: LocalBlobsDeps;

  constructor(deps: LocalBlobsDeps) {
    this.#deps = deps;
  }

  list = async () => this.#deps.store.list();
  usage = () => this.#deps.store.usage();
  open = (...blob: Parameters<BlobStore['open']>) => this.#deps.store.open(...blob);
  complete = (digest: Digest, mismatchError?: Error) => this.#deps.store.complete(digest, mismatchError);
  fail = async (digest: Digest, error: Error) => this.#deps.store.fail(digest, error);
  readAll = (digest: Digest, maxBytes: number) => readWhole(this.#deps.store, digest, maxBytes);
  write = (bytes: Uint8Array, like?: Digest) => this.#deps.store.write(bytes, like);
  readPiece = (digest: Digest, piece: number) => this.#deps.store.readPiece(digest, piece);
  putPiece = (...piece: Parameters<BlobStore['putPiece']>) => this.#deps.store.putPiece(...piece);
  beginUpload = (kind?: BlobKind) => this.#deps.store.beginUpload(kind);
  append = (id: string, bytes: Uint8Array) => appendBytes(this.#deps.store, id, bytes);
  finishUpload = (id: string, digest: Digest) => this.#deps.store.finishUpload(id, digest);
  cancelUpload = (id: string) => this.#deps.store.cancelUpload(id);
  pin = (digests: readonly Digest[], isPinned: boolean) => this.#deps.store.pin(digests, isPinned);
  touch = async (digests: readonly Digest[]) => this.#deps.store.touch(digests);
  remove = (digests: readonly Digest[]) => this.#deps.store.remove(digests);
  verify = (digest: Digest, signal: AbortSignal) => this.#deps.store.verify(digest, signal);
  fetchPiece = (request: FetchPiece, signal: AbortSignal) => this.#deps.client.fetchPiece(request, signal);
  fetchOrigin = (request: FetchOrigin, onPiece: (piece: number, sha256: string) => void, signal: AbortSignal) =>
    this.#deps.origin.fetchOrigin(request, onPiece, signal);

  async stats(): Promise<TransferStats> {
    const { server, client, origin } = this.#deps;
    return { ...server.stats, ...client.stats, ...origin.stats };
  }

  async setMembers(members: readonly HostId[]): Promise<void> {
    this.#deps.server.setMembers(members);
    this.#deps.client.setMembers(members);
  }

  async setCaps({ uploadBytesPerS, downloadBytesPerS, originBytesPerS }: TransferCaps): Promise<void> {
    const { upload, download, origin } = this.#deps.caps;
    upload.setRate(uploadBytesPerS);
    download.setRate(downloadBytesPerS);
    origin.setRate(originBytesPerS);
  }

  watch(onEvent: (event: BlobStoreEvent) => void, signal: AbortSignal): Promise<void> {
    const stop = this.#deps.store.onEvent(onEvent);
    return new Promise((resolve) => {
      const end = () => {
        stop();
        resolve();
      };
      if (signal.aborted) end();
      else signal.addEventListener('abort', end, { once: true });
    });
  }
}
