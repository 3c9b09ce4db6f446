import { signal } from '@preact/signals';

const TICK_MS = 1_000;

/** How far the serving member's clock is ahead of the browser's clock, which may be very wrong. */
let aheadMs = 0;

/** The serving member's time in milliseconds since the epoch. It is updated once per second. */
export const nowMs = signal(Date.now());

/** Returns the serving member's current time in milliseconds since the epoch. */
export const readClock = (): number => Date.now() + aheadMs;

/** Adjusts the clock offset from a response's `Date` header. Differences under 2 s are rounding and latency, and are ignored. */
export function noteServerTime(date: string | null): void {
  const serverMs = Date.parse(date ?? '');
  if (Number.isNaN(serverMs)) return;
  const differenceMs = serverMs - Date.now();
  if (Math.abs(differenceMs - aheadMs) > 2 * TICK_MS) aheadMs = Math.abs(differenceMs) > 2 * TICK_MS ? differenceMs : 0;
}

setInterval(() => {
  if (!document.hidden) nowMs.value = readClock();
}, TICK_MS);
document.addEventListener('visibilitychange', () => {
  if (!document.hidden) nowMs.value = readClock();
});
