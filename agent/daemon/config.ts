import { isIP, isIPv6 } from 'node:net';
import { hostname } from 'node:os';
import { resolve } from 'node:path';
import { Check } from 'typebox/value';
import { ShoalError } from '../../protocol/errors.ts';
import { limits } from '../../protocol/limits.ts';
import { type Message, msg } from '../../protocol/messages/message.ts';
import { Labels } from '../../protocol/schemas/foundation/common.ts';
import { IpAddress } from '../../protocol/schemas/foundation/reachability.ts';
import { DEFAULT_NETWORK_RANGE } from '../../protocol/schemas/traffic/network.ts';
import { parseBytes, parseDuration } from '../../protocol/units.ts';
import type { HostsAdapters } from '../foundation/hosts/index.ts';
import { type Interfaces, isIpv6Only } from '../foundation/mesh/libp2p/addresses.ts';
import { isUsableRange } from '../traffic/network/core/address-range.ts';
import { DEFAULT_NETWORK_DIR } from '../traffic/network/service/control-protocol.ts';

/** An IP address or host name, and a TCP port. */
interface ListenAddress {
  readonly address: string;
  readonly port: number;
}

/** The settings of an agent, from environment variables and flags. */
export interface AgentConfig {
  readonly dataDir: string;
  readonly name: string;
  readonly dockerSocket: string;
  /** Where the API listens for plain HTTP. It is a loopback address. */
  readonly api: ListenAddress;
  /** Where the API listens for HTTPS. */
  readonly https: ListenAddress | undefined;
  /** Where the SSH server for containers listens. */
  readonly ssh: ListenAddress | undefined;
  /** Where other agents connect. */
  readonly mesh: ListenAddress;
  /** The mesh's registry, the Docker Hub mirror, and the server from which other hosts download pieces of layers. */
  readonly images: {
    readonly registry: ListenAddress | undefined;
    readonly mirror: ListenAddress | undefined;
    /** The registry listener for other machines. It uses TLS, with the host's certificate unless PEM files are given. */
    readonly secure: (ListenAddress & { readonly certFile?: string; readonly keyFile?: string }) | undefined;
    readonly pieces: ListenAddress;
    /** The limit for all blobs on this host. The default is a quarter of the disk. */
    readonly quotaBytes: number | undefined;
    /** The proxies for connections to upstream registries. */
    readonly proxies: Proxies;
    /** The text that ends the error when this host has no way to a registry or a git server. */
    readonly offlineHint: string | undefined;
  };
  /** Where other agents send volumes that move to this host. */
  readonly volumes: ListenAddress;
  readonly network: {
    /** The state directory of the `shoal-network` service, which holds its socket. */
    readonly directory: string;
    /** The UDP port of the WireGuard tunnel. Undefined if the container network and the ingress are off on this host. */
    readonly tunnelPort: number | undefined;
  };
  /** The runtime directory of the `shoal-ingress` service, which holds its socket. */
  readonly ingressDir: string;
  /** The directory on a tmpfs from which secrets are mounted into containers. */
  readonly secretsDir: string;
  /** The address that is advertised to other members. The default is the listen addresses. */
  readonly advertise: string | undefined;
  readonly nat: NonNullable<HostsAdapters['natSettings']>;
  /** Multiaddrs at which to look for members whose addresses have changed. */
  readonly peers: readonly string[];
  /** The range of the container network. It is used only when a mesh is created. */
  readonly networkRange: string;
  /** The minisign public key to pin. It is used only when a mesh is created. */
  readonly releaseKey: string | undefined;
  /** Whether the first admin token outlives the eviction of its host. It is used only when a mesh is created. */
  readonly isAdminTokenShared: boolean;
  /** Overrides of the detected capacity. `cpuMilli` is in thousandths of a core. */
  readonly capacity: {
    readonly memoryCapacityBytes?: number;
    readonly cpuMilli?: number;
    readonly reserveBytes?: number;
  };
  readonly labels: Readonly<Record<string, string>>;
  readonly zone: string;
  /** The range from which host ports are assigned automatically. */
  readonly portRange: { readonly first: number; readonly last: number };
  readonly logLevel: string;
  /** The limits on the logs of containers and the access logs that this host keeps. */
  readonly logHistory: { readonly maxBytes: number; readonly retentionMs: number };
}

/** The standard proxy variables, as `curl` and Docker use them. */
type Proxies = Readonly<Partial<Record<'HTTP_PROXY' | 'HTTPS_PROXY' | 'NO_PROXY', string>>>;

type Environment = Readonly<Record<string, string | undefined>>;

/** A host record holds at most `limits.labels` labels, including those that the host detects itself. */
const STARTUP_LABELS_MAX = limits.labels / 2;
const MESH_PORT = 7421;
const PEERS_MAX = 8;
const CORES_MAX = 4_096;
const ZONE_LENGTH_MAX = 128;
const OFFLINE_HINT_LENGTH_MAX = 200;
const logLevels = ['fatal', 'error', 'warn', 'info', 'debug', 'trace', 'silent'];

/**
 * Reads and validates the agent's settings. An empty variable counts as unset, because service managers often pass empty values.
 *
 * @throws ShoalError invalid-request, naming the invalid variable
 */
export function readConfig(
  variables: Environment,
  flags: {
    dataDir?: string;
    name?: string;
    advertise?: string;
    networkRange?: string;
    releaseKey?: string | undefined;
  },
  interfaces?: Interfaces,
): AgentConfig {
  const env: Environment = Object.fromEntries(Object.entries(variables).filter(([, value]) => value !== ''));
  const advertise = flags.advertise ?? env.SHOAL_ADVERTISE;
  const anyAddress = isIPv6(advertise ?? '') || isIpv6Only(interfaces) ? '[::]' : '0.0.0.0';
  return {
    dataDir: flags.dataDir ?? env.SHOAL_DATA_DIR ?? '/var/lib/shoal',
    name: readName(flags.name ?? env.SHOAL_NAME ?? hostname()),
    dockerSocket: env.SHOAL_DOCKER_SOCKET ?? '/var/run/docker.sock',
    api: readLoopbackListen(env, 'SHOAL_API_LISTEN', '127.0.0.1:7420', msg('trust.expected-loopback')),
    https: env.SHOAL_HTTPS_LISTEN === 'off' ? undefined : readListen(env, 'SHOAL_HTTPS_LISTEN', `${anyAddress}:7443`),
    ssh: env.SHOAL_SSH_LISTEN === 'off' ? undefined : readListen(env, 'SHOAL_SSH_LISTEN', `${anyAddress}:7423`),
    mesh: readListen(env, 'SHOAL_MESH_LISTEN', `${anyAddress}:${MESH_PORT}`),
    images: {
      registry: readOptionalListen(env, 'SHOAL_REGISTRY_LISTEN', '127.0.0.1:5000'),
      mirror: readOptionalListen(env, 'SHOAL_MIRROR_LISTEN', '127.0.0.1:5001'),
      secure: readSecureListen(env, `${anyAddress}:5443`),
      pieces: readListen(env, 'SHOAL_PIECES_LISTEN', `${anyAddress}:7422`),
      quotaBytes: readSize(env, 'SHOAL_IMAGES_QUOTA'),
      proxies: readProxies(env),
      offlineHint: readOfflineHint(env.SHOAL_OFFLINE_HINT),
    },
    volumes: readListen(env, 'SHOAL_VOLUMES_LISTEN', `${anyAddress}:7424`),
    network: { directory: env.SHOAL_NETWORK_DIR ?? DEFAULT_NETWORK_DIR, tunnelPort: readTunnelPort(env) },
    ingressDir: env.SHOAL_INGRESS_DIR ?? '/run/shoal-ingress',
    secretsDir: resolve(env.SHOAL_SECRETS_DIR ?? '/run/shoal-secrets'),
    advertise,
    nat: { isBehindNat: readNat(env), publicAddresses: readPublicAddresses(env) },
    peers: readPeers(env.SHOAL_PEERS ?? ''),
    networkRange: readNetworkRange(env, flags.networkRange),
    releaseKey: flags.releaseKey,
    isAdminTokenShared: env.SHOAL_SHARED_ADMIN_TOKEN === 'on',
    capacity: {
      ...present('memoryCapacityBytes', readSize(env, 'SHOAL_MEMORY')),
      ...present('cpuMilli', readCpu(env, 'SHOAL_CPU')),
      ...present('reserveBytes', readSize(env, 'SHOAL_RESERVE_MEMORY')),
    },
    labels: readLabels(env.SHOAL_LABELS ?? ''),
    zone: readZone(env.SHOAL_ZONE ?? ''),
    portRange: readRange(env, 'SHOAL_HOST_PORTS', '20000-29999'),
    logLevel: readLogLevel(env.SHOAL_LOG_LEVEL ?? 'info'),
    logHistory: readLogHistory(env),
  };
}

const present = <K extends string>(key: K, value: number | undefined): { readonly [P in K]?: number } =>
  value === undefined ? {} : ({ [key]: value } as { readonly [P in K]?: number });

const invalidSetting = (variable: string, value: string, expected: Message): ShoalError =>
  new ShoalError('invalid-request', msg('daemon.invalid-setting', { variable, value, expected }), {
    fieldErrors: [{ pointer: variable, detail: expected }],
  });

/** Converts a machine's hostname, which may have dots and capital letters, to a single DNS label. */
function readName(value: string): string {
  const name =
    value
      .toLowerCase()
      .split('.')[0]
      ?.replaceAll(/[^a-z0-9-]/g, '-')
      .replace(/^-+/, '')
      .slice(0, 63)
      .replace(/-+$/, '') ?? '';
  if (name === '') throw invalidSetting('SHOAL_NAME', value, msg('daemon.expected-name'));
  return name;
}

function readOfflineHint(value: string | undefined): string | undefined {
  if (value === undefined || (value.length <= OFFLINE_HINT_LENGTH_MAX && !/\p{Cc}/u.test(value))) return value;
  throw invalidSetting('SHOAL_OFFLINE_HINT', value, msg('daemon.expected-line', { max: OFFLINE_HINT_LENGTH_MAX }));
}

/** Reads a registry listener, or `off`. These listeners use plain HTTP, so they must use a loopback address. */
function readOptionalListen(env: Environment, variable: string, fallback: string): ListenAddress | undefined {
  if (env[variable] === 'off') return undefined;
  return readLoopbackListen(env, variable, fallback, msg('daemon.expected-loopback'));
}

function readLoopbackListen(env: Environment, variable: string, fallback: string, expected: Message): ListenAddress {
  const listen = readListen(env, variable, fallback);
  if (!/^(127\.\d+\.\d+\.\d+|::1|localhost)$/.test(listen.address)) {
    throw invalidSetting(variable, `${listen.address}:${listen.port}`, expected);
  }
  return listen;
}

function readSecureListen(env: Environment, fallback: string): AgentConfig['images']['secure'] {
  const {
    SHOAL_REGISTRY_TLS_LISTEN: listen = fallback,
    SHOAL_REGISTRY_TLS_CERT: certFile,
    SHOAL_REGISTRY_TLS_KEY: keyFile,
  } = env;
  if (listen === 'off') return undefined;
  const address = readListen(env, 'SHOAL_REGISTRY_TLS_LISTEN', listen);
  if (certFile === undefined && keyFile === undefined) return address;
  if (certFile === undefined || keyFile === undefined) {
    throw invalidSetting('SHOAL_REGISTRY_TLS_LISTEN', listen, msg('daemon.expected-tls-files'));
  }
  return { ...address, certFile, keyFile };
}

/** Accepts the variables in upper or lower case, as other programs do. */
function readProxies(env: Environment): Proxies {
  const proxies: { -readonly [K in keyof Proxies]: Proxies[K] } = {};
  for (const variable of ['HTTP_PROXY', 'HTTPS_PROXY'] as const) {
    const value = env[variable] ?? env[variable.toLowerCase()];
    if (value === undefined) continue;
    const url = URL.parse(value);
    // The URL may contain a password, so the error does not include it.
    if (url === null || !/^https?:$/.test(url.protocol))
      throw invalidSetting(variable, '…', msg('daemon.expected-proxy'));
    proxies[variable] = value;
  }
  const except = env.NO_PROXY ?? env.no_proxy;
  return { ...proxies, ...(except === undefined ? {} : { NO_PROXY: except }) };
}

function readListen(env: Environment, variable: string, fallback: string): ListenAddress {
  const value = env[variable] ?? fallback;
  const match = /^(?:\[(.+)\]|([^:]+)):(\d{1,5})$/.exec(value);
  const port = Number(match?.[3]);
  const address = match?.[1] ?? match?.[2];
  if (address === undefined || port > 65_535) throw invalidSetting(variable, value, msg('daemon.expected-address'));
  return { address, port };
}

function readPeers(value: string): string[] {
  const entries = value.split(/[\s,]+/).filter((entry) => entry !== '');
  return entries.map((entry) => {
    if (entries.length <= PEERS_MAX) {
      if (isIPv6(entry)) return multiaddrOf(entry, MESH_PORT);
      const [, ipv6 = '', name, port = MESH_PORT] = /^(?:\[(.+)\]|([\w.-]+))(?::([1-9]\d*))?$/.exec(entry) ?? [];
      const address = isIPv6(ipv6) ? ipv6 : name;
      if (address !== undefined && Number(port) <= 65_535) return multiaddrOf(address, Number(port));
    }
    throw invalidSetting('SHOAL_PEERS', value, msg('recovery.expected-peers', { max: PEERS_MAX }));
  });
}

function readNat({ SHOAL_BEHIND_NAT: value = 'auto' }: Environment): boolean | undefined {
  const values = ['auto', 'yes', 'no'];
  if (!values.includes(value))
    throw invalidSetting('SHOAL_BEHIND_NAT', value, msg('daemon.expected-one-of', { values }));
  return value === 'auto' ? undefined : value === 'yes';
}

function readPublicAddresses({ SHOAL_PUBLIC_ADDRESS: value }: Environment): string[] | undefined {
  if (value === undefined) return undefined;
  const addresses = value.split(',').map((each) => each.trim().toLowerCase());
  const isValid = addresses.every((each) => isIP(each) !== 0 && Check(IpAddress, each));
  if (isValid && new Set(addresses.map(isIP)).size === addresses.length) return addresses;
  throw invalidSetting('SHOAL_PUBLIC_ADDRESS', value, msg('daemon.expected-public-addresses'));
}

function readTunnelPort(env: Environment): number | undefined {
  const { SHOAL_NETWORK: mode = 'on', SHOAL_NETWORK_PORT: port = '7423' } = env;
  if (mode === 'off') return undefined;
  if (mode !== 'on')
    throw invalidSetting('SHOAL_NETWORK', mode, msg('daemon.expected-one-of', { values: ['on', 'off'] }));
  if (!/^[1-9]\d{0,4}$/.test(port) || Number(port) > 65_535)
    throw invalidSetting('SHOAL_NETWORK_PORT', port, msg('daemon.expected-port'));
  return Number(port);
}

function readSize(env: Environment, variable: string): number | undefined {
  const value = env[variable];
  if (value === undefined) return undefined;
  const bytes = parseBytes(value);
  if (bytes === undefined || !Number.isSafeInteger(bytes))
    throw invalidSetting(variable, value, msg('daemon.expected-size'));
  return bytes;
}

function readLogHistory(env: Environment): AgentConfig['logHistory'] {
  const { SHOAL_LOG_HISTORY_SIZE: size = '', SHOAL_LOG_RETENTION: retention } = env;
  const maxBytes = readSize(env, 'SHOAL_LOG_HISTORY_SIZE') ?? limits.logHistoryBytes;
  if (maxBytes < 16 * 1024 ** 2)
    throw invalidSetting('SHOAL_LOG_HISTORY_SIZE', size, msg('daemon.expected-history-size'));
  const retentionMs = retention === undefined ? limits.logRetentionMs : (parseDuration(retention) ?? 0);
  if (retentionMs < 3_600_000)
    throw invalidSetting('SHOAL_LOG_RETENTION', retention ?? '', msg('daemon.expected-retention'));
  return { maxBytes, retentionMs };
}

function readCpu(env: Environment, variable: string): number | undefined {
  const value = env[variable];
  if (value === undefined) return undefined;
  const cores = Number(value);
  if (!(cores > 0 && cores <= CORES_MAX)) throw invalidSetting(variable, value, msg('daemon.expected-cores'));
  return Math.round(cores * 1000);
}

function readLabels(value: string): Record<string, string> {
  const pairs = value.split(',').filter((part) => part !== '');
  const labels = Object.fromEntries(
    pairs.map((pair) => {
      const at = pair.indexOf('=');
      return at < 0 ? ['', pair] : [pair.slice(0, at), pair.slice(at + 1)];
    }),
  );
  // Other agents would silently reject a host record with invalid labels, so fail at startup, where the user sees the error.
  const isValid = Check(Labels, labels) && Object.keys(labels).length <= STARTUP_LABELS_MAX;
  if (!isValid) throw invalidSetting('SHOAL_LABELS', value, msg('daemon.expected-labels', { max: STARTUP_LABELS_MAX }));
  return labels;
}

function readNetworkRange(env: Environment, flag: string | undefined): string {
  const value = flag ?? env.SHOAL_NETWORK_RANGE ?? DEFAULT_NETWORK_RANGE;
  if (isUsableRange(value)) return value;
  const expected = msg('daemon.expected-network-range', { example: DEFAULT_NETWORK_RANGE });
  throw invalidSetting(flag === undefined ? 'SHOAL_NETWORK_RANGE' : '--network-range', value, expected);
}

function readZone(value: string): string {
  if (value.length > ZONE_LENGTH_MAX)
    throw invalidSetting('SHOAL_ZONE', value, msg('daemon.expected-length', { max: ZONE_LENGTH_MAX }));
  return value;
}

function readLogLevel(value: string): string {
  if (!logLevels.includes(value))
    throw invalidSetting('SHOAL_LOG_LEVEL', value, msg('daemon.expected-one-of', { values: logLevels }));
  return value;
}

function readRange(env: Environment, variable: string, fallback: string): { first: number; last: number } {
  const value = env[variable] ?? fallback;
  const match = /^(\d{1,5})-(\d{1,5})$/.exec(value);
  const first = Number(match?.[1]);
  const last = Number(match?.[2]);
  if (match === null || first < 1 || last > 65_535 || first > last)
    throw invalidSetting(variable, value, msg('daemon.expected-port-range'));
  return { first, last };
}

/** Returns a TCP multiaddr, such as `/ip4/10.0.0.1/tcp/7421`, or `/dns/...` for a host name. */
export function multiaddrOf(address: string, port: number): string {
  const kind = address.includes(':') ? 'ip6' : /^\d+(\.\d+){3}$/.test(address) ? 'ip4' : 'dns';
  return `/${kind}/${address}/tcp/${port}`;
}
