import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';

const FEW_APPS = 10;
const MANY_APPS = 70;

it('the work for a change of one app does not grow with the other apps, stacks and routes', async () => {
  const script = join(import.meta.dirname, 'count-steps.ts');
  const { stdout } = await promisify(execFile)(process.execPath, [script, `${FEW_APPS}`, `${MANY_APPS}`]);
  const [few = {}, many = {}]: Record<string, number>[] = JSON.parse(stdout);
  expect(Object.values(many).reduce((sum, count) => sum + count, 0)).toBeGreaterThan(10_000);
  const grown = Object.entries(many).flatMap(([name, count]) => {
    const before = few[name] ?? 0;
    const hasGrown = count - before >= (MANY_APPS - FEW_APPS) / 2 && count > 1.2 * before;
    // A binary search takes a few more steps.
    return hasGrown && !name.endsWith(' lowerBound') ? `${name}: ${before} -> ${count}` : [];
  });
  expect(grown).toEqual([]);
});
