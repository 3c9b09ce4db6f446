import type { BuildDefinitionSpec } from '../../../../protocol/schemas/stacks/build-definition.ts';

type RefPatterns = Pick<BuildDefinitionSpec['git'], 'branch' | 'tag'>;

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

const patternsOf = ({ tag, branch = tag === undefined ? 'main' : undefined }: RefPatterns): string[] =>
  [branch ? `refs/heads/${branch}` : [], tag ? `refs/tags/${tag}` : []].flat();

/** Checks whether a definition builds a ref, such as `refs/heads/main`. */
export const matchesRef = (git: RefPatterns, ref: string): boolean =>
  patternsOf(git).some((pattern) => matches(pattern, ref));

/** Returns the ref with a name, or without a name the last one that the definition builds. Branches come before tags. */
export function selectRef<T extends { readonly ref: string }>(
  git: RefPatterns,
  refs: readonly T[],
  name: string | undefined,
): T | undefined {
  const patterns = name === undefined ? patternsOf(git) : [...patternsOf({ branch: name, tag: name }), name];
  return patterns.map((pattern) => refs.findLast(({ ref }) => matches(pattern, ref))).find(Boolean);
}
