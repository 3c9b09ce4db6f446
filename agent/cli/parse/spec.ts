import { formatMessage } from '../../../protocol/messages/message.ts';
import type { RoleSpec, VersionSpec } from '../../../protocol/schemas/workloads/version.ts';
import type { Priority } from '../../../protocol/workloads/priority.ts';
import { readRoleFlag } from '../../../protocol/workloads/role-settings.ts';
import { forFlag, usageError } from '../cli-error.ts';
import { optionsFromFlags } from '../flags/container-options.ts';
import { mergeFiles, parseConfigFile, type ReadFile } from './config-file.ts';
import {
  parseAffinity,
  parseConstraint,
  parseEnv,
  parseEnvFile,
  parsePorts,
  parseScratch,
  parseSpread,
  parseVolume,
} from './container.ts';
import { networksFromFlags } from './networks.ts';
import { parseSecret } from './secret.ts';
import { type Limit, parsePair, wholeNumber } from './values.ts';

/** The flags that describe a version. Sizes and durations are already parsed. */
export interface SpecFlags {
  readonly image?: string;
  readonly memory?: Limit;
  readonly memoryReservation?: Limit;
  readonly cpu?: number;
  readonly cpuReservation?: Limit;
  readonly publish?: readonly string[];
  readonly network?: readonly string[];
  readonly networkAlias?: readonly string[];
  readonly endpointMode?: 'vip' | 'dnsrr';
  readonly zoneRouting?: 'on' | 'off';
  readonly env?: readonly string[];
  readonly envFile?: readonly string[];
  readonly volume?: readonly string[];
  readonly scratch?: readonly string[];
  readonly configFile?: readonly string[];
  readonly secret?: readonly string[];
  readonly constraint?: readonly string[];
  readonly affinity?: readonly string[];
  readonly spread?: readonly string[];
  readonly maxPerHost?: number;
  readonly priority?: Priority;
  readonly allowWorkers?: boolean;
  readonly healthCmd?: string;
  readonly healthHttp?: string;
  readonly healthTcp?: string;
  /** `--no-health` sets this to false. */
  readonly health?: boolean;
  readonly healthInterval?: number;
  readonly healthTimeout?: number;
  readonly healthRetries?: number;
  readonly healthStartPeriod?: number;
  readonly role?: readonly string[];
  readonly sharedRole?: readonly string[];
  /** `--no-roles` sets this to false. */
  readonly roles?: boolean;
  readonly logFile?: readonly string[];
  /** `--no-log-files` sets this to false. */
  readonly logFiles?: boolean;
  readonly devLog?: boolean;
  readonly restart?: 'always' | 'on-failure' | 'never';
  /** `--no-init` sets this to false. */
  readonly init?: boolean;
  readonly stopSignal?: string;
  readonly stopGrace?: number;
  readonly retries?: number;
  readonly runTimeout?: number;
  readonly label?: readonly string[];
  readonly entrypoint?: string;
  readonly description?: string;
}

const parseHealthPort = wholeNumber('port', 1, 65_535);

/** A spec that may be incomplete. The server reports missing fields. */
export type DraftSpec = { -readonly [K in keyof VersionSpec]?: VersionSpec[K] };

/** The environment and files that flags can refer to. */
export interface SpecSources {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly readFile: ReadFile;
}

const isSet = (value: unknown): boolean => value !== undefined && !(Array.isArray(value) && value.length === 0);

/** Returns whether any flag, or a command, describes a new version. */
export const describesVersion = (flags: SpecFlags, command: readonly string[]): boolean =>
  command.length > 0 ||
  flags.health === false ||
  flags.init === false ||
  flags.roles === false ||
  flags.logFiles === false ||
  Object.keys(optionsFromFlags(flags)).length > 0 ||
  SPEC_FLAGS.some((flag) => isSet(flags[flag]));

const SPEC_FLAGS = [
  'image',
  'memory',
  'memoryReservation',
  'cpu',
  'cpuReservation',
  'publish',
  'network',
  'networkAlias',
  'endpointMode',
  'zoneRouting',
  'logFile',
  'devLog',
  'env',
  'envFile',
  'volume',
  'scratch',
  'configFile',
  'secret',
  'constraint',
  'affinity',
  'spread',
  'maxPerHost',
  'priority',
  'allowWorkers',
  'healthCmd',
  'healthHttp',
  'healthTcp',
  'healthInterval',
  'healthTimeout',
  'healthRetries',
  'healthStartPeriod',
  'role',
  'sharedRole',
  'restart',
  'stopSignal',
  'stopGrace',
  'retries',
  'runTimeout',
  'label',
  'entrypoint',
  'description',
] as const satisfies readonly (keyof SpecFlags)[];

function environment(flags: SpecFlags, sources: SpecSources): Record<string, string> {
  const files = (flags.envFile ?? []).flatMap(
    forFlag('--env-file', (path) => parseEnvFile(textOf(sources.readFile(path)), sources.env)),
  );
  const variables = (flags.env ?? []).map(forFlag('--env', (text) => parseEnv(text, sources.env)));
  return Object.fromEntries([...files, ...variables]);
}

function textOf(content: ReturnType<ReadFile>): string {
  if (content instanceof Uint8Array) return new TextDecoder().decode(content);
  throw usageError('expected a file, not a directory');
}

/** Returns the kind of health check that the flags select, or else that of `base`. */
function healthCheckType(flags: SpecFlags, base: VersionSpec['health']): VersionSpec['health'] {
  const given = [flags.healthCmd, flags.healthHttp, flags.healthTcp].filter((flag) => flag !== undefined);
  if (given.length + Number(flags.health === false) > 1) {
    throw usageError('use only one of --health-cmd, --health-http, --health-tcp and --no-health');
  }
  if (flags.health === false) return { none: true };
  if (flags.healthCmd !== undefined) return { command: ['/bin/sh', '-c', flags.healthCmd] };
  if (flags.healthTcp !== undefined)
    return { tcp: { port: forFlag('--health-tcp', parseHealthPort)(flags.healthTcp) } };
  if (flags.healthHttp !== undefined) {
    const slash = flags.healthHttp.indexOf('/');
    const port = slash < 0 ? flags.healthHttp : flags.healthHttp.slice(0, slash);
    return {
      http: {
        port: forFlag('--health-http', parseHealthPort)(port),
        ...(slash < 0 ? {} : { path: flags.healthHttp.slice(slash) }),
      },
    };
  }
  const { command, http, tcp, none } = base ?? {};
  if (command !== undefined) return { command };
  if (http !== undefined) return { http };
  return tcp === undefined ? (none === undefined ? undefined : { none }) : { tcp };
}

function health(flags: SpecFlags, base: VersionSpec['health']): VersionSpec['health'] {
  const kind = healthCheckType(flags, base);
  if (kind === undefined || kind.none === true) return kind;
  const { command: _c, http: _h, tcp: _t, none: _n, ...times } = base ?? {};
  return { ...times, ...kind, ...healthTiming(flags) };
}

function healthTiming(flags: SpecFlags) {
  return {
    ...(flags.healthInterval === undefined ? {} : { intervalMs: flags.healthInterval }),
    ...(flags.healthTimeout === undefined ? {} : { timeoutMs: flags.healthTimeout }),
    ...(flags.healthRetries === undefined ? {} : { retries: flags.healthRetries }),
    ...(flags.healthStartPeriod === undefined ? {} : { startPeriodMs: flags.healthStartPeriod }),
  };
}

/** Parses the value of `--role` or `--shared-role`. */
export function parseRoleCheck(text: string): RoleSpec {
  const read = readRoleFlag(text);
  if (!read.ok) throw usageError(formatMessage(read.message));
  return read.role;
}

/** A flag replaces the check of the role with its name. The timing, which only a file can set, stays. */
function rolesFromFlags(flags: SpecFlags, kept: readonly RoleSpec[] = []): RoleSpec[] {
  const given = [
    ...(flags.role ?? []).map(forFlag('--role', parseRoleCheck)),
    ...(flags.sharedRole ?? [])
      .map(forFlag('--shared-role', parseRoleCheck))
      .map((role) => ({ ...role, shared: true })),
  ].map((role) => {
    const { command: _c, http: _h, tcp: _t, shared: _s, ...timing } = kept.find(({ name }) => name === role.name) ?? {};
    return { ...timing, ...role };
  });
  const all = [...kept.filter(({ name }) => given.every((role) => role.name !== name)), ...given];
  return all.sort((a, b) => a.name.localeCompare(b.name, 'en'));
}

/**
 * Applies the flags to `base`. Environment variables, labels, roles and files are merged. All other values are replaced.
 *
 * @throws CliError with exit code 2 if a flag has an invalid value
 */
export function specFromFlags(
  base: DraftSpec,
  flags: SpecFlags,
  command: readonly string[],
  sources: SpecSources,
): DraftSpec {
  const { networks: _networks, networkMode: _mode, ...others } = base;
  const spec: DraftSpec =
    isSet(flags.network) || isSet(flags.networkAlias)
      ? { ...others, ...networksFromFlags(base, flags.network ?? [], flags.networkAlias ?? []) }
      : { ...base };
  if (flags.endpointMode === 'vip') delete spec.endpointMode;
  else if (flags.endpointMode !== undefined) spec.endpointMode = flags.endpointMode;
  if (flags.zoneRouting === 'on') delete spec.zoneRouting;
  else if (flags.zoneRouting === 'off') spec.zoneRouting = false;
  if (flags.image !== undefined) spec.image = flags.image;
  if (flags.memory === 'none') delete spec.memoryBytes;
  else if (flags.memory !== undefined) spec.memoryBytes = flags.memory;
  if (flags.memoryReservation === 'none') delete spec.memoryReservationBytes;
  else if (flags.memoryReservation !== undefined) spec.memoryReservationBytes = flags.memoryReservation;
  if (flags.cpu !== undefined) spec.cpuMilli = flags.cpu;
  if (flags.cpuReservation === 'none') delete spec.cpuReservationMilli;
  else if (flags.cpuReservation !== undefined) spec.cpuReservationMilli = flags.cpuReservation;
  if (isSet(flags.publish)) spec.ports = (flags.publish ?? []).flatMap(forFlag('--publish', parsePorts));
  Object.assign(spec, optionsFromFlags(flags));
  if (isSet(flags.volume)) {
    const { binds, volumes } = Object.groupBy(flags.volume ?? [], (text) =>
      text.startsWith('/') ? 'binds' : 'volumes',
    );
    if (binds === undefined) delete spec.binds;
    else spec.binds = binds;
    if (volumes === undefined) delete spec.volumes;
    else spec.volumes = volumes.map(forFlag('--volume', parseVolume));
  }
  if (isSet(flags.scratch)) spec.scratch = (flags.scratch ?? []).map(forFlag('--scratch', parseScratch));
  if (isSet(flags.configFile)) {
    const added = (flags.configFile ?? []).flatMap(
      forFlag('--config-file', (text) => parseConfigFile(text, sources.readFile)),
    );
    spec.files = mergeFiles(base.files ?? [], added);
  }
  if (isSet(flags.secret)) spec.secrets = (flags.secret ?? []).map(forFlag('--secret', parseSecret));
  if (isSet(flags.constraint))
    spec.constraints = (flags.constraint ?? []).map(forFlag('--constraint', parseConstraint));
  if (isSet(flags.env) || isSet(flags.envFile)) spec.env = { ...base.env, ...environment(flags, sources) };
  if (isSet(flags.label)) {
    spec.labels = {
      ...base.labels,
      ...Object.fromEntries((flags.label ?? []).map(forFlag('--label', (text) => parsePair(text, 'label')))),
    };
  }
  const check = health(flags, base.health);
  const imageHealth = { ...base.imageHealth, ...healthTiming(flags) };
  delete spec.imageHealth;
  if (check !== undefined) spec.health = check;
  else if (Object.keys(imageHealth).length > 0) spec.imageHealth = imageHealth;
  if (flags.roles === false) delete spec.roles;
  if (isSet(flags.role) || isSet(flags.sharedRole)) spec.roles = rolesFromFlags(flags, spec.roles);
  if (flags.logFiles === false) delete spec.logFiles;
  if (isSet(flags.logFile)) spec.logFiles = [...(flags.logFile ?? [])];
  if (flags.allowWorkers === false) delete spec.allowWorkers;
  else if (flags.allowWorkers === true) spec.allowWorkers = true;
  if (flags.devLog === false) delete spec.devLog;
  else if (flags.devLog === true) spec.devLog = true;
  if (isSet(flags.affinity)) spec.affinity = (flags.affinity ?? []).map(forFlag('--affinity', parseAffinity));
  if (isSet(flags.spread)) spec.spread = (flags.spread ?? []).map(forFlag('--spread', parseSpread));
  if (flags.maxPerHost !== undefined) spec.maxPerHost = flags.maxPerHost;
  if (flags.priority === 'normal') delete spec.priority;
  else if (flags.priority !== undefined) spec.priority = flags.priority;
  if (flags.restart !== undefined) spec.restart = flags.restart;
  if (flags.init === false) spec.init = false;
  if (flags.stopSignal !== undefined) spec.stopSignal = flags.stopSignal;
  if (flags.stopGrace !== undefined) spec.stopGraceMs = flags.stopGrace;
  if (flags.retries !== undefined) spec.retries = flags.retries;
  if (flags.runTimeout !== undefined) spec.timeoutMs = flags.runTimeout;
  if (flags.entrypoint !== undefined) spec.entrypoint = [flags.entrypoint];
  if (flags.description !== undefined) spec.description = flags.description;
  if (command.length > 0) spec.command = [...command];
  return spec;
}
