import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { renderChart } from '../bench/lib/page/render-chart.ts';
import { renderTable } from '../bench/lib/page/render-table.ts';
import { type Figures, type Row, type RowId, tables } from '../bench/lib/page/rows.ts';
import type { Generated } from '../generate.ts';
import { withBlocks } from './markdown.ts';

const PAGE = 'docs/benchmarks.md';
export const FIGURES = 'scripts/bench/figures.json';

/** Generates the tables and charts of the benchmark page from the runs that `scripts/bench/run docs` has stored. */
export async function benchmarkPage(root: string): Promise<readonly Generated[]> {
  const figures: Figures = JSON.parse(await readFile(join(root, FIGURES), 'utf8'));
  const measured = (rows: Readonly<Record<string, Row>>) =>
    Object.entries(rows).flatMap(([id, row]) => {
      const figure = figures[id as RowId];
      return figure ? { ...row, ...figure } : [];
    });
  const blocks = Object.entries(tables).map(([name, { other, rows }]) => [name, renderTable(other, measured(rows))]);
  const page = withBlocks(PAGE, await readFile(join(root, PAGE), 'utf8'), Object.fromEntries(blocks));
  const ofSwarm = renderChart('Time against Docker Swarm, with an overlay network', measured(tables.swarm.rows));
  const ofTools = renderChart('Time against tools that do one part of the job', measured(tables.tools.rows));
  return [
    { path: PAGE, text: page },
    { path: 'docs/images/benchmarks-swarm.svg', text: ofSwarm },
    { path: 'docs/images/benchmarks-tools.svg', text: ofTools },
  ];
}
