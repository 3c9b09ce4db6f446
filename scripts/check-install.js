import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

// Checks that `npm ci` has left a tree in which `npm run dev` and `npm test` can run, and otherwise repairs it or says what to do.
// This file is JavaScript, because the Node.js versions that it refuses cannot run TypeScript.

const root = fileURLToPath(new URL('..', import.meta.url));
const { engines } = JSON.parse(readFileSync(`${root}package.json`, 'utf8'));
const requiredMajor = Number(/\d+/.exec(engines.node)[0]);
const isLinux = process.platform === 'linux';
/** Installs the pinned Node.js on Linux, and runs `npm ci` with it. */
const PINNED_INSTALL = 'scripts/install.d/npm-ci';

function fail(problem, next) {
  process.stderr.write(`error: ${problem}\nnext: ${next}\n`);
  process.exit(1);
}

/** Vite and vitest need the native package of rolldown. A new process tries it, because a failed import is cached. */
function hasNativePackages() {
  return spawnSync(process.execPath, ['--input-type=module', '-e', 'import "rolldown"'], { cwd: root }).status === 0;
}

if (!existsSync(`${root}node_modules/vite`)) fail('the dependencies are not installed', 'npm ci');

// npm puts node_modules/.bin first on the PATH. On Linux x86-64, this is therefore the pinned Node.js.
if (Number.parseInt(process.versions.node, 10) < requiredMajor) {
  const install = `install Node.js ${requiredMajor} from https://nodejs.org, and run "npm ci" again`;
  fail(
    `Shoal needs Node.js ${requiredMajor} or newer, but this is ${process.version}`,
    isLinux ? `${install}. Or run "${PINNED_INSTALL} .", which puts that version into node_modules` : install,
  );
}

// npm skips an optional package that requires a newer Node.js than the one that runs npm, such as Debian 12's Node.js 18.
if (!hasNativePackages()) {
  const problem = 'a native package is missing, probably because "npm ci" ran with an old Node.js';
  if (isLinux) {
    process.stderr.write(`note: ${problem}. Installing the dependencies again with the pinned Node.js\n`);
    spawnSync(`${root}${PINNED_INSTALL}`, [root], { stdio: 'inherit' });
  }
  if (!hasNativePackages()) fail(problem, `run "npm ci" again with Node.js ${requiredMajor}`);
}
