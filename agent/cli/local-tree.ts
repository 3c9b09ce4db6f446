import { createReadStream, type Stats } from 'node:fs';
import { chmod, lstat, mkdir, readdir, readlink, stat, symlink, unlink, utimes, writeFile } from 'node:fs/promises';
import type { FileInfo, FileTree } from '../../protocol/inspection/file-tree.ts';

const infoOf = ({ mode, size, uid, gid, mtimeMs }: Stats): FileInfo => ({
  mode,
  sizeBytes: size,
  uid,
  gid,
  modifiedAtMs: mtimeMs,
});

function undefinedIfMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
}

/** The files of this machine. */
export const localTree: FileTree = {
  stat: (path) => stat(path).then(infoOf, undefinedIfMissing),
  lstat: (path) => lstat(path).then(infoOf, undefinedIfMissing),
  list: async (path) =>
    Array.fromAsync(await readdir(path), async (name) => ({ name, ...infoOf(await lstat(`${path}/${name}`)) })),
  readLink: (path) => readlink(path),
  readFile: (path) => createReadStream(path),
  writeFile: (path, mode, content) => writeFile(path, content, { mode }),
  makeDirectory: (path, mode) => mkdir(path, mode).then(() => {}),
  symlink: (path, target) => symlink(target, path),
  remove: unlink,
  chmod,
  touch: (path, modifiedAtMs) => utimes(path, new Date(), new Date(modifiedAtMs)),
};
