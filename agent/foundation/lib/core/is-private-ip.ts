import { contains } from '../../../../protocol/foundation/ipv4.ts';

/** RFC 1918, and the range of carrier-grade NAT (RFC 6598). */
const PRIVATE_RANGES = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10'];

/** Checks whether the internet cannot reach an IP address. All global IPv6 addresses are in 2000::/3. */
export const isPrivateIp = (ip: string): boolean =>
  ip.includes(':') ? !/^[23]\w{3}:/.test(ip) : PRIVATE_RANGES.some((range) => contains(range, ip));
