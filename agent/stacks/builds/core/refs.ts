import type { GitSource } from '../../../../protocol/schemas/stacks/build-definition.ts';

type RefPatterns = Pick<GitSource, 'branch' | 'tag'>;
type Ref = { readonly ref: string };

/** The hashes of this many refs fit in one record, and their commits in one command line. */
export const REFS_MAX = 4_000;

/** Matches a pattern in which `*` stands for any text. A regular expression could take exponential time. */
export function matches(pattern: string, text: string): boolean {
  const [first = '', ...parts] = pattern.split('*');
  const last = parts.pop();
  if (last === undefined) return text === first;
  let end = first.length;
  for (const part of parts) {
    const index = text.indexOf(part, end);
    if (index < 0) return false;
    end = index + part.length;
  }
  return text.startsWith(first) && text.slice(end).endsWith(last);
}

const patternsOf = ({ branch, tag }: RefPatterns): string[] =>
  [branch ? `refs/heads/${branch}` : [], tag ? `refs/tags/${tag}` : []].flat();

/** Checks whether a source may follow a ref, such as `refs/heads/main`. Any branch may have become the default branch. */
export const matchesRef = (git: RefPatterns, ref: string): boolean =>
  patternsOf((git.branch ?? git.tag) ? git : { branch: '*' }).some((pattern) => matches(pattern, ref));

/** Checks whether a ref is followed through a pattern with `*`. */
export const isOfPattern = ({ branch, tag }: RefPatterns, { ref }: Ref): boolean =>
  (ref.startsWith('refs/tags/') ? tag : branch)?.includes('*') === true;

/** Returns the last ref with a name. Branches come before tags. */
export const selectRef = <T extends Ref>(refs: readonly T[], name: string): T | undefined =>
  [...patternsOf({ branch: name, tag: name }), name]
    .map((pattern) => refs.findLast(({ ref }) => matches(pattern, ref)))
    .find(Boolean);

/** Sorts refs by version. The added dot puts `v2.0` after `v2.0-rc1`, and before `v2.0.1`. */
export const byVersion = (a: Ref, b: Ref): number => `${a.ref}.`.localeCompare(`${b.ref}.`, 'en', { numeric: true });
