import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { maskOptions } from '../../../../agent/storage/volumes/core/plugins.ts';

it.each([
  ['dial tcp nas.internal:443: connection refused', 'https://bob:pw@nas.internal/x', 'dial tcp *** connection refused'],
  ['bad password "p%40ss%21word"', 'p@ss!word', 'bad *** ***'],
  ['login with two words failed', 'two words', 'login with *** *** failed'],
  ['key AKIA12... is unknown', 'AKIA123456', 'key *** is unknown'],
  ['pass=$#! is wrong', '$#!', '*** is wrong'],
  ['exec format error', '', 'exec format error'],
])('masks %j', (text, value, masked) => {
  expect(maskOptions(text, [value])).toBe(masked);
});

it('hides a value that is quoted, escaped or URL-encoded', async () => {
  const forms = fc.constantFrom<(text: string) => string>(String, JSON.stringify, encodeURIComponent);
  await fc.assert(
    fc.property(fc.string(), fc.stringMatching(/^[a-z0-9]{4,12}$/), fc.string(), forms, (before, core, after, form) => {
      const value = before + core + after;
      expect(maskOptions(`=${form(value)},`, [value])).not.toContain(core);
    }),
  );
});
