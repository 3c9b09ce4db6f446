/** A longer gap between ticks means that the event loop stalled or the wall clock was changed. */
const LATE_TICK_MS = 500;
/** The interval between `tick` events. */
export const TICK_MS = 200;
/** The peak lag is multiplied by this at every tick, so it decays to a tenth in 2 seconds. */
const LAG_DECAY = 0.8;

/**
 * A monotonic clock for protocol timeouts. Its time, called *tick time*, follows the wall clock from tick to tick. If a
 * tick is late or the wall clock went backwards, it advances by only one `TICK_MS`. A local stall therefore does not
 * use up the time that peers have to respond.
 */
export interface TickClock {
  ms: number;
  lastWallMs: number | undefined;
  /** The recent peak delay of ticks, which estimates the event loop lag. */
  lagMs: number;
}

export const createTickClock = (): TickClock => ({ ms: 0, lastWallMs: undefined, lagMs: 0 });

/** Advances the clock by one tick. Returns true if the tick was late. */
export function advance(time: TickClock, wallMs: number): boolean {
  const passedMs = time.lastWallMs === undefined ? TICK_MS : wallMs - time.lastWallMs;
  time.lastWallMs = wallMs;
  const isLate = passedMs > LATE_TICK_MS;
  time.ms += isLate || passedMs < 0 ? TICK_MS : passedMs;
  time.lagMs = Math.max(Math.min(passedMs, LATE_TICK_MS) - TICK_MS, time.lagMs * LAG_DECAY);
  return isLate;
}
