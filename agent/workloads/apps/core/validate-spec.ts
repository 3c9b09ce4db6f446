import type { FieldError } from '../../../../protocol/errors.ts';
import { pointerPart } from '../../../../protocol/foundation/json-pointer.ts';
import { parseImageReference } from '../../../../protocol/images/image-reference.ts';
import { DEV_LOG, isLogFilePath } from '../../../../protocol/inspection/log-sources.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { PortSpec, VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { writeCores } from '../../../../protocol/units.ts';
import { containerOptions, optionNames } from '../../../../protocol/workloads/container-options.ts';
import type { CpuSpec } from '../../../../protocol/workloads/cpu.ts';
import { extrasWithPointers } from '../../../../protocol/workloads/extra-containers.ts';
import { roleCheckKinds } from '../../../../protocol/workloads/role-settings.ts';
import { HIDDEN } from '../../../foundation/access/core/hide-config.ts';
import { validateConstraints } from '../../../foundation/hosts/core/constraints.ts';
import { isCapability } from './capabilities.ts';
import { atPointer, validateExtras } from './extra-containers.ts';
import { mountPointsOf, pathParts, validateFilePaths } from './file-paths.ts';
import { validateMemory } from './memory.ts';

/** Docker labels with this prefix are reserved for the agent. */
const RESERVED_LABELS = 'shoal.';

/** Validates a spec beyond its schema. Returns no errors if it is valid. The pointers start at the command's `spec` field. */
export function validateSpec(spec: VersionSpec, stackDefaultMemoryBytes: number | undefined): FieldError[] {
  return [
    ...validateContainer(spec),
    ...extrasWithPointers(spec).flatMap(({ extra, pointer }) =>
      atPointer(pointer, [...validateContainer(extra), ...validateMemory(extra, undefined), ...validateCpu(extra)]),
    ),
    ...validateExtras(spec),
    ...validateMemory(spec, stackDefaultMemoryBytes),
    ...validateCpu(spec),
    ...validatePorts(spec.ports ?? []),
    ...validateNetworkMode(spec),
    ...validateMaxPerHost(spec),
    ...validateHealth(spec),
    ...validateRoles(spec),
    ...validateLogSources(spec),
    ...validateConstraints(spec.constraints ?? [], '/spec/constraints'),
    ...validateAffinity(spec),
    ...validateSpread(spec),
    ...validateLabels(spec),
    ...validateNotHidden(spec),
  ];
}

/** Validates the fields that the main container has in common with sidecars and init containers. */
const validateContainer = (spec: VersionSpec): FieldError[] => [
  ...validateImage(spec),
  ...validateContainerOptions(spec),
  ...validateMounts(spec),
  ...validateFilePaths(spec),
  ...validateSecretRefs(spec),
];

/** Checks that each secret is either a file or a variable, and that no variable is set twice. `file-paths.ts` checks the paths. */
function validateSecretRefs({ secrets = [], env = {} }: Pick<VersionSpec, 'secrets' | 'env'>): FieldError[] {
  const variables = new Set(Object.keys(env));
  return secrets.flatMap((ref, index): FieldError[] => {
    if (ref.env === undefined) return [];
    const pointer = `/spec/secrets/${index}/env`;
    if ((ref.target ?? ref.mode ?? ref.uid ?? ref.gid) !== undefined)
      return [{ pointer, detail: msg('apps.field-secret-env-or-file') }];
    if (variables.has(ref.env)) return [{ pointer, detail: msg('apps.field-secret-env-twice', { name: ref.env }) }];
    variables.add(ref.env);
    return [];
  });
}

/** Checks the notation of a spec's container options. The pointers start at the command's `spec` field. */
function validateContainerOptions(spec: VersionSpec): FieldError[] {
  return optionNames.flatMap((name) => {
    const format = containerOptions[name];
    if (!('pattern' in format)) return [];
    return [spec[name] ?? []].flat().flatMap((value, index) => {
      const pointer = format.kind === 'list' ? `/spec/${name}/${index}` : `/spec/${name}`;
      const shown = String(value).slice(0, 80);
      if ((name === 'capAdd' || name === 'capDrop') && !isCapability(String(value)))
        return { pointer, detail: msg('apps.field-unknown-capability', { value: shown }) };
      if (format.pattern.test(String(value))) return [];
      return { pointer, detail: msg('apps.field-option-syntax', { value: shown, syntax: format.syntax }) };
    });
  });
}

function validateLogSources(spec: VersionSpec): FieldError[] {
  const { logFiles = [], devLog, binds = [] } = spec;
  const errors = logFiles.flatMap((path, index): FieldError[] =>
    isLogFilePath(path) ? [] : [{ pointer: `/spec/logFiles/${index}`, detail: msg('log-sources.field-path') }],
  );
  const isMounted = binds.some((bind) => [DEV_LOG, '/dev'].includes(bind.split(':')[1] ?? ''));
  return devLog && isMounted
    ? [...errors, { pointer: '/spec/devLog', detail: msg('log-sources.field-mounted') }]
    : errors;
}

function validateImage({ image }: VersionSpec): FieldError[] {
  if (parseImageReference(image) !== undefined) return [];
  return [{ pointer: '/spec/image', detail: msg('apps.field-invalid-image') }];
}

/** A spec that a guest exported has placeholders. Shoal itself puts one in a Traefik label that had a password hash. */
function validateNotHidden(value: unknown, pointer = '/spec'): FieldError[] {
  if (value === HIDDEN) return [{ pointer, detail: msg('apps.field-hidden-value', { value: HIDDEN }) }];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value)
    .filter(([key]) => !/^traefik\./i.test(key))
    .flatMap(([key, part]) => validateNotHidden(part, `${pointer}/${pointerPart(key)}`));
}

const protocolOf = (port: PortSpec): string => port.protocol ?? 'tcp';

/** Each container port and each host port may appear only once per protocol. */
function validatePorts(ports: readonly PortSpec[]): FieldError[] {
  const fieldErrors: FieldError[] = [];
  const inContainer = new Set<string>();
  const onHost = new Set<string>();
  for (const [index, port] of ports.entries()) {
    const container = `${port.container}/${protocolOf(port)}`;
    if (inContainer.has(container)) {
      fieldErrors.push({
        pointer: `/spec/ports/${index}/container`,
        detail: msg('apps.field-duplicate-port', { port: container }),
      });
    }
    inContainer.add(container);
    if (port.host === undefined) continue;
    const host = `${port.host}/${protocolOf(port)}`;
    if (onHost.has(host)) {
      fieldErrors.push({
        pointer: `/spec/ports/${index}/host`,
        detail: msg('apps.field-duplicate-host-port', { port: host }),
      });
    }
    onHost.add(host);
  }
  return fieldErrors;
}

/** Docker ignores published ports in the modes `host` and `none`, and the agent cannot connect to a container without a network. */
function validateNetworkMode({ networkMode: mode, networks, ports = [], health }: VersionSpec): FieldError[] {
  if (mode === undefined) return [];
  const fieldErrors: FieldError[] = [];
  if (networks !== undefined)
    fieldErrors.push({ pointer: '/spec/networks', detail: msg('apps.field-networks-with-mode', { mode }) });
  if (ports.length > 0)
    fieldErrors.push({ pointer: '/spec/ports', detail: msg('apps.field-ports-with-mode', { mode }) });
  const check = (['http', 'tcp'] as const).find((kind) => health?.[kind] !== undefined);
  if (mode === 'none' && check !== undefined)
    fieldErrors.push({ pointer: `/spec/health/${check}`, detail: msg('apps.field-check-without-network') });
  return fieldErrors;
}

/** Two mounts cannot share a mount point. `/data` and `/data/` are the same mount point. */
function validateMounts(spec: VersionSpec): FieldError[] {
  const fieldErrors: FieldError[] = [];
  const targets = new Set<string>();
  for (const { pointer, path } of mountPointsOf(spec)) {
    const parts = pathParts(path);
    const target = `/${parts.join('/')}`;
    if (parts.includes('..')) fieldErrors.push({ pointer, detail: msg('apps.field-path-parent') });
    else if (target === '/') fieldErrors.push({ pointer, detail: msg('apps.field-volume-at-root') });
    else if (targets.has(target))
      fieldErrors.push({ pointer, detail: msg('apps.field-duplicate-mount', { path: target }) });
    targets.add(target);
  }
  return fieldErrors;
}

function validateMaxPerHost(spec: VersionSpec): FieldError[] {
  const port = spec.ports?.find(({ host }) => host !== undefined)?.host;
  if (port === undefined || spec.maxPerHost === undefined || spec.maxPerHost === 1) return [];
  return [{ pointer: '/spec/maxPerHost', detail: msg('apps.field-max-per-host-fixed-port', { port }) }];
}

const validateAffinity = ({ affinity = [] }: VersionSpec): FieldError[] =>
  affinity.flatMap(({ rule, required }, index) =>
    rule === 'near' && required
      ? { pointer: `/spec/affinity/${index}/required`, detail: msg('apps.field-near-required') }
      : [],
  );

function validateSpread({ spread = [] }: VersionSpec): FieldError[] {
  const labels = spread.map(({ label }) => label);
  return labels.flatMap((label, index) =>
    labels.indexOf(label) === index
      ? []
      : [{ pointer: `/spec/spread/${index}/label`, detail: msg('apps.field-duplicate', { value: label }) }],
  );
}

function validateHealth({ health, imageHealth }: VersionSpec): FieldError[] {
  if (health === undefined) return [];
  if (imageHealth !== undefined) return [{ pointer: '/spec/imageHealth', detail: msg('apps.field-image-health') }];
  const given = (['command', 'http', 'tcp', 'none'] as const).filter((way) => health[way] !== undefined);
  if (given.length === 1) return [];
  const pointer = given.length === 0 ? '/spec/health' : `/spec/health/${given[1]}`;
  return [{ pointer, detail: msg('apps.field-one-health-check') }];
}

function validateRoles({ roles = [], networkMode }: VersionSpec): FieldError[] {
  if (networkMode === 'none' && roles.length > 0)
    return [{ pointer: '/spec/roles', detail: msg('roles.needs-network') }];
  return roles.flatMap((role, index) => {
    const pointer = `/spec/roles/${index}`;
    if (roles.findIndex(({ name }) => name === role.name) < index)
      return { pointer: `${pointer}/name`, detail: msg('apps.field-duplicate', { value: role.name }) };
    if (role.default && (role.shared || roles.findIndex((each) => each.default) < index))
      return { pointer: `${pointer}/default`, detail: msg('roles.one-default') };
    const kinds = roleCheckKinds.filter((kind) => role[kind] !== undefined);
    return kinds.length === 1 ? [] : { pointer, detail: msg('roles.one-check') };
  });
}

function validateLabels(spec: VersionSpec): FieldError[] {
  return Object.keys(spec.labels ?? {})
    .filter((label) => label.startsWith(RESERVED_LABELS))
    .map((label) => ({
      pointer: `/spec/labels/${pointerPart(label)}`,
      detail: msg('apps.field-reserved-label', { prefix: RESERVED_LABELS }),
    }));
}

function validateCpu({ cpuMilli, cpuReservationMilli = 0 }: CpuSpec): FieldError[] {
  if (!cpuMilli || cpuReservationMilli <= cpuMilli) return [];
  const detail = msg('apps.field-reservation-above-cpu-limit', { limit: writeCores(cpuMilli) });
  return [{ pointer: '/spec/cpuReservationMilli', detail }];
}
