import type { Digest } from '../../../protocol/digest.ts';
import type { Retention, TagRecord } from '../../../protocol/schemas/image.ts';
import { compareText } from '../../lib/core/order.ts';

/**
 * The tags that no rule keeps: neither one of the newest `keepLast`, nor like one of `keepTags`. No rule at all keeps every
 * tag. Of tags pushed at the same moment the one whose name comes later counts as the newer. Signatures and the like are not
 * counted: they stay as long as their image.
 *
 * @param gone images that are deleted now
 */
export function tagsToDelete(
  tags: readonly Pick<TagRecord, 'tag' | 'pushedAt'>[],
  retention: Retention | undefined,
  gone: ReadonlySet<Digest>,
): readonly string[] {
  const { keepLast, keepTags } = retention ?? {};
  if (keepLast === undefined && keepTags === undefined) return [];
  const newestFirst = tags
    .filter(({ tag }) => subjectOf(tag) === undefined)
    .sort((a, b) => Date.parse(b.pushedAt) - Date.parse(a.pushedAt) || compareText(b.tag, a.tag));
  const ofGone = tags.filter(({ tag }) => {
    const subject = subjectOf(tag);
    return subject !== undefined && gone.has(subject);
  });
  return [...newestFirst.slice(keepLast ?? 0), ...ofGone]
    .map(({ tag }) => tag)
    .filter((tag) => !(keepTags ?? []).some((glob) => matchesGlob(tag, glob)));
}

/**
 * The image that a tag says something about, by its name: `sha256-<hex>` is a list of referrers (OCI distribution-spec 1.1,
 * "Referrers Tag Schema"), `sha256-<hex>.sig` a signature of cosign.
 */
export function subjectOf(tag: string): Digest | undefined {
  const [, hex] = /^sha256-([0-9a-f]{64})(?:\..+)?$/.exec(tag) ?? [];
  return hex === undefined ? undefined : (`sha256:${hex}` as Digest);
}

/** Whether a text is like a glob in which `*` stands for any characters. Takes time in proportion to text and glob. */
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
