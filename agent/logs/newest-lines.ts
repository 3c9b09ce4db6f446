import { limits } from '../../protocol/limits.ts';
import type { LogRecord } from '../../protocol/schemas/logs.ts';
import { LineJoiner } from './core/lines.ts';
import { Newest } from './core/newest.ts';

/** Lines that are held back until it is known that they are enough. Characters. */
const HELD_CHARS_MAX = 4 * 1024 * 1024;
const MORE = 8;
/** The next round must not read more than about this: of lines without an end there is any number of pieces. */
const ROUND_BYTES_MAX = 16 * 1024 * 1024;

/** What the engine's newest so many messages make, put together by this joiner. */
export type ReadNewest = (messages: number, joiner: LineJoiner) => AsyncIterable<readonly LogRecord[]>;

/**
 * The newest lines, whole. The engine counts each piece of a long line, so it is asked for more until there are enough; and for one
 * more than are wanted, as the first may be the end of a line only. Of lines that are too much to hold back, as many as the engine counts.
 */
export async function* newestLines(read: ReadNewest, tail: number): AsyncGenerator<readonly LogRecord[]> {
  for (let asked = tail + 1; ; asked *= MORE) {
    const joiner = new LineJoiner();
    const newest = new Newest<LogRecord>(tail, HELD_CHARS_MAX, ({ text = '' }) => text.length);
    let lines = 0;
    for await (const records of read(asked, joiner)) {
      for (const record of records) newest.add(record);
      lines += records.length;
    }
    const { items } = newest;
    const isTooMuch = items.length < Math.min(lines, tail);
    if (isTooMuch && asked === tail + 1) {
      yield* read(tail, new LineJoiner());
      return;
    }
    const { taken } = joiner;
    const isWholeLog = taken.messages < asked;
    const isLast = asked * MORE > limits.logTailLines || taken.bytes * MORE > ROUND_BYTES_MAX;
    if (lines > tail || isWholeLog || isTooMuch || isLast) {
      yield items;
      return;
    }
  }
}
