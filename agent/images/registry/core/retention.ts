import type { Digest } from '../../../../protocol/digest.ts';
import type { RepositoryRecord, Retention, TagRecord } from '../../../../protocol/schemas/images/image.ts';
import type { UnusedImage } from '../../../../protocol/schemas/images/registry-storage.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';

/**
 * Returns the tags that are neither among the newest `keepLast` nor match a pattern in `keepTags`. Without any rule, all tags
 * are kept. If two tags were pushed at the same time, the later name counts as newer. Tags of attached artifacts, such as
 * signatures, are not counted and are kept as long as their image.
 */
export function tagsToDelete(
  tags: readonly Pick<TagRecord, 'tag' | 'pushedAt'>[],
  retention: Retention | undefined,
): readonly string[] {
  const { keepLast, keepTags } = retention ?? {};
  if (keepLast === undefined && keepTags === undefined) return [];
  const newestFirst = tags
    .filter(({ tag }) => subjectOf(tag) === undefined)
    .sort((a, b) => Date.parse(b.pushedAt) - Date.parse(a.pushedAt) || compareText(b.tag, a.tag));
  return newestFirst
    .slice(keepLast ?? 0)
    .map(({ tag }) => tag)
    .filter((tag) => !(keepTags ?? []).some((glob) => matchesGlob(tag, glob)));
}

export type BuiltTag = UnusedImage & Pick<TagRecord, 'digest'>;

/**
 * Returns the tags that stacks have built for themselves, which stay only while their image is in use. There are none if a user has
 * said what the repository keeps: with retention rules, or by offering it as a base.
 */
export function builtTagsOf(tags: Iterable<TagRecord>, settings: RepositoryRecord | undefined): BuiltTag[] {
  const { retention: { keepLast, keepTags } = {}, isBase } = settings ?? {};
  if (isBase || (keepLast ?? keepTags) !== undefined) return [];
  return [...tags].flatMap(({ repository, tag, digest, builtBy, pushedAt }) =>
    builtBy === undefined ? [] : { repository, tag, digest, builtBy, pushedAt },
  );
}

/**
 * Returns the digest of the image that a tag is attached to, based on the tag's name. `sha256-<hex>` is a referrers list
 * (OCI distribution-spec 1.1, "Referrers Tag Schema"), and `sha256-<hex>.sig` is a cosign signature.
 */
export function subjectOf(tag: string): Digest | undefined {
  const [, hex] = /^sha256-([0-9a-f]{64})(?:\..+)?$/.exec(tag) ?? [];
  return hex === undefined ? undefined : (`sha256:${hex}` as Digest);
}

/** Whether a text matches a glob in which `*` matches any characters. It never backtracks, unlike a regular expression. */
export function matchesGlob(text: string, glob: string): boolean {
  const [first = '', ...parts] = glob.split('*');
  const last = parts.pop();
  if (last === undefined) return text === glob;
  if (text.length < first.length + last.length || !text.startsWith(first) || !text.endsWith(last)) return false;
  const middle = text.slice(first.length, text.length - last.length);
  let from = 0;
  for (const part of parts) {
    const at = middle.indexOf(part, from);
    if (at < 0) return false;
    from = at + part.length;
  }
  return true;
}
