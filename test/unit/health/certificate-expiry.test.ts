import { expect, it } from 'vitest';
import { warnAtMs } from '../../../agent/traffic/certificates/problems.ts';

it.each([
  ['2026-12-20', '2026-12-06'],
  ['2026-01-07', '2026-01-06'],
])('warns about a certificate from 2026-01-01 to %s on %s', (notAfter, day) => {
  expect(warnAtMs({ notBefore: '2026-01-01', notAfter })).toBe(Date.parse(day));
});
