import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { problemKinds } from '../../../protocol/health/problem-kinds.ts';

it('has exactly the kinds that the reference lists', () => {
  const documented = readFileSync('docs/reference/host-rules.md', 'utf8').match(/(?<=^\|[^|]*`)[a-z]+\.[a-z-]+(?=`)/gm);
  expect(new Set(Object.keys(problemKinds))).toEqual(new Set(documented));
});
