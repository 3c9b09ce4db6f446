import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { ManifestRecord } from '../../../../protocol/schemas/images/image.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { manifestRecords, tagRecords } from '../records.ts';
import { withAttachments } from './attachments.ts';
import { findDependent, indexesAbove, versionsUsing } from './image-use.ts';
import { refuseImmutable } from './immutable-tags.ts';
import { checkQuota } from './quotas.ts';
import { manifestsOf, tagsOf } from './repository-contents.ts';
import { setTag } from './tags.ts';

/**
 * Pushing an existing manifest again after this long resets its push time. A tag or version that references it may follow, so
 * garbage collection must treat it as new. The value is well below the grace period.
 */
const RENEWED_MS = 30 * 60_000;
/** Garbage collection deletes the attached artifacts beyond this number. */
const DELETED_MANIFESTS_MAX = 256;

/** Records a manifest whose content and blobs the mesh already has, and points the given tag at it. Unchanged records are not rewritten. */
export function pushImage(command: CommandOf<'image.push'>, view: CatalogView, context: DecideContext): Verdict {
  const { repository, tag, builtBy, manifest: facts } = command;
  const key = manifestRecords.key(repository, facts.digest);
  const before = view.get(key);
  const isCounted = before !== undefined && before.unneededSince === undefined;
  const refusal = isCounted ? undefined : checkQuota(repository, facts, view);
  if (refusal !== undefined) return refusal;
  const manifest = before === undefined ? newManifest(command, context) : renewed(before, context);
  const writes: Write[] = manifest === before ? [] : [{ key, value: manifest }];
  if (tag === undefined) return { ok: true, writes, body: {}, primaryKey: key };
  const set = setTag({ repository, tag, builtBy }, facts, view, context);
  if (!set.ok) return set;
  return { ok: true, writes: [...writes, ...set.writes], body: {}, primaryKey: tagRecords.key(repository, tag) };
}

const newManifest = ({ repository, manifest }: CommandOf<'image.push'>, context: DecideContext): ManifestRecord => ({
  repository,
  ...manifest,
  pushedAt: timestamp(context),
  pushedBy: context.actor.id,
  pushedTo: context.acceptedBy,
});

function renewed(before: ManifestRecord, context: DecideContext): ManifestRecord {
  const { unneededSince, ...rest } = before;
  const isOld = context.nowMs - Date.parse(before.pushedAt) > RENEWED_MS;
  if (isOld) return { ...rest, pushedAt: timestamp(context) };
  return unneededSince === undefined ? before : rest;
}

/**
 * Deletes a manifest with its tags, signatures and attestations. Refuses if an immutable tag leads to it, and without `force` also
 * if an app version or an index depends on it.
 */
export function deleteImage(command: CommandOf<'image.delete'>, view: CatalogView): Verdict {
  const { repository, digest } = command;
  const key = manifestRecords.key(repository, digest);
  if (view.get(key) === undefined) {
    const fieldErrors = [{ pointer: '/digest', detail: msg('images.field-manifest-not-found') }];
    return refuse('not-found', msg('images.manifest-not-found', { repository, digest }), fieldErrors);
  }
  const tags = tagsOf(view, repository);
  const manifests = manifestsOf(view, repository);
  const affected = indexesAbove(digest, manifests);
  const refusal = refuseImmutable(
    view,
    repository,
    tags.filter((tag) => affected.has(tag.digest)),
  );
  if (refusal !== undefined) return refusal;
  const users = versionsUsing(view, repository);
  const dependent = command.force === true ? undefined : findDependent(digest, manifests, tags, users);
  if (dependent !== undefined) {
    return refuse('conflict', msg('images.image-in-use', { repository, digest, dependent }));
  }
  const gone = withAttachments([digest], manifests, tags, users.keys());
  const writes = [
    ...[...gone.digests].slice(0, DELETED_MANIFESTS_MAX).map((each) => manifestRecords.key(repository, each)),
    ...gone.tags.map((tag) => tagRecords.key(repository, tag)),
  ].map((each) => ({
    key: each,
    value: undefined,
    ...(command.force && { isFinal: true }),
  }));
  return { ok: true, writes, body: {}, primaryKey: key };
}
