import { ShoalError } from '../../../protocol/errors.ts';
import { pause } from '../../foundation/lib/pause.ts';
import type { VolumesContext } from './context.ts';

/** How long one step of a move waits for a slow host. A move gives up sooner if its target is down. */
export const SLOW_HOST_MS = 10 * 60_000;
/** The longest timeout within a step. An attempt that took longer was working until then. */
const TIMEOUT_MS = 60_000;
/** A slow host also loses connections. But so does a firewall, which the user should hear of soon. */
const CONNECT_ATTEMPTS = 3;
const RETRY_MS = 1_000;

/** Repeats a step of a move while a host or its Docker engine is too slow for it. The step must be safe to repeat. */
export async function retryTimeouts<T>(
  { clock }: VolumesContext,
  signal: AbortSignal,
  step: () => Promise<T>,
): Promise<T> {
  for (let waitedMs = 0, lostConnections = 0; ;) {
    const startMs = clock.monotonicMs();
    try {
      return await step();
    } catch (error) {
      const code = error instanceof ShoalError && error.code;
      const isSlow = code === 'timeout' || (code === 'host-unreachable' && ++lostConnections < CONNECT_ATTEMPTS);
      waitedMs += Math.min(clock.monotonicMs() - startMs, TIMEOUT_MS) + RETRY_MS;
      if (!isSlow || waitedMs >= SLOW_HOST_MS || !(await pause(clock, RETRY_MS, signal))) throw error;
    }
  }
}

/** A host or its Docker engine was unreachable, or its agent has restarted. A timeout has had its retries already. */
export const isOutage = (error: unknown): boolean =>
  error instanceof ShoalError && (error.outage === 'host' || error.outage === 'docker');
