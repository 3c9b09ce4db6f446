// `scripts/test --stale MINUTES`, which calls this in the root of the repository. See "The ledger" in test/README.md.

import { filesOutsideCi, LEDGER_PATH, readLedger, writeLedger } from './ledger.ts';
import { overdueFiles } from './overdue.ts';
import { TestRunner } from './test-runner.ts';

const root = process.cwd();
const runner = new TestRunner(root, Number(process.argv[2]));

/** Runs the files that are due until the time is up, and returns how many have failed. */
async function runOverdueFiles(): Promise<number> {
  const { checkout, commit, changesSince } = runner;
  const committed = filesOutsideCi(checkout);
  const due = overdueFiles(readLedger(root), commit, changesSince).filter((file) => committed.includes(file));
  console.log(`${due.length} files are due at commit ${commit}. Uncommitted changes are not tested.`);
  let failures = 0;
  for (const file of due)
    if (runner.hasTimeFor(readLedger(root)[file]?.passed?.seconds))
      failures += Number((await runner.runFile(file)) === false);
  return failures;
}

function printSummary(): void {
  const entries = Object.entries(readLedger(root));
  const failing = entries.flatMap(([file, { failed }]) => (failed ? file : []));
  const days = entries.flatMap(([, { passed, failed }]) => (passed && !failed ? passed.day : [])).sort();
  const oldest = days.length > 0 ? ` (the oldest on ${days[0]})` : '';
  const never = entries.length - days.length - failing.length;
  console.log(
    `\n${entries.length} files: ${days.length} passed${oldest}, ${failing.length} failed, ${never} have no result`,
  );
  for (const file of failing) console.log(`FAILED ${file}`);
}

writeLedger(root, readLedger(root));
const failures = runner.hasTimeFor() ? await runOverdueFiles() : 0;
printSummary();
console.log(`Commit ${LEDGER_PATH} to keep these results.`);
process.exitCode = runner.isInterrupted ? 130 : Number(failures > 0);
