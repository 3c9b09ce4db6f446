import { mkdir, open, readFile, rename, statfs } from 'node:fs/promises';
import { dirname } from 'node:path';

/** Handles the error of a file operation: returns undefined if the file does not exist, and throws any other error. */
export function undefinedIfMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
}

/** Reads a file. Returns undefined if it does not exist. */
export const readIfPresent = (path: string): Promise<Buffer | undefined> => readFile(path).catch(undefinedIfMissing);

/** Creates a directory that only its owner can access (mode 0700). */
export async function makePrivateDirectory(path: string): Promise<void> {
  await mkdir(path, { recursive: true, mode: 0o700 });
}

/**
 * Writes a file that only its owner can read (mode 0600). The write is atomic, even on power loss, and is on disk when
 * the promise resolves: it writes a temporary file, syncs it, renames it and syncs the directory.
 */
export async function writePrivateFile(path: string, content: string | Uint8Array): Promise<void> {
  const tempPath = `${path}.new`;
  const file = await open(tempPath, 'w', 0o600);
  try {
    await file.writeFile(content);
    await file.sync();
  } finally {
    await file.close();
  }
  await rename(tempPath, path);
  const folder = await open(dirname(path), 'r');
  try {
    await folder.sync();
  } finally {
    await folder.close();
  }
}

/** Returns the size and the free space of the disk that holds a directory. */
export async function diskSpaceOf(directory: string): Promise<{ diskBytes: number; diskFreeBytes: number }> {
  const { blocks, bavail, bsize } = await statfs(directory);
  return { diskBytes: blocks * bsize, diskFreeBytes: bavail * bsize };
}
