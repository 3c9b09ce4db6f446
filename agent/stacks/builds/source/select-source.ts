import { posix } from 'node:path';
import { type FileTree, readText, resolvePath } from '../../../../protocol/build-context/file-tree.ts';
import { type ContextEntries, selectContext } from '../../../../protocol/build-context/pack-context.ts';
import { detectRecipe, type ResolvedRecipe, usesDefaultDockerfile } from '../../../../protocol/detect/detect-recipe.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { BuildRecipe } from '../../../../protocol/schemas/stacks/build-definition.ts';
import type { Detection } from '../../../../protocol/schemas/stacks/build-detection.ts';

export const DOCKERFILE_BYTES_MAX = 128 * 1_024;

/** What the builder gets of a commit. */
export interface SelectedSource {
  /** The context directory, without the files that `.dockerignore` excludes. */
  readonly entries: ContextEntries;
  /** Its Dockerfile is always inline. */
  readonly recipe: ResolvedRecipe;
  /** Present if the Dockerfile was generated. */
  readonly detection?: Detection;
}

/** Selects the build context of a recipe, and reads or generates its Dockerfile. @throws ShoalError */
export async function selectSource(tree: FileTree, recipe: BuildRecipe, maxBytes = Infinity): Promise<SelectedSource> {
  const { context = '.' } = recipe;
  if (
    recipe.type === 'detect' ||
    (usesDefaultDockerfile(recipe) && !(await resolvePath(tree, posix.join(context, 'Dockerfile'))))
  ) {
    const entries = await selectContext(tree, { context, maxBytes });
    return { entries, ...(await detectRecipe(entries, recipe)) };
  }
  if (recipe.type === 'script' || recipe.dockerfileInline !== undefined)
    return { recipe, entries: await selectContext(tree, { context, maxBytes }) };
  const { dockerfile = 'Dockerfile', repositoryDockerfile } = recipe;
  const path = repositoryDockerfile ?? posix.join(context, dockerfile);
  const location = repositoryDockerfile === undefined ? { dockerfile } : { ignoreFile: `${path}.dockerignore` };
  const entries = await selectContext(tree, { context, maxBytes, ...location });
  const found = await resolvePath(tree, path);
  if (found?.entry.type !== 'file') throw new ShoalError('not-found', msg('build-source.no-dockerfile', { path }));
  return { entries, recipe: { ...recipe, dockerfileInline: await readText(path, found.entry, DOCKERFILE_BYTES_MAX) } };
}
