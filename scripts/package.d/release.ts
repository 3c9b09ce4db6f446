import { hash } from 'node:crypto';
import { readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import manifest from '../../package.json' with { type: 'json' };
import { FEATURES } from '../../protocol/foundation/features.ts';
import { bundleAgent, bundlePage, ROOT, replaceFile } from './bundle.ts';
import { bundledComponents, type Component, describeContents, readManifest, SBOM_FILE } from './components.ts';
import { addDebianPrograms } from './debian-programs.ts';
import { archive, checksums, copy, listFiles, writeJson } from './files.ts';
import { addNativePackages, addNode, type Runtime } from './runtime.ts';
import { writePublicKey } from './sign.ts';

export interface ReleaseOptions {
  readonly out: string;
  /** An empty temporary directory. */
  readonly work: string;
  readonly version: string;
  readonly gzipLevel: number;
  readonly hasDebianPrograms: boolean;
  /** The file of a minisign secret key. */
  readonly signKey: string | undefined;
  /** Whether a release with a third party's copy of Node.js may be signed. */
  readonly canSignNpmNode: boolean;
}

/** The files that all platforms share. */
export interface Base {
  readonly directory: string;
  readonly components: readonly Component[];
}

const AGENT_FILES = [
  'bin',
  'agent/traffic/ingress/nginx',
  'agent/fleet/machine-pools/drivers',
  'agent/storage/volumes/rsync/helper.sh',
  'install.sh',
  'scripts/install.d',
  'LICENSE',
];
const PIN_FILES = ['package-lock.json', 'scripts/package.d/node-pins.json'];
const NO_AGENT = `import { usageError } from '../cli/cli-error.ts';
throw usageError('this package has only the CLI. To run an agent, use install.sh from a Linux release, or "shoal host add"');`;

const versionPlugin = (version: string) => replaceFile('package.json', JSON.stringify({ version }));

/** Builds the agent and the console. It does not reuse dist/, which may be stale or have another version. */
export async function buildAgentBase({ work, version, signKey }: ReleaseOptions): Promise<Base> {
  const directory = join(work, 'agent');
  for (const file of AGENT_FILES) copy(join(ROOT, file), join(directory, file));
  // install.sh pins this key in a new mesh.
  if (signKey !== undefined) writePublicKey(signKey, join(directory, 'release.pub'));
  writeJson(join(directory, 'package.json'), { name: 'shoal', version, type: 'module' });
  const sources = await Promise.all([
    bundleAgent(join(directory, 'dist'), { plugins: [versionPlugin(version)] }),
    bundlePage(join(directory, 'console/dist')),
  ]);
  return { directory, components: bundledComponents(sources.flat()) };
}

/** Builds the CLI without the agent. */
export async function buildCliBase({ work, version }: ReleaseOptions): Promise<Base> {
  const directory = join(work, 'cli');
  copy(join(ROOT, 'LICENSE'), join(directory, 'LICENSE'));
  const sources = await bundleAgent(join(directory, 'dist'), {
    entries: { shoal: 'agent/cli/main.ts' },
    plugins: [versionPlugin(version), replaceFile('agent/daemon/main.ts', NO_AGENT)],
  });
  writeJson(join(directory, 'package.json'), { name: 'shoal-cli', version, type: 'module' });
  return { directory, components: bundledComponents(sources) };
}

/** Writes the agent's archive for one platform. All platforms of a release have the same ID. */
export function packAgent(base: Base, runtime: Runtime, options: ReleaseOptions): void {
  const { platform } = runtime;
  const { version, work } = options;
  const contents = checksums(base.directory, listFiles(base.directory)) + checksums(ROOT, PIN_FILES);
  const release = { version, id: `${version}-${hash('sha256', contents).slice(0, 16)}`, platform, features: FEATURES };
  // install.sh reads this file with sed, so each key has one line.
  const lines = Object.entries(release).map(([key, value]) => `  "${key}": ${JSON.stringify(value)}`);
  const name = `shoal-${version}-${platform}`;
  pack(base, name, `${name}.tar.gz`, options, (directory) => {
    writeFileSync(join(directory, 'release.json'), `{\n${lines.join(',\n')}\n}\n`);
    return [
      addNode(directory, runtime),
      ...addNativePackages(directory, platform),
      ...(options.hasDebianPrograms ? addDebianPrograms(directory, platform, work) : []),
    ];
  });
}

/** Writes the CLI's archive for one platform. */
export function packCli(base: Base, runtime: Runtime, options: ReleaseOptions): void {
  const name = `shoal-cli-${options.version}-${runtime.platform}`;
  pack(base, name, `${name}.tar.gz`, options, (directory) => {
    for (const file of ['bin/shoal', 'bin/run-node.sh']) copy(join(ROOT, file), join(directory, file));
    return [addNode(directory, runtime)];
  });
}

/** Writes the CLI's npm package, which has no dependencies and no install scripts. */
export function packNpm(base: Base, options: ReleaseOptions): void {
  pack(base, 'package', `shoal-cli-${options.version}.tgz`, options, (directory) => {
    copy(join(import.meta.dirname, 'npm-launcher.js'), join(directory, 'shoal.js'));
    writeJson(join(directory, 'package.json'), {
      ...readManifest(directory),
      description: 'The command-line client for Shoal',
      license: manifest.license,
      engines: manifest.engines,
      bin: { shoal: 'shoal.js' },
    });
    return [];
  });
}

/** Writes the script of the one-line install, with the checksums of the agent's archives that the output folder has. */
export function writeGetScript({ out, version, signKey }: ReleaseOptions): void {
  const archives = readdirSync(out).filter(
    (file) => file.startsWith(`shoal-${version}-linux-`) && file.endsWith('.tar.gz'),
  );
  const script = readFileSync(join(import.meta.dirname, 'get-shoal.sh'), 'utf8')
    .replaceAll('@VERSION@', version)
    .replace('@IS_SIGNED@', signKey === undefined ? 'no' : 'yes')
    .replace('@CHECKSUMS@', checksums(out, archives.sort()).trim());
  writeFileSync(join(out, 'get-shoal.sh'), script);
}

/** Writes an archive with one top folder, and its SBOM. `addFiles` completes a copy of the base, and returns what it added. */
function pack(
  base: Base,
  folder: string,
  file: string,
  options: ReleaseOptions,
  addFiles: (directory: string) => Component[],
): void {
  const directory = join(options.work, folder);
  const path = join(options.out, file);
  copy(base.directory, directory);
  const { name, version } = readManifest(directory);
  describeContents(directory, { name, version }, [...base.components, ...addFiles(directory)]);
  archive(directory, `${path}.partial`, options.gzipLevel);
  renameSync(`${path}.partial`, path);
  copy(join(directory, SBOM_FILE), path.replace(/\.(tar\.gz|tgz)$/, '.cdx.json'));
  rmSync(directory, { recursive: true });
  console.log(`${path}  ${(statSync(path).size / 1e6).toFixed(1)} MB`);
}
