import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { root } from './import-graph.ts';

// A property runs in the background, so a test that does not wait for it passes whatever it finds.
it('every test awaits or returns the assertion of its property', () => {
  const files = globSync('test/**/*.ts', { cwd: root });
  expect(files.filter((file) => /[;{]\s*fc\.assert\(/.test(readFileSync(join(root, file), 'utf8')))).toEqual([]);
});
