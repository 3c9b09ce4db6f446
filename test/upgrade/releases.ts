import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtempDisposable, rename } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { CACHE } from '../framework/real-cluster.ts';

const run = promisify(execFile);
const ROOT = resolve(import.meta.dirname, '../..');

/** The release that users upgrade from. See "Make a release" in CONTRIBUTING.md. */
export const RELEASED = { version: '0.2.0', commit: 'e5fc15f23e75dbf306ad4f80bd25ff07beb3b393' };
/** The version that the working tree is built as. It must differ from the release's, which package.json may still have. */
export const CURRENT_VERSION = '999.0.0';

const pack = (checkout: string, version: string, out: string) =>
  run(join(checkout, 'scripts/package'), ['--fast', '--target', 'linux-x64', '--version', version, '--out', out]);

/** Writes the sources of the last release into an empty folder. */
export async function checkOutReleased(checkout: string): Promise<void> {
  const { version, commit } = RELEASED;
  await run('git', ['-C', ROOT, 'cat-file', '-e', commit]).catch((cause: unknown) => {
    throw new Error(`this checkout lacks commit ${commit} (${version}). Run "git fetch --unshallow"`, { cause });
  });
  await run('git', ['clone', '--quiet', '--shared', '--no-checkout', ROOT, checkout]);
  await run('git', ['-C', checkout, 'checkout', '--quiet', commit]);
}

/** Builds the last release from its commit, with its own dependencies and scripts. The result is cached. */
async function buildReleased(): Promise<string> {
  const { version, commit } = RELEASED;
  const cached = join(CACHE, `release-${commit}`);
  if (existsSync(cached)) return cached;
  await mkdir(CACHE, { recursive: true });
  await using work = await mkdtempDisposable(join(CACHE, 'work-release-'));
  const [checkout, out] = [join(work.path, 'checkout'), join(work.path, 'out')];
  await checkOutReleased(checkout);
  await run(join(checkout, 'scripts/install.d/npm-ci'), [checkout]);
  await pack(checkout, version, out);
  await rename(out, cached);
  return cached;
}

/** Writes the release directories `released` and `current` into a folder. */
export async function buildReleases(folder: string): Promise<void> {
  await cp(await buildReleased(), join(folder, 'released'), { recursive: true });
  await pack(ROOT, CURRENT_VERSION, join(folder, 'current'));
}
