import { gatewayOf } from '../../../../protocol/foundation/ipv4.ts';
import { type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { NetworkCheck } from '../../../../protocol/schemas/traffic/network.ts';
import { type HostSettings, type Peer, TUNNEL } from './network-state.ts';

/** WireGuard stops using a session after this long, and renews a working one earlier. */
const SESSION_LIFETIME_S = 180;
const DETAIL_LENGTH_MAX = 1_024;

/** What a full probe of a host's gateway found. */
interface ProbeResult {
  readonly handshakeAgeS?: number;
  readonly isReachable: boolean;
  readonly passesFullPackets?: boolean;
  readonly pingProblem?: Message;
  readonly servesDns?: boolean;
}

/** Creates the result of one check. */
export const checkOf = (kind: NetworkCheck['kind'], hostName: string, ok: boolean, message: Message): NetworkCheck => ({
  kind,
  hostName,
  ok,
  ...toDetail(message, DETAIL_LENGTH_MAX),
});

/** Reports whether the DNS server of the host with this subnet responded. */
export function dnsCheck(host: string, subnet: string, { servesDns }: ProbeResult): NetworkCheck {
  const params = { host, address: gatewayOf(subnet) };
  return servesDns === true
    ? checkOf('dns', host, true, msg('network.check-dns-ok', params))
    : checkOf('dns', host, false, msg('network.check-dns-silent', { ...params, tunnel: TUNNEL }));
}

/** Explains a full probe of a peer. If the tunnel is down, the checks that depend on it are left out. */
export function peerChecks(
  state: HostSettings,
  peer: Peer,
  host: string,
  probe: ProbeResult,
  relay?: string,
): NetworkCheck[] {
  if (!probe.isReachable) return [checkOf('tunnel', host, false, whyUnreachable(state, peer, host, probe))];
  const ok = state.nat === undefined ? 'network.check-tunnel-ok' : 'network.check-tunnel-direct';
  return [
    checkOf('tunnel', host, true, relay ? msg('network.check-tunnel-relayed', { host, relay }) : msg(ok, { host })),
    mtuCheck(host, state.mtu, probe),
    dnsCheck(host, peer.subnet, probe),
  ];
}

function mtuCheck(host: string, mtu: number, { passesFullPackets, pingProblem }: ProbeResult): NetworkCheck {
  if (pingProblem !== undefined)
    return checkOf('mtu', host, false, msg('network.check-mtu-not-run', { host, reason: pingProblem }));
  if (passesFullPackets === undefined) return checkOf('mtu', host, false, msg('network.check-mtu-unknown', { host }));
  const code = passesFullPackets ? 'network.check-mtu-ok' : 'network.check-mtu-too-large';
  return checkOf('mtu', host, passesFullPackets, msg(code, { host, mtu }));
}

function whyUnreachable(
  { port, nat }: HostSettings,
  peer: Peer,
  host: string,
  { handshakeAgeS }: ProbeResult,
): Message {
  const { endpoint, isLost } = peer;
  if (isLost) return msg('network.check-host-down', { host });
  if (nat?.hostIds.includes(peer.hostId))
    return msg(nat.report ? 'network.check-nat-no-path' : 'network.check-nat-silent', { host, port });
  if (endpoint === undefined) return msg('network.check-no-endpoint', { host });
  const params = { host, endpoint, peerPort: endpoint.slice(endpoint.lastIndexOf(':') + 1) };
  if (handshakeAgeS === undefined || handshakeAgeS > SESSION_LIFETIME_S)
    return nat?.report
      ? msg('network.check-nat-no-handshake', params)
      : msg('network.check-no-handshake', { ...params, port });
  return msg('network.check-no-traffic', { ...params, ageS: Math.round(handshakeAgeS), tunnel: TUNNEL });
}
