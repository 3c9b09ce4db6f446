import type { BuildRecipe } from '../schemas/stacks/build-definition.ts';
import type { Detection } from '../schemas/stacks/build-detection.ts';
import type { SourceEntries } from './source-files.ts';

/** A recipe that the builder can run. */
export type ResolvedRecipe = Exclude<BuildRecipe, { type: 'detect' }>;

/** Checks whether a recipe falls back to detection if its context has no Dockerfile. A missing file that the user named is an error. */
export const usesDefaultDockerfile = (recipe: BuildRecipe): boolean =>
  recipe.type === 'dockerfile' &&
  (recipe.dockerfile ?? 'Dockerfile') === 'Dockerfile' &&
  (recipe.dockerfileInline ?? recipe.repositoryDockerfile ?? recipe.target) === undefined;

/** Returns a recipe with a generated Dockerfile. The languages and their parsers are loaded on first use. @throws ShoalError */
export async function detectRecipe(
  entries: SourceEntries,
  recipe: BuildRecipe,
): Promise<{ detection: Detection; recipe: ResolvedRecipe }> {
  const [{ detect }, { readSourceFiles }] = await Promise.all([import('./detect.ts'), import('./source-files.ts')]);
  const detection = detect(await readSourceFiles(entries), recipe);
  const { args = {}, secrets = [] } = recipe;
  return { detection, recipe: { type: 'dockerfile', dockerfileInline: detection.dockerfile, args, secrets } };
}
