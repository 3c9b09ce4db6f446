/** How far a log file has been read. It follows the inode, because rotation changes names. */
export interface FilePosition {
  offset: number;
  /** A checksum of the first bytes that were read. It reveals a file that was truncated and has grown again, or a reused inode. */
  headSum: number;
  /** True if `offset` is inside a line whose rest is skipped. */
  isCutting: boolean;
}

export const HEAD_BYTES = 256;
/** A name belongs to two files just after a rotation. */
const FILES_PER_NAME = 4;
/** The end of a file from before the container that is read, because the container may have written it. */
const RECENT_BYTES = 64 * 1024;

/** Encodes the positions of the newest files with one name, by inode. */
export const encodePositions = (files: readonly (readonly [string, FilePosition])[]): string =>
  files
    .slice(-FILES_PER_NAME)
    .map(([inode, { offset, headSum, isCutting }]) => [inode, offset, headSum, Number(isCutting)].join(':'))
    .join(' ');

export const decodePositions = (text = ''): [string, FilePosition][] =>
  [...text.matchAll(/(\d+):(\d+):(\d+):([01])/g)].map(([, inode = '', offset, headSum, cutting]) => [
    inode,
    { offset: Number(offset), headSum: Number(headSum), isCutting: cutting === '1' },
  ]);

/** Returns where to start in a file of a volume that has no position. What earlier containers wrote is not collected again. */
export function firstOffset(
  file: { readonly sizeBytes: number; readonly createdAtMs: number; readonly modifiedAtMs: number },
  containerCreatedAtMs: number,
): number {
  if (file.createdAtMs >= containerCreatedAtMs) return 0;
  return file.modifiedAtMs < containerCreatedAtMs ? file.sizeBytes : Math.max(0, file.sizeBytes - RECENT_BYTES);
}
