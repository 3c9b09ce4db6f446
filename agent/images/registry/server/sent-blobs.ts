import type { Digest } from '../../../../protocol/digest.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { BlobStore } from '../../blobs/blob-store/blob-store.ts';

/** Docker retries a rejected blob within seconds, and the agent retries a failed pull within minutes. */
const RETRY_WINDOW_MS = 10 * 60_000;
const REMEMBERED_MAX = 4_096;
/**
 * The longest wait for a verification, because containerd would time out. After that the blob is sent anyway. If it is
 * damaged, the client requests it once more.
 */
const CHECK_MS = 20_000;

interface Sent {
  readonly atMs: number;
  /** One verification is shared by all repeated requests. */
  check?: Promise<unknown>;
}

/**
 * Detects silent disk corruption. If a client requests a whole blob that it recently received, it probably rejected the
 * data, so the blob is verified before it is sent again. A damaged blob is removed and downloaded again from another source.
 */
export class SentBlobs {
  readonly #store: Pick<BlobStore, 'stat' | 'verify'>;
  readonly #clock: Clock;
  /** Keyed by client and digest, oldest first. */
  readonly #sent = new Map<string, Sent>();

  constructor(store: Pick<BlobStore, 'stat' | 'verify'>, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
  }

  /** Call this before sending a whole blob. @param client the client's IP address */
  async sending(digest: Digest, client: string): Promise<void> {
    const key = `${client} ${digest}`;
    const nowMs = this.#clock.monotonicMs();
    this.#forgetOld(nowMs);
    const sent = this.#sent.get(key);
    if (sent === undefined) this.#sent.set(key, { atMs: nowMs });
    else await this.#check(digest, sent);
  }

  #forgetOld(nowMs: number): void {
    for (const [key, { atMs }] of this.#sent) {
      if (nowMs - atMs < RETRY_WINDOW_MS && this.#sent.size < REMEMBERED_MAX) return;
      this.#sent.delete(key);
    }
  }

  async #check(digest: Digest, sent: Sent): Promise<void> {
    if (this.#store.stat(digest)?.isComplete !== true) return;
    // Ignore read errors here. They are reported when the blob is sent.
    sent.check ??= this.#store.verify(digest, new AbortController().signal).catch(() => undefined);
    const { promise: late, resolve } = Promise.withResolvers<void>();
    const cancel = this.#clock.after(CHECK_MS, resolve);
    await Promise.race([sent.check, late]);
    cancel();
  }
}
