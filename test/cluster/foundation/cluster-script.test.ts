/** @module-tag long */
import { execFile } from 'node:child_process';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';

const selftest = join(resolve(import.meta.dirname, '../../..'), 'scripts/cluster.d/selftest');

it('scripts/cluster passes its self-test and leaves nothing behind', async () => {
  const { stdout } = await promisify(execFile)(selftest).catch((error: { readonly stdout: string }) => error);
  const lines = stdout.trimEnd().split('\n');
  expect(lines.filter((line) => line.startsWith('FAIL'))).toEqual([]);
  expect(lines.at(-1)).toBe('0 failed');
});
