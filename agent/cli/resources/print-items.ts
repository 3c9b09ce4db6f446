import { allColumnsOf, listColumnsOf } from '../../../protocol/resources/columns.ts';
import type { AnyValues } from '../../../protocol/resources/fields.ts';
import type { Column as ResourceColumn, ResourceKind, ResourceTypes } from '../../../protocol/resources/resource.ts';
import { pluralOf } from '../../../protocol/resources/resource.ts';
import { formatBytes } from '../../../protocol/units.ts';
import type { Session } from '../session.ts';
import type { Column } from '../view/table.ts';
import { fieldLines, tableLines } from '../view/table.ts';

type Item = ResourceTypes['item'];

/** Formats the value of a column. It is empty if there is none. */
export function cellText(column: ResourceColumn, row: AnyValues): string {
  const value = column.value(row) ?? '';
  if (typeof value === 'object') return 'detail' in value ? value.detail : value.join(', ');
  return column.isBytes ? formatBytes(Number(value)) : String(value);
}

const tableColumns = (columns: readonly ResourceColumn[], rows: readonly AnyValues[]): Column<AnyValues>[] =>
  columns.map((column) => ({
    title: column.label.toUpperCase(),
    cell: (row) => cellText(column, row),
    isState: column.states !== undefined,
    isNumber: rows.some((row) => typeof column.value(row) === 'number'),
  }));

/** Prints the items of a collection. */
export function printItems(session: Session, kind: ResourceKind, items: readonly Item[]): void {
  const name: ResourceColumn<Item> = { label: kind.collection?.name?.label ?? 'Name', value: (item) => item.name };
  const team: ResourceColumn<Item> = { label: 'Team', value: (item) => item.team };
  session.table<Item>(
    tableColumns([name, team, ...listColumnsOf(kind)], items),
    items,
    (item) => item.name ?? '',
    `no ${pluralOf(kind.noun)}; to create one: ${kind.examples?.[0] ?? `shoal ${kind.collection?.command} set NAME`}`,
  );
}

/** Prints the lists in the status of an item that have rows. */
export function printTables(session: Session, { tables = {} }: ResourceKind, item: Item): void {
  for (const [name, { label, columns }] of Object.entries(tables)) {
    const rows: AnyValues[] = [item[name] ?? []].flat().map(Object);
    if (rows.length > 0)
      session.lines(['', `${label}:`, ...tableLines(tableColumns(columns, rows), rows, session.paint)]);
  }
}

/** Prints everything about an item. Of a secret, it says only that it is set. */
export function printItem(session: Session, kind: ResourceKind, item: Item): void {
  if (session.options.json === true) {
    session.json(item);
    return;
  }
  const fields = [
    [kind.collection?.name?.label ?? 'Name', item.name],
    ['Team', item.team],
    ...Object.values(allColumnsOf(kind)).map((column) => [column.label, cellText(column, item)] as const),
    ['Updated', item.updatedAt === '' ? 'never' : `${item.updatedAt} by ${item.updatedBy}`],
  ] as const;
  session.lines(fieldLines(fields, session.paint));
  printTables(session, kind, item);
}
