import type { EventSourceMessage } from 'eventsource-parser';
import { type ApiEvent, decodeEvent, type UntypedRequest } from '../../protocol/api-client.ts';
import type { Problem } from '../../protocol/schemas/foundation/common.ts';
import { send } from '../api/client.ts';
import { eventStreamParser } from '../api/event-stream.ts';
import { problemOf, unreachable } from '../api/problem.ts';
import { t } from '../text/text.ts';
import { retryDelayMs } from './retry.ts';

/** Streams send a heartbeat every 5 s. A connection that is silent for this long is treated as dead. */
export const IDLE_TIMEOUT_MS = 12_000;
const CONNECT_TIMEOUT_MS = 10_000;
const CHECK_INTERVAL_MS = 1_000;
/** The request timeout of a stream: in effect, none. */
export const STREAM_TIMEOUT_MS = 24 * 3_600_000;

type Stream = 'watchChanges' | 'watchTransfers' | 'readAccessLog';

interface StreamHandlers<N extends Stream> {
  /** The parameters of a stream that has any. */
  readonly request?: Pick<UntypedRequest, 'params' | 'query'>;
  /** Called when a connection is open, before its first event. */
  readonly onConnect?: () => void;
  readonly onEvent: (event: ApiEvent<N>) => void;
  /** Called before each reconnect. `problem` is undefined if the agent closed the stream normally. */
  readonly onDisconnect: (problem: Problem | undefined) => void;
}

/** Follows a server-sent event stream, and reconnects with backoff until it is aborted. */
export async function followStream<N extends Stream>(
  name: N,
  abortSignal: AbortSignal,
  { onEvent, onDisconnect, ...options }: StreamHandlers<N>,
): Promise<void> {
  for (let tries = 0; !abortSignal.aborted; tries++) {
    let problem: Problem | undefined;
    try {
      await readOnce(name, abortSignal, options, (message) => {
        tries = 0;
        onEvent(decodeEvent<N>(message));
      });
    } catch (error) {
      problem = problemOf(error);
    }
    if (abortSignal.aborted) return;
    onDisconnect(problem);
    await wait(retryDelayMs(tries, Math.random()), abortSignal);
  }
}

async function readOnce(
  name: Stream,
  abortSignal: AbortSignal,
  { request, onConnect }: Pick<StreamHandlers<Stream>, 'request' | 'onConnect'>,
  onMessage: (message: EventSourceMessage) => void,
): Promise<void> {
  const idleTimeout = new AbortController();
  let timeoutMs = CONNECT_TIMEOUT_MS;
  let lastDataMs = Date.now();
  // Poll the wall clock instead of setting one long timer, so that a computer notices the timeout when it wakes from sleep.
  const watch = setInterval(() => {
    if (Date.now() - lastDataMs > timeoutMs) idleTimeout.abort(unreachable(t('problem.timeout')));
  }, CHECK_INTERVAL_MS);
  try {
    const { body } = await send(name, {
      ...request,
      signal: AbortSignal.any([abortSignal, idleTimeout.signal]),
      timeoutMs: STREAM_TIMEOUT_MS,
    });
    if (body === null) return;
    onConnect?.();
    timeoutMs = IDLE_TIMEOUT_MS;
    const parse = eventStreamParser();
    const reader = body.pipeThrough(new TextDecoderStream()).getReader();
    for (let next = await reader.read(); !next.done; next = await reader.read()) {
      lastDataMs = Date.now();
      for (const message of parse(next.value)) onMessage(message);
    }
  } finally {
    clearInterval(watch);
    idleTimeout.abort();
  }
}

/** Waits for the delay, but returns early when the tab's visibility changes or the network comes back. */
function wait(ms: number, abortSignal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      clearTimeout(timer);
      abortSignal.removeEventListener('abort', done);
      window.removeEventListener('online', done);
      document.removeEventListener('visibilitychange', done);
      resolve();
    };
    const timer = setTimeout(done, ms);
    abortSignal.addEventListener('abort', done);
    window.addEventListener('online', done);
    document.addEventListener('visibilitychange', done);
  });
}
