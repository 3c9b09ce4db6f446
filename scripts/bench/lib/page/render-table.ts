import { describeRatio, describeRuns, ratioOf } from './format.ts';
import { type Figure, type Row, sources } from './rows.ts';

function cellOf(values: readonly number[] | undefined, { unit }: Row): string {
  if (values === undefined) return '';
  const { middle, range } = describeRuns(values, unit);
  return range === '' ? middle : `${middle} (${range})`;
}

function commandOf({ source }: Row): string {
  const [benchmark, variables] = sources[source];
  const settings = Object.entries(variables).map(
    ([name, value]) => `${name}=${/ /.test(value) ? `'${value}'` : value}`,
  );
  return [...settings, 'run', benchmark].join(' ');
}

/** Renders rows as a Markdown table. `other` heads the column of the reference. */
export function renderTable(other: string, rows: readonly (Row & Figure)[]): string {
  const lines = rows.map((row, index) => {
    const ratio = ratioOf(row, row.shoal, row.other);
    const reference = [cellOf(row.other, row), row.reference].filter(Boolean).join(', ');
    const command = rows[index - 1]?.source === row.source ? 'the same' : `\`${commandOf(row)}\``;
    return [
      row.title,
      cellOf(row.shoal, row),
      reference,
      ratio ? describeRatio(ratio.middle) : '',
      row.shoal.length,
      command,
    ];
  });
  const header = ['What is measured', 'Shoal', other, 'Time ratio', 'Runs', 'Command'];
  const [first, ...rest] = [header, ...lines].map((cells) => `| ${cells.join(' | ')} |\n`);
  return `${first}${'|---'.repeat(header.length)}|\n${rest.join('')}`;
}
