// The CLI and the console load this file, so it imports no schema and no library.
import { PLACEHOLDER } from './swarm-templates.ts';

/** The limit on the processes and threads of a container that sets none. JVMs and databases often reach Podman's 2,048. */
export const DEFAULT_PIDS_LIMIT = 4_096;

/** The kind of value that an option takes. `syntax` says how it is written, for help and error messages. */
type Format =
  | { readonly kind: 'toggle' }
  | { readonly kind: 'size' | 'number'; readonly minimum: number; readonly maximum: number }
  | { readonly kind: 'text' | 'list'; readonly syntax: string; readonly pattern: RegExp; readonly choices?: string[] };

interface Settings {
  /**
   * What the option can reach outside its container. Every use of a `host` option needs host access, and forks drop it. The other
   * kinds but `none` have their own check: `value` in `hostAccessFields`, `ceiling` in `excessesOf` and `grant` in `needsOfOptions`.
   */
  readonly reach: 'none' | 'host' | 'value' | 'ceiling' | 'grant';
  /** The flag of `docker run`. By default, `groupAdd` has `group-add`. */
  readonly flag?: string;
  /** The short flag. `i` and `h` are taken by `--image` and `--help`. */
  readonly short?: string;
  /** The key of a Compose service. By default, `groupAdd` has `group_add`. */
  readonly compose?: string;
  /** The field in `HostConfig` of Docker's create request. By default, `groupAdd` has `GroupAdd`. */
  readonly hostConfig?: string;
  /** The field of the create request itself, for an option that is not in `HostConfig`. */
  readonly config?: string;
  /** Identifies an entry of a list, so that an override changes only that entry. Without it, the list is one value. */
  readonly keyOf?: (entry: string) => string;
  /** A replica has one network, so such an option is set only on its main container. */
  readonly isPerReplica?: true;
  /** Only for text with a fixed notation, which has no room for a secret. */
  readonly isShownToGuests?: true;
}

const toggle = { kind: 'toggle' } as const;
const size = (minimum: number, maximum: number) => ({ kind: 'size' as const, minimum, maximum });
const number = (minimum: number, maximum: number) => ({ kind: 'number' as const, minimum, maximum });
const text = (syntax: string, source: string) => ({
  kind: 'text' as const,
  syntax,
  pattern: RegExp(`^(?:${source})$`),
});
const list = (syntax: string, source: string) => ({ ...text(syntax, source), kind: 'list' as const });
const choice = (...choices: string[]) => ({ ...text(choices.join(', '), choices.join('|')), choices });
const upTo = (separator: string | RegExp) => (entry: string) => entry.split(separator)[0] ?? '';

/** The label names the field in the console. The description is for the API and the CLI's help. */
const row = <F extends Format, const S extends Settings>(
  label: string,
  description: string,
  format: F,
  settings: S,
) => ({
  label,
  description,
  ...format,
  ...settings,
});

const ACCOUNT = '\\w[\\w.$-]{0,63}';
const DOMAIN = '\\w[\\w.-]{0,252}';
const OCTET = '(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)';
const IPV4 = `${OCTET}(?:\\.${OCTET}){3}`;
const IPV6 = '[\\da-fA-F]{0,4}:[\\da-fA-F:.]{1,40}';
const PATH = '/[^:\\n]*';
const CAPABILITY = '[A-Za-z][A-Za-z_]{2,31}';
const BIND_OPTION = '(?:ro|rw|z|Z|r?(?:shared|slave|private))';
const BIND = `${PATH}:${PATH}(?::${BIND_OPTION}(?:,${BIND_OPTION}){0,2})?`;
const TMPFS_OPTION = '(?:ro|rw|(?:no)?(?:exec|suid|atime)|nodev|(?:size|mode|uid|gid|nr_inodes)=\\d+[kmgKMG%]?)';
const TMPFS = `${PATH}(?::${TMPFS_OPTION}(?:,${TMPFS_OPTION})*)?`;
const CPUS = '\\d{1,4}(?:-\\d{1,4})?';
const SECURITY_OPTION = 'no-new-privileges(?:[:=](?:true|false))?|seccomp[:=]unconfined|(?:apparmor|label)[:=]\\S+';
const ULIMIT = 'core|cpu|data|fsize|locks|memlock|msgqueue|nice|nofile|nproc|rss|rtprio|rttime|sigpending|stack';
const LIMIT = '(?:-1|\\d{1,15})';
/** The parameters that belong to a container's own namespaces. Docker refuses all others. */
const SYSCTL = '(?:net|fs\\.mqueue)\\.[\\w.-]+|kernel\\.(?:msg\\w+|sem|shm\\w+|domainname)';

const rows = {
  user: row('User', 'User to run as', text('USER[:GROUP]', `${ACCOUNT}(?::${ACCOUNT})?`), {
    reach: 'none',
    short: 'u',
    config: 'User',
  }),
  groupAdd: row('Additional groups', 'Additional group of the user', list('GROUP', ACCOUNT), {
    reach: 'none',
    keyOf: String,
  }),
  workdir: row('Working directory', 'Working directory', text('/PATH', '/.*'), {
    reach: 'none',
    short: 'w',
    compose: 'working_dir',
    config: 'WorkingDir',
  }),
  hostname: row(
    'Container host name',
    'Host name inside the container',
    text('NAME', `(?![.-])(?:[\\w.-]|${PLACEHOLDER}){1,63}`),
    { reach: 'none', config: 'Hostname', isPerReplica: true },
  ),
  domainname: row('Container domain name', 'Domain name inside the container', text('DOMAIN', '\\w[\\w.-]{0,63}'), {
    reach: 'none',
    config: 'Domainname',
    isPerReplica: true,
  }),
  extraHosts: row(
    'Extra hosts',
    'Entry for /etc/hosts',
    list('NAME:IP', `${DOMAIN}[:=](?:${IPV4}|${IPV6}|host-gateway)`),
    { reach: 'none', flag: 'add-host', keyOf: upTo(/[:=]/), isPerReplica: true },
  ),
  dns: row('DNS servers', "DNS server for external names, instead of the host's", list('IPV4', IPV4), {
    reach: 'none',
    isPerReplica: true,
    isShownToGuests: true,
  }),
  dnsSearch: row('DNS search domains', "DNS search domain, instead of the host's", list('DOMAIN', `${DOMAIN}|\\.`), {
    reach: 'none',
    isPerReplica: true,
  }),
  dnsOptions: row(
    'DNS options',
    'Option for /etc/resolv.conf',
    list('NAME[:NUMBER]', '[a-z][a-z\\d-]{0,31}(?::\\d{1,3})?'),
    { reach: 'none', flag: 'dns-option', compose: 'dns_opt', isPerReplica: true },
  ),
  binds: row('Bind mounts', 'Host path to mount', list('/HOST:/PATH[:ro]', BIND), {
    reach: 'grant',
    flag: 'volume',
    compose: 'volumes',
    keyOf: (bind) => bind.split(':')[1] ?? '',
  }),
  tmpfs: row('tmpfs mounts', 'In-memory file system to mount', list('/PATH[:size=64m,...]', TMPFS), {
    reach: 'ceiling',
    keyOf: upTo(':'),
  }),
  shmSizeBytes: row('Size of /dev/shm', 'Size of /dev/shm', size(1, 2 ** 40), {
    reach: 'ceiling',
    flag: 'shm-size',
    compose: 'shm_size',
    hostConfig: 'ShmSize',
  }),
  readOnly: row('Read-only root', 'Mount the root file system read-only', toggle, {
    reach: 'none',
    hostConfig: 'ReadonlyRootfs',
  }),
  ulimits: row('Resource limits', 'Resource limit', list('NAME=SOFT[:HARD]', `(?:${ULIMIT})=${LIMIT}(?::${LIMIT})?`), {
    reach: 'ceiling',
    flag: 'ulimit',
    keyOf: upTo('='),
    isShownToGuests: true,
  }),
  pidsLimit: row(
    'Process limit',
    `Maximum number of processes and threads (default: ${DEFAULT_PIDS_LIMIT})`,
    number(2, 4_194_304),
    { reach: 'ceiling' },
  ),
  memorySwap: row(
    'Memory plus swap limit',
    'Limit of memory plus swap, if the container has a memory limit',
    text('SIZE, -1', '-1|[1-9]\\d{0,14}|[1-9]\\d{0,5}[kmgKMG]'),
    { reach: 'ceiling', compose: 'memswap_limit', isShownToGuests: true },
  ),
  cpuShares: row('CPU weight', 'Relative CPU weight', number(2, 262_144), { reach: 'ceiling' }),
  cpusetCpus: row('CPUs to run on', 'CPUs to run on', text('CPU[-CPU][,...]', `${CPUS}(?:,${CPUS})*`), {
    reach: 'none',
    compose: 'cpuset',
    isShownToGuests: true,
  }),
  sysctls: row('Kernel parameters', 'Namespaced kernel parameter', list('net.NAME=VALUE', `(?:${SYSCTL})=.+`), {
    reach: 'ceiling',
    flag: 'sysctl',
    keyOf: upTo('='),
  }),
  capAdd: row('Added capabilities', 'Linux capability to add', list('CAPABILITY', CAPABILITY), {
    reach: 'value',
    keyOf: String,
    isShownToGuests: true,
  }),
  capDrop: row('Dropped capabilities', 'Linux capability to drop', list('CAPABILITY', CAPABILITY), {
    reach: 'none',
    keyOf: String,
    isShownToGuests: true,
  }),
  securityOpt: row(
    'Security options',
    'Security option',
    list('no-new-privileges, seccomp=unconfined, apparmor=PROFILE, label=VALUE', SECURITY_OPTION),
    { reach: 'value' },
  ),
  devices: row('Devices', 'Host device to add', list('/HOST[:/PATH][:rwm]', `${PATH}(?::${PATH})?(?::[rwm]{1,3})?`), {
    reach: 'grant',
    flag: 'device',
    keyOf: upTo(':'),
  }),
  gpus: row('GPUs', 'GPUs to add', text('all, COUNT, device=ID[,ID]', 'all|[1-9]\\d?|device=[\\w:-]+(?:,[\\w:-]+)*'), {
    reach: 'grant',
    hostConfig: 'DeviceRequests',
    isShownToGuests: true,
  }),
  runtime: row('OCI runtime', 'OCI runtime to use', text('NAME', '\\w[\\w.-]{0,127}'), {
    reach: 'grant',
    isShownToGuests: true,
  }),
  privileged: row('Privileged', 'Give the container all capabilities and devices', toggle, { reach: 'host' }),
  pid: row('PID namespace', 'PID namespace to use', choice('host'), {
    reach: 'host',
    hostConfig: 'PidMode',
    isShownToGuests: true,
  }),
  ipc: row('IPC namespace', 'IPC namespace to use', choice('host', 'private', 'shareable', 'none'), {
    reach: 'value',
    hostConfig: 'IpcMode',
    isShownToGuests: true,
  }),
  tty: row('Terminal (TTY)', 'Allocate a terminal', toggle, { reach: 'none', short: 't', config: 'Tty' }),
  interactive: row('Keep stdin open', 'Keep stdin open', toggle, {
    reach: 'none',
    compose: 'stdin_open',
    config: 'OpenStdin',
  }),
};

/** The exact type of each row, from which other types are derived. */
export type OptionRows = typeof rows;
export type OptionName = keyof OptionRows;
/** The names of the options whose rows have these settings. */
export type OptionsWith<S> = { [Name in OptionName]: OptionRows[Name] extends S ? Name : never }[OptionName];

type Values = { toggle: boolean; size: number; number: number; text: string; list: string[] };
/** The spec fields that mirror flags of `docker run`. Text is in Docker's notation. */
export type ContainerOptions = { [Name in OptionName]?: Values[OptionRows[Name]['kind']] };

/** A row, with its default names filled in. */
export type ContainerOption = Format &
  Settings &
  Readonly<Record<'label' | 'description' | 'flag' | 'compose' | 'hostConfig', string>>;

export const optionNames = Object.keys(rows) as readonly OptionName[];

/** Creates an object with one value for each option. */
export const mapOptions = <T>(create: (name: OptionName) => T) =>
  Object.fromEntries(optionNames.map((name) => [name, create(name)])) as Record<OptionName, T>;

/** The options that Shoal shares with `docker run`. The API, the CLI, Compose files, the console and the runtime all read this. */
export const containerOptions = mapOptions((name): ContainerOption => {
  const flag = name.replace(/[A-Z]/g, '-$&').toLowerCase();
  const hostConfig = name.charAt(0).toUpperCase() + name.slice(1);
  return { flag, compose: flag.replaceAll('-', '_'), hostConfig, ...rows[name] };
});

export const optionsWhere = (test: (option: ContainerOption) => unknown): OptionName[] =>
  optionNames.filter((name) => test(containerOptions[name]));

/** Selects the container options of a spec, or some of them. */
export const optionsOf = (spec: ContainerOptions, names = optionNames): ContainerOptions =>
  Object.fromEntries(names.flatMap((name) => (spec[name] === undefined ? [] : [[name, spec[name]]])));
