import { parseConstraint as readConstraint } from '../../../protocol/foundation/constraints.ts';
import { limits } from '../../../protocol/limits.ts';
import type { Constraint } from '../../../protocol/schemas/foundation/common.ts';
import type {
  Affinity,
  PortSpec,
  Spread,
  VersionSpec,
  VolumeSpec,
} from '../../../protocol/schemas/workloads/version.ts';
import { parseScratchMount, parseVolumeMount } from '../../../protocol/storage/volume-mounts.ts';
import { parseAffinity as readAffinity } from '../../../protocol/workloads/parse-affinity.ts';
import { parsePortMapping } from '../../../protocol/workloads/port-mapping.ts';
import { usageError } from '../cli-error.ts';
import { parseAppName, parsePair } from './values.ts';

/** Parses `80`, `53/udp`, `8080:80`, `127.0.0.1::80` or `8000-8010`. Without a host port, the container's host picks a free one. */
export function parsePorts(text: string): readonly PortSpec[] {
  const ports = parsePortMapping(text);
  if (ports !== undefined) return ports;
  throw usageError(
    `invalid port '${text}': expected [[IPV4:][HOST]:]CONTAINER[/udp], with ports from 1 to 65535; ` +
      `ranges must have the same length, at most ${limits.ports}`,
  );
}

/** Parses `NAME:/path[:OPTION,...]`. */
export function parseVolume(text: string): VolumeSpec {
  if (text.startsWith('.')) {
    throw usageError(`invalid volume '${text}': a host path must be absolute; to send a local file, use --config-file`);
  }
  const mount = parseVolumeMount(text);
  if (mount !== undefined) return { ...mount, name: parseAppName(mount.name, 'volume') };
  throw usageError(
    `invalid volume '${text}': expected NAME:/path[:OPTION,...] with the options ro, shared or per-replica, and multi-writer`,
  );
}

/** Parses `[NAME:]/path[:ro]`. */
export function parseScratch(text: string): NonNullable<VersionSpec['scratch']>[number] {
  const mount = parseScratchMount(text);
  if (mount !== undefined) return { ...mount, name: parseAppName(mount.name, 'volume') };
  throw usageError(`invalid scratch directory '${text}': expected [NAME:]/path[:ro]`);
}

/** Parses `zone==a`, `zone!=a`, `zone in (a,b)` or `cores>=16`. */
export function parseConstraint(text: string): Constraint {
  const constraint = readConstraint(text.trim());
  if (constraint !== undefined) return constraint;
  throw usageError(
    `invalid constraint '${text}': expected a rule such as zone==a, zone!=a, 'zone in (a,b)' or 'cores>=16'`,
  );
}

/** Parses `KEY=VALUE`, or `KEY` alone to take the value from the CLI's own environment. */
export function parseEnv(text: string, shell: Readonly<Record<string, string | undefined>>): readonly [string, string] {
  if (text.includes('=')) return parsePair(text, 'variable');
  const value = shell[text];
  if (value === undefined) throw usageError(`environment variable ${text} is not set: use ${text}=VALUE, or export it`);
  return [text, value];
}

/** Parses `KEY=VALUE` lines, skipping empty lines and `#` comments. As in Docker, values are not unquoted. */
export function parseEnvFile(
  text: string,
  shell: Readonly<Record<string, string | undefined>>,
): readonly (readonly [string, string])[] {
  return text
    .split(/\r?\n/)
    .map((line) => line.trimStart())
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => parseEnv(line, shell));
}

/** @throws CliError if the text is not an affinity rule */
export function parseAffinity(text: string): Affinity {
  const affinity = readAffinity(text);
  if (affinity !== undefined) return affinity;
  throw usageError(
    `invalid affinity '${text}': expected with=APP or apart=STACK/APP, optionally followed by !, or near=APP`,
  );
}

/** Parses a label such as `zone`, or a label with weights such as `class:big=3,small=1`. */
export function parseSpread(text: string): Spread {
  const [label = '', ...rest] = text.split(':');
  if (rest.length === 0) return { label };
  const weights = rest
    .join(':')
    .split(',')
    .map((pair) => parsePair(pair, 'weight'));
  const wrong = weights.find(([, weight]) => !(Number(weight) > 0));
  if (wrong !== undefined) throw usageError(`invalid weight '${wrong[1]}': expected a number greater than 0`);
  return { label, weights: Object.fromEntries(weights.map(([value, weight]) => [value, Number(weight)])) };
}
