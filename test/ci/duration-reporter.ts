import { appendFileSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Reporter, TestModule } from 'vitest/node';
import { MEASURED_PATH } from './durations.ts';

/** Measures each test file with its hooks. Imports do not count, because the first file of a worker pays for those of all others. */
export default class DurationReporter implements Reporter {
  onTestModuleEnd(module: TestModule): void {
    if (process.env.SHOAL_TEST_LONG || module.state() !== 'passed') return;
    const seconds = (module.diagnostic().duration / 1_000).toFixed(1);
    const tests = [...module.children.allTests('passed')].length;
    mkdirSync(dirname(MEASURED_PATH), { recursive: true });
    appendFileSync(MEASURED_PATH, `${seconds}\t${tests}\t${module.relativeModuleId}\n`);
  }
}
