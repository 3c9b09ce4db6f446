import { deployedApps } from './build-summary.ts';
import type { Problem } from './schemas/foundation/common.ts';
import type { BuildDefinitionSpec, BuildRecipe, GitAuth } from './schemas/stacks/build-definition.ts';
import { parseBytes, parseCores, parseDuration, writeBytes, writeCores, writeDuration } from './units.ts';

const written = (value: number | undefined, write: (value: number) => string) =>
  value === undefined ? '' : write(value);

/** Flattens a definition into the values of CLI flags and form fields. An empty text means the default. */
export function settingsOf(spec?: BuildDefinitionSpec) {
  const { git, recipe, limits } = spec ?? {};
  return {
    ...gitSettings(git),
    ...recipeSettings(recipe),
    repository: spec?.repository ?? '',
    cluster: spec?.cluster ?? '',
    allowWorkers: spec?.allowWorkers === true,
    memory: written(limits?.memoryBytes, writeBytes),
    cpu: written(limits?.cpuMilli, writeCores),
    disk: written(limits?.diskBytes, writeBytes),
    buildTimeout: written(limits?.timeoutMs, writeDuration),
    poll: written(spec?.pollIntervalMs, writeDuration),
    rebuildOnBaseChange: spec?.rebuildOnBaseChange ?? false,
    ...deploySettings(spec?.deploy),
  };
}
export type BuildSettings = Readonly<ReturnType<typeof settingsOf>>;

export type LoginSettings = Pick<BuildSettings, 'auth' | 'authSecret' | 'authUser'>;

/** Checks whether the login is a token that no secret holds yet. */
export const hasNewToken = ({ auth, authSecret }: LoginSettings): boolean => auth === 'token' && authSecret === '';

export const gitSettings = ({
  url = '',
  branch = '',
  tag = '',
  submodules = false,
  auth,
}: Partial<BuildDefinitionSpec['git']> = {}) => ({
  git: url,
  branch,
  gitTag: tag,
  submodules,
  auth: auth?.type ?? ('none' as const),
  authSecret: auth?.secret ?? '',
  authUser: (auth?.type === 'token' && auth.username) || '',
});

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
  memory: parseBytes,
  cpu: parseCores,
  disk: parseBytes,
  buildTimeout: parseDuration,
  poll: parseDuration,
};

/** A valid value for each setting that clients parse. */
export const SETTING_EXAMPLES = {
  memory: '1g',
  cpu: '1',
  disk: '10g',
  buildTimeout: '30m',
  poll: '1m',
  canary: '1',
  canaryWeight: '10',
  buildArg: 'NAME=VALUE',
};

/** Lists the settings that cannot be parsed. The API validates the rest. */
export function unreadableSettings(settings: BuildSettings): (keyof typeof SETTING_EXAMPLES)[] {
  const names = Object.keys(parsers) as (keyof typeof parsers)[];
  const unreadable = names.filter((name) => settings[name] !== '' && parsers[name](settings[name]) === undefined);
  return settings.buildArg.every((pair) => pair === '' || pair.includes('='))
    ? unreadable
    : [...unreadable, 'buildArg'];
}

/** Reverses `settingsOf`. Check `unreadableSettings` first. `before` is the definition that is being changed. */
export function specOf(settings: BuildSettings, before?: BuildDefinitionSpec): BuildDefinitionSpec {
  const { git: url, branch, gitTag: tag, submodules, repository, cluster, rebuildOnBaseChange, deploy } = settings;
  const read = (name: keyof typeof parsers) => (settings[name] === '' ? undefined : parsers[name](settings[name]));
  const limits = filled({
    memoryBytes: read('memory'),
    cpuMilli: read('cpu'),
    diskBytes: read('disk'),
    timeoutMs: read('buildTimeout'),
  });
  return {
    git: { url, ...filled({ branch, tag, submodules, auth: authOf(settings, before?.git.auth) }) },
    recipe: recipeOf(settings),
    repository,
    ...filled({ cluster, rebuildOnBaseChange, pollIntervalMs: read('poll') }),
    ...(settings.allowWorkers && { allowWorkers: true }),
    ...(Object.keys(limits).length > 0 && { limits }),
    ...(deploy.some(Boolean) && { deploy: deployOf(settings, before?.deploy) }),
  };
}

export function authOf(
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
  '/git/url': 'git',
  '/git/branch': 'branch',
  '/git/tag': 'gitTag',
  '/git/auth/secret': 'authSecret',
  '/git/auth/username': 'authUser',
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
  '/cluster': 'cluster',
  '/limits/memoryBytes': 'memory',
  '/limits/cpuMilli': 'cpu',
  '/limits/diskBytes': 'disk',
  '/limits/timeoutMs': 'buildTimeout',
  '/pollIntervalMs': 'poll',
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
