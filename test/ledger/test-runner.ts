import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { JsonTestResults } from 'vitest/node';
import { cleanCheckout } from '../framework/clean-checkout.ts';
import { type FileRun, readLedger, withRun, writeLedger } from './ledger.ts';

/** A longer file should be split, unless its tests build on each other. */
const FILE_SECONDS_MAX = 20 * 60;

/** Runs one test at a time in a clean checkout of the last commit, until its time is up or it is interrupted. */
export class TestRunner {
  readonly checkout: string;
  readonly commit: string;
  readonly #root: string;
  readonly #folder: string;
  readonly #endMs: number;
  readonly #interrupted = new AbortController();
  readonly #changes = new Map<string, string[] | undefined>();

  constructor(root: string, minutes: number) {
    this.#root = root;
    this.#folder = join(root, '.cache/stale');
    this.#endMs = Date.now() + minutes * 60_000;
    mkdirSync(this.#folder, { recursive: true });
    this.checkout = join(this.#folder, 'checkout');
    // Without time it only reports, and must not disturb a run that uses the checkout.
    this.commit = minutes > 0 ? cleanCheckout(root, this.checkout) : this.#git('rev-parse', '--short=9', 'HEAD');
    for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => this.#interrupted.abort());
  }

  get isInterrupted(): boolean {
    return this.#interrupted.signal.aborted;
  }

  hasTimeFor(seconds = 0): boolean {
    return !this.isInterrupted && Date.now() + seconds * 1_000 < this.#endMs;
  }

  /** Returns the paths that have changed since a commit, or undefined if the repository does not have that commit. */
  readonly changesSince = (commit: string): readonly string[] | undefined => {
    if (!this.#changes.has(commit))
      this.#changes.set(commit, this.#tryGit('diff', '--name-only', commit, this.commit)?.split('\n').filter(Boolean));
    return this.#changes.get(commit);
  };

  /** Tells whether `commit` is `base` or follows it. */
  readonly isSince = (base: string, commit: string): boolean =>
    this.#tryGit('merge-base', '--is-ancestor', base, commit) !== undefined;

  /** Runs one file of the ledger, and records the result. Returns whether it has passed, or undefined if it was interrupted. */
  async runFile(file: string): Promise<boolean | undefined> {
    const report = join(this.#folder, 'report.json');
    rmSync(report, { force: true });
    const ended = await this.run(file, [join(this.checkout, 'scripts/test'), '--file', file], {
      SHOAL_TEST_REPORT: report,
    });
    if (ended === undefined) return undefined;
    const ledger = readLedger(this.#root);
    const problems = problemsOf(report, ended.exitCode, ledger[file]?.cannotRun ?? {});
    writeLedger(this.#root, { ...ledger, [file]: withRun(ledger[file] ?? {}, ended.run, problems.length === 0) });
    ended.print(problems);
    if (ended.run.seconds > FILE_SECONDS_MAX)
      console.log('  It took over 20 minutes. Split it, unless its tests build on each other.');
    return problems.length === 0;
  }

  /** Runs a command in the checkout, with its output in a log file. Returns undefined if it was interrupted. */
  async run(name: string, [program = '', ...args]: readonly string[], variables: Record<string, string> = {}) {
    const log = join(this.#folder, `${name.replaceAll(/[/ ]/g, '-')}.log`);
    const output = openSync(log, 'w');
    const env = { ...process.env, ...variables, NO_COLOR: '1' };
    const startMs = Date.now();
    process.stdout.write(`${name} `);
    // In a process group of its own, so that one signal reaches vitest and its workers.
    const child = spawn(program, args, { cwd: this.checkout, env, stdio: ['ignore', output, output], detached: true });
    const stop = () => child.pid && process.kill(-child.pid, 'SIGTERM');
    this.#interrupted.signal.addEventListener('abort', stop);
    const [exitCode] = await once(child, 'exit');
    this.#interrupted.signal.removeEventListener('abort', stop);
    closeSync(output);
    if (this.isInterrupted) return void console.log('was interrupted, and does not count');

    const seconds = Math.round((Date.now() - startMs) / 1_000);
    const run: FileRun = { commit: this.commit, day: new Date().toISOString().slice(0, 10), seconds };
    const print = (problems: readonly string[]) => {
      const shown = relative(this.#root, log);
      console.log(problems.length === 0 ? `passed in ${seconds} s` : `FAILED in ${seconds} s. See ${shown}`);
      for (const problem of problems) console.log(`  ${problem}`);
    };
    return { exitCode: exitCode as number | null, output: readFileSync(log, 'utf8'), run, print };
  }

  #git(...args: string[]): string {
    return execFileSync('git', args, { cwd: this.#root, encoding: 'utf8', stdio: 'pipe' }).trim();
  }

  #tryGit(...args: string[]): string | undefined {
    try {
      return this.#git(...args);
    } catch {
      return undefined;
    }
  }
}

/** Returns why a file has not passed, according to vitest's report. */
function problemsOf(report: string, exitCode: number | null, cannotRun: Readonly<Record<string, string>>): string[] {
  const results: JsonTestResults | undefined = existsSync(report)
    ? JSON.parse(readFileSync(report, 'utf8'))
    : undefined;
  const tests = results?.testResults.flatMap(({ assertionResults }) => assertionResults) ?? [];
  const failed = tests.filter(({ status }) => status === 'failed').map(({ fullName }) => `failed: ${fullName}`);
  if (failed.length > 0) return failed;
  if (exitCode !== 0 || tests.length === 0) return [`it ended with exit code ${exitCode}, and no test has failed`];
  return tests.flatMap(({ status, title }) => (status === 'passed' || title in cannotRun ? [] : `skipped: ${title}`));
}
