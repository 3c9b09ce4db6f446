import type { EventSourceMessage } from 'eventsource-parser';
import { type ApiEvent, decodeEvent } from '../../protocol/api-client.ts';
import type { Problem } from '../../protocol/schemas/common.ts';
import { send } from '../api/client.ts';
import { eventStreamParser } from '../api/event-stream.ts';
import { problemOf, unreachable } from '../api/problem.ts';
import { t } from '../text/text.ts';
import { retryDelayMs } from './retry.ts';

/** Streams send a heartbeat every 5 s. A connection that is silent for this long is treated as dead. */
export const SILENCE_MS = 12_000;
const CONNECT_MS = 10_000;
const LOOK_MS = 1_000;
/** The request timeout of a stream: in effect, none. */
export const DAY_MS = 24 * 3_600_000;

/** The streams that take no parameters. */
type Stream = 'watchChanges' | 'watchTransfers';

interface StreamHandlers<N extends Stream> {
  readonly onEvent: (event: ApiEvent<N>) => void;
  /** Called before each reconnect. `problem` is undefined if the agent closed the stream normally. */
  readonly onBreak: (problem: Problem | undefined) => void;
}

/** Follows a server-sent event stream, and reconnects with backoff until it is aborted. */
export async function followStream<N extends Stream>(
  name: N,
  over: AbortSignal,
  { onEvent, onBreak }: StreamHandlers<N>,
): Promise<void> {
  for (let tries = 0; !over.aborted; tries++) {
    let problem: Problem | undefined;
    try {
      await readOnce(name, over, (message) => {
        tries = 0;
        onEvent(decodeEvent<N>(message));
      });
    } catch (error) {
      problem = problemOf(error);
    }
    if (over.aborted) return;
    onBreak(problem);
    await wait(retryDelayMs(tries, Math.random()), over);
  }
}

async function readOnce(
  name: Stream,
  over: AbortSignal,
  onMessage: (message: EventSourceMessage) => void,
): Promise<void> {
  const silence = new AbortController();
  let patienceMs = CONNECT_MS;
  let heardMs = Date.now();
  // Poll the wall clock instead of setting one long timer, so that a computer notices the timeout when it wakes from sleep.
  const watch = setInterval(() => {
    if (Date.now() - heardMs > patienceMs) silence.abort(unreachable(t('problem.late')));
  }, LOOK_MS);
  try {
    const { body } = await send(name, { signal: AbortSignal.any([over, silence.signal]), timeoutMs: DAY_MS });
    if (body === null) return;
    patienceMs = SILENCE_MS;
    const parse = eventStreamParser();
    const reader = body.pipeThrough(new TextDecoderStream()).getReader();
    for (let next = await reader.read(); !next.done; next = await reader.read()) {
      heardMs = Date.now();
      for (const message of parse(next.value)) onMessage(message);
    }
  } finally {
    clearInterval(watch);
    silence.abort();
  }
}

/** Waits for the delay, but returns early when the tab's visibility changes or the network comes back. */
function wait(ms: number, over: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      clearTimeout(timer);
      over.removeEventListener('abort', done);
      window.removeEventListener('online', done);
      document.removeEventListener('visibilitychange', done);
      resolve();
    };
    const timer = setTimeout(done, ms);
    over.addEventListener('abort', done);
    window.addEventListener('online', done);
    document.addEventListener('visibilitychange', done);
  });
}
