import { contains } from '../../../../protocol/foundation/ipv4.ts';
import { backoffMs } from '../../../foundation/lib/core/backoff.ts';
import { isAddress } from './literals.ts';
import { parseEndpoint } from './tunnel-changes.ts';

/** Both ends start their attempts at multiples of this on the wall clock. */
const PERIOD_MS = 60_000;
/** WireGuard sends a handshake every 5 s. The first one only opens this host's own router. */
const ATTEMPT_MS = 15_000;
/** A Linux router keeps the entry of an unanswered packet for 30 s, and changes the port of any packet that conflicts with it. */
const QUIET_MS = 35_000;
const QUIET_MAX_MS = 3_600_000;
/** A direct path that has lasted this long is not flapping. */
const STABLE_MS = 600_000;

/** What two hosts behind NAT know about each other's tunnel. */
export interface TunnelEnd {
  /** As a reachable member sees it. */
  readonly publicEndpoint: string | undefined;
  readonly privateAddress: string | undefined;
  readonly port: number;
}

/**
 * This host's half of the direct path to another host behind NAT.
 *
 * - `waiting`: WireGuard sends nothing to it.
 * - `trying`: WireGuard sends handshakes to `endpoint`, and the traffic stays on the relay.
 * - `offered`: a handshake has completed, which this host reports.
 * - `direct`: the other host reports it too.
 */
export type DirectPath = {
  /** The two ends when the last attempt began. */
  readonly ends: string;
  /** How often in a row the path has failed soon after it came up. */
  readonly failures: number;
  /** When the attempt or the wait began, on the wall clock. */
  readonly sinceMs: number;
} & (
  | { readonly phase: 'waiting'; readonly untilMs: number }
  | { readonly phase: 'trying' | 'offered' | 'direct'; readonly endpoint: string }
);

export const NO_DIRECT_PATH: DirectPath = { phase: 'waiting', ends: '', failures: 0, sinceMs: 0, untilMs: 0 };

export interface DirectPathFacts {
  readonly nowMs: number;
  readonly self: TunnelEnd;
  readonly peer: TunnelEnd;
  /** The other host's agent is down, so it cannot follow a change. */
  readonly isSilent: boolean;
  /** The time of the last handshake with it. WireGuard rounds it down to a second. */
  readonly handshakeAtMs: number;
  /** It reports a handshake with this host. */
  readonly isConfirmed: boolean;
  /** It does not respond through the tunnel. */
  readonly isFailing: boolean;
  readonly hasRelay: boolean;
}

/** "This network", loopback, link-local (with the metadata service), and multicast and reserved addresses (RFC 6890). */
const LOCAL_RANGES = ['0.0.0.0/8', '127.0.0.0/8', '169.254.0.0/16', '224.0.0.0/3'];

/** Keeps the addresses at which another machine can be. A worker chooses its own, and they must not lead into the sender or the mesh. */
export function trustedEnd({ publicEndpoint, privateAddress, port }: TunnelEnd, range: string): TunnelEnd {
  const isRemote = (ip = '') =>
    isAddress(ip)
      ? ![...LOCAL_RANGES, range].some((each) => contains(each, ip))
      : /^[23][\da-f]{3}:[\da-f:]+$/.test(ip);
  return {
    publicEndpoint: isRemote(parseEndpoint(publicEndpoint)?.host) ? publicEndpoint : undefined,
    privateAddress: isRemote(privateAddress) ? privateAddress : undefined,
    port,
  };
}

const withPort = (host: string | undefined, port: number): string | undefined =>
  host && `${host.includes(':') ? `[${host}]` : host}:${port}`;

/** Returns the endpoints that attempts use in turn. The other end has the matching endpoint at each position. */
export function candidatesOf(self: TunnelEnd, peer: TunnelEnd): readonly (string | undefined)[] {
  const [ownRouter, router] = [self, peer].map(({ publicEndpoint }) => parseEndpoint(publicEndpoint)?.host);
  const onLan = withPort(peer.privateAddress, peer.port);
  if (ownRouter === undefined || router === undefined) return [onLan];
  if (ownRouter === router) return [onLan, peer.publicEndpoint];
  // A router that preserves ports may have changed the port only for the member that saw it. One LAN may have two internet connections.
  return [peer.publicEndpoint, withPort(router, peer.port), onLan];
}

/** Returns the next state. Both ends see a new endpoint at about the same time, so that starts an attempt at once. */
export function stepDirectPath(path: DirectPath, facts: DirectPathFacts): DirectPath {
  const { nowMs, isConfirmed } = facts;
  if (facts.isSilent) return path.phase === 'direct' ? path : NO_DIRECT_PATH;
  const ends = JSON.stringify([facts.self, facts.peer]);
  const ageMs = Math.abs(nowMs - path.sinceMs);
  const wait = (failures: number, quietMs: number): DirectPath => {
    const untilMs = Math.ceil((nowMs + quietMs) / PERIOD_MS) * PERIOD_MS;
    return { phase: 'waiting', ends: path.ends, failures, sinceMs: nowMs, untilMs };
  };
  const attempt = (turn: number, failures: number): DirectPath => {
    const candidates = candidatesOf(facts.self, facts.peer);
    const endpoint = candidates[turn % candidates.length];
    if (endpoint === undefined) return { ...wait(failures, QUIET_MS), ends };
    return { phase: 'trying', ends, failures, sinceMs: nowMs, endpoint };
  };
  if (path.phase === 'direct') {
    // Without a relay, waiting for the path to recover is better than giving it up.
    if (isConfirmed && !(facts.isFailing && (facts.hasRelay || ends !== path.ends))) return path;
    const failures = ageMs > STABLE_MS ? 1 : path.failures + 1;
    return wait(failures, backoffMs(failures, QUIET_MS, QUIET_MAX_MS));
  }
  if (ends !== path.ends) return attempt(0, 0);
  if (path.phase === 'waiting')
    return nowMs >= path.untilMs || nowMs < path.sinceMs ? attempt(Math.floor(nowMs / PERIOD_MS), path.failures) : path;
  if (path.phase === 'offered' && isConfirmed) return { ...path, phase: 'direct' };
  if (path.phase === 'trying' && facts.handshakeAtMs > path.sinceMs - 1_000)
    return { ...path, phase: isConfirmed ? 'direct' : 'offered' };
  return ageMs < ATTEMPT_MS ? path : wait(path.failures, QUIET_MS);
}
