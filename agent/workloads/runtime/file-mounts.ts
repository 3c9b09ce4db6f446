import { createHash } from 'node:crypto';
import type { StoredFile } from '../../../protocol/schemas/workloads/file.ts';
import { type MountFile, mountFileName } from './mount-files.ts';

/** One bind mount: a single configuration file, or a directory of them. */
export interface FileMount {
  readonly target: string;
  readonly files: readonly (StoredFile & MountFile)[];
}

/** Groups a container's files into mounts. A file below a directory joins the mount of the outermost one. */
export function fileMountsOf(files: readonly StoredFile[]): FileMount[] {
  const directories = [...new Set(files.flatMap(({ directory }) => directory ?? []))].sort();
  // The path becomes part of a path on this host, so it must not lead out of the directory.
  const isInside = (path: string, directory: string) =>
    path.startsWith(`${directory}/`) && !path.split('/').includes('..');
  const byTarget = Map.groupBy(files, ({ path }) => directories.find((each) => isInside(path, each)) ?? path);
  return [...byTarget].map(([target, members]) => {
    if (members.some(({ path }) => path === target)) return { target, files: members.slice(0, 1) };
    const relative = ({ path }: StoredFile) => path.slice(target.length);
    const listing = JSON.stringify(members.map((file) => [relative(file), mountFileName(file)]));
    const name = `directory-${createHash('sha256').update(listing).digest('hex')}`;
    return { target, files: members.map((file) => ({ ...file, inDirectory: { name, path: relative(file) } })) };
  });
}
