import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import type { ConsoleFiles } from '../foundation/http/console-routes.ts';

/** The repository root is two folders above both a bundle chunk and this source file. */
const LEVELS_MAX = 3;

/** Lists the files of the built console. If it was not built, the result is empty and only the API is served. */
export async function listConsoleFiles(): Promise<ConsoleFiles> {
  const folder = findBuild();
  if (folder === undefined) return new Map();
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const paths = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
  return new Map(paths.map((path) => [relative(folder, path), () => readFile(path)]));
}

function findBuild(): string | undefined {
  let folder = import.meta.dirname;
  for (let level = 0; level < LEVELS_MAX; level++) {
    const build = join(folder, 'console/dist');
    if (existsSync(join(build, 'index.html'))) return build;
    folder = dirname(folder);
  }
  return undefined;
}
