import { limits } from '../../../protocol/limits.ts';
import type { Clock } from '../lib/clock.ts';
import { Emitter } from '../lib/emitter.ts';
import { agreedTimeMs, type ClockReading, isSkewed } from './core/records/clock-skew.ts';
import type { HlcClock } from './core/records/hlc.ts';

/**
 * The time by which catalog records are stamped, accepted and expired. It follows the wall clock, but makes a large step only together with
 * other members, which would otherwise reject this member's writes, or have their own rejected.
 */
export class CatalogClock {
  /** Notifies when it stops following the wall clock. */
  readonly diverged = new Emitter<[]>();
  readonly #clock: Clock;
  readonly #logical: HlcClock;
  /** How far it is ahead of the monotonic clock. */
  #offsetMs: number;
  #isFollowing = true;

  constructor(clock: Clock, logical: HlcClock) {
    this.#clock = clock;
    this.#logical = logical;
    this.#offsetMs = clock.nowMs() - clock.monotonicMs();
  }

  nowMs(): number {
    const wallMs = this.#clock.nowMs();
    const monotonicMs = this.#clock.monotonicMs();
    const wasFollowing = this.#isFollowing;
    this.#isFollowing = !isSkewed(wallMs, monotonicMs + this.#offsetMs);
    if (this.#isFollowing) this.#offsetMs = wallMs - monotonicMs;
    else if (wasFollowing) this.diverged.emit();
    return this.#isFollowing ? wallMs : Math.round(monotonicMs + this.#offsetMs);
  }

  read(): ClockReading {
    const catalogMs = this.nowMs();
    const { ms, latestWallMs = 0 } = this.#logical;
    return { wallMs: this.#clock.nowMs(), catalogMs, latestMs: Math.max(catalogMs, ms, latestWallMs) };
  }

  /** Moves to the time of the majority of this member and its peers. */
  agreeWith(peers: readonly ClockReading[]): void {
    const own = this.read();
    const nowMs = agreedTimeMs([own, ...peers]);
    this.#offsetMs = nowMs - this.#clock.monotonicMs();
    this.#logical.latestWallMs = Math.max(this.#logical.latestWallMs ?? 0, own.catalogMs);
    const latestMs = Math.max(nowMs, ...peers.map((peer) => peer.latestMs));
    // This member has written with a wrong clock before it could ask. No peer would accept a timestamp that follows those.
    if (peers.length > 0 && own.latestMs > latestMs + limits.clockAheadMs)
      Object.assign(this.#logical, { ms: Math.min(this.#logical.ms, Math.ceil(latestMs)), latestWallMs: 0 });
  }
}
