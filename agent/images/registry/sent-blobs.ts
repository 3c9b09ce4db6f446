import type { Digest } from '../../../protocol/digest.ts';
import type { Clock } from '../../lib/clock.ts';
import type { BlobStore } from '../blob-store/blob-store.ts';

/** An engine that refused what it was given asks again within seconds; the agent, which asks the engine again, within minutes. */
const AGAIN_MS = 10 * 60_000;
const REMEMBERED_MAX = 4_096;
/** Nobody waits longer for a check, for containerd would give up: a huge blob is sent meanwhile, and if it is damaged, asked for once more. */
const CHECK_MS = 20_000;

interface Sent {
  readonly atMs: number;
  /** One is enough for all who ask for it again. */
  check?: Promise<unknown>;
}

/**
 * Blobs that were sent whole lately. A disk can change bytes without an error, and only an engine that refuses them notices: what the
 * same client asks for again is compared with its digest first. A damaged one is dropped, and comes anew from where there is a sound one.
 */
export class SentBlobs {
  readonly #store: Pick<BlobStore, 'stat' | 'verify'>;
  readonly #clock: Clock;
  /** By client and blob, the oldest first. */
  readonly #sent = new Map<string, Sent>();

  constructor(store: Pick<BlobStore, 'stat' | 'verify'>, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
  }

  /** Before a blob is sent whole to a client, which its address stands for. */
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
      if (nowMs - atMs < AGAIN_MS && this.#sent.size < REMEMBERED_MAX) return;
      this.#sent.delete(key);
    }
  }

  async #check(digest: Digest, sent: Sent): Promise<void> {
    if (this.#store.stat(digest)?.isComplete !== true) return;
    // What keeps it from being read shows when it is sent.
    sent.check ??= this.#store.verify(digest, new AbortController().signal).catch(() => undefined);
    const { promise: late, resolve } = Promise.withResolvers<void>();
    const cancel = this.#clock.after(CHECK_MS, resolve);
    await Promise.race([sent.check, late]);
    cancel();
  }
}
