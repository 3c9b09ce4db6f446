import { hasText } from '../has-text.ts';
import {
  type Batch,
  type BatchHeader,
  headerOf,
  isGap,
  LINE_FEED,
  splitBatches,
  TEXT_OFFSET,
  TIME_CHARS,
} from './batches.ts';

const ESCAPE = 0x1b;
/** Only the start of the text is looked for in a whole file, because the worst case grows with its length. */
const NEEDLE_BYTES = 16;

export type Origin = BatchHeader & Required<Pick<BatchHeader, 'container'>>;

/** Selects lines. The times have nanoseconds, so that they compare as text. */
export interface LineFilter {
  readonly since: string;
  readonly until: string;
  readonly grep?: string | undefined;
  readonly stream?: 'stdout' | 'stderr' | undefined;
  readonly isWanted: (origin: Origin) => boolean;
}

/** A stored line that is not yet decoded. For a gap, it is only a time. */
export interface Match {
  readonly line: string;
  readonly origin: Origin;
}

/** Returns a function that finds the next occurrence at or after an offset. The offsets must not decrease. */
function finderOf(bytes: Buffer, needle: Buffer | number): (from: number) => number {
  let next = -1;
  return (from) => {
    if (next < from) next = bytes.indexOf(needle, from);
    if (next < 0) next = Infinity;
    return next;
  };
}

/** Finds the matching lines in the content of a segment. It looks for `grep` in the bytes, and decodes only lines that may match. */
export async function scanSegment(bytes: Buffer, filter: LineFilter, pace: () => Promise<void>) {
  const { since, until, grep, stream, isWanted } = filter;
  const { batches, isDamaged } = splitBatches(bytes);
  // An escape sequence can be in the middle of the text.
  const finders =
    grep === undefined ? [] : [finderOf(bytes, Buffer.from(grep).subarray(0, NEEDLE_BYTES)), finderOf(bytes, ESCAPE)];
  const candidateFrom = (at: number) => (grep === undefined ? at : Math.min(...finders.map((find) => find(at))));
  const flag = stream === 'stdout' ? 'o' : 'e';
  const matches: Match[] = [];
  const scan = ({ linesStart, end }: Batch, origin: Origin) => {
    for (let at = candidateFrom(linesStart); at < end;) {
      const lineEnd = bytes.indexOf(LINE_FEED, at);
      const line = bytes.toString('utf8', grep === undefined ? at : bytes.lastIndexOf(LINE_FEED, at - 1) + 1, lineEnd);
      at = candidateFrom(lineEnd + 1);
      if (line < since || line.slice(0, TIME_CHARS) > until) continue;
      if (stream !== undefined && line[TIME_CHARS + 1]?.toLowerCase() !== flag) continue;
      if (grep === undefined || hasText(line.slice(TEXT_OFFSET), grep)) matches.push({ line, origin });
    }
  };
  for (const batch of batches) {
    if (candidateFrom(batch.linesStart) >= batch.end && !isGap(bytes, batch)) continue;
    const { container, ...header } = headerOf(bytes, batch);
    const origin = container && { ...header, container };
    if (origin === undefined || !isWanted(origin)) continue;
    await pace();
    if (origin.gap === undefined) scan(batch, origin);
    else if (origin.gap.to >= since && origin.gap.from <= until) matches.push({ line: origin.gap.to, origin });
  }
  return { matches, isDamaged };
}
