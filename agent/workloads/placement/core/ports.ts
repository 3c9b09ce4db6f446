import type { PublishedPort } from '../../../../protocol/schemas/foundation/host.ts';
import type { PortSpec } from '../../../../protocol/schemas/workloads/version.ts';

/** Identifies a host port, for example `tcp/8080`. It has no address: a port that is used on any address counts as taken. */
export type PortKey = `${'tcp' | 'udp'}/${number}`;

/** The inclusive range from which automatic host ports are chosen. */
export interface PortRange {
  readonly first: number;
  readonly last: number;
}

/** The range of automatic host ports. It is below Linux's ephemeral range (32768 and up), which outgoing connections use. */
export const defaultPortRange: PortRange = { first: 20_000, last: 29_999 };

export type PortChoice =
  | { readonly ok: true; readonly ports: readonly PublishedPort[] }
  /** `port` is the fixed port that is in use, or undefined if the range has no free port left. */
  | { readonly ok: false; readonly port: PortKey | undefined };

export const portKey = (port: Pick<PublishedPort, 'host' | 'protocol'>): PortKey => `${port.protocol}/${port.host}`;

/**
 * Chooses the host ports for one replica. Fixed ports are used as given. Automatic ports come from the range, starting at a
 * random position so that a port that was just freed is not immediately given to another app.
 */
export function choosePorts(
  specs: readonly PortSpec[],
  isTaken: (key: PortKey) => boolean,
  range: PortRange,
  rng: () => number,
): PortChoice {
  const fixed = fixedPorts(specs);
  const refused = fixed.find((key, index) => isTaken(key) || fixed.indexOf(key) < index);
  if (refused !== undefined) return { ok: false, port: refused };

  const chosen = new Set<PortKey>(fixed);
  const ports: PublishedPort[] = [];
  for (const spec of specs) {
    const protocol = spec.protocol ?? 'tcp';
    const host = spec.host ?? freePort(protocol, (key) => chosen.has(key) || isTaken(key), range, rng);
    if (host === undefined) return { ok: false, port: undefined };
    chosen.add(portKey({ host, protocol }));
    ports.push({
      container: spec.container,
      host,
      protocol,
      ...(spec.address === undefined ? {} : { address: spec.address }),
    });
  }
  return { ok: true, ports };
}

/** Checks that published ports match their specs. An automatic port may have any host port. */
export const fitsSpecs = (ports: readonly PublishedPort[], specs: readonly PortSpec[]): boolean =>
  ports.length === specs.length &&
  specs.every((spec, index) => {
    const port = ports[index];
    if (port === undefined || port.container !== spec.container || port.address !== spec.address) return false;
    return port.protocol === (spec.protocol ?? 'tcp') && (spec.host === undefined || spec.host === port.host);
  });

/** Returns an address of the specs that a host with these addresses cannot bind. Every host has the loopback range and `0.0.0.0`. */
export const missingAddress = (specs: readonly PortSpec[], addresses: readonly string[]): string | undefined =>
  specs.find(
    ({ address }) =>
      address !== undefined && address !== '0.0.0.0' && !address.startsWith('127.') && !addresses.includes(address),
  )?.address;

const fixedPorts = (specs: readonly PortSpec[]): PortKey[] =>
  specs.flatMap(({ host, protocol }) => (host === undefined ? [] : [portKey({ host, protocol: protocol ?? 'tcp' })]));

function freePort(
  protocol: 'tcp' | 'udp',
  isTaken: (key: PortKey) => boolean,
  { first, last }: PortRange,
  rng: () => number,
): number | undefined {
  const size = last - first + 1;
  const start = Math.floor(rng() * size);
  for (let step = 0; step < size; step++) {
    const host = first + ((start + step) % size);
    if (!isTaken(portKey({ host, protocol }))) return host;
  }
  return undefined;
}
