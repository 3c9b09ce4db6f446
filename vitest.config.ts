import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { GROUPS, selectedOf } from './test/apps/groups.ts';
import { slowFiles } from './test/ci/slow-files.ts';
import { quickSet } from './test/quick-set.ts';

// Tests download nothing from the makers of Node.js, so the releases that they build use the installed copy.
process.env.SHOAL_NODE_MIRROR = 'file:///nonexistent';

/** Long enough that only a hanging test times out, even on a busy machine. */
const TIMEOUTS = { testTimeout: 120_000, hookTimeout: 120_000, expect: { poll: { timeout: 30_000, interval: 20 } } };
const REAL_HOST_TIMEOUTS = {
  testTimeout: 300_000,
  hookTimeout: 300_000,
  expect: { poll: { timeout: 30_000, interval: 100 } },
};
/** An emulated guest is slow, and frequent polling would slow it further. */
const GUEST_TIMEOUTS = {
  testTimeout: 1_800_000,
  hookTimeout: 1_800_000,
  expect: { poll: { timeout: 600_000, interval: 3_000 } },
};
/** Test files share worker processes. Our modules hold no state, and reloading them for each file doubled the run time. */
const SHARED_WORKERS = { isolate: false };
/** Node.js loads the modules itself. Vitest's module runner takes longer to start, and simulations need a third more CPU time with it. */
const NATIVE_IMPORTS = { experimental: { viteModuleRunner: false, nodeLoader: false } };
/** The levels of `npm test` must pass on a machine with only Node.js, so their PATH has no programs. Use `process.execPath` for Node.js. */
const ONLY_NODE = { env: { PATH: '/no-programs-at-this-test-level' } };

/** Defines one project per test level. Those from `system` on need root. */
const level = (name: string, extra: object = {}) => ({ test: { name, ...filesOf(name), ...extra } });

/**
 * Selects the files of a level by `SHOAL_TEST_SET`: `quick` is the quick set, and `rest` is all others. Of those, `slow` is the slow
 * files, and `ci` the others. `npm`, which `npm test` sets, is all files, but only the quick set's simulations. Without the variable,
 * all files run.
 */
function filesOf(level: string): { include: string[]; exclude?: string[] } {
  const all = [`test/${level}/**/*.test.ts`];
  const quick = quickSet[level]?.map((pattern) => `test/${level}/${pattern}.test.ts`);
  const set = process.env.SHOAL_TEST_SET;
  if (quick && (set === 'quick' || (set === 'npm' && level === 'sim'))) return { include: quick };
  if (quick && set === 'rest') return { include: all, exclude: quick };
  if (quick && set === 'ci') return { include: all, exclude: [...quick, ...slowFiles(import.meta.dirname, level)] };
  if (set === 'slow') return { include: slowFiles(import.meta.dirname, level) };
  return { include: all };
}

/** A file of the level `apps` runs only if `SHOAL_APPS` selects its guide, or one of its applications. */
function unselectedApps(): string[] {
  const files = { ...GROUPS, 'week-two': ['week-two'], 'bad-week': ['bad-week'] };
  return Object.entries(files).flatMap(([file, names]) =>
    selectedOf(names).length > 0 ? [] : `test/apps/${file}.test.ts`,
  );
}

export default defineConfig({
  test: {
    // By default vitest leaves one core free, so on two cores it would run one file at a time.
    maxWorkers: availableParallelism(),
    tags: [{ name: 'long', description: 'Runs only with `scripts/test --long`.', skip: !process.env.SHOAL_TEST_LONG }],
    // A level with a different `maxWorkers` needs its own group, or vitest refuses to run those levels together.
    projects: [
      level('architecture', { ...TIMEOUTS, ...NATIVE_IMPORTS, ...SHARED_WORKERS, ...ONLY_NODE }),
      level('unit', { ...TIMEOUTS, ...NATIVE_IMPORTS, ...SHARED_WORKERS, ...ONLY_NODE }),
      level('property', { ...TIMEOUTS, ...NATIVE_IMPORTS, ...SHARED_WORKERS, ...ONLY_NODE }),
      // One test may run many seeds.
      level('sim', {
        testTimeout: 1_200_000,
        hookTimeout: 1_200_000,
        ...NATIVE_IMPORTS,
        ...SHARED_WORKERS,
        ...ONLY_NODE,
      }),
      // It starts a process for each core by itself.
      level('mixed', { testTimeout: 1_200_000, ...NATIVE_IMPORTS, maxWorkers: 1, sequence: { groupOrder: 4 } }),
      // These tests spend most of their time waiting for other programs, peers and timeouts.
      level('conformance', { ...TIMEOUTS, ...SHARED_WORKERS, maxWorkers: 4, sequence: { groupOrder: 1 } }),
      level('system', { ...TIMEOUTS, ...SHARED_WORKERS, maxWorkers: 4, sequence: { groupOrder: 1 } }),
      // A cluster is idle a third of the time. Two at once use most of that time, and more would only slow each other down.
      level('browser', { ...REAL_HOST_TIMEOUTS, ...SHARED_WORKERS, maxWorkers: 2, sequence: { groupOrder: 2 } }),
      level('cluster', { ...REAL_HOST_TIMEOUTS, ...SHARED_WORKERS, maxWorkers: 2, sequence: { groupOrder: 2 } }),
      level('apps', {
        exclude: unselectedApps(),
        testTimeout: 1_200_000,
        hookTimeout: 1_200_000,
        maxWorkers: 1,
        maxConcurrency: 4,
        sequence: { groupOrder: 3 },
      }),
      // In these three, each test builds on the one before it.
      level('try', { ...REAL_HOST_TIMEOUTS, testTimeout: 900_000, hookTimeout: 1_800_000, bail: 1 }),
      level('upgrade', {
        ...REAL_HOST_TIMEOUTS,
        ...NATIVE_IMPORTS,
        testTimeout: 900_000,
        hookTimeout: 1_800_000,
        bail: 1,
      }),
      level('vm', { ...GUEST_TIMEOUTS, bail: 1, fileParallelism: false }),
    ],
  },
});
