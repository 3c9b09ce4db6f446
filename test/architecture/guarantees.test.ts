import { expect, it } from 'vitest';
import { guarantees } from '../evidence/guarantees.ts';
import { partsOf, testExists } from '../evidence/named-test.ts';
import { plantedFaults, readResults } from '../planted/planted-faults.ts';
import { root } from './import-graph.ts';

it('has one planted fault for each guarantee', () => {
  const names = plantedFaults().flatMap(({ name }) => /^guarantee-(.+)/.exec(name)?.[1] ?? []);
  expect(names.sort()).toEqual(Object.keys(guarantees).sort());
});

// To record a result: scripts/plant guarantee-NAME
it.for(Object.entries(guarantees))('has seen the test of %s fail', ([name, { check }]) => {
  const { file, title } = partsOf(check);
  expect(testExists(check)).toBe(true);
  expect(readResults(root)[`guarantee-${name}`]?.scripted?.caughtBy).toMatch(
    new RegExp(`^${file}: .*${RegExp.escape(title)}`),
  );
});
