import { existsSync, globSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { SECONDS_PER_TEST_MAX, slowFiles } from '../ci/slow-files.ts';
import { quickFiles } from '../quick-set.ts';

export const LEDGER_PATH = 'test/ledger/ledger.json';
/** `.ci/run` runs only the quick set of these levels. */
const REAL_HOST_LEVELS = ['browser', 'cluster', 'apps', 'upgrade', 'vm'];
const HAS_LONG_TESTS = /@module-tag long|tags:.*'long'|SHOAL_TEST_LONG/;

/** One run of a test file, with its long tests. */
export interface FileRun {
  readonly commit: string;
  /** In UTC, such as `2027-01-04`. */
  readonly day: string;
  readonly seconds: number;
}

/** What is known about one test file. It is empty until the file has run outside CI. */
export interface Entry {
  readonly passed?: FileRun;
  /** The last run, if it has failed. */
  readonly failed?: FileRun;
  /** Why a test cannot run on this machine, by its title. Add these by hand. Any other skipped test fails its file. */
  readonly cannotRun?: Readonly<Record<string, string>>;
}

/** Has an entry for each test file that CI does not run in full, by its path in the repository. */
export type Ledger = Readonly<Record<string, Entry>>;

const findTests = (root: string, levels: string) => globSync(`test/${levels}/**/*.test.ts`, { cwd: root });

/** Lists the test files of a checkout that CI does not start: the slow ones, and those on real hosts that are not in the quick set. */
export function filesLeftOut(root: string): string[] {
  const onRealHosts = REAL_HOST_LEVELS.flatMap((level) => {
    const quick = quickFiles(root, level);
    return findTests(root, level).filter((file) => !quick.includes(file));
  });
  return [...onRealHosts, ...Object.keys(SECONDS_PER_TEST_MAX).flatMap((level) => slowFiles(root, level))];
}

/** Lists the test files of a checkout that CI leaves out, or that have long tests. */
export function filesOutsideCi(root: string): string[] {
  const long = findTests(root, '!(architecture)').filter((file) => hasLongTests(join(root, file)));
  return [...new Set([...filesLeftOut(root), ...long])].sort();
}

/** A helper in the same folder may define the tests, as `long-runs.ts` does for the partition matrix. */
function hasLongTests(path: string): boolean {
  const text = readFileSync(path, 'utf8');
  const helpers = [...text.matchAll(/ from '\.\/([\w.-]+\.ts)'/g)].map(([, name = '']) => join(dirname(path), name));
  return [text, ...helpers.map((helper) => readFileSync(helper, 'utf8'))].some((each) => HAS_LONG_TESTS.test(each));
}

export function readLedger(root: string): Ledger {
  const path = join(root, LEDGER_PATH);
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {};
}

/** Stores the entries of the files that are outside CI now. Each has one line, so that the ledgers of two branches merge. */
export function writeLedger(root: string, ledger: Ledger): void {
  const lines = filesOutsideCi(root).map((file) => `  "${file}": ${JSON.stringify(ledger[file] ?? {})}`);
  const path = join(root, LEDGER_PATH);
  writeFileSync(`${path}.new`, `{\n${lines.join(',\n')}\n}\n`);
  renameSync(`${path}.new`, path);
}

/** Returns an entry after a run. */
export function withRun({ failed: _, ...kept }: Entry, run: FileRun, hasPassed: boolean): Entry {
  return hasPassed ? { ...kept, passed: run } : { ...kept, failed: run };
}
