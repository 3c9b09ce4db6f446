import { posix } from 'node:path';
import type { ProjectFiles } from '../../../protocol/compose/project.ts';

/** The content of some files, by their path from a project's directory. */
export type Contents = Readonly<Record<string, string | Uint8Array>>;

/** Serves some files of a directory from memory, and all others from the disk. */
export function withFiles(disk: ProjectFiles, directory: string, contents: Contents): ProjectFiles {
  const own = new Map(
    Object.entries(contents).map(([path, content]) => [posix.resolve(directory, path), Buffer.from(content)]),
  );
  const isParent = (path: string) => own.keys().some((each) => each.startsWith(posix.join(path, '/')));
  return {
    stat(path) {
      const content = own.get(path);
      if (content) return { kind: 'file', sizeBytes: content.length, mode: 0o644 };
      return disk.stat(path) ?? (isParent(path) ? { kind: 'directory', sizeBytes: 0, mode: 0o755 } : undefined);
    },
    read: (path) => own.get(path) ?? disk.read(path),
    list: disk.list,
  };
}
