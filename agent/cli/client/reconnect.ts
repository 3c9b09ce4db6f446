import { setTimeout as sleep } from 'node:timers/promises';
import { ApiError } from '../cli-error.ts';

const RETRY_DELAY_MS = 500;
/** Consecutive attempts without an event, after which the stream is given up. */
const ATTEMPTS_MAX = 30;

/**
 * Yields the events of a stream and reopens it whenever it breaks, on another member if necessary. Returns after
 * `ATTEMPTS_MAX` attempts in a row that brought no event.
 *
 * @param open opens the stream at the position to resume from
 * @param extraWaitMs returns how much longer to keep trying, if the member is expected to restart
 * @throws ApiError if the API rejects the request, SyntaxError if an event is not JSON, or the reason of `signal`
 */
export async function* reconnecting<Event>(
  open: () => AsyncIterable<Event>,
  signal: AbortSignal,
  extraWaitMs = () => 0,
): AsyncGenerator<Event> {
  for (let attempts = 0; attempts < ATTEMPTS_MAX + extraWaitMs() / RETRY_DELAY_MS; attempts++) {
    if (attempts > 0) await sleep(RETRY_DELAY_MS, undefined, { signal });
    try {
      for await (const event of open()) {
        attempts = 0;
        yield event;
      }
    } catch (error) {
      // A member that is stopping or starting responds with 503, and a proxy in front of it with 502 or 504.
      const isRestarting = error instanceof ApiError && error.problem.status >= 502 && extraWaitMs() > 0;
      if ((error instanceof ApiError && !isRestarting) || error instanceof SyntaxError) throw error;
    }
    signal.throwIfAborted();
  }
}
