import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { calls } from '../../../../protocol/messages/calls.ts';
import { releasedFormats } from '../../../framework/release-records.ts';
import { fingerprintsOf, servedBodies } from '../../../framework/served-bodies.ts';

/** One request and response of every call, recorded on the network of a simulated mesh of 0.2.0. Never edit them. */
const recorded: Record<string, string> = JSON.parse(
  readFileSync(new URL('released-calls.json', import.meta.url), 'utf8'),
);
const bodies = await servedBodies();

it.each(Object.entries(recorded))('reads the %s of 0.2.0, and writes the same bytes', (name, text) => {
  const bytes = text.startsWith('base64:') ? Buffer.from(text.slice(7), 'base64') : Buffer.from(text);
  const codec = bodies.get(name);
  expect(codec && Buffer.from(codec.encode(codec.decode(bytes)))).toEqual(bytes);
});

it.each(releasedFormats.readAll())('has the schemas that %s validates with, apart from optional fields', (_, text) => {
  const released = JSON.parse(text);
  expect(fingerprintsOf(bodies, released.features)).toMatchObject(released.calls);
});

it('serves every call', () => {
  expect(Object.keys(calls).filter((code) => !bodies.has(`${code.replace('calls.', '')} request`))).toEqual([]);
});
