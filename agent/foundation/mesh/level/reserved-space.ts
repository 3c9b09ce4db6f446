import { rm, stat, statfs, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/** The disk space that LevelDB may need to open: it converts its log to a table and creates new files. */
export const OPENING_BYTES = 8 * 1024 ** 2;

const reserveFileIn = (directory: string): string => join(directory, 'spare');

/** Returns the free disk space available to root, which the agent runs as. */
export async function freeBytes(directory: string): Promise<number> {
  const { bfree, bsize } = await statfs(directory);
  return bfree * bsize;
}

/**
 * Reserves disk space in a file that can be deleted later, so that the database can still open on a full disk. The file
 * takes at most half of the available space, because the agent needs to write too.
 */
export async function reserveSpace(directory: string): Promise<void> {
  const path = reserveFileIn(directory);
  const sizeBytes = await stat(path).then(
    ({ size }) => size,
    () => 0,
  );
  const wantedBytes = Math.min(OPENING_BYTES, Math.floor((sizeBytes + (await freeBytes(directory))) / 2));
  if (wantedBytes > sizeBytes) await writeFile(path, new Uint8Array(wantedBytes)).catch(() => undefined);
}

export const releaseReservedSpace = (directory: string): Promise<void> => rm(reserveFileIn(directory), { force: true });
