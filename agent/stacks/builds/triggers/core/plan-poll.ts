import type { BuildDefinitionSpec } from '../../../../../protocol/schemas/stacks/build-definition.ts';
import { hashHex } from '../../../../foundation/lib/core/hash.ts';
import type { GitRef } from '../../source/git.ts';
import type { TriggerState } from '../records.ts';

/** Further changes wait for the next poll. */
const BUILDS_PER_POLL_MAX = 8;

const hashOf = ({ ref, commit }: GitRef) => hashHex(`${ref} ${commit}`);

/**
 * Selects the matching heads that are new or have moved since the last poll. The first poll takes what a wildcard matches as already
 * seen, so that it does not build a repository's whole history of tags.
 */
export function planPoll(
  { url, branch, tag }: BuildDefinitionSpec['git'],
  heads: readonly GitRef[],
  last: TriggerState['polled'],
) {
  const source = hashHex(JSON.stringify([url, branch, tag]));
  const isWildcard = ({ ref }: GitRef) => (ref.startsWith('refs/tags/') ? tag : branch)?.includes('*');
  const seen = new Set(last?.source === source ? last.heads : heads.filter(isWildcard).map(hashOf));
  const changed = heads.filter((head) => !seen.has(hashOf(head))).slice(0, BUILDS_PER_POLL_MAX);
  const handled = heads.filter((head) => seen.has(hashOf(head)) || changed.includes(head));
  return { changed, polled: { source, heads: handled.map(hashOf) } };
}
