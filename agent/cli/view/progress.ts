import { count } from './format.ts';

const BAR_CELLS = 16;

/** The progress of a transfer. */
export interface ByteProgress {
  readonly bytes: number;
  /** This is 0 while the total is unknown. */
  readonly totalBytes: number;
  /** The number of hosts that are currently sending. */
  readonly peers?: number;
}

/** Draws a progress bar such as `####............`. */
export function bar({ bytes, totalBytes }: ByteProgress, isUnicode: boolean): string {
  const filled = Math.min(BAR_CELLS, Math.floor((bytes / totalBytes) * BAR_CELLS));
  const [full, empty] = isUnicode ? ['█', '░'] : ['#', '.'];
  return full.repeat(filled) + empty.repeat(BAR_CELLS - filled);
}

/** Formats progress as `34/120 MB`. */
export function amount({ bytes, totalBytes }: ByteProgress): string {
  const mega = (value: number) =>
    value >= 10_000_000 || value === 0 ? Math.round(value / 1e6) : (value / 1e6).toFixed(1);
  return `${mega(bytes)}/${totalBytes === 0 ? '?' : mega(totalBytes)} MB`;
}

/** Returns a suffix such as ` from 3 hosts`, or an empty string if no host is sending. */
export const sources = ({ peers = 0 }: ByteProgress): string => (peers === 0 ? '' : ` from ${count(peers, 'host')}`);

/** Returns the number of completed quarters. Plain output prints progress once per quarter. */
export const quarter = ({ bytes, totalBytes }: ByteProgress): number =>
  totalBytes > 0 ? Math.floor((4 * bytes) / totalBytes) : 0;
