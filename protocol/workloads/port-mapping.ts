import { limits } from '../limits.ts';
import type { PortSpec } from '../schemas/workloads/version.ts';

const MAPPING = /^(?:(?:(\d+\.\d+\.\d+\.\d+):)?(\d+(?:-\d+)?)?:)?(\d+(?:-\d+)?)(?:\/(tcp|udp))?$/;

/** Parses `80` or `8000-8010`. */
function parseRange(text: string): { readonly first: number; readonly count: number } | undefined {
  const [first = 0, last = first] = text.split('-').map(Number);
  return first >= 1 && first <= last && last <= 65_535 ? { first, count: last - first + 1 } : undefined;
}

/**
 * Parses Docker's notation, `[[ADDRESS:][HOST]:]CONTAINER[/udp]`, into one spec for each port. HOST and CONTAINER may be ranges of
 * the same length. The schema validates the address.
 *
 * @returns undefined if the text is invalid, or has more ports than a spec may have
 */
export function parsePortMapping(text: string): PortSpec[] | undefined {
  const [, address, hostText, containerText = '', protocol] = MAPPING.exec(text) ?? [];
  const container = parseRange(containerText);
  const host = hostText === undefined ? undefined : parseRange(hostText);
  if (container === undefined || container.count > limits.ports) return undefined;
  if (hostText !== undefined && host?.count !== container.count) return undefined;
  return Array.from({ length: container.count }, (_, offset) => ({
    ...(address === undefined ? {} : { address }),
    ...(host === undefined ? {} : { host: host.first + offset }),
    container: container.first + offset,
    protocol: protocol === 'udp' ? 'udp' : 'tcp',
  }));
}

/** Consecutive ports. `host` and `container` are each a port or a range, such as `8000-8010`. */
export interface PortRun {
  /** `ADDRESS:`, or empty for all addresses. */
  readonly prefix: string;
  /** Empty for automatic ports. */
  readonly host: string;
  readonly container: string;
  readonly protocol: 'tcp' | 'udp';
}

/** Joins consecutive ports into ranges, for display. */
export function portRuns(ports: readonly PortSpec[]): PortRun[] {
  const runs: { readonly first: PortSpec; count: number }[] = [];
  for (const port of ports) {
    const run = runs.at(-1);
    if (run !== undefined && isAtOffset(port, run.first, run.count)) run.count += 1;
    else runs.push({ first: port, count: 1 });
  }
  return runs.map(({ first: { address, host, container, protocol = 'tcp' }, count }) => {
    const range = (first: number): string => (count === 1 ? String(first) : `${first}-${first + count - 1}`);
    const prefix = address === undefined ? '' : `${address}:`;
    return { prefix, host: host === undefined ? '' : range(host), container: range(container), protocol };
  });
}

const isAtOffset = (port: PortSpec, first: PortSpec, offset: number): boolean =>
  port.address === first.address &&
  (port.protocol ?? 'tcp') === (first.protocol ?? 'tcp') &&
  port.container === first.container + offset &&
  port.host === (first.host === undefined ? undefined : first.host + offset);
