import type { Digest } from '../../../protocol/digest.ts';
import { upstreamOf } from '../../../protocol/image-reference.ts';
import { limits } from '../../../protocol/limits.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { ManifestFacts, ManifestRecord, TagRecord } from '../../../protocol/schemas/image.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../catalog/core/verdict.ts';
import { manifestRecords, tagRecords } from '../records.ts';
import { isToRenew } from './reachable.ts';
import { manifestsOf, tagsOf } from './repository-contents.ts';
import { reachedFrom } from './sizes.ts';

/**
 * Sets a tag to a digest: what it was before goes to the front of its history. Who pushes again what it was makes it new, for
 * the newest are kept; a tag of another registry is only written anew when it is time to tell that it is still in use.
 */
export function setTag(
  names: { readonly repository: string; readonly tag: string },
  manifest: Pick<ManifestFacts, 'digest' | 'manifests'>,
  view: CatalogView,
  context: DecideContext,
): { readonly ok: true; readonly writes: readonly Write[] } | Refused {
  const { repository, tag } = names;
  const { digest } = manifest;
  const key = tagRecords.key(repository, tag);
  const before = view.get(key);
  const push = { pushedAt: timestamp(context), pushedBy: context.actorId, pushedTo: context.acceptedBy };
  if (before?.digest === digest) {
    const isNews = upstreamOf(repository) === undefined || isToRenew(before, context.nowMs);
    return { ok: true, writes: isNews ? [{ key, value: { ...before, ...push } }] : [] };
  }
  if (before === undefined && tagsOf(view, repository).length >= limits.tagsPerRepository) {
    const detail = `Repository "${repository}" has ${limits.tagsPerRepository} tags, the most it may have. Delete some, or set a retention rule.`;
    return refuse('conflict', detail, [{ pointer: '/tag', detail: 'one tag too many' }]);
  }
  const record: TagRecord = {
    repository,
    tag,
    digest,
    ...push,
    history: before === undefined ? [] : historyAfter(before),
  };
  const others = [digest, ...manifest.manifests.map((child) => child.digest)];
  const abandoned = before === undefined ? [] : abandon(names, before.digest, others, view, context);
  return { ok: true, writes: [{ key, value: record }, ...abandoned] };
}

const historyAfter = ({ digest, pushedAt, pushedBy, history }: TagRecord): TagRecord['history'] =>
  [{ digest, pushedAt, pushedBy }, ...history].slice(0, limits.tagHistory);

/** Takes a tag away; the manifest stays until nothing needs it. */
export function untagImage(command: CommandOf<'image.untag'>, view: CatalogView, context: DecideContext): Verdict {
  const key = tagRecords.key(command.repository, command.tag);
  const digest = view.get(key)?.digest;
  if (digest === undefined) {
    const fieldErrors = [{ pointer: '/tag', detail: `no tag "${command.tag}"` }];
    return refuse('not-found', `Repository "${command.repository}" has no tag "${command.tag}".`, fieldErrors);
  }
  const writes = [{ key, value: undefined }, ...abandon(command, digest, [], view, context)];
  return { ok: true, writes, body: {}, primaryKey: key };
}

/**
 * Writes down since when nothing needs what a tag stood for, with the images that it lists: they count for no quota any more. Only the
 * repository is looked at; a version or container that runs one is found by the next sweep.
 *
 * @param others that are needed from now on
 */
function abandon(
  { repository, tag }: { readonly repository: string; readonly tag: string },
  digest: Digest,
  others: readonly Digest[],
  view: CatalogView,
  context: DecideContext,
): readonly Write[] {
  if (upstreamOf(repository) !== undefined) return [];
  const manifests = new Map(manifestsOf(view, repository).map((manifest) => [manifest.digest, manifest]));
  const reached = (root: Digest): readonly ManifestRecord[] => {
    const manifest = manifests.get(root);
    return manifest === undefined ? [] : reachedFrom(manifest, (child) => manifests.get(child));
  };
  const tagged = tagsOf(view, repository).filter((other) => other.tag !== tag);
  const needed = new Set([...tagged.map((other) => other.digest), ...others].flatMap(reached));
  return reached(digest)
    .filter((manifest) => !needed.has(manifest) && manifest.unneededSince === undefined)
    .map((manifest) => ({
      key: manifestRecords.key(repository, manifest.digest),
      value: { ...manifest, unneededSince: timestamp(context) },
    }));
}
