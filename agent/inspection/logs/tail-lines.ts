import { limits } from '../../../protocol/limits.ts';
import type { LogRecord } from '../../../protocol/schemas/inspection/logs.ts';
import { LineJoiner } from './core/line-joiner.ts';
import { TailBuffer } from './core/tail-buffer.ts';

/** The most that is buffered while counting lines. */
const BUFFER_CHARS_MAX = 512 * 1024;
/** The memory that a line takes besides its text. */
const LINE_CHARS = 128;
const GROWTH_FACTOR = 8;
/** No further round starts if it would read about this much. Without a limit, a line that never ends would be read in full. */
const ROUND_BYTES_MAX = 16 * 1024 * 1024;

/** Reads the last `messages` messages of a log from Docker, and joins them into lines with `joiner`. */
export type ReadTail = (messages: number, joiner: LineJoiner) => AsyncIterable<readonly LogRecord[]>;

/**
 * Yields the last `tail` complete lines of a log.
 *
 * Docker counts each part of a long line as a line, so each round requests more messages until there are enough lines. One extra
 * line is requested, because the first may be incomplete. Lines that are too large to buffer are counted first, and then read again.
 */
export async function* tailLines(read: ReadTail, tail: number): AsyncGenerator<readonly LogRecord[]> {
  for (let requested = tail + 1; ; requested *= GROWTH_FACTOR) {
    const joiner = new LineJoiner();
    const buffer = new TailBuffer<LogRecord>(tail, BUFFER_CHARS_MAX, ({ text = '' }) => text.length + LINE_CHARS);
    let lines = 0;
    for await (const records of read(requested, joiner)) {
      for (const record of records) buffer.add(record);
      lines += records.length;
    }
    const { consumed } = joiner;
    const isWholeLog = consumed.messages < requested;
    const isLastRound =
      requested * GROWTH_FACTOR > limits.logTailLines || consumed.bytes * GROWTH_FACTOR > ROUND_BYTES_MAX;
    if (lines <= tail && !isWholeLog && !isLastRound) continue;
    if (buffer.items.length === Math.min(lines, tail)) return yield buffer.items;
    let surplus = Math.max(0, lines - tail);
    for await (const records of read(requested, new LineJoiner())) {
      if (records.length > surplus) yield records.slice(surplus);
      surplus = Math.max(0, surplus - records.length);
    }
    return;
  }
}
