import type { ComponentChildren } from 'preact';
import type { DisplayColumn } from '../../../../protocol/resources/columns.ts';
import { allColumnsOf, capitalize } from '../../../../protocol/resources/columns.ts';
import type { AnyValues } from '../../../../protocol/resources/fields.ts';
import type { ResourceKind, ResourceTypes } from '../../../../protocol/resources/resource.ts';
import { pluralOf } from '../../../../protocol/resources/resource.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { formatQuantity } from '../../../format/quantity.ts';
import { zhCommon } from '../../../text/resource-text.ts';
import { language, t } from '../../../text/text.ts';
import { zhResources } from '../../../text/zh/resources.ts';
import { Age } from '../../../ui/age.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Facts } from '../../../ui/panel.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
/** Translates a text of a kind's declaration. */
export const textOf = ({ name }: ResourceKind, english: string): string =>
  (language.value === 'zh' ? (zhResources[name]?.[english] ?? zhCommon[english]) : undefined) ?? english;

/** Returns the heading of a kind. */
export const titleOf = (kind: ResourceKind): string =>
  language.value === 'zh' ? textOf(kind, kind.noun) : capitalize(kind.collection ? pluralOf(kind.noun) : kind.noun);

/** Renders the value of a column, or nothing if there is none. */
function cellOf(kind: ResourceKind, column: DisplayColumn, row: AnyValues): ComponentChildren {
  const { field } = column;
  const quantity = field && formatQuantity(field.type, row[field.name], language.value);
  if (quantity !== undefined) return quantity;
  const value = column.value(row) ?? '';
  if (typeof value === 'number') return column.isBytes ? formatBytes(value) : value.toLocaleString(language.value);
  if (typeof value === 'object')
    return ('detail' in value ? value.detail && <MessageText of={value} /> : value.join(', ')) || undefined;
  const [tone, label = column.labels?.[value]] = column.states?.[value] ?? [];
  const text = label === undefined ? value : textOf(kind, label);
  return tone === undefined ? text || undefined : <Status tone={tone}>{text}</Status>;
}

/** Converts the columns of a declaration to those of a table. */
export const tableColumns = (
  kind: ResourceKind,
  columns: readonly DisplayColumn[],
  rows: readonly AnyValues[],
): Column<AnyValues>[] =>
  columns.map((column) => ({
    label: textOf(kind, column.label),
    isNumber: rows.some((row) => typeof column.value(row) === 'number'),
    cell: (row) => <span class="wrap">{cellOf(kind, column, row) ?? '–'}</span>,
  }));

/** Shows everything about an item: its values, and the lists in its status. */
export function ItemDetails({ kind, item }: { readonly kind: ResourceKind; readonly item: ResourceTypes['item'] }) {
  const values = Object.entries(allColumnsOf(kind)).flatMap(([name, column]) => {
    // What a list would show is important enough to be named while it is not set.
    const cell = cellOf(kind, column, item) ?? (kind.columns?.includes(name) ? '–' : undefined);
    return cell === undefined ? [] : [[textOf(kind, column.label), cell] as const];
  });
  const stamps = [
    [t('column.changed'), <Age key="changed" at={item.updatedAt} />],
    [t('column.by'), item.updatedBy],
  ] as const;
  return (
    <>
      <div class="panel-body column-tight">
        {kind.collection === undefined && (
          <p class="muted">
            <MessageText of={{ detail: textOf(kind, kind.purpose) }} />
          </p>
        )}
        <Facts facts={[...values, ...(item.updatedAt === '' ? [] : stamps)]} />
      </div>
      {Object.entries(kind.tables ?? {}).map(([name, { label, columns }]) => {
        const rows: AnyValues[] = [item[name] ?? []].flat().map(Object);
        const caption = textOf(kind, label);
        const keyOf = (row: AnyValues) => String(rows.indexOf(row));
        return (
          rows.length > 0 && (
            <div key={name}>
              <h3 class="panel-body">{caption}</h3>
              <Table caption={caption} columns={tableColumns(kind, columns, rows)} items={rows} keyOf={keyOf} />
            </div>
          )
        );
      })}
    </>
  );
}
