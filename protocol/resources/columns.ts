import type { Field } from './fields.ts';
import { type Notation, notationOf } from './notation.ts';
import type { Column, ResourceKind } from './resource.ts';

/** A column as it is shown. Its values may have labels, as those of a choice do. */
export interface DisplayColumn extends Column, Pick<Field, 'labels'> {
  /** The field that it shows. Absent for a computed value. */
  readonly field?: { readonly name: string; readonly type: Notation['type'] };
}

/** The words that stand for values that are not shown. The console translates them. */
export const valueLabels = { yes: 'Yes', no: 'No', set: 'Set' } as const;

/** Returns the column that shows a field. Of a secret or a long text, it shows only that it is set. */
function columnOfField(name: string, field: Field): DisplayColumn {
  const { label, isSecret, isMultiline } = field;
  const { type, write } = notationOf(name, field);
  const isHidden = isSecret || isMultiline === true;
  return {
    label,
    field: { name, type },
    labels: isHidden || type === 'boolean' ? valueLabels : (field.labels ?? {}),
    value(item) {
      const value = isSecret ? [item.secrets].flat().find((each) => each === name) : item[name];
      if (value === undefined) return undefined;
      if (isHidden) return 'set';
      if (type === 'boolean') return value ? 'yes' : 'no';
      return type === 'rate' ? `${write(value)}/s` : write(value).replaceAll('\n', ', ');
    },
  };
}

/** Returns everything that can be shown of an item, by name: its fields, and then its computed values. */
export const allColumnsOf = ({ fields, computed }: ResourceKind): Readonly<Record<string, DisplayColumn>> => ({
  ...Object.fromEntries(Object.entries(fields).map(([name, field]) => [name, columnOfField(name, field)])),
  ...computed,
});

/** Returns the columns that a list shows after the name and the team. */
export function listColumnsOf(kind: ResourceKind): DisplayColumn[] {
  const all = allColumnsOf(kind);
  return (kind.columns ?? []).map((name) => {
    const column = all[name];
    if (column === undefined) throw new Error(`${kind.name} has no field or computed value called ${name}`);
    return column;
  });
}

/** Starts a noun with a capital letter, for a title. */
export const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
