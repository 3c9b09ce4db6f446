import { readdirSync, realpathSync, statSync } from 'node:fs';
import { join, sep } from 'node:path';
import { limits } from '../../protocol/limits.ts';
import { CliError, usageError } from './cli-error.ts';
import { readLocal, systemReason } from './local-file.ts';
import type { DirectoryFile } from './parse/config-file.ts';
import { formatBytes } from './view/format.ts';

const TOO_MUCH = 'ship a smaller directory, or add its files to the image';
/** Ends the walk of a tree in which links multiply the folders. */
const FOLDERS_MAX = 10_000;

/** Reads a local configuration file, or all files below a directory. @throws CliError with exit code 2 */
export function readFileOrDirectory(path: string): Uint8Array | DirectoryFile[] {
  try {
    return statSync(path).isDirectory() ? readDirectory(path) : readLocal(path, limits.fileBytes);
  } catch (error) {
    if (error instanceof CliError) throw error;
    const failed = error instanceof Error && 'path' in error ? String(error.path) : path;
    throw usageError(`cannot read ${failed}: ${systemReason(error)}`);
  }
}

/** Follows a symbolic link only if it stays inside the directory, so that it cannot publish another file of this machine. */
function readDirectory(root: string): DirectoryFile[] {
  const realRoot = realpathSync(root);
  const files: DirectoryFile[] = [];
  let totalBytes = 0;
  let folders = 0;
  const visit = (relativePath: string, parents: readonly string[]): void => {
    const path = join(root, relativePath);
    const real = realpathSync(path);
    if (!join(real, sep).startsWith(join(realRoot, sep)))
      throw usageError(`${path} is a symbolic link that leaves ${root}`, `replace the link with a copy of ${real}`);
    const stats = statSync(real);
    if (stats.isDirectory()) {
      if (parents.includes(real)) throw usageError(`${path} is a symbolic link to its own parent`, 'remove the link');
      if (++folders > FOLDERS_MAX) throw usageError(`${root} has more than ${FOLDERS_MAX} folders`, TOO_MUCH);
      for (const name of readdirSync(real).sort()) visit(`${relativePath}/${name}`, [...parents, real]);
      return;
    }
    if (!stats.isFile()) throw usageError(`${path} is not a regular file`, 'move it out of the directory');
    if (files.length === limits.files) throw usageError(`${root} has more than ${limits.files} files`, TOO_MUCH);
    totalBytes += stats.size;
    if (stats.size > limits.fileBytes)
      throw usageError(`${path} is larger than the limit of ${formatBytes(limits.fileBytes)} per file`, TOO_MUCH);
    if (totalBytes > limits.versionFileBytes)
      throw usageError(`${root} is larger than the limit of ${formatBytes(limits.versionFileBytes)}`, TOO_MUCH);
    files.push({ relativePath, content: readLocal(path, limits.fileBytes), isExecutable: (stats.mode & 0o100) !== 0 });
  };
  visit('', []);
  if (files.length === 0) throw usageError(`${root} contains no files`, 'for an empty directory, use --tmpfs');
  return files;
}
