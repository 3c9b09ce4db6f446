import type { ContainerOptions } from './schemas/workloads/container-options.ts';
import { PLACEHOLDER } from './swarm-templates.ts';

export type OptionName = keyof ContainerOptions;

/** The limit on the processes and threads of a container that sets none. JVMs and databases often reach Podman's 2,048. */
export const DEFAULT_PIDS_LIMIT = 4_096;

interface TextFormat {
  /** How the value is written, for help and error messages. */
  readonly syntax: string;
  readonly pattern: RegExp;
}

/** The flag of `docker run` that sets an option, and the kind of value that it takes. */
export type OptionFormat = { readonly flag: string } & (
  | { readonly kind: 'toggle' | 'size' | 'number' }
  | ({ readonly kind: 'text' | 'list' } & TextFormat)
);

const format = (kind: 'text' | 'list') => (flag: string, syntax: string, pattern: string) => ({
  kind,
  flag,
  syntax,
  pattern: new RegExp(`^(?:${pattern})$`),
});
const text = format('text');
const list = format('list');

const ACCOUNT = '\\w[\\w.$-]{0,63}';
const DOMAIN = '\\w[\\w.-]{0,252}';
const OCTET = '(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)';
const IPV4 = `${OCTET}(?:\\.${OCTET}){3}`;
const PATH = '/[^:\\n]*';
const CAPABILITY = '[A-Za-z][A-Za-z_]{2,31}';
const BIND_OPTION = '(?:ro|rw|z|Z|r?(?:shared|slave|private))';
const TMPFS_OPTION = '(?:ro|rw|(?:no)?(?:exec|suid|atime)|nodev|(?:size|mode|uid|gid|nr_inodes)=\\d+[kmgKMG%]?)';
const ULIMIT = 'core|cpu|data|fsize|locks|memlock|msgqueue|nice|nofile|nproc|rss|rtprio|rttime|sigpending|stack';
const LIMIT = '(?:-1|\\d{1,15})';
/** The parameters that belong to a container's own namespaces. Docker refuses all others. */
const SYSCTL = '(?:net|fs\\.mqueue)\\.[\\w.-]+|kernel\\.(?:msg\\w+|sem|shm\\w+|domainname)';

/** The notation of each container option. The API, the CLI and the console all read it. */
export const optionFormats: Readonly<Record<OptionName, OptionFormat>> = {
  user: text('user', 'USER[:GROUP]', `${ACCOUNT}(?::${ACCOUNT})?`),
  groupAdd: list('group-add', 'GROUP', ACCOUNT),
  workdir: text('workdir', '/PATH', '/.*'),
  hostname: text('hostname', 'NAME', `(?![.-])(?:[\\w.-]|${PLACEHOLDER}){1,63}`),
  extraHosts: list('add-host', 'NAME:IP', `${DOMAIN}[:=](?:${IPV4}|[\\da-fA-F]{0,4}:[\\da-fA-F:.]{1,40}|host-gateway)`),
  domainname: text('domainname', 'DOMAIN', '\\w[\\w.-]{0,63}'),
  dns: list('dns', 'IPV4', IPV4),
  dnsSearch: list('dns-search', 'DOMAIN', `${DOMAIN}|\\.`),
  dnsOptions: list('dns-option', 'NAME[:NUMBER]', '[a-z][a-z\\d-]{0,31}(?::\\d{1,3})?'),
  binds: list('volume', '/HOST:/PATH[:ro]', `${PATH}:${PATH}(?::${BIND_OPTION}(?:,${BIND_OPTION}){0,2})?`),
  tmpfs: list('tmpfs', '/PATH[:size=64m,...]', `${PATH}(?::${TMPFS_OPTION}(?:,${TMPFS_OPTION})*)?`),
  shmSizeBytes: { kind: 'size', flag: 'shm-size' },
  readOnly: { kind: 'toggle', flag: 'read-only' },
  ulimits: list('ulimit', 'NAME=SOFT[:HARD]', `(?:${ULIMIT})=${LIMIT}(?::${LIMIT})?`),
  pidsLimit: { kind: 'number', flag: 'pids-limit' },
  memorySwap: text('memory-swap', 'SIZE, -1', '-1|[1-9]\\d{0,14}|[1-9]\\d{0,5}[kmgKMG]'),
  cpuShares: { kind: 'number', flag: 'cpu-shares' },
  cpusetCpus: text('cpuset-cpus', 'CPU[-CPU][,...]', '\\d{1,4}(?:-\\d{1,4})?(?:,\\d{1,4}(?:-\\d{1,4})?)*'),
  sysctls: list('sysctl', 'net.NAME=VALUE', `(?:${SYSCTL})=.+`),
  capAdd: list('cap-add', 'CAPABILITY', CAPABILITY),
  capDrop: list('cap-drop', 'CAPABILITY', CAPABILITY),
  securityOpt: list(
    'security-opt',
    'no-new-privileges, seccomp=unconfined, apparmor=PROFILE, label=VALUE',
    'no-new-privileges(?:[:=](?:true|false))?|seccomp[:=]unconfined|(?:apparmor|label)[:=]\\S+',
  ),
  devices: list('device', '/HOST[:/PATH][:rwm]', `${PATH}(?::${PATH})?(?::[rwm]{1,3})?`),
  gpus: text('gpus', 'all, COUNT, device=ID[,ID]', 'all|[1-9]\\d?|device=[\\w:-]+(?:,[\\w:-]+)*'),
  runtime: text('runtime', 'NAME', '\\w[\\w.-]{0,127}'),
  privileged: { kind: 'toggle', flag: 'privileged' },
  pid: text('pid', 'host', 'host'),
  ipc: text('ipc', 'host, private, shareable, none', 'host|private|shareable|none'),
  tty: { kind: 'toggle', flag: 'tty' },
  interactive: { kind: 'toggle', flag: 'interactive' },
};

export const optionNames = Object.keys(optionFormats) as readonly OptionName[];

/** Selects the container options of a spec. */
export const optionsOf = (spec: ContainerOptions): ContainerOptions =>
  Object.fromEntries(optionNames.flatMap((name) => (spec[name] === undefined ? [] : [[name, spec[name]]])));
