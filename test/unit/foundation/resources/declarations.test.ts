import { Check } from 'typebox/value';
import { describe, expect, it } from 'vitest';
import { resolveValues } from '../../../../agent/foundation/resources/core/resolve-values.ts';
import { zhResources } from '../../../../console/text/zh/resources.ts';
import { listColumnsOf } from '../../../../protocol/resources/columns.ts';
import { exampleOf, type Fields } from '../../../../protocol/resources/fields.ts';
import { notationOf } from '../../../../protocol/resources/notation.ts';
import type { Column, ResourceKind } from '../../../../protocol/resources/resource.ts';
import { resourceKinds } from '../../../../protocol/schemas/resource-kinds.ts';

/** Names that records, commands and responses use themselves. */
const RESERVED = 'kind name team createdAt updatedAt updatedBy encrypted secrets basedOn isNew changed unset'.split(
  ' ',
);

const fieldSetsOf = ({ fields, actions = {}, collection }: ResourceKind): Fields[] => [
  fields,
  collection?.deleteOptions ?? {},
  ...Object.values(actions).map((action) => action.fields ?? {}),
];

const textsOfColumn = ({ label, states = {} }: Column) => [label, ...Object.values(states).map(([, text]) => text)];

/** Returns the texts of a kind that the console shows, apart from the labels of choices, which may be the names of products. */
const textsOf = (kind: ResourceKind): string[] =>
  [
    kind.noun,
    kind.purpose,
    kind.deletion,
    kind.collection?.name?.label,
    ...fieldSetsOf(kind).flatMap((fields) => Object.values(fields).flatMap(({ label, help }) => [label, help])),
    ...Object.values(kind.actions ?? {}).flatMap(({ label, help }) => [label, help]),
    ...Object.values(kind.computed ?? {}).flatMap(textsOfColumn),
    ...Object.values(kind.tables ?? {}).flatMap(({ label, columns }) => [label, ...columns.flatMap(textsOfColumn)]),
  ].filter((text) => text !== undefined);

describe.each(resourceKinds)('the declaration of $name', (kind) => {
  it('has a translation for each text, and no others', () => {
    const translated = Object.keys(zhResources[kind.name] ?? {});
    const choices = Object.values(kind.fields).flatMap(({ labels = {} }) => Object.values(labels));
    expect(textsOf(kind).filter((text) => !translated.includes(text))).toEqual([]);
    expect(translated.filter((text) => ![...textsOf(kind), ...choices].includes(text))).toEqual([]);
  });

  it('refers only to fields that exist, and uses no reserved name', () => {
    expect(() => listColumnsOf(kind)).not.toThrow();
    for (const fields of fieldSetsOf(kind))
      for (const [index, [name, { when = {}, sentTo = [] }]] of Object.entries(fields).entries()) {
        expect(RESERVED).not.toContain(name);
        expect(Object.keys(fields).slice(0, index), name).toEqual(expect.arrayContaining(Object.keys(when)));
        expect(Object.keys(fields), name).toEqual(expect.arrayContaining([...sentTo]));
      }
  });

  it('has a valid example of each field, which its notation can write and read', () => {
    for (const [name, field] of fieldSetsOf(kind).flatMap((fields) => Object.entries(fields))) {
      const { type, parse, write } = notationOf(name, field);
      const value = field.example ?? field.default;
      if (value === undefined && (field.isMultiline || type === 'boolean' || type === 'choice')) continue;
      expect(Check(field.schema, value), name).toBe(true);
      expect(parse(write(value)), name).toEqual(value);
    }
    expect(resolveValues(kind, {}, exampleOf(kind.fields)).errors).toEqual([]);
  });
});
