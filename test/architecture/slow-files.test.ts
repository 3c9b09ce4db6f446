import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { selectSlow } from '../ci/slow-files.ts';
import { readLedger } from '../ledger/ledger.ts';
import { quickFiles } from '../quick-set.ts';
import { root } from './import-graph.ts';

it('leaves out a file with too many seconds per test, unless it is needed, new or the shortest of its folder', () => {
  const durations = {
    'a/fast': { seconds: 1, tests: 5 },
    'a/many-tests': { seconds: 30, tests: 30 },
    'a/slow': { seconds: 3, tests: 2 },
    'a/needed': { seconds: 90, tests: 1 },
    'b/longer': { seconds: 30, tests: 4 },
    'b/shortest': { seconds: 20, tests: 2 },
  };
  expect(selectSlow([...Object.keys(durations), 'a/new'], ['a/needed'], durations, 1)).toEqual(['a/slow', 'b/longer']);
});

it('runs each test file in the quick set, in a further part of CI, or from the ledger', () => {
  const script = readFileSync(join(root, '.ci/run'), 'utf8');
  const parts = script.matchAll(/^for level in ([a-z ]+);|--project (\w+)|scripts\/test --(try)$/gm);
  const levelsOfParts = [...parts].flatMap(([, loop, project, flag]) => (loop ?? project ?? flag ?? '').split(' '));
  const ledger = readLedger(root);
  const byLevel = Map.groupBy(globSync('test/**/*.test.ts', { cwd: root }), (file) => file.split('/')[1] ?? '');
  const forgotten = [...byLevel].flatMap(([level, files]) => {
    const quick = quickFiles(root, level);
    return levelsOfParts.includes(level) ? [] : files.filter((file) => !quick.includes(file) && !(file in ledger));
  });
  expect(forgotten).toEqual([]);
});
