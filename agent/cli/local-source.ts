import { createReadStream, existsSync } from 'node:fs';
import { lstat, readdir, readlink, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { type FileTree, memoryFile, type TreeEntry } from '../../protocol/build-context/file-tree.ts';
import { selectContext } from '../../protocol/build-context/pack-context.ts';
import { detectRecipe, usesDefaultDockerfile } from '../../protocol/detect/detect-recipe.ts';
import { ShoalError } from '../../protocol/errors.ts';
import { limits } from '../../protocol/limits.ts';
import type { BuildRecipe } from '../../protocol/schemas/stacks/build-definition.ts';
import type { Detection } from '../../protocol/schemas/stacks/build-detection.ts';
import { usageError } from './cli-error.ts';
import { readLocal, systemReason } from './local-file.ts';

/** What a working directory has and a commit usually does not. A project without a Dockerfile rarely has a `.dockerignore`. */
const LOCAL_FILES = [
  '**/.git',
  '**/.env',
  '**/.env*.local',
  '**/node_modules',
  '**/__pycache__',
  '.venv',
  'venv',
  '.next',
  '.gradle',
];
/** Local build output, data and keys that do not belong in the image, by the manifest that it belongs to. */
const LOCAL_OUTPUT = {
  'pom.xml': ['target', '*/target'],
  'build.gradle': ['build', '*/build'],
  'build.gradle.kts': ['build', '*/build'],
  'composer.json': ['vendor', 'bootstrap/cache/*.php', 'public/hot', 'var/cache'],
  Gemfile: ['.bundle', 'vendor/bundle'],
  'config/application.rb': ['log', 'tmp', 'storage', 'public/assets', 'config/master.key', 'config/credentials/*.key'],
};

/** Checks whether the build of a directory gets a generated Dockerfile. */
export const needsDetection = (directory: string, recipe: BuildRecipe): boolean =>
  recipe.type === 'detect' || (usesDefaultDockerfile(recipe) && !existsSync(join(directory, 'Dockerfile')));

/** Returns the ignore rules for a generated Dockerfile. The directory's own come last, so they can make exceptions. */
export function ignoreRulesOf(directory: string): string {
  const own = join(directory, '.dockerignore');
  const output = Object.entries(LOCAL_OUTPUT).flatMap(([name, paths]) =>
    existsSync(join(directory, name)) ? paths : [],
  );
  return [...LOCAL_FILES, ...output, existsSync(own) ? readLocal(own, limits.fileBytes) : ''].join('\n');
}

/** Returns a directory as the source of a generated Dockerfile. */
export const sourceTree = (directory: string): FileTree =>
  diskTree(directory, new Map([['.dockerignore', memoryFile(ignoreRulesOf(directory))]]));

/** Generates the Dockerfile of a directory. @throws CliError */
export const detectDirectory = (directory: string, recipe: BuildRecipe): Promise<Detection> =>
  readingDirectory(directory, async () => {
    const entries = await selectContext(sourceTree(directory), { maxBytes: Infinity });
    return (await detectRecipe(entries, recipe)).detection;
  });

/** Runs a task that reads a build context. @throws CliError */
export async function readingDirectory<T>(directory: string, task: () => Promise<T>): Promise<T> {
  try {
    return await task();
  } catch (error) {
    if (error instanceof ShoalError) throw usageError(`cannot build ${directory}: ${error.message}`);
    if (!(error instanceof Error && 'path' in error)) throw error;
    throw usageError(
      `cannot read ${error.path}: ${systemReason(error)}`,
      'make it readable, or exclude it with .dockerignore',
    );
  }
}

/** Returns a directory as a tree. The `added` entries replace those on disk, and are not listed. */
export function diskTree(root: string, added?: ReadonlyMap<string, TreeEntry>): FileTree {
  return {
    list: (directory) => readdir(join(root, directory)),
    async stat(name) {
      if (added?.has(name)) return added.get(name);
      const path = join(root, name);
      const stats = await (name === '.' ? stat : lstat)(path).catch((error: NodeJS.ErrnoException) =>
        error.code === 'ENOENT' ? undefined : Promise.reject(error),
      );
      if (stats === undefined) return undefined;
      const common = { mode: stats.mode & 0o7777, sizeBytes: stats.size, modifiedAt: stats.mtime };
      if (stats.isSymbolicLink()) return { ...memoryFile(await readlink(path)), ...common, type: 'symlink' };
      if (stats.isDirectory()) return { ...common, type: 'directory', read: () => [] };
      return stats.isFile() ? { ...common, type: 'file', read: () => createReadStream(path) } : undefined;
    },
  };
}
