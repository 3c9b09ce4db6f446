import type { Clock } from '../../../foundation/lib/clock.ts';
import type { TokenBucket } from '../../../foundation/lib/token-bucket.ts';
import type { PeerConnection, ResponseHandler } from './peer-connection.ts';
import type { ResponseHead } from './response-head.ts';
import { pieceTimeoutMs } from './timeouts.ts';

/** After this long without data, try another peer. On a congested slow link, a healthy connection can pause for several seconds. */
const STALL_MS = 10_000;

export type DownloadResult =
  | { readonly ok: true }
  | {
      readonly ok: false;
      /** `no-response` means that the connection closed before the response started. */
      readonly reason: 'corrupt' | 'absent' | 'unreachable' | 'stalled' | 'cancelled' | 'no-response';
      /** Bytes that were received and discarded. */
      readonly wastedBytes: number;
    };

export interface DownloadOptions {
  readonly connection: PeerConnection;
  readonly path: string;
  /** The destination buffer. The response body must have exactly this length. */
  readonly bytes: Buffer;
  readonly download: TokenBucket;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** One request for one piece. It never reads more than the piece's size, and it always finishes within a time limit. */
export class PieceDownload implements ResponseHandler {
  readonly #options: DownloadOptions;
  readonly #end = Promise.withResolvers<DownloadResult>();
  readonly #startedAtMs: number;
  /** The limit on the whole download, so that a very slow peer also counts as stalled. */
  readonly #timeoutMs: number;
  readonly #stop: () => void;
  #progressAtMs: number;
  /** Bytes that are waiting for our own bandwidth limit. While there are any, a pause is not the peer's doing. */
  #held = 0;
  #isWhole = false;
  #hasResponse = false;
  /** Set when the peer returned a well-formed error response. */
  #refusal: 'absent' | 'stalled' | undefined;
  #received = 0;

  private constructor(options: DownloadOptions) {
    const { connection, path, bytes, clock, signal } = options;
    this.#options = options;
    this.#startedAtMs = clock.monotonicMs();
    this.#progressAtMs = this.#startedAtMs;
    this.#timeoutMs = pieceTimeoutMs(bytes.length);
    const onAbort = () => this.#fail('cancelled');
    const cancelWatch = clock.every(STALL_MS / 5, () => this.#watch());
    this.#stop = () => {
      cancelWatch();
      signal.removeEventListener('abort', onAbort);
    };
    signal.addEventListener('abort', onAbort, { once: true });
    connection.request(path, this);
  }

  /** Downloads the piece. Afterwards the connection can be reused if it is still open. */
  static async run(options: DownloadOptions): Promise<DownloadResult> {
    if (options.signal.aborted) return { ok: false, reason: 'cancelled', wastedBytes: 0 };
    return new PieceDownload(options).#end.promise;
  }

  onHead({ status, bodyBytes }: ResponseHead): void {
    this.#markProgress();
    this.#hasResponse = true;
    if (status !== 200) {
      this.#refusal = status === 503 ? 'stalled' : 'absent';
      if (bodyBytes !== 0) this.#fail(this.#refusal);
    } else if (bodyBytes !== this.#options.bytes.length) {
      this.#fail('corrupt');
    }
  }

  onBytes(chunk: Buffer): void {
    const { bytes, connection, download, signal } = this.#options;
    chunk.copy(bytes, this.#received);
    this.#received += chunk.length;
    this.#markProgress();
    const turn = download.take(chunk.length, signal);
    if (turn === undefined) return;
    connection.pause();
    this.#held += chunk.length;
    const resume = () => {
      this.#held -= chunk.length;
      this.#markProgress();
      if (this.#held > 0) return;
      connection.resume();
      if (this.#isWhole) this.#finish();
    };
    turn.then(resume, () => this.#fail('cancelled'));
  }

  onEnd(): void {
    this.#isWhole = true;
    if (this.#held === 0) this.#finish();
  }

  onClose(): void {
    this.#fail(this.#hasResponse ? 'unreachable' : 'no-response');
  }

  #finish(): void {
    this.#stop();
    this.#end.resolve(
      this.#refusal === undefined ? { ok: true } : { ok: false, reason: this.#refusal, wastedBytes: 0 },
    );
  }

  #markProgress(): void {
    this.#progressAtMs = this.#options.clock.monotonicMs();
  }

  #watch(): void {
    const nowMs = this.#options.clock.monotonicMs();
    const isSilent = this.#held === 0 && nowMs - this.#progressAtMs >= STALL_MS;
    if (isSilent || nowMs - this.#startedAtMs >= this.#timeoutMs) this.#fail('stalled');
  }

  #fail(reason: Extract<DownloadResult, { ok: false }>['reason']): void {
    this.#stop();
    this.#end.resolve({ ok: false, reason, wastedBytes: this.#received });
    this.#options.connection.end();
  }
}
