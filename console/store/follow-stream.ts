import type { Problem } from '../../protocol/schemas/common.ts';
import { open } from '../api/client.ts';
import { EventStreamParser, type StreamMessage } from '../api/event-stream.ts';
import { problemOf, unreachable } from '../api/problem.ts';
import { t } from '../text/text.ts';
import { retryDelayMs } from './retry.ts';

/** Streams send a heartbeat every 5 s. A connection that is silent for this long is treated as dead. */
export const SILENCE_MS = 12_000;
const CONNECT_MS = 10_000;
const LOOK_MS = 1_000;
/** The request timeout of a stream: in effect, none. */
const DAY_MS = 24 * 3_600_000;

interface Follower {
  readonly onMessage: (message: StreamMessage) => void;
  /** Called before each reconnect. `problem` is undefined if the agent closed the stream normally. */
  readonly onBreak: (problem: Problem | undefined) => void;
}

/** Follows a server-sent event stream, and reconnects with backoff until it is aborted. */
export async function followStream(path: string, over: AbortSignal, { onMessage, onBreak }: Follower): Promise<void> {
  for (let tries = 0; !over.aborted; tries++) {
    let problem: Problem | undefined;
    try {
      await readOnce(path, over, (message) => {
        tries = 0;
        onMessage(message);
      });
    } catch (error) {
      problem = problemOf(error);
    }
    if (over.aborted) return;
    onBreak(problem);
    await wait(retryDelayMs(tries, Math.random()), over);
  }
}

async function readOnce(path: string, over: AbortSignal, onMessage: Follower['onMessage']): Promise<void> {
  const silence = new AbortController();
  let patienceMs = CONNECT_MS;
  let heardMs = Date.now();
  // Poll the wall clock instead of setting one long timer, so that a computer notices the timeout when it wakes from sleep.
  const watch = setInterval(() => {
    if (Date.now() - heardMs > patienceMs) silence.abort(unreachable(t('problem.late')));
  }, LOOK_MS);
  try {
    const { body } = await open('GET', path, { signal: AbortSignal.any([over, silence.signal]) }, DAY_MS);
    if (body === null) return;
    patienceMs = SILENCE_MS;
    const parser = new EventStreamParser();
    const reader = body.pipeThrough(new TextDecoderStream()).getReader();
    for (let next = await reader.read(); !next.done; next = await reader.read()) {
      heardMs = Date.now();
      for (const message of parser.push(next.value)) onMessage(message);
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
