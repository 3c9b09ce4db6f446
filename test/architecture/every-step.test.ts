import { globSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { sequentialKinds } from '../../protocol/schemas/foundation/operation-step.ts';

it('tests every kind of sequential operation against a fault at each step', () => {
  const tests = globSync('test/sim/**/*.test.ts')
    .map((path) => readFileSync(path, 'utf8'))
    .filter((text) => text.includes('atEveryStep('))
    .join('\n');
  expect(sequentialKinds.filter((kind) => !tests.includes(`'${kind}'`))).toEqual([]);
});
