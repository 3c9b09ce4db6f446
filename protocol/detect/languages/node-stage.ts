import { chooseVersion, toolVersion, type VersionRequest, versionFile } from '../choose-version.ts';
import {
  AS_APP_USER,
  buildStep,
  type DetectOptions,
  declareArgs,
  from,
  installAndCopy,
  type Lines,
  run,
} from '../instructions.ts';
import { entriesAt, existing, pathsLike, readManifest, type SourceFiles, textAt, valueAt } from '../source-files.ts';

const SERIES = ['26', '24', '22', '20', '18'] as const;
const LTS_NAMES = new Map(
  Object.entries({ fermium: '14', gallium: '16', hydrogen: '18', iron: '20', jod: '22', krypton: '24', lithium: '26' }),
);
/** Packages that may need a compiler or OpenSSL, which the slim image lacks. */
const NATIVE =
  /^(node-gyp|node-sass|node-pty|bcrypt|argon2|canvas|(better-)?sqlite3|pg-native|re2|prisma|@prisma\/client)$/;
const LOCK_FILES = ['package-lock.json', 'npm-shrinkwrap.json', 'yarn.lock', 'pnpm-lock.yaml'];

/** Returns all dependencies of a package.json. */
export const dependenciesOf = (manifest: unknown): ReadonlyMap<string, unknown> =>
  new Map(['dependencies', 'devDependencies', 'optionalDependencies'].flatMap((key) => entriesAt(manifest, key)));

/** Returns the name of the script that builds a package. */
export const buildScriptOf = (manifest: unknown): string | undefined =>
  ['heroku-postbuild', 'build', ...(dependenciesOf(manifest).has('laravel-mix') ? ['production'] : [])].find((name) =>
    textAt(manifest, 'scripts', name),
  );

/** Writes a stage that installs all dependencies, copies the source, adds `beforeBuild` and runs the build script. */
export function nodeStage(files: SourceFiles, options: DetectOptions, stage?: string, beforeBuild: Lines = []): Lines {
  const manifest = readManifest(files, 'package.json');
  const dependencies = [...dependenciesOf(manifest)];
  const hasSource = (pattern: RegExp) =>
    dependencies.some(([, range]) => typeof range === 'string' && pattern.test(range));
  const needsTools =
    files.has('binding.gyp') || dependencies.some(([name]) => NATIVE.test(name)) || hasSource(/^git|^[\w-]+\//);
  const readsSource =
    hasSource(/^(file:|link:|portal:|patch:|workspace:|\.)/) ||
    valueAt(manifest, 'workspaces') !== undefined ||
    ['preinstall', 'install', 'postinstall', 'prepare'].some((name) => textAt(manifest, 'scripts', name)) ||
    pathsLike(files, /^(pnpm-workspace\.yaml|\.pnpmfile\.cjs|binding\.gyp|\.yarn|patches\/|prisma\/)/).length > 0;
  const { name, setUp, install } = packageManager(files, manifest);
  const script = buildScriptOf(manifest);
  const runsBun = ['start', 'build'].some((each) => /(^| )bunx? /.test(textAt(manifest, 'scripts', each) ?? ''));
  return [
    ...from(options.baseImage ?? `node:${nodeVersion(files, manifest)}${needsTools ? '' : '-slim'}`, options, stage),
    ...declareArgs(options),
    setUp && run(options, `npm install --global --force ${setUp}`),
    runsBun && name !== 'bun' && run(options, 'npm install --global bun@1'),
    ...AS_APP_USER,
    'ENV PATH=/app/node_modules/.bin:$PATH',
    ...installAndCopy(
      run(options, install),
      readsSource ? undefined : existing(files, 'package.json', ...LOCK_FILES, '.npmrc'),
    ),
    ...beforeBuild,
    'ENV NODE_ENV=production',
    buildStep(options, script && `${name} run ${script}`),
  ];
}

/** Writes the stage `assets`, which builds the front end of a project in another language. It is empty if there is none. */
export function assetsStage(files: SourceFiles, { args, secrets }: DetectOptions, beforeBuild?: Lines): Lines {
  if (buildScriptOf(readManifest(files, 'package.json')) === undefined) return [];
  return [...nodeStage(files, { args, secrets }, 'assets', beforeBuild), 'RUN rm -rf node_modules', ''];
}

/** The steps that add Node.js and the package manager to the image of another language. */
interface NodeTools {
  /** The stage `node`, from which `copy` takes them. */
  readonly stage: Lines;
  readonly copy: Lines;
  /** Installs the packages, if the source has a package.json. */
  readonly install: string | undefined;
}

export function nodeTools(files: SourceFiles, options: DetectOptions): NodeTools {
  const manifest = readManifest(files, 'package.json');
  const { setUp, install } = packageManager(files, manifest);
  return {
    stage: [
      `FROM node:${nodeVersion(files, manifest)}-slim AS node`,
      setUp && run(options, `npm install --global --force ${setUp}`),
      '',
    ],
    // The official image has Yarn 1 in /opt.
    copy: ['/usr/local/bin', '/usr/local/lib/node_modules', '/opt'].map((path) => `COPY --from=node ${path} ${path}`),
    install: files.has('package.json') ? run(options, install) : undefined,
  };
}

export const isModernYarn = (files: SourceFiles): boolean => /^__metadata:/m.test(files.get('yarn.lock') ?? '');

function nodeVersion(files: SourceFiles, manifest: unknown): string {
  const pinned = ['.nvmrc', '.node-version'].map((path): VersionRequest => {
    const [, text = ''] = versionFile(files, path);
    return [path, /^(lts|node|stable|latest)\b/.test(text) ? LTS_NAMES.get(text.slice(4).toLowerCase()) : text];
  });
  const declared = textAt(manifest, 'volta', 'node') ?? textAt(manifest, 'engines', 'node');
  return chooseVersion(SERIES, [...pinned, toolVersion(files, 'nodejs'), ['package.json', declared]]);
}

/** Tools come from npm, because Node.js 25 has no Corepack, and the Corepack of older images has expired keys. */
function packageManager(files: SourceFiles, manifest: unknown): { name: string; install: string; setUp?: string } {
  const [, declared, version] =
    /^(npm|yarn|pnpm|bun)@(\d{1,3}\.\d{1,3}\.\d{1,3})/.exec(textAt(manifest, 'packageManager') ?? '') ?? [];
  const hasLock = (tool: string) => pathsLike(files, new RegExp(`^${tool}[.-]lock(b|\\.yaml)?$`)).length > 0;
  const hasNpmLock = existing(files, 'package-lock.json', 'npm-shrinkwrap.json').length > 0;
  const name = declared ?? ['pnpm', 'yarn', ...(hasNpmLock ? [] : ['bun'])].find(hasLock) ?? 'npm';
  const frozen = hasLock(name) ? ' --frozen-lockfile' : '';
  if (name === 'npm')
    return {
      name,
      install: `npm ${hasNpmLock ? 'ci' : 'install'} --include=dev --no-audit --no-fund && rm -rf ~/.npm`,
    };
  if (name === 'bun') return { name, setUp: `bun@${version ?? 1}`, install: `bun install${frozen}` };
  if (name === 'pnpm') {
    const format = /^lockfileVersion: '?(\d+)/m.exec(files.get('pnpm-lock.yaml') ?? '')?.[1] ?? '';
    const wanted =
      textAt(manifest, 'engines', 'pnpm')?.match(/^[~^]?(\d\d?(\.\d{1,3}){0,2})\b/)?.[1] ??
      { 5: 7, 6: 8 }[format] ??
      10;
    return { name, setUp: `pnpm@${version ?? wanted}`, install: `NODE_ENV=development pnpm install${frozen}` };
  }
  if (isModernYarn(files) || (version !== undefined && !version.startsWith('1.'))) {
    const format = /^ {2}version: (\d+)$/m.exec(files.get('yarn.lock') ?? '')?.[1] ?? '';
    // Some patch releases are not on npm.
    const wanted = version?.replace(/\.\d+$/, '') ?? { 4: '2', 5: '3.1', 6: '3', 8: '4.9' }[format] ?? '4';
    return { name, setUp: `@yarnpkg/cli-dist@${wanted}`, install: `yarn install${frozen && ' --immutable'}` };
  }
  return {
    name,
    // The official images include Yarn 1 until Node.js 25.
    ...(Number.parseInt(nodeVersion(files, manifest), 10) > 25 && { setUp: 'yarn@1' }),
    install: `yarn install${frozen} --production=false && yarn cache clean`,
  };
}
