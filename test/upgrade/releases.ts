import { execFile } from 'node:child_process';
import { mkdtempDisposable, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { patchCheckout } from '../framework/newer-build.ts';

const run = promisify(execFile);
const ROOT = resolve(import.meta.dirname, '../..');
const SOURCES = 'agent bin console protocol scripts install.sh package.json package-lock.json tsconfig.json LICENSE';

export const OLDER_VERSION = '998.0.0';
export const NEWER_VERSION = '999.0.0';

const pack = (checkout: string, version: string, out: string) =>
  run(join(checkout, 'scripts/package'), ['--fast', '--target', 'linux-x64', '--version', version, '--out', out]);

/** Writes two release directories into a folder: `older` is this checkout, and `newer` adds the feature `colours` to it. */
export async function buildReleases(folder: string): Promise<void> {
  await pack(ROOT, OLDER_VERSION, join(folder, 'older'));
  await using copy = await mkdtempDisposable(join(tmpdir(), 'shoal-newer-'));
  await run('cp', ['-R', ...SOURCES.split(' '), copy.path], { cwd: ROOT });
  await symlink(join(ROOT, 'node_modules'), join(copy.path, 'node_modules'));
  await patchCheckout(copy.path);
  await pack(copy.path, NEWER_VERSION, join(folder, 'newer'));
}
