import Type from 'typebox';
import { expect, it } from 'vitest';
import { FEATURES, requiresFeature } from '../../../protocol/foundation/features.ts';
import { type Formats, fingerprint, formatsWith, incompatibleFormats } from '../../framework/formats.ts';
import { releasedFormats } from '../../framework/release-records.ts';

const current = formatsWith(FEATURES);
const recordings = [['this build', JSON.stringify(current)] as const, ...releasedFormats.readAll()];

// See "Change a format" in CONTRIBUTING.md.
it.each(recordings)('marks every change to a format of %s with a feature', (_version, text) => {
  expect(incompatibleFormats(JSON.parse(text))).toEqual([]);
});

const [command = ''] = Object.keys(current.commands);
const [kind = ''] = Object.keys(current.records);

it.each<[string, Partial<Formats>, string[]]>([
  ['a removed feature', { features: [...FEATURES, 'paint'] }, ['paint']],
  ['a changed command', { commands: { ...current.commands, [command]: 'other' } }, [command]],
  ['a removed command', { commands: { ...current.commands, 'app.paint': 'other' } }, ['app.paint']],
  ['an unmarked new command', { commands: Object.fromEntries(Object.entries(current.commands).slice(1)) }, [command]],
  ['a changed record kind', { records: { [kind]: 'other' } }, [kind]],
  ['a new record kind', { records: {} }, []],
])('compares a recording with this build after %s', (_change, recorded, incompatible) => {
  expect(incompatibleFormats({ ...current, ...recorded })).toEqual(incompatible);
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
