import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Has a folder for each build whose data every later version must read. See its README. */
export const RELEASED_DATA = join(import.meta.dirname, '../released-data');

const SAMPLES_FILE = 'records.json';

/** A catalog record as a build has stored it. */
export interface Sample {
  readonly key: string;
  readonly value: object;
}

/** The samples of one build, by the name that their kind had in that build. */
export type Samples = Readonly<Record<string, readonly Sample[]>>;

/** Lists the builds whose folder has the given file. */
export const buildsWith = (file: string): string[] => globSync(`*/${file}`, { cwd: RELEASED_DATA }).map(dirname).sort();

export const buildsWithSamples = (): string[] => buildsWith(SAMPLES_FILE);

export function readSamples(build: string): Samples {
  const path = join(RELEASED_DATA, build, SAMPLES_FILE);
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {};
}

/** Writes one line for each sample, so that a diff shows which were added. */
export function writeSamples(build: string, samples: Samples): void {
  const kinds = Object.keys(samples)
    .sort()
    .map((kind) => `  "${kind}": [\n${samples[kind]?.map((each) => `    ${JSON.stringify(each)}`).join(',\n')}\n  ]`);
  mkdirSync(join(RELEASED_DATA, build), { recursive: true });
  writeFileSync(join(RELEASED_DATA, build, SAMPLES_FILE), `{\n${kinds.join(',\n')}\n}\n`);
}
