import { posix } from 'node:path';
import type { ProjectFiles } from './project.ts';

/** Serves texts, given by relative path, as the content of the directory `/project`. */
export function memoryFiles(files: Readonly<Record<string, string>>): ProjectFiles {
  const resolve = (path: string) => posix.resolve('/project', path);
  const contents = new Map(
    Object.entries(files).map(([path, text]) => [resolve(path), new TextEncoder().encode(text)]),
  );
  const pathsIn = (directory: string) => {
    const prefix = posix.join(resolve(directory), '/');
    return [...contents.keys()].filter((path) => path.startsWith(prefix)).map((path) => path.slice(prefix.length));
  };
  return {
    stat(path) {
      const content = contents.get(resolve(path));
      if (content !== undefined) return { kind: 'file', sizeBytes: content.length, mode: 0o644 };
      return pathsIn(path).length > 0 ? { kind: 'directory', sizeBytes: 0, mode: 0o755 } : undefined;
    },
    read: (path) => contents.get(resolve(path)),
    list: (path) => [...new Set(pathsIn(path).flatMap((inner) => inner.split('/', 1)))].filter(Boolean).sort(),
  };
}
