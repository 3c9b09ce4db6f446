import { expect, it } from 'vitest';
import { expectToPass } from './expect-to-pass.ts';
import { storyOf } from './report.ts';
import { tours } from './tours.ts';

it.concurrent.for(tours)('has each write of the actions for $name accepted', async ({ scenario, routes }) => {
  const outcome = await expectToPass(scenario);
  const missing = [...new Set(routes)].filter((route) => !outcome.counts[`accepted ${route}`]);
  expect(missing, storyOf(scenario, outcome)).toEqual([]);
});
