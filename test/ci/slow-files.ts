// CI runs every file of the levels below, except the slow ones, which the ledger has instead. A file is slow if its recorded seconds
// per test are above its level's limit. So a new file runs in CI until it has been measured. These files run however slow they are:
//
// - The quick set.
// - Each file that catches a planted fault.
// - The shortest file of each folder, so that no module is left without one.

import { globSync } from 'node:fs';
import { dirname } from 'node:path';
import { catchingFiles } from '../planted/planted-faults.ts';
import { quickFiles } from '../quick-set.ts';
import { type Durations, readDurations } from './durations.ts';

/** Lower a limit to shorten CI, and then run `scripts/test --record`. */
export const SECONDS_PER_TEST_MAX: Readonly<Record<string, number>> = {
  unit: 5,
  sim: 0.8,
  mixed: 9,
  conformance: 10,
  system: 10,
};

/** Selects the slow files among those of one level. `needed` are those that CI must run. */
export function selectSlow(
  files: readonly string[],
  needed: readonly string[],
  durations: Durations,
  secondsPerTestMax: number,
): string[] {
  const measured = files.flatMap((file) => {
    const duration = durations[file];
    return duration === undefined ? [] : { file, ...duration };
  });
  const shortestFirst = measured.toSorted((a, b) => a.seconds - b.seconds);
  return [...Map.groupBy(shortestFirst, ({ file }) => dirname(file)).values()]
    .flatMap((ofFolder) => ofFolder.slice(1))
    .filter(({ file, seconds, tests }) => seconds / tests > secondsPerTestMax && !needed.includes(file))
    .map(({ file }) => file)
    .sort();
}

/** Lists the files of a level that CI leaves out because they are slow. */
export function slowFiles(root: string, level: string, secondsPerTestMax = SECONDS_PER_TEST_MAX[level]): string[] {
  if (secondsPerTestMax === undefined) return [];
  const files = globSync(`test/${level}/**/*.test.ts`, { cwd: root }).sort();
  const needed = [...quickFiles(root, level), ...catchingFiles(root)];
  return selectSlow(files, needed, readDurations(root), secondsPerTestMax);
}
