import { posix } from 'node:path';
import { resolvePath } from '../../../../protocol/build-context/file-tree.ts';
import type { Build } from '../../../../protocol/compose/map-project.ts';
import { DEFAULT_ROOT } from '../../../../protocol/compose/memory-files.ts';
import { buildTargetIn } from '../../../../protocol/compose/source/built-images.ts';
import { checkBuilds, type ReadBuild } from '../../../../protocol/compose/source/check-builds.ts';
import { readInstallFiles, readPath } from '../../../../protocol/detect/source-files.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { BuildRecipe, BuildTarget } from '../../../../protocol/schemas/stacks/build-definition.ts';
import type { StackNotice } from '../../../../protocol/schemas/stacks/stack-document.ts';
import { buildOptionsOf } from '../../../../protocol/stacks/build-summary.ts';
import { linksOf } from '../../../traffic/network/core/database-links.ts';
import { readStack } from '../../../workloads/apps/core/stacks.ts';
import { liveSecret } from '../../../workloads/secrets/core/usage.ts';
import { notice } from '../../deploys/core/draft.ts';
import { keyedHash } from '../../deploys/resolve-document.ts';
import { architectureFor } from '../build-architecture.ts';
import { secretSourcesOf } from '../build-secrets.ts';
import { inputHashes } from '../input-hashes.ts';
import { composeRecipe } from '../source/compose-recipe.ts';
import type { Commit } from '../source/git.ts';
import { selectSource } from '../source/select-source.ts';
import type { WantedImage } from './core/images.ts';
import type { GitStacksDeps } from './deps.ts';
import type { LoadedCommit } from './load-commit.ts';
import type { Connection } from './repository.ts';

type DockerfileRecipe = Extract<BuildRecipe, { type: 'dockerfile' }>;

const dockerfilePathOf = ({
  repositoryDockerfile,
  context = '.',
  dockerfile = 'Dockerfile',
}: DockerfileRecipe): string => repositoryDockerfile ?? posix.join(context, dockerfile);

/** Returns the start of a build's Dockerfile, or an empty text if it has none. */
export async function dockerfileOf({ tree }: Commit, recipe: BuildRecipe): Promise<string> {
  if (recipe.type !== 'dockerfile') return '';
  return recipe.dockerfileInline ?? (await readPath(tree, dockerfilePathOf(recipe))) ?? '';
}

/** Returns the architecture on which a push builds an app. If no host suits the app, this host's is as good a guess as any. */
function architectureOf(deps: GitStacksDeps, { stack, settings }: Connection, target: BuildTarget | undefined): string {
  const where = { stack, cluster: 'default', ...buildOptionsOf(settings) };
  return architectureFor(deps, where, target) ?? deps.view.host(deps.hostId)?.labels.arch ?? '';
}

/** Lists the distinct images that a commit builds, with the hashes of their inputs. What cannot be built is an error notice. */
export async function wantedImages(
  deps: GitStacksDeps,
  gitStack: Connection,
  commit: Commit,
  loaded: LoadedCommit,
  signal: AbortSignal,
) {
  const { stack, settings, pin } = gitStack;
  const { builds, project } = loaded;
  const read: ReadBuild[] = [];
  const edits = new Map(Object.entries(settings.dockerfiles ?? {}));
  const wanted: WantedImage[] = [];
  const notices: StackNotice[] = [];
  const archOf = (build: Build) => architectureOf(deps, gitStack, buildTargetIn(loaded.document, build));
  // Services with the same build share its image, unless they run on different architectures.
  const shared = Map.groupBy(builds, (build) => keyedHash(deps, [{ ...build, service: '', image: '' }, archOf(build)]));
  for (const [build, ...others] of shared.values()) {
    if (build === undefined) continue;
    signal.throwIfAborted();
    const services = [build, ...others].map(({ service }) => service);
    try {
      const runsOn = buildTargetIn(loaded.document, build);
      const declared = composeRecipe(build, DEFAULT_ROOT, runsOn);
      const { dockerfile: _, repositoryDockerfile: __, ...common } = declared;
      const path = dockerfilePathOf(declared);
      const hasDockerfile =
        declared.dockerfileInline !== undefined || (await resolvePath(commit.tree, path)) !== undefined;
      const edited = hasDockerfile ? undefined : services.find((service) => edits.has(service));
      const full = edited === undefined ? declared : { ...common, dockerfileInline: edits.get(edited) ?? '' };
      edits.delete(edited ?? '');
      const { noCache = false } = build;
      const arch = archOf(build);
      // In the dry run of a new stack, no team's rights would apply to the base images.
      const canReuse = !noCache && readStack(deps.records, stack) !== undefined;
      const hashesOf = (recipe: BuildRecipe) =>
        canReuse ? inputHashes(deps, { stack, recipe, arch }, commit, signal) : [];
      // A preview is built without secrets, but it may use an image that its parent has built with them.
      const recipe = pin && full.secrets ? { ...full, secrets: [] } : full;
      const hashes = [...(recipe === full ? [] : await hashesOf(full)), ...(await hashesOf(recipe))];
      const secrets = pin
        ? []
        : (build.secrets ?? []).filter((each) => (each.valueBase64 ?? each.secret) !== undefined);
      const key = keyedHash(deps, [
        recipe,
        noCache,
        arch,
        ...secrets.map(({ valueBase64: _value, ...origin }) => origin),
      ]);
      const sources = secretSourcesOf(deps, stack, secrets);
      wanted.push({
        key,
        services,
        recipe,
        hashes,
        noCache,
        hasDockerfile,
        repository: build.image,
        runsOn,
        ...sources,
      });
      read.push({
        build,
        dockerfile: await dockerfileOf(commit, recipe),
        installFiles: await readInstallFiles(commit.tree, recipe.context),
      });
    } catch (error) {
      if (!(error instanceof ShoalError) || signal.aborted) throw error;
      notices.push(notice('error', error.codedMessage, project?.locate(['services', build.service, 'build'])));
    }
  }
  if (edits.size > 0) notices.push(notice('warning', msg('pushes.dockerfile-unused', { services: [...edits.keys()] })));
  const target = {
    stack,
    hasSecret: (name: string) => liveSecret(deps.records, stack, name) !== undefined,
    linkedVariables: linksOf(deps.records, stack).map(({ env }) => env),
    isPreview: pin !== undefined,
    isComposeGenerated: loaded.generatedCompose !== undefined && settings.compose === undefined,
  };
  return { wanted, notices: [...notices, ...checkBuilds(read, loaded, target)] };
}

/** Returns the Dockerfile that Shoal would generate for a build, if it recognizes the source. */
export const generatedDockerfileOf = (
  { tree }: Commit,
  { context = '.', args = {}, secrets = [] }: BuildRecipe,
): Promise<string | undefined> =>
  selectSource(tree, { type: 'dockerfile', context, args, secrets }).then(
    ({ detection }) => detection?.dockerfile,
    (error: unknown) => (error instanceof ShoalError ? undefined : Promise.reject(error)),
  );
