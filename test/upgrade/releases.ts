import { execFile } from 'node:child_process';
import { mkdtempDisposable, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { builtCommit } from '../framework/built-commit.ts';
import { patchCheckout } from '../framework/newer-build.ts';

const run = promisify(execFile);
const ROOT = resolve(import.meta.dirname, '../..');
const SOURCES = 'agent bin console protocol scripts install.sh package.json package-lock.json tsconfig.json LICENSE';

export const OLDER_VERSION = '998.0.0';
export const NEWER_VERSION = '999.0.0';

const pack = (checkout: string, out: string, ...flags: string[]) =>
  run(join(checkout, 'scripts/package'), ['--fast', '--target', 'linux-x64', '--out', out, ...flags]);

/** Writes two release directories into a folder: `older` is an earlier commit, and `newer` is this checkout. Each has its own version. */
export async function buildReleasesSince(commit: string, folder: string): Promise<void> {
  await pack(await builtCommit(commit), join(folder, 'older'));
  await pack(ROOT, join(folder, 'newer'));
}

/** Writes two release directories into a folder: `older` is this checkout, and `newer` adds the feature `colours` to it. */
export async function buildReleases(folder: string): Promise<void> {
  await pack(ROOT, join(folder, 'older'), '--version', OLDER_VERSION);
  await using copy = await mkdtempDisposable(join(tmpdir(), 'shoal-newer-'));
  await run('cp', ['-R', ...SOURCES.split(' '), copy.path], { cwd: ROOT });
  await symlink(join(ROOT, 'node_modules'), join(copy.path, 'node_modules'));
  await patchCheckout(copy.path);
  await pack(copy.path, join(folder, 'newer'), '--version', NEWER_VERSION);
}
