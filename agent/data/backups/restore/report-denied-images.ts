import { notice } from '../../../../protocol/compose/notices.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { parseResolvedImage, upstreamOf } from '../../../../protocol/images/image-reference.ts';
import { parseCachedName } from '../../../../protocol/images/upstream-cache.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { RestoreRequest } from '../../../../protocol/schemas/data/backups/restore.ts';
import type { StackNotice } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { imagesOf } from '../../../../protocol/workloads/extra-containers.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { actingIn, mayPull } from '../../../images/registry/core/image-access.ts';
import { deployedVersions } from '../../../stacks/deploys/core/stack-data.ts';
import type { PlanContext } from '../../../workloads/apps/api.ts';
import type { SavedStack } from './core/saved-stack.ts';
import type { RestoreDeps } from './deps.ts';

/*
 * A restore deploys the digests that its backup has pinned, and whoever has a container can read its files. So the stack's team must
 * be allowed to pull each image today, unless the stack runs that very image already. For example, a stack ran a private image of
 * team red, got another image, and was transferred to team blue. Blue can restore the data of that time, but not the apps.
 */

type Image = ReturnType<typeof imagesOf>[number];

const pinOf = ({ image, resolvedImage }: Image): string => resolvedImage ?? image;

/** Lists the deployed versions of a stack's own apps, or of none, and of the databases whose data is restored. */
function versionsOf(view: CatalogView, { backup, volumes }: SavedStack, hasApps: boolean): Version[] {
  const ofDatabases = volumes.flatMap(({ stack, database }) =>
    database ? deployedVersions(view, stack).filter(({ app }) => app === database.name) : [],
  );
  return [...(hasApps ? deployedVersions(view, backup.stack) : []), ...ofDatabases];
}

async function isAllowed(deps: RestoreDeps, stack: string, image: Image, context: PlanContext): Promise<boolean> {
  const { records, platform } = deps;
  const actor = actingIn(context.actor, stack, records);
  const pinned = parseResolvedImage(image.resolvedImage ?? '');
  // An image that only Docker engines have is in no backup and no registry.
  if (pinned === undefined) return true;
  if (mayPull(actor, pinned.repository, records)) return true;
  if (upstreamOf(pinned.repository) === undefined) return false;
  // Another team has cached it. Only its registry knows whether it is public, or open to the login of this team.
  const source = parseCachedName(pinned.repository)?.source ?? pinned.repository;
  try {
    return (await platform.images.resolve(`${source}@${pinned.digest}`, { ...context, stack })) !== undefined;
  } catch (error) {
    if (error instanceof ShoalError && ['image-not-found', 'upstream-denied'].includes(error.code)) return false;
    throw error;
  }
}

/** Reports the images that a restore would give to a team that may not pull them. @throws ShoalError upstream-unavailable */
export async function reportDeniedImages(
  deps: RestoreDeps,
  saved: SavedStack,
  { as, only = [], isDataOnly }: RestoreRequest,
  context: PlanContext,
): Promise<StackNotice[]> {
  if (saved.records === undefined) return [];
  const hasOnlyDatabases =
    only.length > 0 && saved.volumes.length > 0 && saved.volumes.every(({ database }) => database);
  const hasApps = as ? !hasOnlyDatabases : !isDataOnly && only.length === 0;
  const running = new Set(versionsOf(deps.records, saved, true).flatMap(imagesOf).map(pinOf));
  const wanted = versionsOf(saved.records, saved, hasApps).flatMap(imagesOf);
  const names: string[] = [];
  for (const [pin, image] of new Map(wanted.map((each) => [pinOf(each), each])))
    if (!running.has(pin) && !(await isAllowed(deps, saved.backup.stack, image, context))) names.push(image.image);
  return names.length === 0 ? [] : [notice('error', msg('restores.images-denied', { names }))];
}
