import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import type { Size } from './measure.ts';

type Total = keyof Size['totals'];

const LABELS: Readonly<Record<Total, string>> = {
  lines: 'lines',
  files: 'files',
  apiOperations: 'API operations',
  cliCommands: 'CLI commands',
  recordKinds: 'record kinds',
  backReferences: 'back-references',
};
/** Lines and files have no budget, because one would reward packed code. */
const BUDGETED = ['apiOperations', 'cliCommands', 'recordKinds', 'backReferences'] as const satisfies Total[];
type Budget = Readonly<Record<(typeof BUDGETED)[number], number>>;
const COLUMNS = ['agent', 'protocol', 'cli', 'console', 'total'] as const;

const command = new Command('scripts/size')
  .description('Prints the lines of agent/, protocol/ and console/ by area, and the totals with their budgets.')
  .option('--json', 'print the numbers as JSON')
  .option('--check', 'print no tables, and fail if a total exceeds its budget')
  .option('--budget <file>', 'read the budgets from this file instead of scripts/size-budget.json')
  .parse();
const options = command.opts<{ json?: boolean; check?: boolean; budget?: string }>();
const budgetFile = options.budget ?? join(import.meta.dirname, '../size-budget.json');

function readBudget(): Budget {
  const budget = JSON.parse(readFileSync(budgetFile, 'utf8'));
  const missing = BUDGETED.filter((total) => !Number.isInteger(budget[total]));
  if (missing.length > 0) command.error(`error: ${budgetFile} needs a whole number for ${missing.join(', ')}`);
  return budget;
}

const format = (cell: string | number): string => cell.toLocaleString('en');
const row = (name: string, cells: readonly (string | number)[]): string =>
  `${name.padEnd(16)}${cells.map((cell) => format(cell).padStart(10)).join('')}\n`;

function tables({ areas, totals }: Size, budget: Budget): string {
  const sums = COLUMNS.map((column) => areas.reduce((sum, lines) => sum + lines[column], 0));
  const cellsOf = (lines: Size['areas'][number]) => COLUMNS.map((column) => lines[column]);
  const titles = COLUMNS.map((column) => column.toUpperCase());
  return [
    row('LINES', titles),
    ...areas.map((lines) => row(lines.area, cellsOf(lines))),
    row('total', sums),
    '\n',
    row('TOTAL', ['NOW', 'BUDGET']),
    row(LABELS.lines, [totals.lines]),
    row(LABELS.files, [totals.files]),
    ...BUDGETED.map((total) => row(LABELS[total], [totals[total], budget[total]])),
  ].join('');
}

const budget = readBudget();
// Measuring loads the agent, which --help and a wrong option do not have to wait for.
const size = await (await import('./measure.ts')).measure();
if (options.json) process.stdout.write(`${JSON.stringify(size, undefined, 2)}\n`);
else if (!options.check) process.stdout.write(tables(size, budget));

const exceeded = BUDGETED.filter((total) => size.totals[total] > budget[total]);
if (options.check && exceeded.length > 0) {
  for (const total of exceeded) {
    const amount = `${format(size.totals[total])} ${LABELS[total]}`;
    process.stderr.write(`error: the product has ${amount}, but the budget is ${format(budget[total])}\n`);
  }
  process.stderr.write(`next: make it smaller. Raise a budget in ${budgetFile} only in a commit that says why\n`);
  process.exitCode = 1;
}
