import { type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import type { Log } from '../../../foundation/lib/log.ts';

/** The rate limit keeps a failing thread from flooding the main thread. */
const MESSAGES_PER_S = 100;

const levels = ['debug', 'info', 'warn', 'error'] as const;
type Level = (typeof levels)[number];

interface Line {
  readonly level: Level;
  readonly fields: object;
  readonly message: string;
}

/**
 * Returns a logger that forwards to `receiveLog` in the other thread. Lines over 100 per second are dropped and counted.
 *
 * @param minLevel the lowest level to forward; an unknown level forwards nothing
 */
export function sendLog(port: MessagePort, minLevel: string): Log {
  const first = minLevel === 'trace' ? 0 : levels.indexOf(minLevel as Level);
  const sent = new Set<Level>(first < 0 ? [] : levels.slice(first));
  let windowMs = 0;
  let lines = 0;
  let dropped = 0;

  const send = (line: Line): void => {
    if (!sent.has(line.level)) return;
    const nowMs = performance.now();
    if (nowMs - windowMs >= 1_000) {
      windowMs = nowMs;
      lines = 0;
    }
    lines += 1;
    if (lines > MESSAGES_PER_S) {
      dropped += 1;
      return;
    }
    port.postMessage(line);
    if (dropped === 0) return;
    const lost: Line = { level: 'warn', fields: { dropped }, message: 'Dropped log lines of the image thread' };
    port.postMessage(lost);
    dropped = 0;
  };

  const logWith = (more: object): Log => {
    const at = (level: Level) => (fields: object, message: string) =>
      send({ level, fields: plain({ ...more, ...fields }), message });
    return {
      debug: at('debug'),
      info: at('info'),
      warn: at('warn'),
      error: at('error'),
      child: (fields) => logWith({ ...more, ...fields }),
    };
  };
  return logWith({});
}

/**
 * Logs the lines that the other thread forwards.
 *
 * @returns a function that flushes the queued lines; call it before closing the port
 */
export function receiveLog(port: MessagePort, log: Log): () => void {
  const write = ({ level, fields, message }: Line): void => log[level](fields, message);
  port.on('message', write);
  return () => {
    for (let next = receiveMessageOnPort(port); next !== undefined; next = receiveMessageOnPort(port))
      write(next.message);
  };
}

/** Converts errors to plain objects, because structured cloning drops their `code`. */
const plain = (fields: object): object =>
  Object.fromEntries(
    Object.entries(fields).map(([key, value]) => [key, value instanceof Error ? describe(value) : value]),
  );

const describe = (error: Error): object => ({
  type: error.name,
  message: error.message,
  stack: error.stack,
  ...('code' in error ? { code: String(error.code) } : {}),
  ...(error.cause instanceof Error ? { cause: error.cause.message } : {}),
});
