import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const DURATIONS_PATH = 'test/ci/durations.json';
/** Each run of `scripts/test` appends a line for each file that has passed: its seconds, the number of its tests, and its path. */
export const MEASURED_PATH = '.cache/durations.tsv';

/** What a test file costs and gives, without its long tests. */
interface Duration {
  readonly seconds: number;
  readonly tests: number;
}

/** By the path of the file in the repository. */
export type Durations = Readonly<Record<string, Duration>>;

export function readDurations(root: string): Durations {
  const path = join(root, DURATIONS_PATH);
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {};
}

/** Each file has one line, so that the durations of two branches merge. */
export function writeDurations(root: string, durations: Durations): void {
  const lines = Object.keys(durations)
    .sort()
    .map((file) => `  "${file}": ${JSON.stringify(durations[file])}`);
  writeFileSync(join(root, DURATIONS_PATH), `{\n${lines.join(',\n')}\n}\n`);
}

/** Returns the latest measurement of each file in this checkout. */
export function readMeasured(root: string): Durations {
  const path = join(root, MEASURED_PATH);
  const lines = existsSync(path) ? readFileSync(path, 'utf8').trim().split('\n') : [];
  return Object.fromEntries(
    lines.map((line) => {
      const [seconds, tests, file] = line.split('\t');
      return [file, { seconds: Number(seconds), tests: Number(tests) }];
    }),
  );
}
