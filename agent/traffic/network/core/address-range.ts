import { formatCidr, overlaps, parseCidr } from '../../../../protocol/foundation/ipv4.ts';
import { BRIDGE, TUNNEL } from './network-state.ts';

/** "This network", loopback, link-local, and multicast with the reserved space above it (RFC 6890). */
const unroutable = ['0.0.0.0/8', '127.0.0.0/8', '169.254.0.0/16', '224.0.0.0/3'];

/** A route in one of a host's routing tables. */
export interface HostRoute {
  /** A range, or a single address. */
  readonly destination: string;
  readonly device: string;
}

/** Checks whether a text is a range that a mesh can use: a routable /8 to /24, written with its first address. */
export function isUsableRange(text: string): boolean {
  if (!/^\d+(\.\d+){3}\/\d+$/.test(text)) return false;
  const { first, prefixLength } = parseCidr(text);
  const hasUsableSize = prefixLength >= 8 && prefixLength <= 24;
  return (
    hasUsableSize && text === formatCidr(first, prefixLength) && !unroutable.some((range) => overlaps(range, text))
  );
}

/** Finds a route that overlaps the range. Default routes are ignored, including a VPN's two halves of the address space. */
export const findOverlappingRoute = (range: string, routes: readonly HostRoute[]): HostRoute | undefined =>
  routes.find(
    ({ destination, device }) =>
      device !== BRIDGE && device !== TUNNEL && parseCidr(destination).prefixLength > 1 && overlaps(range, destination),
  );
