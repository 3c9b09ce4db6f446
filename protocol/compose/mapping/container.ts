import { limits } from '../../limits.ts';
import { msg } from '../../messages/message.ts';
import { type HealthSpec, KEY_PATTERN } from '../../schemas/workloads/version.ts';
import {
  type ContainerOptions,
  containerOptions,
  DEFAULT_PIDS_LIMIT,
  mapOptions,
  type OptionName,
} from '../../workloads/container-options.ts';
import { hasUnknownTemplate, PLACEHOLDERS } from '../../workloads/swarm-templates.ts';
import { compact } from './compact.ts';
import type { Field } from './field.ts';
import { isPeriodic } from './updates.ts';

export const UNKNOWN_TEMPLATE = msg('mapping.unknown-template', { names: PLACEHOLDERS.map((name) => `.${name}`) });

/** Reports a value that is not in the notation of a container option. Returns the value. */
export function checkOption(field: Field, name: OptionName, value: string): string {
  const format = containerOptions[name];
  if ('pattern' in format && !format.pattern.test(value))
    field.error(
      name === 'hostname' && value.includes('{{')
        ? UNKNOWN_TEMPLATE
        : msg('mapping.expected', { example: format.syntax }),
    );
  return value;
}

/** Docker reads 0 and -1 as no limit. */
const positive = (value: number | undefined) => (value !== undefined && value > 0 ? value : undefined);

/** Maps what a main container and a sidecar have in common, except for the image and the mounts. */
export function mapContainer(service: Field) {
  const entrypoint = service.get('entrypoint');
  for (const variable of service.get('environment').entries())
    if (hasUnknownTemplate(variable.text() ?? '')) variable.warn(UNKNOWN_TEMPLATE);
  checkPolicies(service);
  return {
    ...(entrypoint.isSet && { entrypoint: entrypoint.texts() }),
    ...compact({
      command: service.get('command').texts(),
      env: service.get('environment').record(),
      unsetEnv: service
        .get('environment')
        .entries()
        .flatMap(({ key, isSet }) => (!isSet && key.match(KEY_PATTERN) ? key : [])),
      init: service.get('init').flag() ?? false,
      stopSignal: service.get('stop_signal').text()?.toUpperCase() || undefined,
      stopGraceMs: atMost(service.get('stop_grace_period'), 600_000),
      ...(mapOptions((name) => optionOf(service, name)) as ContainerOptions),
      ...resourcesOf(service),
    }),
  };
}

function atMost(field: Field, maxMs: number): number | undefined {
  const ms = field.durationMs();
  if (ms === undefined || ms <= maxMs) return ms;
  field.warn(msg('mapping.reduced', { max: `${maxMs / 60_000}m` }));
  return maxMs;
}

function checkPolicies(service: Field): void {
  const pull = service.get('pull_policy');
  const policy = pull.text() || 'always';
  if (!['always', 'missing', 'if_not_present', 'build'].includes(policy) && !isPeriodic(policy))
    pull.ignore(msg('mapping.why-pull'));
  const driver = service.get('logging', 'driver');
  const name = driver.text() || 'local';
  if (name === 'none' || name === 'journald') driver.ignore(msg('mapping.why-logs'));
  else if (name !== 'local' && name !== 'json-file') driver.refuse(msg('mapping.why-logs'));
}

/** The kernel's default period of a CPU quota. */
const CPU_PERIOD_US = 100_000;

function resourcesOf(service: Field) {
  const resources = service.get('deploy', 'resources');
  const limit = (key: string, alternative: string) => resources.get('limits', key).or(service.get(alternative));
  const quota = (service.get('cpu_quota').number() ?? 0) / (service.get('cpu_period').number() || CPU_PERIOD_US);
  const pids = limit('pids', 'pids_limit');
  if ((pids.number() ?? 0) < 0) pids.warn(msg('mapping.pids-limited', { max: DEFAULT_PIDS_LIMIT }));
  const reserved = positive(resources.get('reservations', 'memory').or(service.get('mem_reservation')).bytes());
  return {
    memoryBytes: positive(limit('memory', 'mem_limit').bytes()),
    memoryReservationBytes: reserved && Math.max(reserved, limits.memoryBytesMin),
    memorySwap: (service.get('memswap_limit').bytes() || undefined)?.toString(),
    cpuMilli: positive(Math.round((limit('cpus', 'cpus').number() || quota) * 1_000)),
    cpuReservationMilli: positive(Math.round((resources.get('reservations', 'cpus').number() ?? 0) * 1_000)),
    pidsLimit: positive(pids.number()),
    gpus: gpusOf([...service.get('gpus').items(), ...resources.get('reservations', 'devices').items()]),
  };
}

function gpusOf([request, second]: readonly Field[]): string | undefined {
  second?.refuse(msg('mapping.why-gpus'));
  if (!request?.isMapping) return request?.choice('all');
  const isGpu = request
    .get('capabilities')
    .texts()
    .every((name) => ['gpu', 'compute', 'utility'].includes(name));
  if (!isGpu || (request.get('driver').text() || 'nvidia') !== 'nvidia') return request.refuse(msg('mapping.why-gpus'));
  const ids = request.get('device_ids').texts();
  const count = request.get('count').text()?.replace(/^-1$/, 'all') ?? 'all';
  return checkOption(request, 'gpus', ids.length > 0 ? `device=${ids.join(',')}` : count);
}

/** These options have several sources, so they are mapped with the mounts or the resources. */
const MAPPED_ELSEWHERE: readonly OptionName[] = ['binds', 'tmpfs', 'gpus', 'memorySwap', 'pidsLimit'];

/** Writes an entry of a list in the notation of `docker run`, where a Compose file has another. */
const entryWriters: Partial<Record<OptionName, (item: Field) => string | undefined>> = {
  extraHosts: (item) => item.text()?.replaceAll(/[[\]]/g, ''),
  // Docker Compose omits a limit of 0.
  ulimits: (item) =>
    item.isMapping ? `${item.get('soft').number() ?? 0}:${item.get('hard').number() ?? 0}` : item.text(),
  devices: (item) =>
    item.isMapping
      ? ['source', 'target', 'permissions'].flatMap((key) => item.get(key).text() || []).join(':')
      : item.text(),
};

function optionOf(service: Field, name: OptionName): ContainerOptions[OptionName] {
  if (MAPPED_ELSEWHERE.includes(name)) return undefined;
  const { kind, compose } = containerOptions[name];
  const field = service.get(compose);
  if (kind === 'toggle') return field.flag() || undefined;
  if (kind === 'text') return field.parse('', (value) => checkOption(field, name, value));
  if (kind !== 'list') return positive(kind === 'size' ? field.bytes() : field.number());
  const write = entryWriters[name] ?? ((item: Field) => item.text());
  if (name === 'ulimits' || name === 'sysctls')
    return field.entries().map((entry) => checkOption(entry, name, `${entry.key}=${write(entry) ?? ''}`));
  const entries = field.items().map((item) => checkOption(item, name, write(item) ?? ''));
  return name === 'extraHosts' ? entries.sort() : entries;
}

const HEALTH_RETRIES_MAX = 100;
const HOUR_MS = 3_600_000;
export const HEALTH_DEFAULTS = { intervalMs: 30_000, timeoutMs: 30_000, retries: 3, startPeriodMs: 0 };

/** Maps a `healthcheck`, with the defaults of a Dockerfile's `HEALTHCHECK`. */
export function mapHealth(check: Field): HealthSpec | undefined {
  const [first, ...rest] = check.get('test').items();
  const kind = first?.choice('CMD', 'CMD-SHELL', 'NONE');
  if (check.get('disable').flag() || kind === 'NONE') return { none: true };
  if (first === undefined) return undefined;
  const words = rest.map((word) => word.text() ?? '');
  return {
    command: kind === 'CMD' ? words : ['/bin/sh', '-c', ...words],
    ...HEALTH_DEFAULTS,
    ...mapHealthTiming(check),
  };
}

/** Maps the timing that a `healthcheck` sets. As in Docker, 0 counts as not set. */
export function mapHealthTiming(check: Field) {
  const retries = check.get('retries').number() ?? 0;
  if (retries > HEALTH_RETRIES_MAX) check.get('retries').warn(msg('mapping.reduced', { max: HEALTH_RETRIES_MAX }));
  return compact({
    intervalMs: atMost(check.get('interval'), HOUR_MS) || undefined,
    timeoutMs: atMost(check.get('timeout'), HOUR_MS) || undefined,
    retries: Math.min(retries, HEALTH_RETRIES_MAX) || undefined,
    startPeriodMs: atMost(check.get('start_period'), HOUR_MS) || undefined,
  });
}
