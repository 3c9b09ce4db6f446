import { contains, overlaps } from '../../../../protocol/foundation/ipv4.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { cidr, isAddress, isCidr, port } from './literals.ts';
import type { NetworkState, Peer } from './network-state.ts';

/** With a keepalive, a restarted tunnel starts its handshakes at once. Without it, peers notice only after about 20 s. */
const KEEPALIVE_S = '25';
/** Some routers forget an idle mapping after 10 s. It also limits how long peers take to learn a new public address. */
const NAT_KEEPALIVE_S = '5';
/** WireGuard renews a working session within this time (REJECT_AFTER_TIME in its paper). */
const SESSION_LIFETIME_S = 180;
/** 32 bytes in canonical base64. `wg` rejects the whole command for any other key. */
const KEY = /^[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=$/;

interface TunnelPeer {
  readonly endpoint: string | undefined;
  /** Its allowed IPs, sorted. */
  readonly subnets: readonly string[];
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
        {
          endpoint: endpoint === '(none)' ? undefined : endpoint,
          subnets: allowedIps === '(none)' ? [] : allowedIps.split(',').sort(),
          keepalive,
          handshakeAtS: Number(handshake),
        },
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

function isNumeric(endpoint: string | undefined): boolean {
  const host = parseEndpoint(endpoint)?.host ?? '';
  return isAddress(host) || (host.includes(':') && URL.canParse(`udp://[${host}]`));
}

export interface TunnelInput {
  readonly state: NetworkState;
  readonly current: TunnelConfig;
  /** This host's public key. */
  readonly ownKey: string;
  /** The endpoints as numeric addresses, by public key: those that are wanted now, and those that were wanted in the last round. */
  readonly endpoints: ReadonlyMap<string, string>;
  readonly previousEndpoints: ReadonlyMap<string, string>;
  /** The hosts to which a new attempt at a direct path begins. */
  readonly newAttempts?: readonly HostId[];
  readonly nowS: number;
}

/** Returns the arguments for `wg set INTERFACE` that bring the port and the peers in line with the state. A malformed peer is left out. */
export function tunnelChanges(input: TunnelInput): string[] {
  const { state, current, ownKey, newAttempts = [] } = input;
  const isUsable = ({ publicKey, subnet }: Peer): boolean =>
    KEY.test(publicKey) &&
    publicKey !== ownKey &&
    isCidr(subnet) &&
    contains(state.range, subnet) &&
    !overlaps(state.subnet, subnet);
  const usable = state.peers.filter(isUsable);
  const pathTo = ({ hostId }: Peer) => state.nat?.paths?.[hostId];
  const carried = Map.groupBy(usable, (peer) => pathTo(peer)?.relay ?? peer.hostId);
  const isWanted = (peer: Peer) => pathTo(peer) === undefined || pathTo(peer)?.direct !== undefined;
  const wanted = new Map(usable.filter(isWanted).map((peer) => [peer.publicKey, peer]));
  // An attempt is judged by its handshake, and WireGuard starts one only for a peer without a session.
  const kept = new Set(
    wanted.values().flatMap(({ hostId, publicKey }) => (newAttempts.includes(hostId) ? [] : [publicKey])),
  );
  return [
    ...(current.port === state.port ? [] : ['listen-port', `${port(state.port)}`]),
    ...[...current.peers.keys()].filter((old) => !kept.has(old)).flatMap((old) => ['peer', old, 'remove']),
    ...[...wanted.values()].flatMap((peer) => {
      const found = kept.has(peer.publicKey) ? current.peers.get(peer.publicKey) : undefined;
      const subnets = (carried.get(peer.hostId) ?? []).map(({ subnet }) => cidr(subnet)).sort();
      const endpoint = endpointToSet(peer, found, input);
      const keepalive = keepaliveOf(peer, state);
      const changes = [
        ...(endpoint === undefined ? [] : ['endpoint', endpoint]),
        ...(found?.subnets.join() === subnets.join() ? [] : ['allowed-ips', subnets.join()]),
        ...(found?.keepalive === keepalive ? [] : ['persistent-keepalive', keepalive]),
      ];
      return changes.length === 0 ? [] : ['peer', peer.publicKey, ...changes];
    }),
  ];
}

/** A keepalive to a host behind NAT could reach its router after the mapping has expired, and make the router change the port. */
function keepaliveOf({ hostId }: Peer, { nat }: NetworkState): string {
  if (nat?.report !== undefined) return NAT_KEEPALIVE_S;
  return nat?.hostIds.includes(hostId) ? 'off' : KEEPALIVE_S;
}

/** WireGuard follows the address that a peer sends from. */
function endpointToSet({ hostId, publicKey }: Peer, found: TunnelPeer | undefined, input: TunnelInput) {
  const { nat } = input.state;
  const endpoint = nat?.paths?.[hostId]?.direct?.endpoint ?? input.endpoints.get(publicKey);
  // Only that address leads through the peer's router. A name would make `wg` wait for DNS.
  if (nat?.hostIds.includes(hostId)) return found?.endpoint || !isNumeric(endpoint) ? undefined : endpoint;
  // Otherwise it is kept while it works and the wanted one has not changed.
  const hasRoamed =
    found !== undefined &&
    input.nowS - found.handshakeAtS < SESSION_LIFETIME_S &&
    (input.previousEndpoints.get(publicKey) ?? endpoint) === endpoint;
  return endpoint === found?.endpoint || hasRoamed ? undefined : endpoint;
}
