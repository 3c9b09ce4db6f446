import { Check } from 'typebox/value';
import { describe, expect, it } from 'vitest';
import { resolveValues } from '../../../../agent/foundation/resources/core/resolve-values.ts';
import { zhResources } from '../../../../console/text/zh/resources.ts';
import { listColumnsOf } from '../../../../protocol/resources/columns.ts';
import { exampleOf, type Field, type Fields } from '../../../../protocol/resources/fields.ts';
import { notationOf } from '../../../../protocol/resources/notation.ts';
import type { Column, ResourceKind } from '../../../../protocol/resources/resource.ts';
import { resourceKinds } from '../../../../protocol/schemas/resource-kinds.ts';
import { containerOptions } from '../../../../protocol/workloads/container-options.ts';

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

/** Matches the name of a field in code, such as `idleMs` or `max_age`, and the units in which code counts. */
const CODE_WORDS = /\b[a-z]+(?:[A-Z][a-z]+|_[a-z]+)+\b|\b(?:[Bb]ytes|[Mm]illi(?:second|core)s?|ms|\d+[smhd])\b/;

/** The most fields without a condition that a form shows before the user opens More options. */
const UNFOLDED_MAX = 7;
/** The most of them that are optional. */
const OPTIONAL_MAX = 4;

it("labels the options of containers in the user's words", () => {
  expect(Object.values(containerOptions).filter(({ label }) => CODE_WORDS.test(label))).toEqual([]);
});

describe.each(resourceKinds)('the declaration of $name', (kind) => {
  it('has a translation for each text, and no others', () => {
    const translated = Object.keys(zhResources[kind.name] ?? {});
    const choices = Object.values(kind.fields).flatMap(({ labels = {} }) => Object.values(labels));
    expect(textsOf(kind).filter((text) => !translated.includes(text))).toEqual([]);
    expect(translated.filter((text) => ![...textsOf(kind), ...choices].includes(text))).toEqual([]);
  });

  it("uses the user's words and units", () => {
    expect(textsOf(kind).filter((text) => CODE_WORDS.test(text))).toEqual([]);
    for (const [name, { label, labels = {}, ...field }] of fieldSetsOf(kind).flatMap(Object.entries<Field>)) {
      const { type, choices = [] } = notationOf(name, field);
      const unlabelled = choices.filter((choice) => labels[choice] === undefined);
      expect(label, name).toMatch(/^[A-Z]/);
      expect(unlabelled, `the choices of ${name} need labels`).toEqual([]);
      // The suffix of the name selects the control with units.
      if (type === 'number')
        expect(name, 'end the name with Ms or Bytes').not.toMatch(/timeout|interval|duration|size|bytes|seconds|ttl/i);
    }
  });

  it('folds away rare fields, and none that a user must fill in', () => {
    const fields = Object.entries(kind.fields);
    const unfolded = fields.filter(([, { isRare, when }]) => !isRare && when === undefined);
    const optional = unfolded.filter(([, { isRequired }]) => !isRequired);
    expect(unfolded.length, 'mark some fields with isRare').toBeLessThanOrEqual(UNFOLDED_MAX);
    expect(optional.length, 'mark some fields with isRare').toBeLessThanOrEqual(OPTIONAL_MAX);
    for (const [name, { isRare, isRequired, when = {} }] of fields) {
      expect(isRare && isRequired, name).toBeFalsy();
      if (Object.keys(when).some((other) => kind.fields[other]?.isRare)) expect(isRare, name).toBe(true);
    }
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
