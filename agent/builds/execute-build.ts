import { ShoalError } from '../../protocol/errors.ts';
import type { Build, BuildResult } from '../../protocol/schemas/build.ts';
import { ownerOf } from '../access/core/access.ts';
import { allowListOf } from '../access/core/allow-lists.ts';
import { pause } from '../lib/pause.ts';
import { buildImage } from './builder/build-image.ts';
import { imageTag } from './core/image-tag.ts';
import { cacheSourceOf } from './core/queue.ts';
import { buildActor, refuseSettings } from './core/rights.ts';
import type { BuildsDeps } from './deps.ts';
import { readSecrets, remoteOf } from './git-remote.ts';

const CHECKS_MAX = 10;
const CHECK_EVERY_MS = 500;

/** Rights may have changed while the build was queued. The check is repeated, because a new group may still be replicating. */
async function checkRights({ records, clock }: BuildsDeps, build: Build, signal: AbortSignal): Promise<void> {
  for (let count = 1; ; count++) {
    const refused = refuseSettings(records, build, build);
    if (refused === undefined) return;
    if (count === CHECKS_MAX) throw new ShoalError(refused.code, refused.codedDetail);
    await pause(clock, CHECK_EVERY_MS, signal);
  }
}

/** Fetches the source of a build, builds it and pushes the image. @throws ShoalError that says why the build failed */
export async function executeBuild(
  deps: BuildsDeps,
  build: Build,
  onLog: (text: string) => void,
  signal: AbortSignal,
): Promise<BuildResult> {
  const { records } = deps;
  const { group, source, recipe, repository, limits } = build;
  const secrets = await readSecrets(deps, group, recipe.secrets ?? [], signal);
  await checkRights(deps, build, signal);
  const team = ownerOf(records, 'group', group);
  const push = async (context: AsyncIterable<Uint8Array>, tag: string, annotations: Record<string, string> = {}) => {
    const image = await buildImage(deps, {
      group,
      recipe,
      repository,
      limits,
      secrets,
      context,
      tag,
      annotations,
      onLog,
      signal,
      actor: buildActor(records, build),
      cacheScope: `${team ?? ''}/${group}`,
      allowList: () => allowListOf(records, 'team', team),
      cacheDigest: cacheSourceOf(records, build)?.result?.digest,
      isUnconfined: team === undefined || deps.mayBuildUnconfined(records, team, build.cluster),
    });
    onLog(`Pushed ${repository}:${tag} (${image.digest})\n`);
    return { tag, ...image };
  };
  if (source.type === 'upload') return push(deps.uploads.open(source, signal), build.tag ?? `upload-${build.number}`);

  onLog(`Fetching ${source.ref} (${source.commit.slice(0, 7)}) from ${source.url}\n`);
  const remote = await remoteOf(deps, group, source, signal);
  await using checkout = await deps.git.checkout(remote, { ...source, recipe, maxBytes: limits.diskBytes }, signal);
  const { commit, subject, committedAt, nearestTag } = checkout;
  const image = await push(checkout.archive(), imageTag({ ref: source.ref, commit, nearestTag }, build.revision ?? 1), {
    'org.opencontainers.image.source': source.url,
    'org.opencontainers.image.revision': commit,
  });
  return { ...image, commit, subject, committedAt };
}
