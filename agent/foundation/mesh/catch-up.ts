import type { HostId } from '../../../protocol/ids.ts';
import type { Liveness } from '../../../protocol/schemas/foundation/host.ts';
import type { Clock } from '../lib/clock.ts';

/** This long after contact begins, the catalog counts as caught up even if no summary has matched. */
const CATCH_UP_MS = 10_000;
/** Summaries that arrive this soon after contact begins are ignored, because they may have been queued long ago. */
const FRESH_MS = 500;
/** If no link comes up for this long after startup, the member stops waiting to catch up. */
const ALONE_MS = 5_000;
/** A process that has not run for this long may have been declared dead. */
const FROZEN_MS = 5_000;

/** A time during which this member may have missed writes. All times are on the monotonic clock. */
interface Gap {
  /** When contact began again. Undefined after startup, until the first link is up. */
  contactMs: number | undefined;
  /** The members whose summary ends it. Default: all. */
  readonly peers?: ReadonlySet<HostId>;
}

/**
 * Tracks whether this member's catalog is recent enough to act on. It is not after startup, after a freeze, and when the other side
 * of a partition comes back. A member that stays cut off goes on with what it knows.
 */
export class CatchUp {
  readonly #clock: Clock;
  readonly #linkedAtMs = new Map<HostId, number>();
  #gap: Gap | undefined = { contactMs: undefined };
  #startedAtMs: number | undefined;
  #tickedAtMs = Number.POSITIVE_INFINITY;
  /** The members that were out of reach while this one had no majority. */
  readonly #away = new Set<HostId>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  start(): void {
    this.#startedAtMs = this.#clock.monotonicMs();
  }

  isDone(): boolean {
    const nowMs = this.#clock.monotonicMs();
    this.#noticeFreeze();
    if (this.#gap === undefined) return true;
    const { contactMs } = this.#gap;
    const isOver =
      contactMs === undefined ? nowMs - (this.#startedAtMs ?? 0) > ALONE_MS : nowMs - contactMs > CATCH_UP_MS;
    if (isOver) this.#gap = undefined;
    return isOver;
  }

  /** @param others all other members. The incarnation is 0 for one that has not been seen since startup */
  onTick(others: Iterable<{ readonly hostId: HostId; readonly status: Liveness; readonly incarnation: number }>): void {
    this.#noticeFreeze();
    this.#tickedAtMs = this.#clock.monotonicMs();
    const all = [...others];
    const missing = all.filter(
      ({ status, incarnation }) => status === 'dead' || status === 'left' || incarnation === 0,
    );
    if (all.length === 0) this.#gap = undefined;
    if (this.#gap !== undefined) return;
    this.#away.clear();
    if (missing.length * 2 >= all.length + 1) for (const { hostId } of missing) this.#away.add(hostId);
  }

  onLink(peer: HostId): void {
    const nowMs = this.#clock.monotonicMs();
    this.#linkedAtMs.set(peer, nowMs);
    if (this.#gap !== undefined) this.#gap.contactMs ??= nowMs;
  }

  /** Call it before the message takes effect. Returns true if the sender is back from the other side of a partition. */
  onMessage(from: HostId): boolean {
    if (!this.#away.has(from)) return false;
    this.#gap = { contactMs: this.#clock.monotonicMs(), peers: new Set(this.#away) };
    this.#away.clear();
    return true;
  }

  /** Other members have gone on without this one. */
  onMissed(): void {
    this.#gap ??= { contactMs: this.#clock.monotonicMs() };
  }

  /** A member has the same records as this one. */
  onMatch(from: HostId): void {
    const { contactMs = 0, peers } = this.#gap ?? {};
    const isFresh = this.#clock.monotonicMs() >= Math.max(contactMs, this.#linkedAtMs.get(from) ?? 0) + FRESH_MS;
    if (isFresh && peers?.has(from) !== false) this.#gap = undefined;
  }

  #noticeFreeze(): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#tickedAtMs < FROZEN_MS) return;
    this.#tickedAtMs = nowMs;
    this.#gap = { contactMs: nowMs };
  }
}
