import { constants, createReadStream } from 'node:fs';
import { open, readlink, realpath } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { SeedEntry } from '../../../../protocol/schemas/storage/seed.ts';
import { sha256Of } from '../../../../protocol/storage/seed-archive.ts';
import { undefinedIfMissing } from '../../../foundation/lib/local-files.ts';

/** Refers to a file without opening it, which could have effects on a device (open(2)). Node.js has no constant for it. */
const O_PATH = 0o10000000;

/** Describes paths in a directory that a hostile container may be changing. See `VolumeFiles.inspect`. */
export async function inspectDirectory(
  directory: string,
  sizesByPath: ReadonlyMap<string, readonly number[]>,
  signal: AbortSignal,
): Promise<SeedEntry[]> {
  const root = await realpath(directory);
  const found = new Map<string, SeedEntry>();
  for (const [path, sizes] of sizesByPath) {
    signal.throwIfAborted();
    if (path !== '.' && found.get(dirname(path))?.kind !== 'directory') continue;
    const entry = await inspect(root, path, sizes, signal).catch(undefinedIfMissing);
    if (entry !== undefined) found.set(path, entry);
  }
  return [...found.values()];
}

async function inspect(root: string, path: string, sizes: readonly number[], signal: AbortSignal): Promise<SeedEntry> {
  const folderPath = join(root, dirname(path));
  await using folder = await open(folderPath, O_PATH);
  if ((await readlink(`/proc/self/fd/${folder.fd}`)) !== folderPath)
    throw new Error(`${path} was moved while it was read`);
  const inFolder = `/proc/self/fd/${folder.fd}/${basename(path)}`;
  await using handle = await open(inFolder, O_PATH | constants.O_NOFOLLOW);
  const stats = await handle.stat();
  const entry = { path, sizeBytes: 0, content: '', mode: stats.mode & 0o7777, uid: stats.uid, gid: stats.gid };
  if (stats.isDirectory()) return { ...entry, kind: 'directory' };
  if (stats.isSymbolicLink()) return { ...entry, kind: 'symlink', content: await readlink(inFolder) };
  const file = { ...entry, kind: 'file', sizeBytes: stats.size } as const;
  if (!stats.isFile() || !sizes.includes(stats.size)) return file;
  return {
    ...file,
    content: await sha256Of(createReadStream(`/proc/self/fd/${handle.fd}`, { end: stats.size, signal })),
  };
}
