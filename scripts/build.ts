import { execFileSync } from 'node:child_process';
import { mkdirSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { build } from 'esbuild';
import { build as buildPage } from 'vite';

// Bundles the console into console/dist, and the CLI, the agent, its image thread and the network service into dist/. With code
// splitting, the CLI does not load the agent's code, so `shoal ps` starts fast, and the image thread and the network service load only
// what they need. The launchers in bin/ run the bundle unless a source file is newer than dist/build.json.

const ROOT = dirname(import.meta.dirname);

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

/** Packages with a native addon. They are not bundled: scripts/package.ts installs them next to dist/. */
const EXTERNAL = ['level'];
/** Native addons that ssh2, a dependency of dockerode, tries to load and can do without. They are neither bundled nor installed. */
const OPTIONAL_ADDONS = ['cpu-features', '*.node'];

async function bundle(): Promise<void> {
  // File times are more precise than 1 ms. Without the extra millisecond, the console folder that was just written could count as newer.
  const startedAt = new Date(Date.now() + 1);
  const draft = join(ROOT, `dist.${process.pid}`);
  rmSync(draft, { recursive: true, force: true });
  mkdirSync(draft);
  try {
    await build({
      entryPoints: {
        shoal: join(ROOT, 'agent/cli/main.ts'),
        'shoal-network': join(ROOT, 'agent/network/service/main.ts'),
        'image-thread': join(ROOT, 'agent/images/thread/image-thread.ts'),
      },
      outdir: draft,
      bundle: true,
      splitting: true,
      chunkNames: 'chunks/[name]-[hash]',
      platform: 'node',
      target: 'node24',
      format: 'esm',
      // V8 keeps the source text in memory, so a smaller bundle saves memory. Identifiers are not minified, to keep stack traces readable.
      minifySyntax: true,
      minifyWhitespace: true,
      lineLimit: 200,
      legalComments: 'none',
      external: [...EXTERNAL, ...OPTIONAL_ADDONS],
      // Bundled CommonJS packages need `require` and `__dirname`.
      banner: {
        js: "import{createRequire as __createRequire}from'node:module';const require=__createRequire(import.meta.url);const __filename=import.meta.filename,__dirname=import.meta.dirname;",
      },
      logLevel: 'warning',
    });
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
    await buildPage({
      configFile: join(ROOT, 'console/vite.config.ts'),
      configLoader: 'native', // The other loaders write into node_modules, which may be read-only.
      build: { outDir: draft, emptyOutDir: true },
    });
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
