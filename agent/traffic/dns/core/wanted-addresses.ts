import type { HostId } from '../../../../protocol/ids.ts';
import { isPrivateIp } from '../../../foundation/lib/core/is-private-ip.ts';

/** What DNS needs to know about a member. */
export interface DnsHost {
  readonly hostId: HostId;
  readonly name: string;
  /** The failure domain, from the label `zone`. */
  readonly zone: string;
  /** The IPv4 and IPv6 addresses at which visitors reach it. */
  readonly addresses: readonly string[];
  readonly isBehindNat: boolean;
  /** Whether it serves the HTTP routes. */
  readonly isIngress: boolean;
  /** A suspect host still counts as alive. */
  readonly isAlive: boolean;
  /** Whether it is being drained, has been drained, or is shutting down. */
  readonly isLeaving: boolean;
  readonly hasProxyProblem: boolean;
}

/**
 * Returns the ingress hosts that can be in an answer, with the addresses that it may have. Visitors choose one at random, so a private
 * address is left out if there is a public one of its IP version, or a public IPv4 address. Many LANs have public IPv6 addresses.
 */
export function offeredHosts(hosts: readonly DnsHost[]): DnsHost[] {
  const ingress = hosts.filter(({ isIngress }) => isIngress);
  const publicIps = ingress.flatMap(({ addresses }) => addresses).filter((ip) => !isPrivateIp(ip));
  const isOffered = (ip: string) =>
    !isPrivateIp(ip) || !publicIps.some((each) => ip.includes(':') || !each.includes(':'));
  return ingress
    .map((host) => ({ ...host, addresses: host.addresses.filter(isOffered) }))
    .filter(({ addresses }) => addresses.length > 0);
}

/**
 * Returns the addresses that the names of a zone should have, sorted: those of the ingress hosts that are alive and serving.
 * If there are none, it returns the next best hosts, because an address that may work is better than a cached empty answer.
 */
export function wantedAddresses(hosts: readonly DnsHost[]): string[] {
  const all = offeredHosts(hosts);
  const alive = all.filter(({ isAlive }) => isAlive);
  const working = alive.filter(({ hasProxyProblem }) => !hasProxyProblem);
  const serving = working.filter(({ isLeaving }) => !isLeaving);
  const best = [serving, working, alive].find(({ length }) => length > 0) ?? all;
  return [...new Set(best.flatMap(({ addresses }) => addresses))].sort();
}
