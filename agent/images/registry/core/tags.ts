import type { Digest } from '../../../../protocol/digest.ts';
import { upstreamOf } from '../../../../protocol/images/image-reference.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { ManifestFacts, ManifestRecord, TagRecord } from '../../../../protocol/schemas/images/image.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { manifestRecords, repositoryRecords, tagRecords } from '../records.ts';
import { isImmutable, refuseImmutable } from './immutable-tags.ts';
import { isRenewalDue } from './reachable.ts';
import { manifestsOf, tagsOf } from './repository-contents.ts';
import { reachedFrom } from './sizes.ts';

/**
 * Points a tag at a digest and adds the previous digest to the tag's history. Pushing the same digest again updates the push
 * time, because retention keeps the newest tags. An unchanged upstream tag is rewritten only when its renewal is due.
 * A tag has `builtBy` only as long as no user has pushed its image under that name.
 */
export function setTag(
  { builtBy, ...names }: { readonly repository: string; readonly tag: string; readonly builtBy?: string | undefined },
  manifest: Pick<ManifestFacts, 'digest' | 'manifests'>,
  view: CatalogView,
  context: DecideContext,
): { readonly ok: true; readonly writes: readonly Write[] } | Refused {
  const { repository, tag } = names;
  const { digest } = manifest;
  const key = tagRecords.key(repository, tag);
  const before = view.get(key);
  if (before !== undefined && isImmutable(view.get(repositoryRecords.key(repository)), tag)) {
    // Its push time stays too, because that decides a conflict after a partition.
    return before.digest === digest
      ? { ok: true, writes: [] }
      : refuse('forbidden', msg('images.tag-immutable', names));
  }
  const push = { pushedAt: timestamp(context), pushedBy: context.actor.id, pushedTo: context.acceptedBy };
  if (before?.digest === digest) {
    const isWriteDue = upstreamOf(repository) === undefined || isRenewalDue(before, context.nowMs);
    const { builtBy: earlier, ...rest } = before;
    const value = { ...rest, ...push, ...(earlier && builtBy && { builtBy }) };
    return { ok: true, writes: isWriteDue ? [{ key, value }] : [] };
  }
  if (before === undefined && tagsOf(view, repository).length >= limits.tagsPerRepository) {
    const message = msg('images.too-many-tags', { repository, max: limits.tagsPerRepository });
    return refuse('conflict', message, [{ pointer: '/tag', detail: msg('images.field-tag-limit') }]);
  }
  const record: TagRecord = {
    repository,
    tag,
    digest,
    ...push,
    ...(builtBy && { builtBy }),
    history: before === undefined ? [] : historyAfter(before),
  };
  const others = [digest, ...manifest.manifests.map((child) => child.digest)];
  const unneeded = before === undefined ? [] : markUnneeded(names, before.digest, others, view, context);
  return { ok: true, writes: [{ key, value: record }, ...unneeded] };
}

const historyAfter = ({ digest, pushedAt, pushedBy, history }: TagRecord): TagRecord['history'] =>
  [{ digest, pushedAt, pushedBy }, ...history].slice(0, limits.tagHistory);

/** Returns the value that an immutable tag must get back, if the push that lost a conflict was the earlier one. */
export function restoredTag(view: CatalogView, loser: TagRecord): TagRecord | undefined {
  const { repository, tag, digest, pushedAt } = loser;
  const settings = view.get(repositoryRecords.key(repository));
  if (!isImmutable(settings, tag) || pushedAt < (settings?.immutableSince ?? '')) return undefined;
  const winner = view.get(tagRecords.key(repository, tag));
  if (winner === undefined || winner.pushedAt <= pushedAt) return undefined;
  return { ...loser, history: winner.digest === digest ? winner.history : historyAfter(winner) };
}

/** Deletes a tag. The manifest stays until it is garbage-collected. */
export function untagImage(command: CommandOf<'image.untag'>, view: CatalogView, context: DecideContext): Verdict {
  const key = tagRecords.key(command.repository, command.tag);
  const digest = view.get(key)?.digest;
  if (digest === undefined) {
    const fieldErrors = [{ pointer: '/tag', detail: msg('images.field-tag-not-found') }];
    return refuse(
      'not-found',
      msg('images.tag-not-found', { repository: command.repository, tag: command.tag }),
      fieldErrors,
    );
  }
  const refusal = refuseImmutable(view, command.repository, [command]);
  if (refusal !== undefined) return refusal;
  const writes = [{ key, value: undefined }, ...markUnneeded(command, digest, [], view, context)];
  return { ok: true, writes, body: {}, primaryKey: key };
}

/**
 * Sets `unneededSince` on the manifest that a tag pointed to and on its children, so that they stop counting towards the quota.
 * It checks only the repository's other tags. If a version or container uses the image, the next sweep clears the field again.
 *
 * @param others the manifests that the tag references from now on
 */
function markUnneeded(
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
