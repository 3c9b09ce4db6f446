import type { Digest } from '../../../../protocol/digest.ts';
import type { ManifestRecord, TagRecord } from '../../../../protocol/schemas/images/image.ts';
import { subjectOf } from './retention.ts';

/**
 * Adds the signatures and attestations of deleted manifests to them, recursively. An artifact is attached by its `subject` or by
 * the name of its tag. It stays if it is in use, or if a tag that stays leads to it.
 *
 * @returns the manifests, with the given ones first, and the tags to delete
 */
export function withAttachments(
  deleted: Iterable<Digest>,
  manifests: readonly ManifestRecord[],
  tags: readonly TagRecord[],
  used: Iterable<Digest>,
): { readonly digests: ReadonlySet<Digest>; readonly tags: readonly string[] } {
  const gone = new Set(deleted);
  const byDigest = new Map(manifests.map((manifest) => [manifest.digest, manifest]));
  const referrers = Map.groupBy(manifests, ({ subject }) => subject);
  const tagsBySubject = Map.groupBy(tags, ({ tag }) => subjectOf(tag));
  const tagsByDigest = Map.groupBy(tags, ({ digest }) => digest);
  const kept = new Set([...used, ...(tagsBySubject.get(undefined) ?? []).map(({ digest }) => digest)]).difference(gone);
  for (const digest of kept) for (const child of byDigest.get(digest)?.manifests ?? []) kept.add(child.digest);
  const isOrphan = ({ tag }: TagRecord) => {
    const subject = subjectOf(tag);
    return subject !== undefined && gone.has(subject);
  };
  for (const subject of gone) {
    for (const { digest } of [...(referrers.get(subject) ?? []), ...(tagsBySubject.get(subject) ?? [])])
      if (!kept.has(digest) && (tagsByDigest.get(digest) ?? []).every(isOrphan)) gone.add(digest);
  }
  return { digests: gone, tags: tags.filter((tag) => gone.has(tag.digest) || isOrphan(tag)).map(({ tag }) => tag) };
}
