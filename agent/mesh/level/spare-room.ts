import { rm, stat, statfs, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/** What a database may write before it can be read: its log becomes a table, and new files begin. */
export const OPENING_BYTES = 8 * 1024 ** 2;

const spareIn = (directory: string): string => join(directory, 'spare');

/** What root may still write, as an agent of a host is. */
export async function freeBytes(directory: string): Promise<number> {
  const { bfree, bsize } = await statfs(directory);
  return bfree * bsize;
}

/**
 * Keeps a file in the directory that can be given up on a full disk, so that the database opens all the same. On a disk with
 * little room it is smaller: the agent writes too.
 */
export async function keepSpareRoom(directory: string): Promise<void> {
  const path = spareIn(directory);
  const sizeBytes = await stat(path).then(
    ({ size }) => size,
    () => 0,
  );
  const wantedBytes = Math.min(OPENING_BYTES, Math.floor((sizeBytes + (await freeBytes(directory))) / 2));
  if (wantedBytes > sizeBytes) await writeFile(path, new Uint8Array(wantedBytes)).catch(() => undefined);
}

export const giveUpSpareRoom = (directory: string): Promise<void> => rm(spareIn(directory), { force: true });
