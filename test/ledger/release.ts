// `scripts/test --all [MINUTES]`, which calls this in the root of the repository. gate.ts has the rules.

import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { existsSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withBlocks } from '../../scripts/generate/markdown.ts';
import { plantedFaults, readResults } from '../planted/planted-faults.ts';
import {
  GATE_PATH,
  type Gate,
  type Row,
  rowsOf,
  SEEDS,
  type State,
  stateOfCi,
  stateOfFault,
  stateOfFile,
} from './gate.ts';
import { filesOutsideCi, readLedger, withRun, writeLedger } from './ledger.ts';
import { overdueFiles } from './overdue.ts';
import { TestRunner } from './test-runner.ts';

const PAGE = 'docs/testing.md';
const SEEDS_AT_ONCE = 10;
/** How much time must be left to start something whose duration is not known. */
const SEEDS_SECONDS = 5 * 60;
const FAULT_SECONDS = 2 * 60;
const CI_SECONDS = 35 * 60;

const root = process.cwd();
const read = (path: string) => readFileSync(join(root, path), 'utf8');
const runner = new TestRunner(root, Number(process.argv[2]));
const faults = plantedFaults(root).map(({ name }) => name);
const stored: Gate | undefined = existsSync(join(root, GATE_PATH)) ? JSON.parse(read(GATE_PATH)) : undefined;
const { version } = JSON.parse(read('package.json'));
let gate = stored !== undefined && stored.version === version ? stored : newGate();

function newGate(): Gate {
  const totals = { seconds: 0, virtualMinutes: 0, requests: 0, faults: 0 };
  const seeds = { first: randomInt(1e6, 1e9), played: 0, failed: [], fixed: [], ...totals };
  return { version, candidate: runner.commit, seeds, ci: {} };
}

function save(changes: Partial<Gate>): void {
  gate = { ...gate, ...changes };
  writeFileSync(join(root, GATE_PATH), `${JSON.stringify(gate, undefined, 2)}\n`);
}

async function runFiles(...states: State[]): Promise<void> {
  const committed = filesOutsideCi(runner.checkout);
  // A file that has failed at this commit is left out. It needs a fix, also if it is flaky.
  const due = overdueFiles(readLedger(root), runner.commit, runner.changesSince).filter(
    (file) => committed.includes(file) && states.includes(stateOfFile(file, readLedger(root), gate, runner)),
  );
  for (const file of due) if (runner.hasTimeFor(readLedger(root)[file]?.passed?.seconds)) await runner.runFile(file);
}

interface Summary {
  readonly virtualMinutes: number;
  readonly failures: readonly { readonly signature: string; readonly seeds: readonly number[] }[];
  readonly counts: Readonly<Record<string, number>>;
}

/** Plays seeds. Returns undefined if that was interrupted, or has ended without a result. */
async function play(seeds: readonly number[]) {
  const name = seeds.length === 1 ? `seed ${seeds[0]}` : `seeds ${seeds[0]} to ${seeds.at(-1)}`;
  const ended = await runner.run(name, [
    join(runner.checkout, 'scripts/simulate'),
    ...seeds.map(String),
    '--no-shrink',
    '--json',
  ]);
  if (ended === undefined) return undefined;
  const [json] = /^\{\n.*^\}$/ms.exec(ended.output) ?? [];
  if (json === undefined) return void ended.print([`it ended with exit code ${ended.exitCode}, and without a result`]);
  const summary: Summary = JSON.parse(json);
  ended.print(
    summary.failures.map(({ signature, seeds }) => `${signature}. Diagnose it: scripts/simulate ${seeds.join(' ')}`),
  );
  return { ...summary, failed: summary.failures.flatMap(({ seeds }) => seeds), seconds: ended.run.seconds };
}

function hasRegression(seed: number): boolean {
  const files = globSync(join(runner.checkout, 'test/mixed/regressions/*.json'));
  return files.some((file) => JSON.parse(readFileSync(file, 'utf8')).layout.seed === seed);
}

async function repeatFailedSeeds(): Promise<void> {
  for (const seed of gate.seeds.failed) {
    if (!runner.hasTimeFor()) return;
    if (!hasRegression(seed))
      console.log(`seed ${seed} has failed. Commit its scenario from: scripts/simulate ${seed}`);
    else if ((await play([seed]))?.failed.length === 0) {
      const { failed, fixed } = gate.seeds;
      save({ seeds: { ...gate.seeds, failed: failed.filter((each) => each !== seed), fixed: [...fixed, seed] } });
    }
  }
}

async function playNewSeeds(): Promise<void> {
  while (gate.seeds.played < SEEDS && runner.hasTimeFor(SEEDS_SECONDS)) {
    const before = gate.seeds;
    const result = await play(
      Array.from({ length: SEEDS_AT_ONCE }, (_, index) => before.first + before.played + index),
    );
    if (result === undefined) return;
    const sumOf = (prefix: string) =>
      Object.entries(result.counts).reduce((sum, [name, count]) => sum + (name.startsWith(prefix) ? count : 0), 0);
    save({
      seeds: {
        ...before,
        played: before.played + SEEDS_AT_ONCE,
        failed: [...before.failed, ...result.failed],
        seconds: before.seconds + result.seconds,
        virtualMinutes: before.virtualMinutes + result.virtualMinutes,
        requests: before.requests + sumOf('API calls'),
        faults: before.faults + sumOf('fault '),
      },
    });
  }
}

async function plantFaults(): Promise<void> {
  const isCaught = (name: string) => stateOfFault(name, readResults(root), gate, runner) === 'passed';
  for (const name of faults) {
    if (isCaught(name) || !runner.hasTimeFor(FAULT_SECONDS)) continue;
    // It has a checkout of its own, and writes its results to this repository.
    const ended = await runner.run(`planted ${name}`, [join(root, 'scripts/plant'), name, '--bail']);
    ended?.print(isCaught(name) ? [] : ['no test has caught it']);
  }
}

const table = () => rowsOf(gate, readLedger(root), faults, readResults(root), runner);
const isPassed = ({ failed, due }: Row) => failed + due === 0;

/** It runs last, because every fix makes it due again. */
async function runCi(): Promise<void> {
  const isOnlyOneLeft = table().slice(0, -1).every(isPassed) && stateOfCi(gate, runner) !== 'passed';
  if (!isOnlyOneLeft || !runner.hasTimeFor(gate.ci.passed?.seconds ?? CI_SECONDS)) return;
  const ended = await runner.run('.ci/run', [join(runner.checkout, '.ci/run')]);
  if (ended === undefined) return;
  save({ ci: withRun(gate.ci, ended.run, ended.exitCode === 0) });
  ended.print(ended.exitCode === 0 ? [] : [`it ended with exit code ${ended.exitCode}`]);
}

function printTable(): void {
  const line = (part: string, ...cells: unknown[]) =>
    part.padEnd(22) + cells.map((cell) => `${cell}`.padStart(9)).join('');
  console.log(`\nThe gate of ${gate.version}, with the candidate ${gate.candidate}\n`);
  console.log(line('PART', 'PASSED', 'FAILED', 'DUE', 'MINUTES'));
  for (const { part, passed, failed, due, minutes } of table())
    console.log(line(part, passed, failed, due, minutes ?? '-'));
}

/** Writes the figures to the page on testing, and dates the version in the changelog. */
function writePages(): void {
  const { first, played, fixed, virtualMinutes, requests, faults } = gate.seeds;
  const number = (value: number) => Math.round(value).toLocaleString('en');
  const rows = table().map(({ part, passed, minutes }) => `| ${part} | ${passed} | ${minutes ?? ''} |`);
  const hours = table().reduce((sum, { minutes = 0 }) => sum + minutes, 0) / 60;
  const blocks = {
    gate: ['| Part | Passed | Minutes |', '|---|---|---|', ...rows].join('\n'),
    totals: `These runs of ${version} took ${hours.toFixed(1)} hours on two cores. That leaves out the runs that failed or were repeated.
The seeds were ${first} to ${first + played - 1}. They made ${number(requests)} API calls during ${number(faults)} faults, in ${number(virtualMinutes / 60)} hours on the hosts' clocks.
Seeds that failed at first, and are now [regressions](../test/mixed/regressions): ${fixed.length}.`,
  };
  writeFileSync(join(root, PAGE), withBlocks(PAGE, read(PAGE), blocks));
  const heading = new RegExp(`^## ${RegExp.escape(version)}( .*)?$`, 'm');
  if (!heading.test(read('CHANGELOG.md'))) throw new Error(`CHANGELOG.md has no section "## ${version}"`);
  writeFileSync(
    join(root, 'CHANGELOG.md'),
    read('CHANGELOG.md').replace(heading, `## ${version} (${gate.ci.passed?.day})`),
  );
}

/** The seeds need the packages in the checkout. Without minutes, `--stale` installs them and runs no test. */
function installPackages(): void {
  spawnSync(join(runner.checkout, 'scripts/test'), ['--stale', '0'], {
    stdio: ['ignore', 'ignore', 'inherit'],
    cwd: runner.checkout,
  });
}

async function passGate(): Promise<boolean> {
  save({});
  installPackages();
  // The seeds come first. They find faults in any area, and each fix makes that area's files due again.
  await repeatFailedSeeds();
  await playNewSeeds();
  await plantFaults();
  await runFiles('failed', 'new');
  await runFiles('changed');
  await runCi();
  if (!table().every(isPassed)) return false;
  writePages();
  return spawnSync(join(root, 'scripts/record-release'), { stdio: 'inherit' }).status === 0;
}

if (version.endsWith('-dev')) {
  console.error(
    `error: ${version} cannot be released\nnext: npm version --no-git-tag-version VERSION, and commit that`,
  );
  process.exit(2);
}
writeLedger(root, readLedger(root));
const hasPassed = runner.hasTimeFor() ? await passGate() : table().every(isPassed);
printTable();
console.log(
  hasPassed
    ? '\nThe gate is passed. Commit the results, and build the release: scripts/package --sign-key FILE'
    : '\nCommit the results and your fixes, and continue with: scripts/test --all',
);
process.exitCode = runner.isInterrupted ? 130 : Number(!hasPassed);
