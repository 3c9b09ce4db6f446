import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';

/** A test that hangs ends; a busy machine must not end one that works. */
const PATIENT = { testTimeout: 60_000, hookTimeout: 60_000 };
/** On real hosts, and in a real browser, whatever is polled for has as long as the machine needs. */
const REAL = { testTimeout: 180_000, hookTimeout: 180_000, expect: { poll: { timeout: 30_000, interval: 100 } } };
/** Files of these levels share processes: nothing in our modules remembers, and loading them anew for each file took half of the time. */
const SHARED = { isolate: false };

/** Projects by level; `cluster` and `browser` need root and real hosts. */
const level = (name: string, extra: object = {}) => ({
  test: { name, include: [`test/${name}/**/*.test.ts`], ...extra },
});

export default defineConfig({
  test: {
    // By itself vitest leaves a core to watching: on two cores files would run one after the other.
    maxWorkers: availableParallelism(),
    // Levels with another number of workers need a group of their own, or vitest refuses to run them together (`npm test`).
    projects: [
      level('architecture'),
      level('unit', { ...PATIENT, ...SHARED }),
      level('property', { ...PATIENT, ...SHARED }),
      // They may get only what other levels leave of the processors (scripts/test).
      level('sim', { testTimeout: 600_000, ...SHARED }),
      // Other programs, peers and time limits are waited for most of the time.
      level('conformance', { ...PATIENT, ...SHARED, maxWorkers: 4, sequence: { groupOrder: 1 } }),
      // Hosts wait for each other a third of the time: two clusters at once use most of it. More would only be slower each.
      level('browser', { ...REAL, ...SHARED, maxWorkers: 2, sequence: { groupOrder: 2 } }),
      level('cluster', { ...REAL, ...SHARED, maxWorkers: 2, sequence: { groupOrder: 2 } }),
    ],
  },
});
