import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { benchmarkPage, FIGURES } from '../generate/benchmark-page.ts';
import { type Figures, type RowId, rows, type Source, sources } from './lib/page/rows.ts';
import { chosenParts, resultsFolder } from './lib/results.ts';

/**
 * Runs the benchmarks that docs/benchmarks.md shows, stores their values in figures.json, and generates the page's tables and charts.
 * BENCH_PARTS selects some of `sources`. The other rows keep their values.
 */
const ROOT = resolve(import.meta.dirname, '../..');

/** Returns the figures of one benchmark, or undefined if it has failed. */
function measure(source: Source): Figures | undefined {
  const [benchmark, variables] = sources[source];
  const folder = join(resultsFolder, 'docs', source);
  const { BENCH_PARTS: _, ...inherited } = process.env;
  const env = { ...inherited, ...variables, BENCH_RESULTS: folder, BENCH_COMMAND: `scripts/bench/run ${benchmark}` };
  const { status } = spawnSync(process.execPath, [join(import.meta.dirname, `${benchmark}.ts`)], {
    env,
    stdio: 'inherit',
  });
  return status === 0 ? JSON.parse(readFileSync(join(folder, `${benchmark}.json`), 'utf8')).figures : undefined;
}

async function publish(measured: Figures): Promise<void> {
  const figures: Figures = { ...JSON.parse(readFileSync(join(ROOT, FIGURES), 'utf8')), ...measured };
  const ids = (Object.keys(rows) as RowId[]).filter((id) => id in figures);
  writeFileSync(
    join(ROOT, FIGURES),
    `{\n${ids.map((id) => `  "${id}": ${JSON.stringify(figures[id])}`).join(',\n')}\n}\n`,
  );
  for (const { path, text } of await benchmarkPage(ROOT)) writeFileSync(join(ROOT, path), text);
}

if (process.env.BENCH_QUICK === '1') throw new Error('--quick measures less than the page says. Use --runs instead');
for (const source of chosenParts(Object.keys(sources)) as Source[]) {
  console.error(`\n== ${source}`);
  const measured = measure(source) ?? {};
  await publish(measured);
  const missing = Object.entries(rows).filter(([id, row]) => row.source === source && !(id in measured));
  for (const [, { title }] of missing) console.error(`error: "${title}" was not measured, and keeps its old values`);
  if (missing.length > 0) process.exitCode = 1;
}
