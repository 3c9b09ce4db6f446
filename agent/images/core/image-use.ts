import type { Digest } from '../../../protocol/digest.ts';
import { fullName, parseImageReference, parseResolvedImage } from '../../../protocol/image-reference.ts';
import type { Deployment } from '../../../protocol/schemas/app.ts';
import type { ManifestRecord, TagRecord } from '../../../protocol/schemas/image.ts';
import { isImageOperation } from '../../../protocol/schemas/operation.ts';
import type { Version } from '../../../protocol/schemas/version.ts';
import { appRecords, versionRecords } from '../../apps/records.ts';
import type { CatalogView } from '../../catalog/core/verdict.ts';
import { operationRecords } from '../../catalog/records.ts';
import { digestsOf } from '../../runtime/core/image-digests.ts';

/** What was brought to hosts ahead of its deploy is kept there for so long. */
const PREHEATED_MS = 24 * 3_600_000;

/** Images that hosts should have at hand: of versions that are deployed, of the one before each, and what was just preheated. */
export function neededOnHosts(view: Pick<CatalogView, 'list'>, nowMs: number): ReadonlySet<Digest> {
  const wanted = new Set(
    view
      .list(appRecords.prefix())
      .flatMap(({ value: { group, name, deployments } }) =>
        deployments.flatMap(versionsOf).map((number) => versionRecords.key(group, name, number)),
      ),
  );
  const versions = view
    .list(versionRecords.prefix())
    .filter(({ key }) => wanted.has(key))
    .map(({ value: { spec, resolvedImage } }) => ({ image: spec.image, resolvedImage }));
  const preheated = view
    .list(operationRecords.prefix())
    .filter(({ value }) => nowMs - Date.parse(value.createdAt) < PREHEATED_MS)
    .flatMap(({ value }) => (isImageOperation(value) && value.image !== undefined ? [value.image.digest] : []));
  return new Set([...digestsOf(versions), ...preheated]);
}

const versionsOf = ({ version, rollout, reached = [] }: Deployment): readonly number[] => [
  version,
  ...(rollout === undefined ? [] : [rollout.from.version]),
  ...reached.filter((number) => number !== version).slice(-1),
];

/** App versions that run by a digest of a repository: `app "group/app", version 3` by digest. The last one of each. */
export function usersOf(view: CatalogView, repository: string): ReadonlyMap<Digest, string> {
  const users = new Map<Digest, string>();
  for (const { value } of view.list(versionRecords.prefix())) {
    const digest = digestUsed(value, repository);
    if (digest !== undefined) users.set(digest, `app "${value.group}/${value.app}", version ${value.number}`);
  }
  return users;
}

function digestUsed({ spec, resolvedImage }: Version, repository: string): Digest | undefined {
  const resolved = resolvedImage === undefined ? undefined : parseResolvedImage(resolvedImage);
  if (resolved !== undefined) return resolved.repository === repository ? resolved.digest : undefined;
  const written = parseImageReference(spec.image);
  return written !== undefined && isNamed(written.name, repository) ? written.digest : undefined;
}

/** Whether an image name means this repository: by itself, as Docker completes it, or behind the address of a registry. */
const isNamed = (name: string, repository: string): boolean =>
  name === repository || fullName(name) === repository || name.endsWith(`/${repository}`);

/**
 * What still needs a manifest of a repository, for people: an app version that runs it, or an index that lists it and is
 * tagged or run itself. Its own tags don't count.
 */
export function needOf(
  digest: Digest,
  manifests: readonly ManifestRecord[],
  tags: readonly TagRecord[],
  users: ReadonlyMap<Digest, string>,
): string | undefined {
  for (const index of indexesAbove(digest, manifests)) {
    const user = users.get(index);
    if (user !== undefined) return user;
    const tag = index === digest ? undefined : tags.find((record) => record.digest === index);
    if (tag !== undefined) return `the index tagged "${tag.tag}"`;
  }
  return undefined;
}

/** A manifest, the indexes that list it, those that list them, and so on. */
function indexesAbove(digest: Digest, manifests: readonly ManifestRecord[]): ReadonlySet<Digest> {
  const found = new Set([digest]);
  for (const below of found) {
    for (const index of manifests) if (index.manifests.some((child) => child.digest === below)) found.add(index.digest);
  }
  return found;
}
