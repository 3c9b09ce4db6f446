import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { guarantees } from '../evidence/guarantees.ts';
import type { NamedTest } from '../evidence/named-test.ts';

export const ROOT = join(import.meta.dirname, '../..');

/** The folders of the tests for each subject, which is the first word of a patch's name. */
export const SUBJECTS: Readonly<Record<string, readonly string[]>> = {
  data: ['data', 'storage'],
  rights: ['tenancy', 'foundation/access', 'foundation/users'],
  rollouts: ['workloads/apps', 'stacks/deploys'],
  routing: ['traffic'],
  placement: ['workloads'],
  images: ['images'],
  guarantee: [],
};

export interface PlantedFault {
  readonly name: string;
  /** Of the patch. */
  readonly path: string;
  /** The folders of its subject's tests, and those of the modules that it changes, below each level. */
  readonly areas: readonly string[];
  /** The only test that counts, if the fault breaks a guarantee. */
  readonly check: NamedTest | undefined;
}

export function plantedFaults(root = ROOT): PlantedFault[] {
  return globSync(join(root, 'test/planted/faults/*.patch'))
    .sort()
    .map((path) => {
      const name = basename(path, '.patch');
      const modules = [...readFileSync(path, 'utf8').matchAll(/^\+\+\+ b\/agent\/([^/]+\/[^/]+)\//gm)].map(
        ([, folder = '']) => folder,
      );
      const areas = [...new Set([...(SUBJECTS[name.split('-')[0] ?? ''] ?? []), ...modules])];
      return { name, path, areas, check: guarantees[name.replace('guarantee-', '')]?.check };
    });
}

export const RESULTS_PATH = 'test/planted/results.json';
export const KINDS = ['scripted', 'mixed'] as const;
export type Kind = (typeof KINDS)[number];

/** What one kind of test has found. `caughtBy` is a test or a seed with its failure, and is absent if it has missed the fault. */
export interface Result {
  readonly commit: string;
  readonly caughtBy?: string | undefined;
}

/** The last result of each kind of test, by the name of the fault. */
export type Results = Record<string, Partial<Record<Kind, Result>>>;

export function readResults(root: string): Results {
  const path = join(root, RESULTS_PATH);
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {};
}

/** Splits the `caughtBy` of a scripted result into the test's file and its full name. */
export function catcherOf(results: Results, fault: string): { file: string; fullName: string } | undefined {
  const [, file, fullName] = /^(.+?): (.+)/.exec(results[fault]?.scripted?.caughtBy ?? '') ?? [];
  return file === undefined || fullName === undefined ? undefined : { file, fullName };
}

/** Lists the files of the scripted tests that have caught a fault. */
export function catchingFiles(root: string): string[] {
  const results = readResults(root);
  return Object.keys(results).flatMap((fault) => catcherOf(results, fault)?.file ?? []);
}
