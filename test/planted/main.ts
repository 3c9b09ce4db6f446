// `scripts/plant`. See README.md.

import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { Command, Option } from 'commander';
import type { JsonTestResults } from 'vitest/node';
import { type NamedTest, partsOf } from '../evidence/named-test.ts';
import { cleanCheckout } from '../framework/clean-checkout.ts';
import {
  KINDS,
  type Kind,
  type PlantedFault,
  plantedFaults,
  RESULTS_PATH,
  type Result,
  ROOT,
  readResults,
} from './planted-faults.ts';

const FOLDER = join(ROOT, '.cache/planted');
const CHECKOUT = join(FOLDER, 'checkout');
const LEVELS = ['unit', 'property', 'sim'];
const MIXED_CPU_MINUTES = 5;
const FIRST_SEED = 1;

const program = new Command('scripts/plant')
  .description(
    'Plant each fault in a clean checkout of the last commit, and see which tests notice. See test/planted/README.md.',
  )
  .argument('[name...]', 'run these faults again. Default: resume with those that have no result')
  .addOption(new Option('--only <kind>', 'run only one kind of test').choices(KINDS))
  .option('--bail', 'stop at the first kind of test that catches a fault')
  .option('--fresh', 'forget all results first')
  .option('--jobs <n>', 'how many tests or seeds at once', String(availableParallelism()))
  .addHelpText('after', '\nExit codes: 0 it has run, whatever was missed, 1 a test could not run, 2 usage error.')
  .exitOverride((error) => process.exit(error.exitCode === 0 ? 0 : 2))
  .parse();
const options = program.opts<{ only?: Kind; bail?: true; fresh?: true; jobs: string }>();

function run(command: string, args: readonly string[]) {
  const env = { ...process.env, NO_COLOR: '1', PATH: `${join(ROOT, 'node_modules/.bin')}:${process.env.PATH}` };
  return spawnSync(command, args, { cwd: CHECKOUT, env, encoding: 'utf8', maxBuffer: 256 * 1024 ** 2 });
}

function withFault<T>({ path }: PlantedFault, work: () => T): T {
  execFileSync('git', ['apply', path], { cwd: CHECKOUT });
  try {
    return work();
  } finally {
    execFileSync('git', ['checkout', '--quiet', '--force', '.'], { cwd: CHECKOUT });
  }
}

/** Runs vitest with the fault, and returns the first test that fails. Throws if that also fails without the fault. */
function firstFailure(fault: PlantedFault, selection: readonly string[]): string | undefined {
  const report = join(FOLDER, 'report.json');
  const flags = ['--bail=1', '--passWithNoTests', `--maxWorkers=${options.jobs}`, '--reporter=json'];
  rmSync(report, { force: true });
  const { status, stderr } = withFault(fault, () =>
    run('vitest', ['run', ...flags, `--outputFile=${report}`, ...selection]),
  );
  if (status === 0) return undefined;
  const { testResults = [] }: Partial<JsonTestResults> = existsSync(report)
    ? JSON.parse(readFileSync(report, 'utf8'))
    : {};
  for (const { name, assertionResults } of testResults) {
    const failed = assertionResults.find((test) => test.status === 'failed');
    if (failed === undefined) continue;
    const file = name.replace(`${CHECKOUT}/`, '');
    if (run('vitest', ['run', ...selectFile(file), selectTitle(failed.title)]).status !== 0)
      throw new Error(`${file}: "${failed.title}" fails without the fault too. Fix that first`);
    console.log(`  ${failed.failureMessages?.[0]?.split('\n')[0]?.slice(0, 200)}`);
    return `${file}: ${failed.fullName}`;
  }
  throw new Error(`vitest has failed without a failed test: ${stderr.slice(-2_000)}`);
}

const selectFile = (file: string) => [`--project=${file.split('/')[1]}`, file];
const selectTitle = (title: string) => `--testNamePattern=${RegExp.escape(title)}`;

function selectTest(test: NamedTest): string[] {
  const { file, title } = partsOf(test);
  return [...selectFile(file), selectTitle(title)];
}

/** Returns the first test of the fault's area that fails. The file that has caught it before runs first, and then the fast levels. */
function runScripted(fault: PlantedFault, earlier: string | undefined): string | undefined {
  if (fault.check !== undefined) return firstFailure(fault, selectTest(fault.check));
  const levels = LEVELS.map((level) => [`--project=${level}`, ...fault.areas.map((area) => `test/${level}/${area}/`)]);
  const [file] = earlier?.split(': ') ?? [];
  for (const selection of file === undefined ? levels : [selectFile(file), ...levels]) {
    const failure = firstFailure(fault, selection);
    if (failure !== undefined) return failure;
  }
  return undefined;
}

/** Returns the first seed that fails with the fault, and passes without it. The search begins with the seed that has caught it before. */
function runMixed(fault: PlantedFault, earlier: string | undefined): string | undefined {
  const seed = Number(/^seed (\d+)/.exec(earlier ?? '')?.[1] ?? FIRST_SEED);
  return searchSeeds(fault, seed) ?? (seed === FIRST_SEED ? undefined : searchSeeds(fault, FIRST_SEED));
}

function searchSeeds(fault: PlantedFault, firstSeed: number): string | undefined {
  const common = ['--no-shrink', '--json', `--jobs=${options.jobs}`, `--out=${join(FOLDER, 'scenarios', fault.name)}`];
  let leftMinutes = MIXED_CPU_MINUTES;
  let from = firstSeed;
  while (leftMinutes > 0) {
    const search = [`--from=${from}`, `--cpu-minutes=${leftMinutes}`, '--bail'];
    const { stdout, stderr } = withFault(fault, () => run('scripts/simulate', [...search, ...common]));
    if (!stdout.startsWith('{')) throw new Error(`the simulation has ended without a result: ${stderr.slice(-2_000)}`);
    const summary: { seeds: number; cpuMinutes: number; failures: { signature: string; seeds: number[] }[] } =
      JSON.parse(stdout);
    for (const {
      signature,
      seeds: [seed],
    } of summary.failures) {
      if (run('scripts/simulate', [String(seed), ...common]).status === 0) return `seed ${seed}: ${signature}`;
      console.log(`  seed ${seed} fails without the fault too, so it does not count. Diagnose it: ${signature}`);
    }
    if (summary.failures.length === 0) break;
    leftMinutes -= summary.cpuMinutes;
    from += summary.seeds;
  }
  return undefined;
}

const faults = plantedFaults();
const unknown = program.args.find((name) => faults.every((fault) => fault.name !== name));
if (unknown !== undefined) program.error(`error: test/planted/faults has no ${unknown}.patch`);
const results = options.fresh ? {} : readResults(ROOT);
mkdirSync(FOLDER, { recursive: true });
const commit = cleanCheckout(ROOT, CHECKOUT);
if (!existsSync(join(CHECKOUT, 'node_modules')))
  symlinkSync(join(ROOT, 'node_modules'), join(CHECKOUT, 'node_modules'));

/** Lists the kinds of tests to run for a fault, beginning with those that have caught it before. */
function kindsFor({ name, check }: PlantedFault): Kind[] {
  const isDone = (kind: Kind) => program.args.length === 0 && results[name]?.[kind] !== undefined;
  const hasMissed = (kind: Kind) => Number(results[name]?.[kind]?.caughtBy === undefined);
  return KINDS.filter(
    (kind) => !isDone(kind) && (options.only ?? kind) === kind && (kind === 'scripted' || !check),
  ).sort((a, b) => hasMissed(a) - hasMissed(b));
}

for (const fault of faults.filter(({ name }) => program.args.length === 0 || program.args.includes(name))) {
  for (const kind of kindsFor(fault)) {
    const caughtBy = { scripted: runScripted, mixed: runMixed }[kind](fault, results[fault.name]?.[kind]?.caughtBy);
    results[fault.name] = { ...results[fault.name], [kind]: { commit, caughtBy } };
    writeFileSync(join(ROOT, RESULTS_PATH), `${JSON.stringify(results, undefined, 2)}\n`);
    console.log(`${fault.name}, ${kind}: ${caughtBy === undefined ? 'MISSED' : `caught by ${caughtBy}`}`);
    if (options.bail && caughtBy !== undefined) break;
  }
}

const wordFor = (result: Result | undefined) => (result === undefined ? '-' : result.caughtBy ? 'caught' : 'MISSED');
const countOf = (...kinds: Kind[]) =>
  faults.filter(({ name }) => kinds.some((kind) => results[name]?.[kind]?.caughtBy)).length;
console.log('\nSCRIPTED  MIXED   FAULT');
for (const { name } of faults)
  console.log(`${wordFor(results[name]?.scripted).padEnd(10)}${wordFor(results[name]?.mixed).padEnd(8)}${name}`);
console.log(
  `\n${countOf('scripted', 'mixed')} of ${faults.length} caught: ${countOf('scripted')} by scripted tests, ${countOf('mixed')} by the mixed simulation`,
);
