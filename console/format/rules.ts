import type { PublishedPort } from '../../protocol/schemas/foundation/host.ts';
import type { NetworkAttachment } from '../../protocol/schemas/traffic/network.ts';
import type { Affinity, Spread, VersionSpec } from '../../protocol/schemas/workloads/version.ts';
import { parsePortMapping, portRuns } from '../../protocol/workloads/port-mapping.ts';
import { spread } from './row-formats.ts';

/** Parsers and formatters for spec fields, in the syntax of the CLI. Each parser returns undefined for invalid input. */

type Volume = NonNullable<VersionSpec['volumes']>[number];
type Port = NonNullable<VersionSpec['ports']>[number];

/** Splits the text into trimmed, non-empty lines. */
export const lines = (text: string): string[] =>
  text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');

/** Applies a parser to every line. The result is undefined if any line is invalid. */
export const eachLine =
  <T>(read: (line: string) => T | undefined) =>
  (text: string): T[] | undefined => {
    const found = lines(text).map(read);
    return found.some((one) => one === undefined) ? undefined : found.filter((one) => one !== undefined);
  };

export const writeAffinity = ({ rule, app, required }: Affinity): string => `${rule}=${app}${required ? '!' : ''}`;

/** Parses spread rules. A line is a label, such as `zone`, or the weight of one of its values, such as `class:big=3`. */
export function parseSpreads(text: string): Spread[] | undefined {
  const spreads = new Map<string, Spread>();
  for (const line of lines(text)) {
    const { label = '', value, weight } = spread.read(line);
    const before = spreads.get(label) ?? { label };
    if (value === undefined && weight === undefined) spreads.set(label, before);
    else if (value === undefined || !(Number(weight) > 0) || Object.hasOwn(before.weights ?? {}, value))
      return undefined;
    else spreads.set(label, { label, weights: { ...before.weights, [value]: Number(weight) } });
  }
  return [...spreads.values()];
}

export const writeSpread = ({ label, weights = {} }: Spread): string =>
  Object.entries(weights)
    .map(([value, weight]) => spread.write({ label, value, weight: String(weight) }))
    .join('\n') || label;

export function writeVolume({ name, target, readOnly, sharing, multiWriter }: Volume): string {
  const options = [readOnly && 'ro', sharing, multiWriter && 'multi-writer'].filter(Boolean).join(',');
  return [name, target, options].filter(Boolean).join(':');
}

/** Parses port mappings, such as `80, 127.0.0.1:8080:80, 5000-5010/udp`. The default protocol is left out. */
export const parsePorts = (text: string): Port[] | undefined =>
  eachLine(parsePortMapping)(text.replaceAll(/[\s,]+/g, '\n'))
    ?.flat()
    .map(({ protocol, ...port }) => (protocol === 'udp' ? { ...port, protocol } : port));

export const writePorts = (ports: readonly Port[]): string =>
  portRuns(ports)
    .map(
      ({ prefix, host, container, protocol }) =>
        `${prefix}${host}${prefix + host === '' ? '' : ':'}${container}${protocol === 'udp' ? '/udp' : ''}`,
    )
    .join(', ');

/** Formats a container's published ports, for example `20480→80/tcp`. */
export const writePublished = (ports: readonly PublishedPort[]): string =>
  portRuns(ports)
    .map(({ prefix, host, container, protocol }) => `${prefix}${host}→${container}/${protocol}`)
    .join(' ') || '–';

/** Parses a network's name, followed by the app's aliases on it: `backend db postgres`. The schema validates the names. */
export function parseNetwork(line: string): NetworkAttachment {
  const [name = '', ...aliases] = line.split(/[\s,]+/).filter((word) => word !== '');
  return aliases.length === 0 ? { name } : { name, aliases };
}

export const writeNetwork = ({ name, aliases = [] }: NetworkAttachment): string => [name, ...aliases].join(' ');

/** Parses environment variables, one `NAME=value` per line. */
export function parseEnv(text: string): Record<string, string> | undefined {
  const pairs = text.split('\n').filter((line) => line.trim() !== '');
  if (pairs.some((line) => line.indexOf('=') < 1)) return undefined;
  return Object.fromEntries(
    pairs.map((line) => [line.slice(0, line.indexOf('=')).trim(), line.slice(line.indexOf('=') + 1)]),
  );
}

export const parseInteger = (text: string): number | undefined =>
  /^\s*\d{1,6}\s*$/.test(text) ? Number(text) : undefined;
