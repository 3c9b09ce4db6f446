/** One file of a log. It is plain text while it grows, and is then replaced by a compressed file. */
export interface StoredSegment {
  /** When the file was created, which is after the last line in the files before it. It identifies the file. */
  readonly startedMs: number;
  /** How many files the log had before this one. */
  readonly sequence: number;
  /** Identifies the team that owned the app when the file was written. */
  readonly owner: string;
  /** The size of the content. Offsets refer to it, so they survive the compression. */
  sizeBytes: number;
  /** The lines are from between these times. What is not known is 0 or Infinity. */
  oldestMs: number;
  newestMs: number;
  compressedBytes?: number;
}

/**
 * `KEY.STARTED.SEQUENCE[.oOWNER]`, and then `.log` or `.SIZE.OLDEST.NEWEST.zst`.
 * The last two times are in base 36, because a name has at most 128 characters.
 */
const FILE_NAME =
  /^([0-9a-z-]+)\.(\d{15})\.(\d{1,15})(?:\.o([0-9a-f]+))?\.(?:log|(\d{1,8})\.([0-9a-z]+)\.([0-9a-z]+)\.zst)$/;

export function fileOf(key: string, segment: StoredSegment): string {
  const { startedMs, sequence, owner, sizeBytes, oldestMs, newestMs, compressedBytes } = segment;
  const start = `${key}.${String(startedMs).padStart(15, '0')}.${sequence}${owner === '' ? '' : `.o${owner}`}`;
  return compressedBytes === undefined
    ? `${start}.log`
    : `${start}.${sizeBytes}.${oldestMs.toString(36)}.${newestMs.toString(36)}.zst`;
}

export function parseFile(name: string, fileBytes: number): { key: string; segment: StoredSegment } | undefined {
  const [, key, startedMs, sequence, owner = '', sizeBytes, oldestMs, newestMs] = FILE_NAME.exec(name) ?? [];
  if (key === undefined) return undefined;
  const segment = {
    startedMs: Number(startedMs),
    sequence: Number(sequence),
    owner,
    sizeBytes: Number(sizeBytes ?? fileBytes),
    oldestMs: Number.parseInt(oldestMs ?? '0', 36),
    newestMs: newestMs === undefined ? Infinity : Number.parseInt(newestMs, 36),
  };
  return { key, segment: sizeBytes === undefined ? segment : { ...segment, compressedBytes: fileBytes } };
}

/** A smaller file counts as this size, which limits the number of files. */
const FILE_BYTES_MIN = 16 * 1024;

export const diskBytesOf = ({ sizeBytes, compressedBytes = sizeBytes }: StoredSegment): number =>
  Math.max(compressedBytes, FILE_BYTES_MIN);

/** A store shrinks to leave this much of the disk free, but not below the size of a few containers' last output. */
const DISK_RESERVE_BYTES = 512 * 1024 ** 2;
const STORE_BYTES_MIN = 16 * 1024 ** 2;

/** Returns how large a store may be on a disk with this much free space. */
export const sizeLimitOf = (maxBytes: number, usedBytes: number, freeBytes = Infinity): number =>
  Math.min(maxBytes, Math.max(STORE_BYTES_MIN, usedBytes + freeBytes - DISK_RESERVE_BYTES));

/** Returns the first half of an owner, which identifies the team. The second half identifies the stack. */
export const teamPartOf = (owner: string): string => owner.slice(0, owner.length / 2);

/** Checks whether a reader has the team or the stack that a segment was written for. Mesh admins read as undefined. */
export const isReadableBy = (reader: string | undefined, { owner }: Pick<StoredSegment, 'owner'>): boolean =>
  reader === undefined ||
  teamPartOf(reader) === teamPartOf(owner) ||
  reader.slice(reader.length / 2) === owner.slice(owner.length / 2);
