import type { Problem } from '../../../protocol/schemas/foundation/common.ts';
import type { Listing } from '../listing.ts';

/** The error codes for which a listing helps, with the advice that follows the command. */
const ADVICE: Partial<Record<string, string>> = {
  'not-found': '',
  'already-exists': '   (then choose another name)',
  conflict: '   (check the current state)',
};

/**
 * Suggests the command that lists the resources an error is about. It prefers the kind that a field error points at,
 * then the last collection in the request path.
 */
export function listHint(problem: Problem, path: string, listings: readonly Listing[]): string | undefined {
  const advice = ADVICE[problem.code];
  if (advice === undefined) return undefined;
  // The pointer '/cluster' refers to the collection 'clusters'.
  const inFields = (problem.errors ?? []).map(({ pointer }) => (pointer.split('/')[1] ?? '').replace(/s?$/, 's'));
  // In '/v1/stacks/shop/apps/web', every second segment is a collection.
  const inPath = path.split(/[/?]/).filter((_, index) => index % 2 === 0);
  // The field '/host' of an upstream or a route is a DNS name, not a host of the mesh.
  const isHostAName = inPath.includes('upstreams') || inPath.includes('routes');
  const candidates = [...(isHostAName ? [] : inFields), ...inPath.reverse()];
  const [listing] = candidates.flatMap((name) => listings.filter(({ collections }) => collections?.includes(name)));
  return listing && `shoal ${listing.command}${advice}`;
}
