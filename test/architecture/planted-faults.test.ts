import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { filesLeftOut } from '../ledger/ledger.ts';
import { catcherOf, plantedFaults, readResults } from '../planted/planted-faults.ts';
import { root } from './import-graph.ts';

/** A string that is followed by the options or the body of a test or a suite. */
const TITLE = /(['"`])((?:(?!\1).)+)\1,\s*(?:(\{[^}]*\}),\s*)?(?:async |\w+)?\(/g;
const PLACEHOLDER = /%\w|\$\{.*?\}|\$[\w.]+/;

/** Lists the titles in a test file, each as a pattern for the names that its table gives it. */
function titlesIn(text: string) {
  return [...text.matchAll(TITLE)].map(([, , title = '', options = '']) => ({
    pattern: title.split(PLACEHOLDER).map(RegExp.escape).join('.*'),
    isLong: options.includes("'long'"),
  }));
}

const results = readResults(root);
const leftOut = filesLeftOut(root);

// To record the test that catches a fault: scripts/plant NAME --only scripted
it.for(plantedFaults())('runs a test in CI that has caught $name', ({ name, check }) => {
  const { file, fullName } = catcherOf(results, name) ?? expect.fail('no scripted test has caught it');
  expect(leftOut).not.toContain(file);
  const text = readFileSync(join(root, file), 'utf8');
  expect(text).not.toContain('@module-tag long');
  // A title that is only a placeholder would match every name.
  const titles = titlesIn(text).filter(({ pattern }) => pattern !== '.*');
  expect(titles.filter(({ pattern, isLong }) => isLong && new RegExp(pattern).test(fullName))).toEqual([]);
  // guarantees.test.ts looks for the title of a guarantee's test, which a helper may define.
  const exists = check !== undefined || titles.some(({ pattern }) => new RegExp(`${pattern}$`).test(fullName));
  expect(exists, `${file} has no test "${fullName}"`).toBe(true);
});
