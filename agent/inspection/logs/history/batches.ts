import { crc32 } from 'node:zlib';
import Type from 'typebox';
import { ContainerIdSchema } from '../../../../protocol/schemas/foundation/common.ts';
import type { LogRecord } from '../../../../protocol/schemas/inspection/logs.ts';
import { tryJson } from '../../../foundation/lib/core/try-json.ts';
import { validatorOf } from '../../../foundation/lib/validator-of.ts';
import type { Line } from '../core/line-joiner.ts';

/**
 * A file of the history is a series of batches, each with consecutive lines of one container:
 *
 *     \x1e CRC32 LENGTH {header}    both numbers have 8 hex digits, and cover all that follows them in the batch
 *     TIME FLAG TEXT                for each line. FLAG is o for stdout or e for stderr, in upper case if the line was cut.
 *
 * After damage, a reader looks for the next record separator (\x1e) that starts a valid batch.
 */
const SEPARATOR = 0x1e;
const PREFIX_BYTES = 17;
export const LINE_FEED = 10;
/** `2026-01-31T12:00:00.123456789Z` */
export const TIME_CHARS = 30;
export const TEXT_OFFSET = TIME_CHARS + 3;

const Header = Type.Object({
  /** Comes first, so that a batch that reports a gap is recognized without parsing. */
  gap: Type.Optional(
    Type.Object({
      from: Type.String(),
      to: Type.String(),
      count: Type.Optional(Type.Integer()),
      isExact: Type.Boolean(),
      /** Present if the container was removed while no agent was reading its log. */
      isRemoved: Type.Optional(Type.Boolean()),
    }),
  ),
  /** Absent in the checkpoint that starts a file. */
  container: Type.Optional(
    Type.Object({
      id: ContainerIdSchema,
      name: Type.String(),
      replica: Type.Integer(),
      version: Type.Integer(),
      extra: Type.Optional(Type.String()),
    }),
  ),
  source: Type.Optional(Type.String()),
  /** By container name and then stream or source: where to continue after this batch. */
  positions: Type.Optional(Type.Record(Type.String(), Type.Record(Type.String(), Type.String()))),
});
export type BatchHeader = Type.Static<typeof Header>;

/** A batch in a file, from its header to its end. The header is parsed only on demand. */
export interface Batch {
  readonly start: number;
  readonly linesStart: number;
  readonly end: number;
}

const hex = (value: number): string => value.toString(16).padStart(8, '0');

export function encodeBatch({ gap, ...rest }: BatchHeader, lines = ''): Buffer {
  const payload = Buffer.from(`${JSON.stringify({ gap, ...rest })}\n${lines}`);
  return Buffer.concat([Buffer.from(`\x1e${hex(crc32(payload))}${hex(payload.length)}`), payload]);
}

export function encodeLine({ at, stream, text, isCut }: Line): string {
  const flag = stream === 'stdout' ? 'o' : 'e';
  return `${at} ${isCut ? flag.toUpperCase() : flag} ${text}\n`;
}

export function decodeLine(line: string): Required<Pick<LogRecord, 'at' | 'stream' | 'text'>> & { isCut?: true } {
  const flag = line[TIME_CHARS + 1];
  const stream = flag === 'o' || flag === 'O' ? 'stdout' : 'stderr';
  const isCut = flag === 'O' || flag === 'E';
  return { at: line.slice(0, TIME_CHARS), stream, text: line.slice(TEXT_OFFSET), ...(isCut && { isCut }) };
}

/** Finds the intact batches, and whether there is anything else. */
export function splitBatches(bytes: Buffer): { readonly batches: readonly Batch[]; readonly isDamaged: boolean } {
  const batches: Batch[] = [];
  let isDamaged = false;
  for (let at = 0; at >= 0 && at < bytes.length;) {
    const start = at + PREFIX_BYTES;
    const prefix = bytes.toString('latin1', at + 1, start);
    const end = start + Number.parseInt(prefix.slice(8), 16);
    const isWhole = bytes[at] === SEPARATOR && end > start && end <= bytes.length && bytes[end - 1] === LINE_FEED;
    if (isWhole && crc32(bytes.subarray(start, end)) === Number.parseInt(prefix.slice(0, 8), 16)) {
      batches.push({ start, linesStart: bytes.indexOf(LINE_FEED, start) + 1, end });
      at = end;
    } else {
      isDamaged = true;
      at = bytes.indexOf(SEPARATOR, at + 1);
    }
  }
  return { batches, isDamaged };
}

export function headerOf(bytes: Buffer, { start, linesStart }: Batch): BatchHeader {
  const value = tryJson(bytes.toString('utf8', start, linesStart));
  return validatorOf(Header).Check(value) ? value : {};
}

export const isGap = (bytes: Buffer, { start }: Batch): boolean =>
  bytes.toString('latin1', start, start + 6) === '{"gap"';

/** Returns the time of the oldest line or gap, judging by the first line of each batch. */
export function oldestMsOf(bytes: Buffer): number {
  return splitBatches(bytes).batches.reduce((oldestMs, batch) => {
    const { linesStart, end } = batch;
    const first = bytes.toString('latin1', linesStart, Math.min(end, linesStart + TIME_CHARS));
    const atMs = Date.parse((isGap(bytes, batch) ? headerOf(bytes, batch).gap?.from : first) ?? '');
    return Number.isNaN(atMs) ? oldestMs : Math.min(atMs, oldestMs);
  }, Infinity);
}
