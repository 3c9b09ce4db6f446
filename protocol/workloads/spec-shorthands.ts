import { isMapping } from '../foundation/setting-reader.ts';
import { formatMessage } from '../messages/message.ts';
import { parseScratchMount, parseVolumeMount } from '../storage/volume-mounts.ts';
import { extraFields } from './extra-containers.ts';
import { parsePortMapping } from './port-mapping.ts';
import { readRole } from './role-settings.ts';
import { parseSecretRef } from './secret-refs.ts';

/** Maps each shorthand that users may write in a spec to its API field. */
export const shorthands = {
  memory: 'memoryBytes',
  memoryReservation: 'memoryReservationBytes',
  cpu: 'cpuMilli',
  cpuReservation: 'cpuReservationMilli',
  shmSize: 'shmSizeBytes',
  stopGrace: 'stopGraceMs',
  timeout: 'timeoutMs',
} as const;
type Shorthand = keyof typeof shorthands;

/** The lists whose items may be written as text. */
const itemParsers = {
  networks: (name: string) => ({ name }),
  secrets: parseSecretRef,
  volumes: parseVolumeMount,
  scratch: parseScratchMount,
};

export type ExpandedSpec =
  | { readonly ok: true; readonly spec: Readonly<Record<string, unknown>> }
  | { readonly ok: false; readonly detail: string };

const isContainer = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && 'image' in value;

const isShorthand = (key: string): key is Shorthand => Object.hasOwn(shorthands, key);

/**
 * Expands the shorthands of a YAML spec, such as `memory: 256m`, `cpu: 0.5` and `stopGrace: 5s`, into API fields. A network
 * may be a name, a port may be written like `8080:80`, and a secret or a mount like its flag. Roles may be a mapping by name. Sidecars and init containers
 * have the same shorthands. All other fields are left unchanged for the schema to validate.
 *
 * @param read a parser for the value of each shorthand
 */
export function expandShorthands(
  input: Readonly<Record<string, unknown>>,
  read: Readonly<Record<Shorthand, (text: string) => unknown>>,
): ExpandedSpec {
  const spec: Record<string, unknown> = {};
  for (const [key, value] of Object.entries(input)) {
    if (!isShorthand(key)) spec[key] = value;
    else if (Object.hasOwn(input, shorthands[key]))
      return { ok: false, detail: `set either ${key} or ${shorthands[key]}, not both` };
    else spec[shorthands[key]] = read[key](String(value));
  }
  if (Array.isArray(spec.ports))
    spec.ports = spec.ports.flatMap((port: unknown) =>
      typeof port === 'object' ? [port] : (parsePortMapping(String(port)) ?? [port]),
    );
  for (const [field, parse] of Object.entries(itemParsers)) {
    const items = spec[field];
    if (Array.isArray(items))
      spec[field] = items.map((item: unknown) => (typeof item === 'string' ? (parse(item) ?? item) : item));
  }
  if (isMapping(spec.roles)) {
    const roles = [];
    for (const [name, settings] of Object.entries(spec.roles)) {
      const role = readRole(name, settings);
      if (!role.ok)
        return {
          ok: false,
          detail: `${['roles', name, role.setting ?? []].flat().join('.')}: ${formatMessage(role.message)}`,
        };
      roles.push(role.role);
    }
    spec.roles = roles;
  }
  for (const field of extraFields) {
    const extras = spec[field];
    if (!Array.isArray(extras)) continue;
    const expanded: unknown[] = [];
    for (const extra of extras) {
      const result = isContainer(extra) ? expandShorthands(extra, read) : { ok: true as const, spec: extra };
      if (!result.ok) return result;
      expanded.push(result.spec);
    }
    spec[field] = expanded;
  }
  return { ok: true, spec };
}
