import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'vitest';
import { expectToPass } from './expect-to-pass.ts';

it.concurrent.for(globSync('regressions/*.json', { cwd: import.meta.dirname }).sort())('passes %s', async (file) => {
  await expectToPass(JSON.parse(readFileSync(join(import.meta.dirname, file), 'utf8')));
});
