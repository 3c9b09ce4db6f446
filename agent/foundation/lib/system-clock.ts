import { callAsHost } from './calling-team.ts';
import type { Clock } from './clock.ts';

/** The real clock and random number generator. Its timers do not keep the process alive, and work for no team. */
export const systemClock: Clock = {
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  random: () => Math.random(),
  after(delayMs, callback) {
    const timer = callAsHost(() => setTimeout(callback, delayMs)).unref();
    return () => clearTimeout(timer);
  },
  every(periodMs, callback) {
    const timer = callAsHost(() => setInterval(callback, periodMs)).unref();
    return () => clearInterval(timer);
  },
};
