import { execFileSync } from 'node:child_process';
import { mkdirSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundleAgent, bundlePage, ROOT } from './package.d/bundle.ts';

// Bundles the console into console/dist, and the CLI, the agent, its image thread and the network service into dist/. With code
// splitting, the CLI does not load the agent's code, so `shoal ps` starts fast, and the image thread and the network service load only
// what they need. The launchers in bin/ run the bundle unless a source file is newer than dist/build.json.

function commit(): string {
  try {
    return execFileSync('git', ['rev-parse', '--short=12', 'HEAD'], {
      cwd: ROOT,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    }).trim();
  } catch {
    return 'unknown'; // A source tarball has no git history.
  }
}

async function bundle(): Promise<void> {
  // File times are more precise than 1 ms. Without the extra millisecond, the console folder that was just written could count as newer.
  const startedAt = new Date(Date.now() + 1);
  const draft = join(ROOT, `dist.${process.pid}`);
  rmSync(draft, { recursive: true, force: true });
  mkdirSync(draft);
  try {
    await bundleAgent(draft);
    const stamp = join(draft, 'build.json');
    writeFileSync(stamp, `${JSON.stringify({ commit: commit() })}\n`);
    utimesSync(stamp, startedAt, startedAt); // Files that were edited during the build count as newer.
    writeFileSync(join(draft, 'package.json'), '{"type":"module"}\n');
    replaceDirectory(draft, join(ROOT, 'dist'));
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}

/** Builds the web console. The agent reads the result when it starts. */
async function bundleConsole(): Promise<void> {
  const target = join(ROOT, 'console/dist');
  const draft = `${target}.${process.pid}`;
  try {
    await bundlePage(draft);
    replaceDirectory(draft, target);
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}

/** Replaces a directory by renaming, so that a process that starts during the build never sees a mix of old and new files. */
function replaceDirectory(draft: string, target: string): void {
  const old = `${target}.old.${process.pid}`;
  try {
    renameSync(target, old);
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'ENOENT')) throw error;
  }
  renameSync(draft, target);
  rmSync(old, { recursive: true, force: true });
}

// The agent is bundled last, because its build.json marks the whole build as current.
await bundleConsole();
await bundle();
