// The order in which `scripts/test --stale` runs files:
//
// 1. Files that failed at an earlier commit, because a fix may be waiting for its proof.
// 2. Files that have never passed, or whose area has changed since they passed.
// 3. The others.
//
// In each group, the oldest pass comes first. Of files that are equally old, those about data and rights come first, and those that
// need the whole machine last. A file that has run at this commit is not due.

import { canBreak } from './can-break.ts';
import type { Entry, Ledger } from './ledger.ts';

const DATA_AND_RIGHTS = /\/(data|storage|tenancy)\/|\/(access|hostile)\b/;
const HEAVY = /^test\/(apps|upgrade|vm)\//;

/** Returns the paths that have changed since a commit, or undefined if the repository does not have that commit. */
export type ChangesSince = (commit: string) => readonly string[] | undefined;

function groupOf(file: string, { passed, failed }: Entry, changesSince: ChangesSince): number {
  if (failed !== undefined) return 1;
  const changed = passed && changesSince(passed.commit);
  if (changed === undefined) return 2;
  return changed.some((path) => canBreak(path, file)) ? 2 : 3;
}

function subjectRankOf(file: string): number {
  if (DATA_AND_RIGHTS.test(file)) return 1;
  return HEAVY.test(file) ? 3 : 2;
}

/** Lists the files that are due at a commit, the most overdue first. */
export function overdueFiles(ledger: Ledger, commit: string, changesSince: ChangesSince): string[] {
  return Object.entries(ledger)
    .filter(([, { passed, failed }]) => (failed ?? passed)?.commit !== commit)
    .map(([file, entry]) => ({
      file,
      group: groupOf(file, entry, changesSince),
      day: entry.passed?.day ?? '',
      subject: subjectRankOf(file),
    }))
    .sort((a, b) => a.group - b.group || a.day.localeCompare(b.day) || a.subject - b.subject)
    .map(({ file }) => file);
}
