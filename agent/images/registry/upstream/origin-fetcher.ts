import { createHash } from 'node:crypto';
import type { Readable } from 'node:stream';
import { isOutageOf, ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { backoffMs } from '../../../foundation/lib/core/backoff.ts';
import { dropOldest } from '../../../foundation/lib/core/drop-oldest.ts';
import type { TokenBucket } from '../../../foundation/lib/token-bucket.ts';
import type { BlobStore } from '../../blobs/blob-store/blob-store.ts';
import type { FetchOrigin } from '../../blobs/blobs.ts';
import { pieceRange } from '../../blobs/core/pieces.ts';
import { cancelled, connectionFailure, invalidResponse, timedOut } from './failures.ts';
import { StallWatch } from './stall-watch.ts';
import type { UpstreamClient } from './upstream-client.ts';

/** The limit on consecutive retries. Each new piece resets the count, so an unreliable link can still deliver a large blob. */
const RETRIES_MAX = 5;
/** The time limit on consecutive retries. If the registry's host is off, every attempt waits for a full timeout. */
const RETRYING_MS = 30_000;
const RETRY_MS = 500;
const RETRY_MS_MAX = 10_000;
/** After all retries fail, skip retries to that registry for this long. Docker retries too, and would wait for ours each time. */
const DOWN_MS = 60_000;
const DOWN_MAX = 256;

export interface OriginFetcherOptions {
  readonly upstream: Pick<UpstreamClient, 'openBlob'>;
  readonly store: Pick<BlobStore, 'putPiece'>;
  /** The bandwidth limit shared by all downloads from upstream registries. */
  readonly origin: TokenBucket;
  readonly clock: Clock;
}

type OnPiece = (piece: number, sha256: string) => void;

/** Consecutive pieces that are fetched with one request. */
interface Run {
  next: number;
  readonly last: number;
}

/** Downloads pieces from upstream registries. Consecutive pieces share one request, which resumes after an interruption. */
export class OriginFetcher {
  readonly #options: OriginFetcherOptions;
  #originBytes = 0;
  /** The time of the last failure, by registry URL. */
  readonly #down = new Map<string, number>();

  constructor(options: OriginFetcherOptions) {
    this.#options = options;
  }

  get stats(): { readonly originBytes: number } {
    return { originBytes: this.#originBytes };
  }

  /** Implements `Blobs.fetchOrigin`. */
  async fetchOrigin(request: FetchOrigin, onPiece: OnPiece, signal: AbortSignal): Promise<void> {
    for (const run of runsOf(request.pieces)) await this.#fetchRun(request, run, onPiece, signal);
  }

  async #fetchRun(request: FetchOrigin, run: Run, onPiece: OnPiece, signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    const { url } = request.access;
    let failingSinceMs: number | undefined;
    for (let retries = 0; run.next <= run.last;) {
      const before = run.next;
      try {
        await this.#fetchOnce(request, run, onPiece, signal);
      } catch (error) {
        if (run.next > before) {
          retries = 0;
          failingSinceMs = undefined;
          this.#down.delete(url);
        }
        if (!isWorthRetrying(error)) throw error;
        failingSinceMs ??= clock.monotonicMs();
        const isOver = retries >= RETRIES_MAX || clock.monotonicMs() - failingSinceMs >= RETRYING_MS;
        if (isOver || this.#isDown(url)) {
          this.#failed(url);
          throw error;
        }
        await this.#pause(retries, request, signal);
        retries += 1;
      }
    }
    this.#down.delete(url);
  }

  #isDown(url: string): boolean {
    return this.#options.clock.monotonicMs() - (this.#down.get(url) ?? Number.NEGATIVE_INFINITY) < DOWN_MS;
  }

  #failed(url: string): void {
    dropOldest(this.#down, DOWN_MAX - 1);
    this.#down.set(url, this.#options.clock.monotonicMs());
  }

  async #fetchOnce(request: FetchOrigin, run: Run, onPiece: OnPiece, signal: AbortSignal): Promise<void> {
    const { access, repository, digest, sizeBytes } = request;
    const range = { start: pieceRange(sizeBytes, run.next).start, end: pieceRange(sizeBytes, run.last).end };
    // An empty blob cannot be requested by range, and there is nothing to download.
    if (range.start === range.end) return this.#put(request, run, Buffer.alloc(0), onPiece);
    const opened = await this.#options.upstream.openBlob(access, repository, { digest, sizeBytes, ...range }, signal);
    try {
      let skip = range.start - opened.startsAt;
      let piece = new PieceBuffer(sizeBytes, run.next);
      for await (const chunk of this.#chunks(opened.body, request, signal)) {
        let rest = chunk.subarray(Math.min(skip, chunk.length));
        skip -= chunk.length - rest.length;
        while (rest.length > 0 && run.next <= run.last) {
          rest = piece.fill(rest);
          if (!piece.isFull) break;
          await this.#put(request, run, piece.bytes, onPiece);
          if (run.next <= run.last) piece = new PieceBuffer(sizeBytes, run.next);
        }
        if (run.next > run.last) return;
      }
      throw invalidResponse(msg('registry.upstream-blob-truncated', { resource: resourceOf(request) }));
    } finally {
      // This keeps the connection if the whole response has arrived.
      opened.body.destroy();
    }
  }

  /** Yields the body's chunks within the bandwidth limit, and fails if the body stalls. */
  async *#chunks(body: Readable, request: FetchOrigin, signal: AbortSignal): AsyncGenerator<Buffer> {
    const { clock, origin } = this.#options;
    const resource = resourceOf(request);
    let stall: ShoalError | undefined;
    const watch = new StallWatch(clock, (timeoutMs) => {
      stall = timedOut(resource, timeoutMs);
      body.destroy();
    });
    // The caller closes the body, so that the connection can be reused after the last byte.
    const chunks: AsyncIterable<Buffer> = body.iterator({ destroyOnReturn: false });
    try {
      for await (const chunk of chunks) {
        watch.hold(chunk.length);
        this.#originBytes += chunk.length;
        await origin.take(chunk.length, signal);
        yield chunk;
        watch.release();
      }
      if (stall !== undefined) throw stall;
    } catch (error) {
      if (signal.aborted) throw cancelled(resource);
      throw stall ?? connectionFailure(error, resource);
    } finally {
      watch.stop();
    }
  }

  async #put({ digest }: FetchOrigin, run: Run, bytes: Buffer, onPiece: OnPiece): Promise<void> {
    const sha256 = createHash('sha256').update(bytes).digest('hex');
    const put = await this.#options.store.putPiece(digest, run.next, bytes, sha256);
    if (!put.ok) throw new Error('the blob store rejected a piece whose hash was just computed');
    onPiece(run.next, sha256);
    run.next += 1;
  }

  async #pause(retries: number, request: FetchOrigin, signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    const delayMs = backoffMs(retries + 1, RETRY_MS, RETRY_MS_MAX) * (0.5 + clock.random());
    const { promise, resolve } = Promise.withResolvers<void>();
    const onAbort = () => resolve();
    const cancel = clock.after(delayMs, resolve);
    signal.addEventListener('abort', onAbort, { once: true });
    if (!signal.aborted) await promise;
    signal.removeEventListener('abort', onAbort);
    cancel();
    if (signal.aborted) throw cancelled(resourceOf(request));
  }
}

/** Collects the data of one piece. */
class PieceBuffer {
  readonly bytes: Buffer;
  #filled = 0;

  constructor(sizeBytes: number, piece: number) {
    const { start, end } = pieceRange(sizeBytes, piece);
    this.bytes = Buffer.allocUnsafeSlow(end - start);
  }

  get isFull(): boolean {
    return this.#filled === this.bytes.length;
  }

  /** Copies as much of the chunk as fits, and returns the rest. */
  fill(chunk: Buffer): Buffer {
    const taken = chunk.copy(this.bytes, this.#filled);
    this.#filled += taken;
    return chunk.subarray(taken);
  }
}

/** Returns whether a retry might succeed. A host with an offline hint is expected to stay offline until a user acts. */
const isWorthRetrying = (error: unknown): boolean =>
  error instanceof ShoalError &&
  error.codedMessage.code !== 'registry.upstream-offline' &&
  isOutageOf('external', error);

function runsOf(pieces: readonly number[]): Run[] {
  const runs: { next: number; last: number }[] = [];
  for (const piece of pieces) {
    const run = runs.at(-1);
    if (run !== undefined && run.last + 1 === piece) run.last = piece;
    else runs.push({ next: piece, last: piece });
  }
  return runs;
}

const resourceOf = ({ access, repository, digest }: FetchOrigin): string =>
  `${URL.parse(access.url)?.host ?? 'registry'}/${repository}@${digest}`;
