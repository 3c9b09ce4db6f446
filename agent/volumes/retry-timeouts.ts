import { ShoalError } from '../../protocol/errors.ts';
import type { VolumesContext } from './context.ts';

/** How long one step of a move waits for a slow host. A move is aborted much sooner if its target is down. */
export const SLOW_HOST_MS = 10 * 60_000;

/** Repeats a step of a move while a host or its Docker engine is too slow for it. The step must be safe to repeat. */
export async function retryTimeouts<T>(
  { clock }: VolumesContext,
  signal: AbortSignal,
  step: () => Promise<T>,
): Promise<T> {
  const deadlineMs = clock.monotonicMs() + SLOW_HOST_MS;
  for (;;) {
    try {
      return await step();
    } catch (error) {
      const isSlow = error instanceof ShoalError && error.code === 'timeout';
      if (!isSlow || signal.aborted || clock.monotonicMs() >= deadlineMs) throw error;
    }
  }
}
