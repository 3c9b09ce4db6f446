import type { Problem } from '../schemas/foundation/common.ts';
import type { BuildDefinitionSpec, BuildRecipe, GitAuth, GitSource } from '../schemas/stacks/build-definition.ts';
import type { GitStackRequest } from '../schemas/stacks/git-stack-requests.ts';
import { parseBytes, parseCores, parseDuration, writeBytes, writeCores, writeDuration } from '../units.ts';
import { deployedApps } from './build-summary.ts';

const written = (value: number | undefined, write: (value: number) => string) =>
  value === undefined ? '' : write(value);

/** Flattens a definition into the values of CLI flags and form fields. An empty text means the default. */
export function settingsOf(spec?: BuildDefinitionSpec) {
  return {
    ...gitSettings(spec?.git),
    ...recipeSettings(spec?.recipe),
    repository: spec?.repository ?? '',
    ...deploySettings(spec?.deploy),
  };
}
export type BuildSettings = Readonly<ReturnType<typeof settingsOf>>;

export type LoginSettings = Pick<BuildSettings, 'auth' | 'authSecret' | 'authUser'>;

/** Checks whether the login is a token that no secret holds yet. */
export const hasNewToken = ({ auth, authSecret }: LoginSettings): boolean => auth === 'token' && authSecret === '';

/** Flattens what git stacks and definitions have in common. */
export const gitSettings = ({ auth, buildLimits: limits, ...git }: Partial<GitSource> = {}) => ({
  git: git.url ?? '',
  branch: git.branch ?? '',
  gitTag: git.tag ?? '',
  submodules: git.submodules ?? false,
  auth: auth?.type ?? ('none' as const),
  authSecret: auth?.secret ?? '',
  authUser: (auth?.type === 'token' && auth.username) || '',
  poll: written(git.pollIntervalMs, writeDuration),
  rebuildOnBaseChange: git.rebuildOnBaseChange ?? false,
  buildMemory: written(limits?.memoryBytes, writeBytes),
  buildCpu: written(limits?.cpuMilli, writeCores),
  buildDisk: written(limits?.diskBytes, writeBytes),
  buildTimeout: written(limits?.timeoutMs, writeDuration),
  buildCluster: git.buildCluster ?? '',
  allowWorkers: git.allowWorkers === true,
});
export type GitFields = Readonly<ReturnType<typeof gitSettings>>;

/** The field of a `GitSource` that each setting changes. Errors in `auth/type` are only about the kind of login that was not chosen. */
const GIT_FIELDS: Readonly<Record<keyof GitFields, string>> = {
  git: 'url',
  branch: 'branch',
  gitTag: 'tag',
  submodules: 'submodules',
  auth: 'auth/publicKey',
  authSecret: 'auth/secret',
  authUser: 'auth/username',
  poll: 'pollIntervalMs',
  rebuildOnBaseChange: 'rebuildOnBaseChange',
  buildMemory: 'buildLimits/memoryBytes',
  buildCpu: 'buildLimits/cpuMilli',
  buildDisk: 'buildLimits/diskBytes',
  buildTimeout: 'buildLimits/timeoutMs',
  buildCluster: 'buildCluster',
  allowWorkers: 'allowWorkers',
};
export const GIT_SETTING_NAMES = Object.keys(GIT_FIELDS) as (keyof GitFields)[];

type Deploy = NonNullable<BuildDefinitionSpec['deploy']>;

const deploySettings = (deploy?: Deploy) => ({
  deploy: deployedApps(deploy),
  deployCluster: deploy?.cluster ?? '',
  canary: written(deploy?.canary?.count, String),
  canaryWeight: written(deploy?.traffic?.weight, String),
});

function recipeSettings(recipe: BuildRecipe = { type: 'dockerfile' }) {
  const empty = {
    dockerfile: '',
    repositoryDockerfile: '',
    dockerfileInline: '',
    target: '',
    baseImage: '',
    buildScript: '',
    startScript: '',
  };
  const { type, context = '', args = {}, secrets = [], ...texts } = { ...empty, ...recipe };
  const buildArg = Object.entries(args).map(([name, value]) => `${name}=${value}`);
  return { ...texts, recipe: type, contextDir: context, buildArg, secret: secrets };
}

/** Drops the fields that are empty, false or undefined. */
const filled = <T extends object>(fields: T) =>
  Object.fromEntries(
    Object.entries(fields).filter(([, value]) => value !== '' && value !== false && value !== undefined),
  ) as {
    [K in keyof T]?: Exclude<T[K], undefined>;
  };

const parseCount = (text: string) => (/^\d{1,9}$/.test(text) ? Number(text) : undefined);

const parsers = {
  canary: parseCount,
  canaryWeight: parseCount,
  buildMemory: parseBytes,
  buildCpu: parseCores,
  buildDisk: parseBytes,
  buildTimeout: parseDuration,
  poll: (text: string) => (text === 'none' ? 0 : parseDuration(text)),
};

/** A valid value for each setting that clients parse. */
export const SETTING_EXAMPLES = {
  buildMemory: '1g',
  buildCpu: '1',
  buildDisk: '10g',
  buildTimeout: '30m',
  poll: '1m',
  canary: '1',
  canaryWeight: '10',
  buildArg: 'NAME=VALUE',
};

/** Lists the settings that cannot be parsed. The API validates the rest. */
export function unreadableSettings(settings: Partial<BuildSettings>): (keyof typeof SETTING_EXAMPLES)[] {
  const names = Object.keys(parsers) as (keyof typeof parsers)[];
  const unreadable = names.filter((name) => settings[name] && parsers[name](settings[name]) === undefined);
  return settings.buildArg?.some((pair) => pair && !pair.includes('=')) ? [...unreadable, 'buildArg'] : unreadable;
}

/** Reverses `settingsOf`. Check `unreadableSettings` first. `before` is the definition that is being changed. */
export const specOf = (settings: BuildSettings, before?: BuildDefinitionSpec): BuildDefinitionSpec => ({
  git: gitSourceOf(settings, before?.git),
  recipe: recipeOf(settings),
  repository: settings.repository,
  ...(settings.deploy.some(Boolean) && { deploy: deployOf(settings, before?.deploy) }),
});

function gitSourceOf(settings: GitFields, before?: GitSource): GitSource {
  const { git: url, branch, gitTag: tag, submodules, rebuildOnBaseChange, buildCluster } = settings;
  const read = (name: keyof typeof parsers & keyof GitFields) =>
    settings[name] ? parsers[name](settings[name]) : undefined;
  const buildLimits = filled({
    memoryBytes: read('buildMemory'),
    cpuMilli: read('buildCpu'),
    diskBytes: read('buildDisk'),
    timeoutMs: read('buildTimeout'),
  });
  return {
    url,
    ...filled({ branch, tag, submodules, auth: authOf(settings, before?.auth) }),
    ...filled({ pollIntervalMs: read('poll'), rebuildOnBaseChange, buildCluster }),
    ...(Object.keys(buildLimits).length > 0 && { buildLimits }),
    ...(settings.allowWorkers && { allowWorkers: true }),
  };
}

/** Returns the request that gives a git stack some of these settings, by default all. Null resets a field. */
export function gitChangesOf(settings: GitFields, before?: GitSource, names = GIT_SETTING_NAMES): GitStackRequest {
  const source = gitSourceOf(settings, before);
  const fields = names.map((name) => GIT_FIELDS[name].split('/')[0] as keyof GitSource);
  return Object.fromEntries(fields.map((field) => [field, source[field] ?? null]));
}

function authOf(
  { auth: type, authSecret: secret, authUser: username }: LoginSettings,
  before?: GitAuth,
): GitAuth | undefined {
  if (type === 'none') return undefined;
  if (type === 'token') return { type, secret, ...filled({ username }) };
  return before?.type === type && before.secret === secret ? before : { type, ...filled({ secret }) };
}

/** Keeps the canary options that only the API sets: replica numbers, a header and a cookie. */
function deployOf({ deploy, deployCluster: cluster, ...settings }: BuildSettings, before?: Deploy): Deploy {
  const [app = '', ...additionalApps] = new Set(deploy.filter(Boolean));
  const count = parseCount(settings.canary);
  const canary = count === undefined ? before?.canary?.replicas && before.canary : { count };
  const isCanaryRemoved = before?.canary !== undefined && canary === undefined;
  const traffic = isCanaryRemoved ? {} : filled({ ...before?.traffic, weight: parseCount(settings.canaryWeight) });
  return {
    app,
    ...(additionalApps.length > 0 && { additionalApps }),
    ...filled({ cluster, canary }),
    ...(Object.keys(traffic).length > 0 && { traffic }),
  };
}

function recipeOf(settings: BuildSettings): BuildRecipe {
  const {
    recipe: type,
    dockerfile,
    repositoryDockerfile,
    dockerfileInline,
    target,
    baseImage,
    buildScript,
    startScript,
  } = settings;
  const args = settings.buildArg.filter((pair) => pair !== '').map((pair) => pair.split(/=(.*)/s, 2));
  const secrets = settings.secret.filter((name) => name !== '');
  const shared = {
    ...filled({ context: settings.contextDir }),
    ...(args.length > 0 && { args: Object.fromEntries(args) }),
    ...(secrets.length > 0 && { secrets }),
  };
  if (type === 'script') return { type, baseImage, ...filled({ buildScript, startScript }), ...shared };
  if (dockerfileInline !== '') return { type: 'dockerfile', dockerfileInline, ...filled({ target }), ...shared };
  if (type === 'detect') return { type, ...filled({ baseImage, buildScript, startScript }), ...shared };
  return { type, ...filled(dockerfile ? { dockerfile, target } : { repositoryDockerfile, target }), ...shared };
}

const SETTINGS_BY_POINTER: Readonly<Record<string, keyof BuildSettings>> = {
  ...Object.fromEntries(GIT_SETTING_NAMES.map((name) => [`/git/${GIT_FIELDS[name]}`, name])),
  '/recipe/dockerfile': 'dockerfile',
  '/recipe/dockerfileInline': 'dockerfileInline',
  '/recipe/target': 'target',
  '/recipe/baseImage': 'baseImage',
  '/recipe/buildScript': 'buildScript',
  '/recipe/startScript': 'startScript',
  '/recipe/context': 'contextDir',
  '/recipe/args': 'buildArg',
  '/recipe/secrets': 'secret',
  '/repository': 'repository',
  '/cluster': 'buildCluster',
  '/limits/memoryBytes': 'buildMemory',
  '/limits/cpuMilli': 'buildCpu',
  '/limits/diskBytes': 'buildDisk',
  '/limits/timeoutMs': 'buildTimeout',
  '/deploy/cluster': 'deployCluster',
  '/deploy/canary': 'canary',
  '/deploy/traffic': 'canaryWeight',
  '/deploy': 'deploy',
};

/** Returns the setting that a JSON pointer of a validation error refers to. */
export const settingAt = (pointer: string): keyof BuildSettings | undefined =>
  Object.entries(SETTINGS_BY_POINTER).find(([prefix]) => `${pointer}/`.startsWith(`${prefix}/`))?.[1];

/** `specOf` writes the right fields, so these errors are about the kind of recipe or login that was not chosen. */
const OTHER_VARIANT_CODES = ['http.field-unknown', 'http.field-required'];

/** Returns the validation errors that the user can fix by changing a setting. */
export const settingErrors = ({ errors = [] }: Problem) =>
  errors.filter(
    ({ pointer, codedDetail }) =>
      settingAt(pointer) !== undefined && !OTHER_VARIANT_CODES.includes(codedDetail?.code ?? ''),
  );
