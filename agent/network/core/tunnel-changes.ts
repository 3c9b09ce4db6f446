import { contains, overlaps } from '../../../protocol/ipv4.ts';
import { cidr, isCidr, port } from './literals.ts';
import type { NetworkState, Peer } from './network-state.ts';

/** With a keepalive, a restarted tunnel starts its handshakes at once. Without it, peers notice only after about 20 s. */
const KEEPALIVE_S = '25';
/** WireGuard renews a working session within this time (REJECT_AFTER_TIME in its paper). */
const SESSION_LIFETIME_S = 180;
/** 32 bytes in canonical base64. `wg` rejects the whole command for any other key. */
const KEY = /^[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=$/;

interface TunnelPeer {
  readonly endpoint: string;
  readonly allowedIps: string;
  readonly keepalive: string;
  /** Seconds since the Unix epoch, or 0 if there was none. */
  readonly handshakeAtS: number;
}

export interface TunnelConfig {
  readonly publicKey: string;
  readonly port: number;
  /** By public key. */
  readonly peers: ReadonlyMap<string, TunnelPeer>;
}

/** Parses the output of `wg show INTERFACE dump`, and leaves out the private key. */
export function parseTunnelDump(dump: string): TunnelConfig {
  const [[, publicKey = '', listenPort] = [], ...peers] = dump
    .trim()
    .split('\n')
    .map((line) => line.split('\t'));
  return {
    publicKey,
    port: Number(listenPort),
    peers: new Map(
      peers.map(([key = '', , endpoint = '', allowedIps = '', handshake, , , keepalive = '']) => [
        key,
        { endpoint, allowedIps, keepalive, handshakeAtS: Number(handshake) },
      ]),
    ),
  };
}

/** Splits `HOST:PORT` or `[ADDRESS]:PORT`. Returns undefined if it is malformed. */
export function parseEndpoint(endpoint: string | undefined): { host: string; port: number } | undefined {
  const [, ipv6, name, digits] = /^(?:\[([\da-f:.]{2,45})\]|(\w[\w.-]{0,252})):(\d{1,5})$/i.exec(endpoint ?? '') ?? [];
  const host = ipv6 ?? name;
  return host !== undefined && Number(digits) >= 1 && Number(digits) <= 65_535
    ? { host, port: Number(digits) }
    : undefined;
}

export interface TunnelInput {
  readonly state: NetworkState;
  readonly current: TunnelConfig;
  /** This host's public key. */
  readonly ownKey: string;
  /** The endpoints as numeric addresses, by public key: those that are wanted now, and those that were wanted in the last round. */
  readonly endpoints: ReadonlyMap<string, string>;
  readonly previousEndpoints: ReadonlyMap<string, string>;
  readonly nowS: number;
}

/** Returns the arguments for `wg set INTERFACE` that bring the port and the peers in line with the state. A malformed peer is left out. */
export function tunnelChanges(input: TunnelInput): string[] {
  const { state, current, ownKey } = input;
  const isUsable = ({ publicKey, subnet }: Peer): boolean =>
    KEY.test(publicKey) &&
    publicKey !== ownKey &&
    isCidr(subnet) &&
    contains(state.range, subnet) &&
    !overlaps(state.subnet, subnet);
  const wanted = new Map(state.peers.filter(isUsable).map((peer) => [peer.publicKey, peer]));
  return [
    ...(current.port === state.port ? [] : ['listen-port', `${port(state.port)}`]),
    ...[...current.peers.keys()].filter((old) => !wanted.has(old)).flatMap((old) => ['peer', old, 'remove']),
    ...[...wanted.values()].flatMap((peer) => peerChanges(peer, input)),
  ];
}

function peerChanges({ publicKey, subnet }: Peer, input: TunnelInput): string[] {
  const found = input.current.peers.get(publicKey);
  const endpoint = input.endpoints.get(publicKey);
  // WireGuard follows the address that a peer sends from. That address is kept while it works and the wanted one has not changed.
  const hasRoamed =
    found !== undefined &&
    input.nowS - found.handshakeAtS < SESSION_LIFETIME_S &&
    (input.previousEndpoints.get(publicKey) ?? endpoint) === endpoint;
  const changes = [
    ...(endpoint === undefined || endpoint === found?.endpoint || hasRoamed ? [] : ['endpoint', endpoint]),
    ...(found?.allowedIps === cidr(subnet) ? [] : ['allowed-ips', cidr(subnet)]),
    ...(found?.keepalive === KEEPALIVE_S ? [] : ['persistent-keepalive', KEEPALIVE_S]),
  ];
  return changes.length === 0 ? [] : ['peer', publicKey, ...changes];
}
