import type { HostId } from '../../../../protocol/ids.ts';
import type { Clock } from '../../lib/clock.ts';
import { backoffMs } from '../../lib/core/backoff.ts';

/** After n consecutive failures, the backoff is uniformly distributed in [0, min(cap, base * 2^n)]. */
const BACKOFF_BASE_MS = 100;
const BACKOFF_CAP_MS = 5_000;
/** Behind NAT, only this host can restore a connection. It must do so before a member that has restarted suspects it. */
const NAT_BACKOFF_CAP_MS = 1_000;
/** The member with the higher id waits about this long before it dials, so that both do not reconnect at once. */
const YIELD_MS = 100;

export interface ReconnectorDeps {
  readonly self: HostId;
  readonly clock: Clock;
  isConnected(peer: HostId): boolean;
  /** Checks whether the peer cannot dial this host. */
  isOneWay?(peer: HostId): boolean;
  /** Dials the peer. Rejects if none of its addresses responds. */
  connect(peer: HostId): Promise<unknown>;
}

interface DialState {
  failures: number;
  isDialling: boolean;
  cancel: (() => void) | undefined;
}

/** Returns the delay before the next dial after `failures` consecutive failures (exponential backoff, full jitter). */
export function redialDelayMs(failures: number, random: number, capMs = BACKOFF_CAP_MS): number {
  return random * backoffMs(failures + 1, BACKOFF_BASE_MS, capMs);
}

/** Keeps connections to a set of peers open, and redials them indefinitely with backoff. */
export class Reconnector {
  readonly #deps: ReconnectorDeps;
  readonly #dialStates = new Map<HostId, DialState>();

  constructor(deps: ReconnectorDeps) {
    this.#deps = deps;
  }

  isKept(peer: HostId): boolean {
    return this.#dialStates.has(peer);
  }

  /** Replaces the set of peers to stay connected to. */
  keep(peers: readonly HostId[]): void {
    const wanted = new Set(peers);
    for (const [peer, dialState] of this.#dialStates) {
      if (wanted.has(peer)) continue;
      dialState.cancel?.();
      this.#dialStates.delete(peer);
    }
    for (const peer of wanted) {
      if (peer === this.#deps.self || this.#dialStates.has(peer)) continue;
      this.#dialStates.set(peer, { failures: 0, isDialling: false, cancel: undefined });
      this.#schedule(peer);
    }
  }

  /** Cancels the pending dial, because a connection to this peer has opened in either direction. */
  connected(peer: HostId): void {
    const dialState = this.#dialStates.get(peer);
    dialState?.cancel?.();
    if (dialState !== undefined) dialState.cancel = undefined;
  }

  /** Resets the backoff, because a frame has arrived from the peer. */
  proven(peer: HostId): void {
    const dialState = this.#dialStates.get(peer);
    if (dialState !== undefined) dialState.failures = 0;
  }

  /**
   * Schedules a redial after the last connection has closed. A connection that never delivered a frame counts as a
   * failed dial, because the peer may be rejecting this host.
   */
  disconnected(peer: HostId, wasProven: boolean): void {
    const dialState = this.#dialStates.get(peer);
    if (dialState === undefined || dialState.isDialling) return;
    dialState.failures = wasProven ? 0 : dialState.failures + 1;
    this.#schedule(peer);
  }

  #schedule(peer: HostId): void {
    const dialState = this.#dialStates.get(peer);
    if (dialState === undefined) return;
    const { clock, self } = this.#deps;
    const first = self < peer ? 0 : YIELD_MS * (0.5 + clock.random());
    const capMs = this.#deps.isOneWay?.(peer) ? NAT_BACKOFF_CAP_MS : BACKOFF_CAP_MS;
    const delay = dialState.failures === 0 ? first : redialDelayMs(dialState.failures, clock.random(), capMs);
    dialState.cancel?.();
    dialState.cancel = clock.after(delay, () => void this.#dial(peer, dialState));
  }

  async #dial(peer: HostId, dialState: DialState): Promise<void> {
    dialState.cancel = undefined;
    if (dialState.isDialling || this.#deps.isConnected(peer)) return;
    dialState.isDialling = true;
    const isConnected = await this.#deps.connect(peer).then(
      () => this.#deps.isConnected(peer),
      () => false,
    );
    dialState.isDialling = false;
    if (isConnected || this.#dialStates.get(peer) !== dialState) return;
    dialState.failures++;
    this.#schedule(peer);
  }
}
