import { chmodSync, copyFileSync, cpSync, mkdirSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';

// Copies everything that a host needs to run Shoal from a built checkout into a directory: the bundle, the pinned Node.js, and the
// packages that cannot be bundled. install.sh calls this script. The result can be copied to other hosts unchanged.

const ROOT = dirname(import.meta.dirname);
/** Packages that the bundle loads at run time (EXTERNAL in build.ts). Their dependencies are copied too. */
const ADDONS = ['level'];
const FILES = [
  'bin',
  'agent/ingress/nginx',
  'agent/volumes/rsync/helper.sh',
  'install.sh',
  'scripts/install.d',
  'LICENSE',
  'package.json',
];

/** Returns the packages and their transitive dependencies. Each must be at the top level of node_modules, or this throws. */
function closure(names: readonly string[]): Set<string> {
  const found = new Set<string>();
  const open = [...names];
  for (let name = open.pop(); name !== undefined; name = open.pop()) {
    if (found.has(name)) continue;
    found.add(name);
    const manifest: { dependencies?: Record<string, string> } = JSON.parse(
      readFileSync(join(ROOT, 'node_modules', name, 'package.json'), 'utf8'),
    );
    open.push(...Object.keys(manifest.dependencies ?? {}));
  }
  return found;
}

function copyTo(target: string): void {
  const copy = (from: string, to = from) => {
    mkdirSync(dirname(join(target, to)), { recursive: true });
    cpSync(join(ROOT, from), join(target, to), { recursive: true, dereference: true });
  };
  for (const file of FILES) copy(file);
  copy('dist');
  copy('console/dist');
  for (const name of closure(ADDONS)) copy(join('node_modules', name));
  const node = join(target, 'node/bin/node');
  mkdirSync(dirname(node), { recursive: true });
  copyFileSync(realpathSync(join(ROOT, 'node_modules/.bin/node')), node);
  chmodSync(node, 0o755);
}

const [target] = process.argv.slice(2);
if (target === undefined || target.startsWith('-')) {
  console.error('usage: node scripts/package.ts DIRECTORY   (after: npm ci && npm run build)');
  process.exitCode = 2;
} else {
  copyTo(target);
}
