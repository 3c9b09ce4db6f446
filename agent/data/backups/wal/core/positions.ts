/** A place in the write-ahead log. A number holds an LSN exactly for the first 8 PiB. */
export interface LogPoint {
  readonly timeline: number;
  readonly lsn: number;
}

const hex = (value: number, digits = 8): string => value.toString(16).toUpperCase().padStart(digits, '0');

export const positionOf = ({ timeline, lsn }: LogPoint): string => hex(timeline) + hex(lsn, 16);

export const pointOf = (position: string): LogPoint => ({
  timeline: Number.parseInt(position.slice(0, 8), 16),
  lsn: Number.parseInt(position.slice(8), 16),
});

export const lsnTextOf = (lsn: number): string => `${hex(Math.floor(lsn / 2 ** 32))}/${hex(lsn % 2 ** 32)}`;

export const historyFileOf = (timeline: number): string => `${hex(timeline)}.history`;

/** Returns the file in `pg_wal` that has a point, as PostgreSQL's XLogFileName does. */
export const segmentFileOf = ({ timeline, lsn }: LogPoint, segmentBytes: number): string =>
  hex(timeline) + hex(Math.floor(lsn / 2 ** 32)) + hex(Math.floor((lsn % 2 ** 32) / segmentBytes));

/** Reads a history file: each earlier timeline, with the LSN at which the next one has forked from it. */
export const parseForks = (history: string): LogPoint[] =>
  [...history.matchAll(/^(\d{1,9})\t([0-9A-F]{1,8})\/([0-9A-F]{1,8})/gm)].map(([, timeline, high = '', low = '']) => ({
    timeline: Number(timeline),
    lsn: Number.parseInt(high, 16) * 2 ** 32 + Number.parseInt(low, 16),
  }));

/** Returns the timeline whose file has an LSN. A new timeline starts with a copy of the segment in which it forks. */
export const timelineAt = (lsn: number, forks: readonly LogPoint[], current: number, segmentBytes: number): number =>
  forks.find((fork) => lsn < fork.lsn - (fork.lsn % segmentBytes))?.timeline ?? current;

/** Returns where to read after a point: there, or at the start of a later timeline's first segment. */
export function nextPoint(
  after: LogPoint,
  forks: readonly LogPoint[],
  current: number,
  segmentBytes: number,
): LogPoint {
  const lsn = Math.min(after.lsn, forks.find(({ timeline }) => timeline === after.timeline)?.lsn ?? Infinity);
  const timeline = timelineAt(lsn, forks, current, segmentBytes);
  return timeline > after.timeline ? { timeline, lsn: lsn - (lsn % segmentBytes) } : after;
}
