import { msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { AuditProblem } from '../../../../protocol/schemas/foundation/audit.ts';
import type { Inspection } from '../../../../protocol/schemas/foundation/audit-calls.ts';

/** The `previousHash` of a chain's first entry. */
export const FIRST_HASH = '0'.repeat(64);

export interface Copy extends Inspection {
  readonly holder: string;
  readonly isOrigin: boolean;
}

const codes = {
  corrupt: 'audit.corrupt',
  truncated: 'audit.truncated',
  diverged: 'audit.diverged',
  gap: 'audit.gap',
} as const;

export function problemAt(kind: AuditProblem['kind'], holder: string, file: string, line: number): AuditProblem {
  return { kind, holder, file, line, ...toDetail(msg(codes[kind], { holder, file, line }), 1_024) };
}

/** Returns the index of the first entry that both copies have and that differs, or -1. */
const firstDifference = (a: Copy, b: Copy): number =>
  a.hashes.findIndex((hash, index) => hash !== (b.hashes[index] ?? hash));

/**
 * Compares the copies of one file. A copy may lag behind the origin, but the origin never has less than a copy.
 *
 * @returns the problems, the most trusted copy, and the number of hosts that have all of it
 */
export function compareCopies(file: string, copies: readonly Copy[]) {
  const votes = (copy: Copy) => copies.filter((other) => firstDifference(copy, other) < 0).length;
  const isPrefix = (copy: Copy) =>
    copies.some((other) => other.hashes.length > copy.hashes.length && firstDifference(copy, other) < 0);
  const [best] = copies
    .filter((copy) => !isPrefix(copy))
    .sort((a, b) => votes(b) - votes(a) || Number(a.isOrigin) - Number(b.isOrigin));
  if (best === undefined) return undefined;
  const problems = copies.flatMap((copy) => {
    const { holder, hashes, isCorrupt, isOrigin } = copy;
    const index = firstDifference(copy, best);
    if (index >= 0) return problemAt('diverged', holder, file, index + 1);
    if (isCorrupt) return problemAt('corrupt', holder, file, hashes.length + 1);
    return isOrigin && hashes.length < best.hashes.length
      ? problemAt('truncated', holder, file, hashes.length + 1)
      : [];
  });
  return { problems, best, completeCopies: copies.filter(({ hashes }) => hashes.at(-1) === best.hashes.at(-1)).length };
}
