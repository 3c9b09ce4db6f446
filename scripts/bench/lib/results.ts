import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { cpus, totalmem } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Figures, RowId } from './page/rows.ts';

export const resultsFolder = process.env.BENCH_RESULTS ?? resolve(import.meta.dirname, '../../../.cache/bench-results');
/** Set by `scripts/bench/run --quick`, for fewer and shorter runs during development. */
export const isQuick = process.env.BENCH_QUICK === '1';

/** Returns the number of runs: the value of `--runs`, else at most 2 with `--quick`, else `usual`. */
export const runs = (usual: number): number => Number(process.env.BENCH_RUNS ?? (isQuick ? Math.min(2, usual) : usual));

/** Returns the parts of a benchmark that `BENCH_PARTS` selects. @throws Error if it names an unknown one */
export function chosenParts(all: readonly string[], usual = all): readonly string[] {
  const parts = process.env.BENCH_PARTS?.split(',') ?? usual;
  if (parts.some((part) => !all.includes(part))) throw new Error(`BENCH_PARTS accepts ${all.join(', ')}`);
  return parts;
}

/** Returns the median. For an even count, that is the mean of the two middle values. */
export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  const upper = sorted[middle] ?? Number.NaN;
  return sorted.length % 2 === 1 ? upper : (upper + (sorted[middle - 1] ?? upper)) / 2;
}

/** Nearest-rank percentile. `share` in [0, 1]. */
export function percentile(values: readonly number[], share: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.ceil(share * sorted.length) - 1)] ?? Number.NaN;
}

export const round = (value: number, digits = 0): number => Math.round(value * 10 ** digits) / 10 ** digits;

/** Summarizes measurements as count, p50, p99 and maximum. */
export const spread = (values: readonly number[], digits = 0) => ({
  count: values.length,
  p50: round(percentile(values, 0.5), digits),
  p99: round(percentile(values, 0.99), digits),
  max: round(percentile(values, 1), digits),
});

/** Environment variables that affect a benchmark. They are recorded as part of its command. */
const SETTINGS = [
  'BENCH_HOSTS',
  'BENCH_MBIT',
  'BENCH_LAYER_MB',
  'BENCH_SCENARIOS',
  'BENCH_CONTESTANTS',
  'BENCH_LOAD',
  'BENCH_DISTINCT',
  'BENCH_PARTS',
  'BENCH_APPS',
  'BENCH_COMPOSE',
  'SHOAL_CLUSTER_ENGINE',
];

const figures: Figures = {};

/** Adds the runs of a row of docs/benchmarks.md to the results: those of Shoal, and those of what it is compared with. */
export function recordFigure(id: RowId, shoal: readonly number[], other?: readonly number[]): void {
  const rounded = (values: readonly number[]) => values.map((value) => round(value, value < 100 ? 2 : 0));
  if (shoal.length === 0 || other?.length === 0) return;
  figures[id] = { day: new Date().toISOString().slice(0, 10), shoal: rounded(shoal), other: other && rounded(other) };
}

/** Writes `<name>.json` to the results folder, together with the machine and the command that reproduces it. */
export function writeResults(name: string, results: object): void {
  const machine = { cpus: cpus().length, model: cpus()[0]?.model, memoryBytes: totalmem(), node: process.version };
  const settings = SETTINGS.flatMap((key) => (process.env[key] === undefined ? [] : [`${key}='${process.env[key]}'`]));
  const command = [...settings, process.env.BENCH_COMMAND ?? `node scripts/bench/${name}.ts`].join(' ');
  const document = { command, at: new Date().toISOString(), machine, ...results, figures };
  mkdirSync(resultsFolder, { recursive: true });
  const path = join(resultsFolder, `${name}.json`);
  writeFileSync(path, `${JSON.stringify(document, undefined, 2)}\n`);
  console.error(`\nwritten to ${path}`);
}

/** Prints a table with named rows on standard error. */
export function table(title: string, rows: Readonly<Record<string, Readonly<Record<string, number | string>>>>): void {
  const columns = [...new Set(Object.values(rows).flatMap((row) => Object.keys(row)))];
  const widths = columns.map((column) => Math.max(column.length, 8));
  const first = Math.max(title.length, ...Object.keys(rows).map((name) => name.length));
  console.error(
    `\n${title.padEnd(first)}  ${columns.map((column, index) => column.padStart(widths[index] ?? 0)).join('  ')}`,
  );
  for (const [name, row] of Object.entries(rows)) {
    const cells = columns.map((column, index) => String(row[column] ?? '-').padStart(widths[index] ?? 0));
    console.error(`${name.padEnd(first)}  ${cells.join('  ')}`);
  }
}

/** Columns of the first line of /proc/stat (proc_stat(5)). */
const CPU_COLUMN = { idle: 3, iowait: 4, steal: 7 };

/** Creates a function that returns the share of CPU time that was idle since its previous call. */
export const idleShare = (): (() => number) => cpuShare([CPU_COLUMN.idle, CPU_COLUMN.iowait]);

/** Creates a function that returns the share of CPU time that the hypervisor stole since its previous call. */
export const stolenShare = (): (() => number) => cpuShare([CPU_COLUMN.steal]);

function cpuShare(columns: readonly number[]): () => number {
  const read = () => (readFileSync('/proc/stat', 'utf8').split('\n')[0] ?? '').trim().split(/\s+/).slice(1).map(Number);
  let before = read();
  return () => {
    const now = read();
    const spent = now.map((value, index) => value - (before[index] ?? 0));
    before = now;
    const all = spent.reduce((sum, value) => sum + value, 0);
    return columns.reduce((sum, column) => sum + (spent[column] ?? 0), 0) / Math.max(1, all);
  };
}

const QUIET_SHARE = 0.85;
const QUIET_TRIES = Number(process.env.BENCH_QUIET_TRIES ?? 60);

/** Waits until the machine has been idle for one second, so that other work does not distort a measurement. Gives up after a minute. */
export async function waitForIdle(): Promise<void> {
  // A disk that is still writing for the last turn would slow down the next one, so waiting for it does not count as idle.
  const share = cpuShare([CPU_COLUMN.idle]);
  for (let tries = 0; tries < QUIET_TRIES; tries++) {
    await delay(1_000);
    if (share() >= QUIET_SHARE) return;
  }
  console.error('the machine is still busy; measuring anyway');
}
