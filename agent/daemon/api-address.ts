import { isIP } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';
import { API_ADDRESS_PATTERN } from '../../protocol/schemas/foundation/host.ts';
import { hostInAddress } from '../foundation/mesh/core/host-in-address.ts';
import type { ListenAt } from '../images/registry/thread/image-thread-contract.ts';
import { isServerName } from '../traffic/certificates/core/names.ts';

const pattern = new RegExp(API_ADDRESS_PATTERN);

/**
 * Returns the `ADDRESS:PORT` of the HTTP API for the host record. If the API listens on all interfaces, the agent's mesh address is used.
 * Returns undefined if there is no usable address. For example, other members would reject a record with an IPv6 zone id.
 *
 * @param meshAddresses the multiaddrs that the agent advertises
 */
export function apiAddress({ address, port }: ListenAt, meshAddresses: readonly string[]): string | undefined {
  const isAny = address === '0.0.0.0' || address === '::';
  const host = isAny ? meshAddresses.map(hostInAddress).find((found) => found !== undefined) : address;
  if (host === undefined) return undefined;
  const text = `${isIP(host) === 6 ? `[${host}]` : host}:${port}`;
  return pattern.test(text) ? text : undefined;
}

const SERVER_NAMES_MAX = 64;

/** Returns the names and addresses by which clients may reach this host, for its certificate. */
export function serverNames(name: string, meshAddresses: readonly string[], others: readonly string[] = []): string[] {
  const addresses = Object.entries(networkInterfaces())
    .filter(([device]) => !/^(docker|br-|veth|shoal)/.test(device))
    .flatMap(([, found = []]) => found.filter(({ scopeid }) => !scopeid).map(({ address }) => address));
  const advertised = meshAddresses.flatMap((address) => hostInAddress(address) ?? []);
  const names = [name, hostname(), 'localhost', ...advertised, ...others, ...addresses].map((each) =>
    each.toLowerCase(),
  );
  return [...new Set(names)].filter((each) => isIP(each) !== 0 || isServerName(each)).slice(0, SERVER_NAMES_MAX);
}
