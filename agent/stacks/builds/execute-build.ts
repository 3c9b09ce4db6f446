import { ShoalError } from '../../../protocol/errors.ts';
import { formatMessage, msg } from '../../../protocol/messages/message.ts';
import type { Build, BuildRecord, BuildResult } from '../../../protocol/schemas/stacks/build.ts';
import type { Detection } from '../../../protocol/schemas/stacks/build-detection.ts';
import { COMPOSE_BUILD_TAG, queueName } from '../../../protocol/stacks/build-summary.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import { allowListOf } from '../../foundation/access/core/allow-lists.ts';
import { TEAMLESS_PUSH } from '../../foundation/access/core/push-actors.ts';
import { stackIdOf } from '../../foundation/catalog/core/stack-id.ts';
import { pause } from '../../foundation/lib/pause.ts';
import { anonymous } from '../../images/registry/core/image-access.ts';
import { previewParentOf } from '../../workloads/apps/core/stacks.ts';
import { readBuildSecrets } from './build-secrets.ts';
import { baseResolver, buildImage, type ImageJob } from './builder/build-image.ts';
import { COMMIT_VARIABLE } from './core/confine-dockerfile.ts';
import { imageTag } from './core/image-tag.ts';
import { cacheSourceOf } from './core/queue.ts';
import { buildActor, refuseLogin, refuseSettings } from './core/rights.ts';
import type { BuildsDeps } from './deps.ts';
import { mayBuildUnconfined } from './extension-points.ts';
import { remoteOf } from './git-remote.ts';
import { hashSource } from './input-hashes.ts';
import { detectUpload, indexUpload } from './source/read-upload.ts';
import { selectSource } from './source/select-source.ts';
import { type GitBuild, reusableBuilds } from './triggers/core/build-history.ts';
import type { WorkerBuild } from './workers/worker-build.ts';

const CHECKS_MAX = 10;
const CHECK_EVERY_MS = 500;

/** Rights may have changed while the build was queued. The check is repeated, because a new stack may still be replicating. */
async function checkRights({ records, clock }: BuildsDeps, build: Build, signal: AbortSignal): Promise<void> {
  for (let count = 1; ; count++) {
    const refused = refuseSettings(records, build, build) ?? refuseLogin(records, build);
    if (refused === undefined) return;
    if (count === CHECKS_MAX) throw new ShoalError(refused.code, refused.codedDetail);
    await pause(clock, CHECK_EVERY_MS, signal);
  }
}

/** A preview uses no grants. A push never has a mesh admin's rights, even if the stack has no team. */
function isUnconfined({ records, extensions }: BuildsDeps, { stack, cluster, definition, source }: Build): boolean {
  const team = ownerOf(records, 'stack', stack);
  if (previewParentOf(records, stack) !== undefined) return false;
  if (team === undefined) return source.type === 'upload' || definition !== undefined;
  return extensions.one(mayBuildUnconfined)(records, team, cluster);
}

/** The parts of a job that do not depend on its source. */
type Job = Omit<ImageJob, 'recipe' | 'context' | 'tag' | 'annotations'> & {
  readonly secretIds: readonly (string | undefined)[];
  /** The architecture of the host that runs the Docker build. */
  readonly arch: string;
  /** Present if a worker runs the Docker build. */
  readonly worker: WorkerBuild | undefined;
};

/** This host knows nothing about the images that only a worker's engine has. */
const engineOf = ({ engine }: BuildsDeps, { worker }: Job) => (worker ? { findImage: async () => undefined } : engine);

/** Fetches the source of a build, builds it and pushes the image. @throws ShoalError that says why the build failed */
export async function executeBuild(
  deps: BuildsDeps,
  build: BuildRecord,
  onLog: (text: string) => void,
  signal: AbortSignal,
  worker?: WorkerBuild,
): Promise<BuildResult> {
  const { records } = deps;
  const { stack, source, repository, limits, noCache } = build;
  const secrets = await readBuildSecrets(deps, build, signal);
  await checkRights(deps, build, signal);
  const team = ownerOf(records, 'stack', stack);
  const actor = buildActor(records, build, build.createdBy === TEAMLESS_PUSH ? TEAMLESS_PUSH : undefined);
  // A user has named the image of any other upload, and may want it later.
  const isForStack = source.type === 'git' ? build.definition === undefined : build.tag === COMPOSE_BUILD_TAG;
  const job: Job = {
    repository,
    builtBy: isForStack ? stackIdOf(records, stack) : undefined,
    limits,
    noCache,
    onLog,
    signal,
    actor,
    ...secrets,
    resolveBase: baseResolver(deps.images, { actor, stack, signal }),
    resolveFrontend: baseResolver(deps.images, { actor: anonymous, signal }),
    arch: build.attempts.at(-1)?.arch ?? '',
    worker,
    cacheScope: `${team ?? ''}/${stackIdOf(records, stack)}`,
    allowList: () => allowListOf(records, 'team', team),
    cacheDigest: cacheSourceOf(records, build)?.result?.digest,
    isUnconfined: isUnconfined(deps, build),
  };
  if (source.type === 'git') return buildCommit(deps, { ...build, source }, job);
  return buildUpload(deps, build, job, () => deps.uploads.open(source, signal));
}

/** A stack uploads all its apps with each deploy, so those whose inputs are unchanged keep their image. */
async function buildUpload(
  deps: BuildsDeps,
  build: Build,
  job: Job,
  open: () => AsyncIterable<Uint8Array>,
): Promise<BuildResult> {
  const tag = build.tag ?? `upload-${build.number}`;
  const { recipe, detection } = await detectUpload(open, build.recipe);
  if (detection) job.onLog(describe(detection, true));
  const isHashed = tag === COMPOSE_BUILD_TAG;
  // The builder reports an archive that cannot be read.
  const indexed = isHashed ? await indexUpload(open(), recipe).catch(() => undefined) : undefined;
  const hashes = indexed ? await hashSource(engineOf(deps, job), { ...job, ...indexed }, job.signal) : [];
  const last = build.trigger === 'rerun' ? undefined : cacheSourceOf(deps.records, build);
  const isSame =
    last?.source.type === 'upload' && last.cluster === build.cluster && hashes.includes(last.result?.inputHash ?? '');
  const kept = await keepImage(deps, build, isSame ? last : undefined, { ...job, tag });
  if (kept !== undefined) return kept;
  const complete = (await job.worker?.withInlineDockerfile(recipe, open)) ?? recipe;
  return push(deps, hashes, { ...job, recipe: complete, tag, context: open(), annotations: {} });
}

/** @param isAlone whether the build may have no stack that runs the Procfile's other processes */
function describe({ dockerfile, processes, releaseCommand }: Detection, isAlone: boolean): string {
  const others = [
    ...processes.slice(1).map(({ name }) => name),
    ...(releaseCommand === undefined ? [] : ['release command']),
  ];
  const note = `The Procfile also has ${others.join(', ')}. The image does not start them. For a Compose file that does, run: shoal build detect --compose\n`;
  return `Building with this generated Dockerfile:\n\n${dockerfile}\n${isAlone && others.length > 0 ? note : ''}`;
}

async function buildCommit(deps: BuildsDeps, build: GitBuild, job: Job): Promise<BuildResult> {
  const { stack, source, limits } = build;
  const { onLog, signal } = job;
  onLog(`Fetching ${source.ref} (${source.commit.slice(0, 7)}) from ${source.url}\n`);
  const remote = await remoteOf(deps, source.parentStack ?? stack, source, signal);
  await using checkout = await deps.git.checkout(remote, { ...source, maxBytes: limits.diskBytes }, signal);
  const { commit, subject, committedAt, nearestTag, skippedSubmodules: paths } = checkout;
  if (paths.length > 0) onLog(`Warning: ${formatMessage(msg('build-source.submodules-skipped', { paths }))}\n`);
  const { entries, recipe, detection } = await selectSource(checkout.tree, build.recipe, limits.diskBytes);
  if (detection) onLog(describe(detection, build.definition !== undefined));
  const hashes = await hashSource(engineOf(deps, job), { ...job, entries, recipe, commit }, signal);
  const tag = build.tag ?? imageTag({ ref: source.ref, commit, nearestTag }, build.revision ?? build.number);
  const same = reusableBuilds(deps.records, build).find(({ result }) => hashes.includes(result?.inputHash ?? ''));
  const kept = await keepImage(deps, build, same, { ...job, tag });
  if (kept !== undefined) return { ...kept, commit, subject, committedAt };
  const image = await push(deps, hashes, {
    ...job,
    tag,
    commit,
    recipe: { ...recipe, args: { ...recipe.args, [COMMIT_VARIABLE]: commit } },
    context: checkout.archive(entries),
    annotations: { 'org.opencontainers.image.source': source.url, 'org.opencontainers.image.revision': commit },
  });
  return { ...image, commit, subject, committedAt };
}

/** Gives the new tag to the image of an earlier build, if that image still exists. */
async function keepImage(
  { images }: BuildsDeps,
  build: Build,
  earlier: Build | undefined,
  job: Job & { readonly tag: string },
): Promise<BuildResult | undefined> {
  if (earlier?.result === undefined) return undefined;
  const { result, number, source } = earlier;
  const { digest, reusedFrom = { number, ...(source.type === 'git' && { commit: source.commit }) } } = result;
  if (!(await images.pushes.addTag(job, digest, job.signal))) return undefined;
  const name = queueName(build);
  const command = build.definition ? `shoal build run ${name} --no-cache` : `shoal build run ${name} ${build.number}`;
  job.onLog(`No input has changed since build #${reusedFrom.number}. To build anyway: ${command}\n`);
  job.onLog(`Tagged its image as ${job.repository}:${job.tag} (${digest})\n`);
  return { ...result, tag: job.tag, reusedFrom };
}

async function push(deps: BuildsDeps, hashes: readonly string[], job: ImageJob & Job): Promise<BuildResult> {
  let [inputHash] = hashes;
  const onBaseTrigger = () => {
    inputHash = hashes.at(-1);
  };
  const image = await (job.worker?.buildImage({ ...job, onBaseTrigger }) ??
    buildImage(deps, { ...job, onBaseTrigger }));
  job.onLog(`Pushed ${job.repository}:${job.tag} (${image.digest})\n`);
  return { tag: job.tag, ...image, ...(inputHash && { inputHash }) };
}
