import type { Clock } from './clock.ts';

const SLICE_MS = 10;

/** Creates a function to await in a long loop. It yields to the event loop whenever the loop has run for 10 ms. */
export function createPacer(clock: Clock): () => Promise<void> {
  let sinceMs = clock.monotonicMs();
  return async () => {
    if (clock.monotonicMs() - sinceMs < SLICE_MS) return;
    await new Promise<void>((resolve) => clock.after(0, resolve));
    sinceMs = clock.monotonicMs();
  };
}
