import { posix } from 'node:path';
import { ShoalError } from '../errors.ts';
import { limits } from '../limits.ts';
import { msg } from '../messages/message.ts';
import type { SourceEntry } from '../schemas/stacks/stack-source.ts';
import type { ProjectFiles } from './project.ts';

/** Where a project is, unless its client says otherwise. */
export const DEFAULT_ROOT = '/project';

export const entriesOfTexts = (texts: Readonly<Record<string, string>>): SourceEntry[] =>
  Object.entries(texts).map(([path, text]) => ({
    path,
    kind: 'file',
    mode: 0o644,
    contentBase64: Buffer.from(text).toString('base64'),
  }));

/** Serves entries as the content of the directory `root`. The last one of a path wins. @throws ShoalError too-large */
export function filesOfEntries(entries: readonly SourceEntry[], root: string): ProjectFiles {
  const resolve = (path: string) => posix.resolve(root, path);
  const byPath = new Map(entries.map((entry) => [resolve(entry.path), entry]));
  const children = new Map<string, Set<string>>();
  const paths = new Set(byPath.keys());
  for (const path of paths) {
    const parent = posix.dirname(path);
    if (parent !== path) children.set(parent, (children.get(parent) ?? new Set<string>()).add(posix.basename(path)));
    if (paths.add(parent).size > 2 * limits.stackSourceEntries)
      throw new ShoalError('too-large', msg('stacks.too-large'));
  }
  return {
    stat(path) {
      const entry = byPath.get(resolve(path));
      if (entry) return { ...entry, sizeBytes: Buffer.byteLength(entry.contentBase64 ?? '', 'base64') };
      return children.has(resolve(path)) ? { kind: 'directory', sizeBytes: 0, mode: 0o755 } : undefined;
    },
    read(path) {
      const entry = byPath.get(resolve(path));
      return entry?.kind === 'file' ? Buffer.from(entry.contentBase64 ?? '', 'base64') : undefined;
    },
    list: (path) => [...(children.get(resolve(path)) ?? [])].sort(),
  };
}

/** Serves texts, given by relative path, as the content of the directory `/project`. */
export const memoryFiles = (files: Readonly<Record<string, string>>): ProjectFiles =>
  filesOfEntries(entriesOfTexts(files), DEFAULT_ROOT);
