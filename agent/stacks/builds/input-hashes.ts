import { createHash } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ContextEntries } from '../../../protocol/build-context/pack-context.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import type { Build } from '../../../protocol/schemas/stacks/build.ts';
import { canonicalJson } from '../../foundation/lib/core/canonical-json.ts';
import { baseResolver, type ResolveBase } from './builder/build-image.ts';
import { IMAGES_MAX } from './builder/prepare-dockerfile.ts';
import { COMMIT_VARIABLE } from './core/confine-dockerfile.ts';
import { type DockerfileInputs, dockerfileInputs, useOf } from './core/dockerfile-inputs.ts';
import { buildActor } from './core/rights.ts';
import { scriptDockerfile } from './core/script-dockerfile.ts';
import type { BuildsDeps } from './deps.ts';
import type { Commit } from './source/git.ts';
import { type SelectedSource, selectSource } from './source/select-source.ts';

const ENTRIES_PER_TURN = 500;

type Deps = Pick<BuildsDeps, 'records' | 'images' | 'engine'>;

/**
 * The hash of what the Dockerfile reads, and that of the whole context with all arguments. A build records the second if a base image
 * has `ONBUILD` triggers, which only the builder sees. Both include the digests of the bases, so a match with either is enough.
 * The list is empty if the inputs are unknown.
 */
type InputHashes = readonly string[];

interface Job extends SelectedSource {
  readonly commit?: string;
  /** The architecture of the host that builds. An image for another one is never up to date. */
  readonly arch: string;
  readonly secretIds: readonly (string | undefined)[];
  readonly resolveBase: ResolveBase;
}

/**
 * Hashes the inputs of a stack's build without running it. An image is up to date if the list includes the `inputHash` of its build.
 *
 * @throws ShoalError if the context or the Dockerfile is missing
 */
export async function inputHashes(
  deps: Deps,
  { stack, recipe, arch }: Pick<Build, 'stack' | 'recipe'> & Pick<Job, 'arch'>,
  { tree, commit }: Commit,
  signal: AbortSignal,
): Promise<InputHashes> {
  const { records, images } = deps;
  const resolveBase = baseResolver(images, { actor: buildActor(records, { stack }), stack, signal });
  return hashSource(
    deps.engine,
    { ...(await selectSource(tree, recipe)), commit, arch, secretIds: [], resolveBase },
    signal,
  );
}

/** Like `inputHashes`, for a build that has already chosen its files, secrets and base images. */
export async function hashSource(
  engine: Pick<Deps['engine'], 'findImage'>,
  job: Job,
  signal: AbortSignal,
): Promise<InputHashes> {
  const { recipe, entries, secretIds, resolveBase } = job;
  try {
    const inputs = inputsOf(job);
    if (inputs === undefined || inputs.images.length > IMAGES_MAX) return [];
    const bases: (string | undefined)[] = [];
    for (const image of inputs.images)
      bases.push((await resolveBase(image))?.digest ?? (await engine.findImage(image, signal))?.id);
    if (bases.includes(undefined)) return [];
    const common = [
      inputs.steps,
      'target' in recipe && recipe.target,
      inputs.args,
      bases,
      recipe.secrets ?? [],
      secretIds,
      job.arch,
    ];
    const { read, all } = await hashFiles(entries, inputs);
    return [[read], [all, recipe.args ?? {}]].map((own) =>
      createHash('sha256')
        .update(canonicalJson([common, own]))
        .digest('hex'),
    );
  } catch (error) {
    if (signal.aborted || !(error instanceof ShoalError)) throw error;
    // The build reports what is wrong with the Dockerfile or a base image.
    return [];
  }
}

function inputsOf({ recipe, commit, arch }: Job): DockerfileInputs | undefined {
  const settings = {
    args: { ...recipe.args, ...(commit && { [COMMIT_VARIABLE]: commit }) },
    platform: `linux/${arch}`,
  };
  if (recipe.type !== 'script')
    return dockerfileInputs(recipe.dockerfileInline ?? '', { ...settings, target: recipe.target });
  // A script has no ARG instructions. It declares the commit by naming it.
  const declared = recipe.buildScript?.includes(COMMIT_VARIABLE) ? { ...recipe, args: settings.args } : recipe;
  return dockerfileInputs(scriptDockerfile(declared, ''), { ...settings, target: undefined });
}

async function hashFiles(entries: ContextEntries, { sources }: DockerfileInputs) {
  const read = createHash('sha256');
  const all = createHash('sha256');
  let isLinkFollowed = false;
  let count = 0;
  for (const [path, { type, mode, id, sizeBytes }] of entries) {
    if (++count % ENTRIES_PER_TURN === 0) await nextTurn();
    const line = JSON.stringify([path, type, mode, id, sizeBytes]);
    const use = useOf(sources, path, type);
    all.update(line);
    if (use === 'read') read.update(line);
    isLinkFollowed ||= use === 'followed';
  }
  const whole = all.digest('hex');
  return { read: isLinkFollowed ? whole : read.digest('hex'), all: whole };
}
