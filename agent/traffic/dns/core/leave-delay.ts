import type { HostId } from '../../../../protocol/ids.ts';
import type { DnsZoneRecord } from '../../../../protocol/schemas/traffic/dns-zone.ts';
import { CLOUDFLARE_TTL_SECONDS, DNS_TTL_SECONDS } from '../../../../protocol/traffic/dns-ttl.ts';
import { type DnsHost, offeredHosts } from './wanted-addresses.ts';

/** The TTL, plus the time that an address takes to leave all name servers. */
const EXPIRY_SECONDS: Readonly<Record<DnsZoneRecord['provider'], number>> = {
  mesh: DNS_TTL_SECONDS + 5,
  rfc2136: DNS_TTL_SECONDS + 15,
  cloudflare: CLOUDFLARE_TTL_SECONDS + 15,
};

/**
 * Returns how long a host must keep serving after it has begun to leave, until no resolver has its address any more.
 * It is 0 if the host is in no answers, or if it stays in them because no other ingress host is alive.
 */
export function leaveDelayMs(hostId: HostId, zones: readonly DnsZoneRecord[], hosts: readonly DnsHost[]): number {
  const alive = offeredHosts(hosts).filter(({ isAlive }) => isAlive);
  if (alive.length < 2 || !alive.some((host) => host.hostId === hostId)) return 0;
  return 1_000 * Math.max(0, ...zones.map(({ provider }) => EXPIRY_SECONDS[provider]));
}
