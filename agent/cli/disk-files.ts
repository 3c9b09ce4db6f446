import { readdirSync, readFileSync, realpathSync, type Stats, statSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import type { ProjectFiles } from '../../protocol/compose/project.ts';
import { usageError } from './cli-error.ts';
import { printableLine } from './view/format.ts';

function attempt<Result>(action: () => Result): Result | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}

function kindOf(stats: Stats): 'file' | 'directory' | 'other' {
  if (stats.isFile()) return 'file';
  return stats.isDirectory() ? 'directory' : 'other';
}

/** Gives a Compose project access to the client's disk. */
export const diskFiles: ProjectFiles = {
  stat(path) {
    const stats = attempt(() => statSync(path));
    if (stats === undefined) return undefined;
    return { kind: kindOf(stats), sizeBytes: stats.size, mode: stats.mode & 0o7777, uid: stats.uid, gid: stats.gid };
  },
  // Reading a device or a pipe might never end.
  read: (path) => attempt(() => (statSync(path).isFile() ? readFileSync(path) : undefined)),
  list: (path) => attempt(() => readdirSync(path).sort()) ?? [],
};

/** Has a `confinement` if a command runs for a coding agent. */
export interface Confined {
  readonly confinement?: unknown;
}

/** Refuses a path that leaves the working directory, also through a link, if the command runs for a coding agent. @throws CliError */
export function checkInside({ confinement }: Confined, path: string): void {
  if (confinement === undefined) return;
  const real = attempt(() => realpathSync(path)) ?? resolve(path);
  if (!join(real, sep).startsWith(join(realpathSync(process.cwd()), sep)))
    throw usageError(
      printableLine(`${path} is outside the working directory ${process.cwd()}`),
      'move it into the project, or ask a user to deploy',
    );
}

/** Returns the files that a command may read. */
export const filesOf = (io: Confined): ProjectFiles => ({
  stat: diskFiles.stat,
  read(path) {
    checkInside(io, path);
    return diskFiles.read(path);
  },
  list(path) {
    checkInside(io, path);
    return diskFiles.list(path);
  },
});
