import type { HostId } from '../../../protocol/ids.ts';
import type { Clock } from '../../lib/clock.ts';

/** After n consecutive failures, the backoff is uniformly distributed in [0, min(cap, base * 2^n)]. */
const BACKOFF_BASE_MS = 100;
const BACKOFF_CAP_MS = 5_000;
/** The member with the higher id waits about this long before it dials, so that both do not reconnect at once. */
const YIELD_MS = 100;

export interface KeeperSurroundings {
  readonly self: HostId;
  readonly clock: Clock;
  isConnected(peer: HostId): boolean;
  /** Dials the peer. Rejects if none of its addresses responds. */
  connect(peer: HostId): Promise<unknown>;
}

interface Pursuit {
  failures: number;
  isDialling: boolean;
  cancel: (() => void) | undefined;
}

/** Returns the delay before the next dial after `failures` consecutive failures (exponential backoff, full jitter). */
export function backoffMs(failures: number, random: number): number {
  return random * Math.min(BACKOFF_CAP_MS, BACKOFF_BASE_MS * 2 ** Math.min(failures, 16));
}

/** Keeps connections to a set of peers open, and redials them indefinitely with backoff. */
export class Keeper {
  readonly #around: KeeperSurroundings;
  readonly #pursuits = new Map<HostId, Pursuit>();

  constructor(around: KeeperSurroundings) {
    this.#around = around;
  }

  isKept(peer: HostId): boolean {
    return this.#pursuits.has(peer);
  }

  /** Replaces the set of peers to stay connected to. */
  keep(peers: readonly HostId[]): void {
    const wanted = new Set(peers);
    for (const [peer, pursuit] of this.#pursuits) {
      if (wanted.has(peer)) continue;
      pursuit.cancel?.();
      this.#pursuits.delete(peer);
    }
    for (const peer of wanted) {
      if (peer === this.#around.self || this.#pursuits.has(peer)) continue;
      this.#pursuits.set(peer, { failures: 0, isDialling: false, cancel: undefined });
      this.#schedule(peer);
    }
  }

  /** Cancels the pending dial, because a connection to this peer has opened in either direction. */
  connected(peer: HostId): void {
    const pursuit = this.#pursuits.get(peer);
    pursuit?.cancel?.();
    if (pursuit !== undefined) pursuit.cancel = undefined;
  }

  /** Resets the backoff, because a frame has arrived from the peer. */
  proven(peer: HostId): void {
    const pursuit = this.#pursuits.get(peer);
    if (pursuit !== undefined) pursuit.failures = 0;
  }

  /**
   * Schedules a redial after the last connection has closed. A connection that never delivered a frame counts as a
   * failed dial, because the peer may be rejecting this host.
   */
  disconnected(peer: HostId, wasProven: boolean): void {
    const pursuit = this.#pursuits.get(peer);
    if (pursuit === undefined || pursuit.isDialling) return;
    pursuit.failures = wasProven ? 0 : pursuit.failures + 1;
    this.#schedule(peer);
  }

  #schedule(peer: HostId): void {
    const pursuit = this.#pursuits.get(peer);
    if (pursuit === undefined) return;
    const { clock, self } = this.#around;
    const first = self < peer ? 0 : YIELD_MS * (0.5 + clock.random());
    const delay = pursuit.failures === 0 ? first : backoffMs(pursuit.failures, clock.random());
    pursuit.cancel?.();
    pursuit.cancel = clock.after(delay, () => void this.#dial(peer, pursuit));
  }

  async #dial(peer: HostId, pursuit: Pursuit): Promise<void> {
    pursuit.cancel = undefined;
    if (pursuit.isDialling || this.#around.isConnected(peer)) return;
    pursuit.isDialling = true;
    const isConnected = await this.#around.connect(peer).then(
      () => this.#around.isConnected(peer),
      () => false,
    );
    pursuit.isDialling = false;
    if (isConnected || this.#pursuits.get(peer) !== pursuit) return;
    pursuit.failures++;
    this.#schedule(peer);
  }
}
