// `scripts/test --record`, which calls this in the root of the repository. See "CI" in test/README.md.

import { existsSync } from 'node:fs';
import { readLedger, writeLedger } from '../ledger/ledger.ts';
import { quickFiles } from '../quick-set.ts';
import { readDurations, readMeasured, writeDurations } from './durations.ts';
import { SECONDS_PER_TEST_MAX, slowFiles } from './slow-files.ts';

const root = process.cwd();
const levels = Object.keys(SECONDS_PER_TEST_MAX);
const levelOf = (file: string) => file.split('/')[1] ?? '';
/** The table shows what a level would cost with these shares of its limit. */
const SHARES = [1, 0.8, 0.6, 0.4];

const recorded = Object.entries({ ...readDurations(root), ...readMeasured(root) }).filter(
  ([file]) => existsSync(file) && levels.includes(levelOf(file)),
);
writeDurations(root, Object.fromEntries(recorded));
writeLedger(root, readLedger(root));

console.log(
  'What CI adds to the quick set, with the limit of each level and with lower ones. Workers share the seconds.\n',
);
const line = (level: string, ...cells: unknown[]) =>
  level.padEnd(12) + cells.map((cell) => `${cell}`.padStart(10)).join('');
console.log(line('LEVEL', 'LIMIT', 'SECONDS', 'TESTS', 'SLOW'));
for (const [level, limit] of Object.entries(SECONDS_PER_TEST_MAX))
  for (const share of SHARES) {
    const slow = slowFiles(root, level, limit * share);
    const others = [...slow, ...quickFiles(root, level)];
    const added = recorded.filter(([file]) => levelOf(file) === level && !others.includes(file));
    const sumOf = (field: 'seconds' | 'tests') => Math.round(added.reduce((sum, [, each]) => sum + each[field], 0));
    console.log(
      line(share === 1 ? level : '', (limit * share).toFixed(2), sumOf('seconds'), sumOf('tests'), slow.length),
    );
  }
console.log('\nThe limits are in test/ci/slow-files.ts. Commit test/ci and test/ledger to keep these durations.');
