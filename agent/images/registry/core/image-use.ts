import type { Digest } from '../../../../protocol/digest.ts';
import { fullName, parseImageReference, parseResolvedImage } from '../../../../protocol/images/image-reference.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { ManifestRecord, TagRecord } from '../../../../protocol/schemas/images/image.ts';
import type { Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import { imagesOf } from '../../../../protocol/workloads/extra-containers.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { appRecords, versionRecords } from '../../../workloads/apps/records.ts';
import { digestsOf, type ImageUse } from '../../../workloads/runtime/core/image-digests.ts';
import { imagePreheat } from './image-operations.ts';

/** How long a preheated image stays on hosts without being deployed. */
const PREHEATED_MS = 24 * 3_600_000;

/** Returns the images that hosts should keep: those of deployed versions, of the version before each, and recently preheated ones. */
export function neededOnHosts(view: Pick<CatalogView, 'list'>, nowMs: number): ReadonlySet<Digest> {
  const wanted = new Set(
    view
      .list(appRecords.prefix())
      .flatMap(({ value: { stack, name, deployments } }) =>
        deployments.flatMap(versionsOf).map((number) => versionRecords.key(stack, name, number)),
      ),
  );
  const versions = view
    .list(versionRecords.prefix())
    .filter(({ key }) => wanted.has(key))
    .flatMap(({ value }) => imagesOf(value));
  const preheated = view
    .list(operationRecords.prefix())
    .filter(({ value }) => nowMs - Date.parse(value.createdAt) < PREHEATED_MS)
    .flatMap(({ value }) => (imagePreheat.is(value) ? [value.input.digest] : []));
  return new Set([...digestsOf(versions), ...preheated]);
}

const versionsOf = ({ version, rollout, reached = [] }: Deployment): readonly number[] => [
  version,
  ...(rollout === undefined ? [] : [rollout.from.version]),
  ...reached.filter((number) => number !== version).slice(-1),
];

/** Maps each digest of a repository that an app version uses to a description of that version. If several use it, the last one wins. */
export function versionsUsing(view: CatalogView, repository: string): ReadonlyMap<Digest, Message> {
  const users = new Map<Digest, Message>();
  for (const { value } of view.list(versionRecords.prefix())) {
    for (const digest of imagesOf(value).flatMap((use) => digestUsed(use, repository) ?? []))
      users.set(digest, msg('images.dependent-version', { stack: value.stack, app: value.app, number: value.number }));
  }
  return users;
}

function digestUsed({ image, resolvedImage }: ImageUse, repository: string): Digest | undefined {
  const resolved = resolvedImage === undefined ? undefined : parseResolvedImage(resolvedImage);
  if (resolved !== undefined) return resolved.repository === repository ? resolved.digest : undefined;
  const written = parseImageReference(image);
  return written !== undefined && refersTo(written.name, repository) ? written.digest : undefined;
}

/** Whether an image name refers to this repository: exactly, after Docker's default prefixes are added, or after a registry address. */
const refersTo = (name: string, repository: string): boolean =>
  name === repository || fullName(name) === repository || name.endsWith(`/${repository}`);

/**
 * Describes what prevents a manifest from being deleted: an app version that uses it, or an index that lists it and is itself
 * tagged or in use. The manifest's own tags do not count. Returns undefined if nothing depends on it.
 */
export function findDependent(
  digest: Digest,
  manifests: readonly ManifestRecord[],
  tags: readonly TagRecord[],
  users: ReadonlyMap<Digest, Message>,
): Message | undefined {
  for (const index of indexesAbove(digest, manifests)) {
    const user = users.get(index);
    if (user !== undefined) return user;
    const tag = index === digest ? undefined : tags.find((record) => record.digest === index);
    if (tag !== undefined) return msg('images.dependent-index', { tag: tag.tag });
  }
  return undefined;
}

/** Returns a manifest and all indexes that list it, directly or indirectly. */
export function indexesAbove(digest: Digest, manifests: readonly ManifestRecord[]): ReadonlySet<Digest> {
  const found = new Set([digest]);
  for (const below of found) {
    for (const index of manifests) if (index.manifests.some((child) => child.digest === below)) found.add(index.digest);
  }
  return found;
}
