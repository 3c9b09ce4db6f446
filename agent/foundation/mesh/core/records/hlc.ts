import type { HostId } from '../../../../../protocol/ids.ts';
import { limits } from '../../../../../protocol/limits.ts';
import { compareText } from '../../../lib/core/order.ts';
import type { Hlc } from './record.ts';

/** A hybrid logical clock: the latest timestamp that this member issued or saw. Only `CatalogClock` ever sets it back. */
export interface HlcClock {
  /** Milliseconds since the Unix epoch. */
  ms: number;
  counter: number;
  /** The time before the wall clock was set back. Other members keep writing with it until they are set back too. */
  latestWallMs?: number;
}

export interface HlcParts {
  readonly ms: number;
  readonly counter: number;
  readonly author: HostId;
}

/** The number of characters before the author in a timestamp. */
export const HLC_TIME_LENGTH = 18;
const COUNTER_MAX = 0xffff;
const PATTERN = /^([0-9a-f]{12})-([0-9a-f]{4})-([A-Za-z0-9_-]{1,128})$/;

export const newClock = (): HlcClock => ({ ms: 0, counter: 0 });

/** Formats a timestamp so that text order equals clock order. */
export const formatHlc = ({ ms, counter, author }: HlcParts): Hlc =>
  `${ms.toString(16).padStart(12, '0')}-${counter.toString(16).padStart(4, '0')}-${author}` as Hlc;

/** Returns whether the text is a valid timestamp. */
export const isHlc = (text: string): text is Hlc => PATTERN.test(text);

/** Parses a timestamp. Returns undefined if it is invalid. */
export function parseHlc(text: string): HlcParts | undefined {
  const match = PATTERN.exec(text);
  if (match === null) return undefined;
  const [, ms = '', counter = '', author = ''] = match;
  return { ms: Number.parseInt(ms, 16), counter: Number.parseInt(counter, 16), author: author as HostId };
}

/** Returns the milliseconds of a timestamp that is known to be valid. */
export const hlcMs = (hlc: Hlc): number => Number.parseInt(hlc.slice(0, 12), 16);

/** Returns the author of a timestamp that is known to be valid. */
export const hlcAuthor = (hlc: Hlc): HostId => hlc.slice(HLC_TIME_LENGTH) as HostId;

/** Compares timestamps in their total order. The result is negative if `a` is earlier. */
export const compareHlc: (a: Hlc, b: Hlc) => number = compareText;

/** Issues a timestamp later than all that were issued or received before, even if the wall clock jumps back. */
export function tick(clock: HlcClock, nowMs: number, author: HostId): Hlc {
  const now = Math.max(0, Math.floor(nowMs));
  if (now > clock.ms) {
    clock.ms = now;
    clock.counter = 0;
  } else if (clock.counter < COUNTER_MAX) {
    clock.counter += 1;
  } else {
    clock.ms += 1;
    clock.counter = 0;
  }
  return formatHlc({ ms: clock.ms, counter: clock.counter, author });
}

/** Returns the timestamp directly after `stamp`, for a controller write (see `CatalogWrite.isFollowUp`). */
export function following(stamp: HlcParts, author: HostId): Hlc {
  const { ms, counter } = stamp;
  return formatHlc(counter < COUNTER_MAX ? { ms, counter: counter + 1, author } : { ms: ms + 1, counter: 0, author });
}

/**
 * Advances the clock to a received timestamp, unless that is more than `limits.clockAheadMs` ahead of the wall clock. A
 * timestamp that the logical clock has passed, or that only has a higher counter, is always accepted, so members keep accepting
 * each other's writes after their wall clocks are set back.
 */
export function receive(
  clock: HlcClock,
  stamp: HlcParts,
  nowMs: number,
): { readonly ok: true } | { readonly ok: false; readonly reason: 'from-the-future' } {
  if (!isAfter(stamp, clock)) return { ok: true };
  const limitMs = Math.max(nowMs, clock.latestWallMs ?? nowMs) + limits.clockAheadMs;
  if (stamp.ms > Math.max(limitMs, clock.ms)) return { ok: false, reason: 'from-the-future' };
  advance(clock, stamp);
  return { ok: true };
}

/** Advances the clock to a trusted timestamp, such as one from this member's own disk. */
export function advance(clock: HlcClock, stamp: HlcParts): void {
  if (!isAfter(stamp, clock)) return;
  clock.ms = stamp.ms;
  clock.counter = stamp.counter;
}

const isAfter = (stamp: HlcParts, clock: HlcClock): boolean =>
  stamp.ms > clock.ms || (stamp.ms === clock.ms && stamp.counter > clock.counter);
