import { hash } from 'node:crypto';
import { chmodSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { EXTERNAL, ROOT } from './bundle.ts';
import { type Component, npmComponent, readManifest } from './components.ts';
import { copy, listFiles, run } from './files.ts';
import pins from './node-pins.json' with { type: 'json' };

export type Platform = keyof typeof pins;

const MODULES = join(ROOT, 'node_modules');

/** Adds the pinned Node.js of a platform to a directory. */
export function addNode(directory: string, platform: Platform, work: string): Component {
  const source = nodePackage(platform, work);
  const { version } = pins[platform];
  copy(join(source, 'bin/node'), join(directory, 'node/bin/node'));
  chmodSync(join(directory, 'node/bin/node'), 0o755);
  return {
    name: 'node',
    version,
    purl: `pkg:generic/node@${version}`,
    license: 'MIT',
    notice: readFileSync(join(source, 'LICENSE'), 'utf8'),
  };
}

/** Returns the directory of a platform's Node.js package, and downloads it unless `npm ci` has. */
function nodePackage(platform: Platform, work: string): string {
  const { name, version, integrity } = pins[platform];
  const installed = join(MODULES, name);
  if (existsSync(installed) && readManifest(installed).version === version) return installed;
  const unpacked = join(work, name);
  if (existsSync(unpacked)) return unpacked;
  run('npm', ['pack', '--loglevel=error', '--prefer-offline', '--pack-destination', work, `${name}@${version}`], ROOT);
  const tarball = join(work, `${name}-${version}.tgz`);
  if (`sha512-${hash('sha512', readFileSync(tarball), 'base64')}` !== integrity)
    throw new Error(
      `the download of ${name}@${version} does not match node-pins.json. Check the npm registry and proxy settings`,
    );
  mkdirSync(unpacked);
  run('tar', ['-xzf', tarball, '--strip-components=1', 'package/bin/node', 'package/LICENSE'], unpacked);
  return unpacked;
}

/** Adds the packages that cannot be bundled, with only this platform's native code. Each must be at the top of node_modules. */
export function addNativePackages(directory: string, platform: Platform): Component[] {
  const names = new Set(EXTERNAL);
  const isNeeded = (file: string) =>
    /^(?!test\/).*\.(c?js|json)$/.test(file) || (file.startsWith(`prebuilds/${platform}/`) && !file.includes('musl'));
  for (const name of names) {
    const source = join(MODULES, name);
    for (const dependency of Object.keys(readManifest(source).dependencies ?? {})) names.add(dependency);
    for (const file of listFiles(source).filter(isNeeded))
      copy(join(source, file), join(directory, 'node_modules', name, file));
  }
  return [
    ...[...names].map((name) => npmComponent(join(MODULES, name))),
    linkedLibrary('leveldb', '1.20', 'leveldb-1.20/LICENSE'),
    linkedLibrary('snappy', '1.1.7', 'snappy/COPYING'),
  ];
}

/** Describes a library that is compiled into classic-level's addon. */
function linkedLibrary(name: string, version: string, licenseFile: string): Component {
  const notice = readFileSync(join(MODULES, 'classic-level/deps', name, licenseFile), 'utf8');
  return { name, version, purl: `pkg:github/google/${name}@${version}`, license: 'BSD-3-Clause', notice };
}
