import { isIP, isIPv6 } from 'node:net';
import { Check } from 'typebox/value';
import { type Message, msg } from '../../protocol/messages/message.ts';
import { IpAddress } from '../../protocol/schemas/foundation/reachability.ts';
import { DEFAULT_NETWORK_RANGE } from '../../protocol/schemas/traffic/network.ts';
import { isUsableRange } from '../traffic/network/core/address-range.ts';
import { type Environment, invalidSetting } from './invalid-setting.ts';

/*
 * Reads the settings of an agent that are addresses or ports.
 *
 * - A listener is `ADDRESS:PORT`, with an IPv6 address in brackets. Some listeners can be `off`.
 * - The listeners for the API and the registries without TLS must have a loopback address.
 */

/** An IP address or host name, and a TCP port. */
export interface ListenAddress {
  readonly address: string;
  readonly port: number;
}

/** A listener with TLS. It uses the host's certificate unless PEM files are given. */
export type SecureListenAddress = ListenAddress & { readonly certFile?: string; readonly keyFile?: string };

export const MESH_PORT = 7421;
const LAST_PORT = 65_535;
const PEERS_MAX = 8;

export function readListen(env: Environment, variable: string, fallback: string): ListenAddress {
  const value = env[variable] ?? fallback;
  const match = /^(?:\[(.+)\]|([^:]+)):(\d{1,5})$/.exec(value);
  const port = Number(match?.[3]);
  const address = match?.[1] ?? match?.[2];
  if (address === undefined || port > LAST_PORT) throw invalidSetting(variable, value, msg('daemon.expected-address'));
  return { address, port };
}

export function readListenOrOff(env: Environment, variable: string, fallback: string): ListenAddress | undefined {
  return env[variable] === 'off' ? undefined : readListen(env, variable, fallback);
}

export function readLoopbackListen(
  env: Environment,
  variable: string,
  fallback: string,
  expected: Message,
): ListenAddress {
  const listen = readListen(env, variable, fallback);
  if (!/^(127\.\d+\.\d+\.\d+|::1|localhost)$/.test(listen.address)) {
    throw invalidSetting(variable, `${listen.address}:${listen.port}`, expected);
  }
  return listen;
}

/** Reads a registry listener, or `off`. These listeners use plain HTTP, so they must use a loopback address. */
export function readRegistryListen(env: Environment, variable: string, fallback: string): ListenAddress | undefined {
  if (env[variable] === 'off') return undefined;
  return readLoopbackListen(env, variable, fallback, msg('daemon.expected-loopback'));
}

/** Reads the registry listener for other machines, or `off`. A certificate and its key must be given together. */
export function readSecureListen(env: Environment, fallback: string): SecureListenAddress | undefined {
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

/** Reads a list of peers, separated by commas or spaces, as multiaddrs. */
export function readPeers(value: string): string[] {
  const entries = value.split(/[\s,]+/).filter((entry) => entry !== '');
  const peers = entries.map(parsePeer);
  if (peers.length <= PEERS_MAX && peers.every((peer) => peer !== undefined)) return peers;
  throw invalidSetting('SHOAL_PEERS', value, msg('recovery.expected-peers', { max: PEERS_MAX }));
}

/** Parses an address or a host name with an optional port, such as `h2`, `10.0.0.2:7421`, `fd00::2` or `[fd00::2]:7421`. */
function parsePeer(entry: string): string | undefined {
  if (isIPv6(entry)) return multiaddrOf(entry, MESH_PORT);
  const [, ipv6 = '', name, port = MESH_PORT] = /^(?:\[(.+)\]|([\w.-]+))(?::([1-9]\d*))?$/.exec(entry) ?? [];
  const address = isIPv6(ipv6) ? ipv6 : name;
  if (address === undefined || Number(port) > LAST_PORT) return undefined;
  return multiaddrOf(address, Number(port));
}

/** Returns a TCP multiaddr, such as `/ip4/10.0.0.1/tcp/7421`, or `/dns/...` for a host name. */
export function multiaddrOf(address: string, port: number): string {
  return `/${multiaddrProtocolOf(address)}/${address}/tcp/${port}`;
}

function multiaddrProtocolOf(address: string): 'ip4' | 'ip6' | 'dns' {
  if (address.includes(':')) return 'ip6';
  return /^\d+(\.\d+){3}$/.test(address) ? 'ip4' : 'dns';
}

/** Returns whether the host is behind NAT, or undefined if the agent should find out. */
export function readNat({ SHOAL_BEHIND_NAT: value = 'auto' }: Environment): boolean | undefined {
  const values = ['auto', 'yes', 'no'];
  if (!values.includes(value))
    throw invalidSetting('SHOAL_BEHIND_NAT', value, msg('daemon.expected-one-of', { values }));
  return value === 'auto' ? undefined : value === 'yes';
}

/** Reads at most one IPv4 and one IPv6 address. */
export function readPublicAddresses({ SHOAL_PUBLIC_ADDRESS: value }: Environment): string[] | undefined {
  if (value === undefined) return undefined;
  const addresses = value.split(',').map((each) => each.trim().toLowerCase());
  const isValid = addresses.every((each) => isIP(each) !== 0 && Check(IpAddress, each));
  const isOnePerFamily = new Set(addresses.map(isIP)).size === addresses.length;
  if (isValid && isOnePerFamily) return addresses;
  throw invalidSetting('SHOAL_PUBLIC_ADDRESS', value, msg('daemon.expected-public-addresses'));
}

/** Returns the UDP port of the WireGuard tunnel, or undefined if the container network is off. */
export function readTunnelPort(env: Environment): number | undefined {
  const { SHOAL_NETWORK: mode = 'on', SHOAL_NETWORK_PORT: port = '7423' } = env;
  if (mode === 'off') return undefined;
  if (mode !== 'on')
    throw invalidSetting('SHOAL_NETWORK', mode, msg('daemon.expected-one-of', { values: ['on', 'off'] }));
  if (!/^[1-9]\d{0,4}$/.test(port) || Number(port) > LAST_PORT)
    throw invalidSetting('SHOAL_NETWORK_PORT', port, msg('daemon.expected-port'));
  return Number(port);
}

export function readNetworkRange(env: Environment, flag: string | undefined): string {
  const value = flag ?? env.SHOAL_NETWORK_RANGE ?? DEFAULT_NETWORK_RANGE;
  if (isUsableRange(value)) return value;
  const expected = msg('daemon.expected-network-range', { example: DEFAULT_NETWORK_RANGE });
  throw invalidSetting(flag === undefined ? 'SHOAL_NETWORK_RANGE' : '--network-range', value, expected);
}

/** Reads `FIRST-LAST`. */
export function readPortRange(env: Environment, variable: string, fallback: string): { first: number; last: number } {
  const value = env[variable] ?? fallback;
  const match = /^(\d{1,5})-(\d{1,5})$/.exec(value);
  const first = Number(match?.[1]);
  const last = Number(match?.[2]);
  if (match === null || first < 1 || last > LAST_PORT || first > last)
    throw invalidSetting(variable, value, msg('daemon.expected-port-range'));
  return { first, last };
}
