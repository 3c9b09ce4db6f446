import type { HostId } from '../../../../protocol/ids.ts';
import type { Reachability } from '../../../../protocol/schemas/foundation/reachability.ts';
import { shortIdOf } from '../../../../protocol/schemas/traffic/nat-paths.ts';
import { isPrivateIp } from '../../lib/core/is-private-ip.ts';

/** What one member reports about this host. */
export interface NatReport {
  /** The address at the other end of the member's connection to this host. Absent if the connection uses the tunnel. */
  readonly source?: string;
  /** Whether it found this host at one of the host's own addresses. */
  readonly reachesOwn: boolean;
  /** Whether it found this host at `source`. */
  readonly reachesSource: boolean;
}

export interface NatEvidence {
  /** The current result, which stays while there is no evidence against it. */
  readonly current: Reachability;
  /** Whether the operator has declared that this host is behind NAT. */
  readonly isDeclared: boolean;
  /** The IP addresses on this host's interfaces. */
  readonly interfaces: readonly string[];
  /** All other members. Those that did not respond have no report. */
  readonly members: readonly {
    readonly hostId: HostId;
    readonly isBehindNat: boolean;
    readonly report: NatReport | undefined;
  }[];
}

/** Checks whether a host may be behind a router. One that advertises a public address, a name or a forwarded address is not checked. */
export const mayBeTranslated = (advertised: readonly string[], interfaces: readonly string[]): boolean =>
  advertised.length > 0 && advertised.every((ip) => interfaces.includes(ip) && !ip.includes(':') && isPrivateIp(ip));

/** Checks whether a member sees this host at an address that is on none of its interfaces. */
export const isTranslated = (report: NatReport | undefined, interfaces: readonly string[]): boolean =>
  report?.source !== undefined && !interfaces.includes(report.source);

/**
 * Decides how members reach this host. Failed dials alone never put it behind NAT, because a partition or a firewall causes them too:
 * a member must also see its connections come from a translated address.
 */
export function detectNat({ current, isDeclared, interfaces, members }: NatEvidence): Reachability {
  const wasOnLan = (hostId: HostId) => current.lanPeers?.includes(shortIdOf(hostId)) === true;
  const onLan = members.filter(({ hostId, report }) => report?.reachesOwn ?? wasOnLan(hostId));
  const lanPeers = onLan.map(({ hostId }) => shortIdOf(hostId)).sort();
  const witnesses = members.flatMap(({ report }) => (report && isTranslated(report, interfaces) ? report : []));
  const observedAddress = agreedAddress(witnesses) ?? current.observedAddress;
  const result = (isBehindNat: boolean | undefined): Reachability => ({
    ...(isBehindNat && { isBehindNat }),
    ...(observedAddress !== undefined && { observedAddress }),
    lanPeers,
  });
  if (isDeclared) return result(true);
  if (witnesses.length === 0) {
    // While the internet connection is down, only members on the LAN respond. They cannot tell whether the router is still there.
    const outside = members.filter(({ hostId, isBehindNat }) => !isBehindNat && !wasOnLan(hostId));
    const seeingOwn = outside.filter(({ report }) => report?.source !== undefined);
    const isOver = current.lanPeers === undefined || outside.length === 0 || seeingOwn.length * 2 > outside.length;
    return isOver ? {} : result(current.isBehindNat);
  }
  const agreeing = witnesses.filter(({ source }) => source === observedAddress);
  const dialling = agreeing.filter(({ reachesSource }) => reachesSource);
  if (dialling.length > 0 && dialling.length * 2 >= agreeing.length) return result(false);
  // The private address is enough for as long as every member can use it.
  const hasOutsider = members.some((each) => !onLan.includes(each) && (each.report !== undefined || each.isBehindNat));
  return hasOutsider ? result(true) : {};
}

/** Returns the address that most witnesses see, if more than half of them do. */
function agreedAddress(witnesses: readonly NatReport[]): string | undefined {
  const groups = Map.groupBy(witnesses, ({ source }) => source);
  return [...groups].find(([, group]) => group.length * 2 > witnesses.length)?.[0];
}

/** Checks whether a change takes away a way to reach the host. A short outage can look like that, so it must last before it counts. */
export function isLoss(current: Reachability, next: Reachability, members: readonly HostId[]): boolean {
  const remaining = members.map(shortIdOf);
  const isDropped = (id: string) => remaining.includes(id) && next.lanPeers?.includes(id) === false;
  return (next.isBehindNat === true && !current.isBehindNat) || (current.lanPeers ?? []).some(isDropped);
}
