import Type from 'typebox';
import { expect, it } from 'vitest';
import { FEATURES } from '../../../../protocol/foundation/features.ts';
import { calls } from '../../../../protocol/messages/calls.ts';
import { bodyFingerprint, changedFormats } from '../../../framework/formats.ts';
import { releasedFormats } from '../../../framework/release-records.ts';
import { fingerprintsOf, servedBodies } from '../../../framework/served-bodies.ts';

const bodies = await servedBodies();
const current = JSON.stringify({ features: FEATURES, calls: fingerprintsOf(bodies, FEATURES) });
const recordings = [['this build', current] as const, ...releasedFormats.readAll()];

it.each(recordings)('has the schemas that %s validates with, apart from optional fields', (_version, text) => {
  const released = JSON.parse(text);
  expect(Object.keys(released.calls).length).toBeGreaterThan(50);
  expect(changedFormats(released.calls, fingerprintsOf(bodies, released.features))).toEqual([]);
});

const name = Type.String();

it.each([
  ['an optional field', Type.Object({ name, colour: Type.Optional(name) }), true],
  ['a required field', Type.Object({ name, colour: name }), false],
  ['a removed field', Type.Object({}), false],
])('tells whether %s in a call is compatible', (_change, schema, isCompatible) => {
  expect(bodyFingerprint(schema, []) === bodyFingerprint(Type.Object({ name }), [])).toBe(isCompatible);
});

it('serves every call', () => {
  expect(Object.keys(calls).filter((code) => !bodies.has(`${code.replace('calls.', '')} request`))).toEqual([]);
});
