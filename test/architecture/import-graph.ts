import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';

export const root = resolve(import.meta.dirname, '../..');

export interface Import {
  readonly file: string;
  /** A path from the repository root, or a package name. */
  readonly target: string;
  readonly isPackage: boolean;
  readonly isTypeOnly: boolean;
}

/** Lists the hand-written TypeScript files in a folder. */
export const sourcesIn = (folder: string): string[] =>
  readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.tsx?$/.test(name) && !/generated|^dist\//.test(name))
    .map((name) => join(folder, name));

/** Returns the module of a file in `agent/`, as `AREA/MODULE`. The daemon and the CLI are modules without an area. */
export const moduleOf = (path: string): string => /^agent\/(daemon|cli|[^/]+\/[^/]+)/.exec(path)?.[1] ?? '';

/** Reads a source file without its comments. */
export const codeOf = (file: string): string =>
  readFileSync(join(root, file), 'utf8')
    .replaceAll(/^\s*\/\*[\s\S]*?\*\//gm, '')
    .replaceAll(/(^|\s)\/\/.*$/gm, '');

/** Lists the static and dynamic imports of a file. */
export function importsOf(file: string): Import[] {
  const pattern = /^(?:import|export) (type )?[^;']*?from '([^']+)'|(?<![\w.-])import\s*\(?\s*'([^']+)'/gm;
  return [...codeOf(file).matchAll(pattern)].map(([, typeOnly, named, bare]) => {
    const specifier = named ?? bare ?? '';
    const isPackage = !specifier.startsWith('.');
    const target = isPackage ? specifier : relative(root, resolve(root, dirname(file), specifier));
    return { file, target, isPackage, isTypeOnly: typeOnly !== undefined };
  });
}

/** Finds import cycles by depth-first search. Each is returned as `a -> b -> a`. */
export function findCycles(imports: readonly Pick<Import, 'file' | 'target'>[]): string[] {
  const edges = Map.groupBy(imports, ({ file }) => file);
  const finished = new Set<string>();
  const cycles: string[] = [];
  const visit = (file: string, path: readonly string[]): void => {
    if (path.includes(file)) cycles.push([...path.slice(path.indexOf(file)), file].join(' -> '));
    if (path.includes(file) || finished.has(file)) return;
    for (const { target } of edges.get(file) ?? []) visit(target, [...path, file]);
    finished.add(file);
  };
  for (const file of edges.keys()) visit(file, []);
  return cycles;
}
