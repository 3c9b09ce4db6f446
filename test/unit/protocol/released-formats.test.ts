import Type from 'typebox';
import { expect, it } from 'vitest';
import { FEATURES, requiresFeature } from '../../../protocol/features.ts';
import { type Formats, fingerprint, formatsWith } from '../../framework/formats.ts';
import { releasedFormats } from '../../framework/release-records.ts';

// See "Change a format" in CONTRIBUTING.md.
it.each(releasedFormats.readAll())('marks every change to a format of %s with a feature', (_version, text) => {
  const released: Formats = JSON.parse(text);
  const current = formatsWith(released.features);
  expect(FEATURES).toEqual(expect.arrayContaining([...released.features]));
  expect(current.commands).toEqual(released.commands);
  expect(current.records).toMatchObject(released.records);
});

const name = Type.String();
const marked = Type.String(requiresFeature('colours'));

it.each([
  ['a new description', { name: Type.String({ description: 'A name.' }) }, true],
  ['a marked optional field', { name, colour: Type.Optional(marked) }, true],
  ['a marked required field', { name, colour: marked }, false],
  ['an unmarked field', { name, description: Type.Optional(name) }, false],
  ['a new limit', { name: Type.String({ maxLength: 8 }) }, false],
  ['a removed field', {}, false],
])('tells whether %s is compatible', (_change, fields, isCompatible) => {
  expect(fingerprint(Type.Object(fields), []) === fingerprint(Type.Object({ name }), [])).toBe(isCompatible);
});
