import type { HostId } from '../../../../protocol/ids.ts';
import { compareText } from '../../lib/core/order.ts';

const MiB = 1024 ** 2;
const DAY_MS = 86_400_000;

/**
 * Each host writes chains with separate size limits, so that refused requests never push out accepted ones. `surplus` has the
 * entries of teams and users who are over their share of the other two.
 */
export type ChainKind = 'accepted' | 'refused' | 'surplus';
export const CHAIN_BYTES_MAX: Readonly<Record<ChainKind, number>> = {
  accepted: 512 * MiB,
  refused: 128 * MiB,
  surplus: 512 * MiB,
};
export const SEGMENT_BYTES_MAX = MiB / 2;
/** Every file counts as at least this large, which limits the number of files. */
const SEGMENT_BYTES_MIN = MiB / 16;

export const SEGMENT_NAME = /^([A-Za-z0-9]{20,80})\.(accepted|refused|surplus)\.\d{12}\.(\d{1,14})\.jsonl$/;

/** One file of a chain. Its entries are from `startMs` or later, and from the same UTC day. */
export interface Segment {
  readonly name: string;
  /** The host that wrote the entries. */
  readonly origin: HostId;
  readonly kind: ChainKind;
  readonly startMs: number;
  readonly sizeBytes: number;
}

/** Returns the name of a new file. The names of one chain sort in the order of their entries. */
export const segmentName = (origin: HostId, kind: ChainKind, firstSequence: number, startMs: number): string =>
  `${origin}.${kind}.${String(firstSequence).padStart(12, '0')}.${startMs}.jsonl`;

/** Parses a file's name. Returns undefined if the file is not a segment. */
export function segmentOf({ name, sizeBytes }: Pick<Segment, 'name' | 'sizeBytes'>): Segment | undefined {
  const [, origin, kind, start] = SEGMENT_NAME.exec(name) ?? [];
  if (origin === undefined) return undefined;
  return { name, sizeBytes, origin: origin as HostId, kind: kind as ChainKind, startMs: Number(start) };
}

export const endOfDayMs = (atMs: number): number => (Math.floor(atMs / DAY_MS) + 1) * DAY_MS;

export const isExpired = ({ startMs }: Segment, retentionDays: number, nowMs: number): boolean =>
  endOfDayMs(startMs) + retentionDays * DAY_MS <= nowMs;

/** Groups segments by chain, each oldest first. */
export function chainsOf<S extends Segment>(segments: readonly S[]): S[][] {
  const sorted = segments.toSorted((a, b) => compareText(a.name, b.name));
  return [...Map.groupBy(sorted, ({ origin, kind }) => `${origin}.${kind}`).values()];
}

export const countedBytes = (segments: readonly Segment[]): number =>
  segments.reduce((sum, { sizeBytes }) => sum + Math.max(sizeBytes, SEGMENT_BYTES_MIN), 0);

/** Returns the oldest segments of the chains that exceed their size limit. */
export function overLimit<S extends Segment>(segments: readonly S[]): S[] {
  return chainsOf(segments).flatMap((chain) => {
    let bytes = 0;
    return chain.toReversed().filter((segment) => {
      bytes += countedBytes([segment]);
      return bytes > CHAIN_BYTES_MAX[segment.kind];
    });
  });
}
