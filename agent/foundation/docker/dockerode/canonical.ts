import { isIPv4 } from 'node:net';
import type Docker from 'dockerode';
import { compareText, sortedByKey } from '../../lib/core/order.ts';
import type { EngineContainer, HealthcheckState } from '../engine.ts';
import { subpathsOf } from './subpaths.ts';

type Ports = EngineContainer['ports'];

const NANOS_PER_MILLI_CPU = 1e6;
const NANOS_PER_MS = 1e6;
const DEFAULT_RETRIES = 3;
/** Docker's default for both the interval and the timeout of a health check. */
const DEFAULT_CHECK_MS = 30_000;
/** The timestamp that Docker uses for "never". */
const NEVER = '0001-01-01T00:00:00Z';

/** Normalizes the result of an inspect call: unordered collections are sorted, and the "never" timestamp becomes empty. */
export function canonical(container: Docker.ContainerInspectInfo): EngineContainer {
  const { State: state, HostConfig: host, Config: config } = container;
  const mounted = (container.Mounts ?? []).flatMap(({ Name, Destination }) =>
    Name ? [[Destination, Name] as const] : [],
  );
  const check = state.Health?.Log?.at(-1);
  const subpaths = subpathsOf(container.Name, config.Labels);
  const volumes = [...mounted, ...Object.entries(subpaths)];
  const anonymous = mounted.filter(([target]) => target in subpaths);
  return {
    engineId: container.Id,
    name: container.Name.replace(/^\//, ''),
    image: config.Image,
    labels: sortedByKey(config.Labels ?? {}),
    state: stateOf(state.Status),
    health: checkedHealthOf(container),
    ...(check?.ExitCode ? { failedCheck: { exitCode: check.ExitCode, output: check.Output ?? '' } } : {}),
    hasHealthcheck: hasHealthcheck(config.Healthcheck?.Test),
    address: addressOf(container.NetworkSettings?.Networks),
    ...addressesOf(container),
    exitCode: state.ExitCode,
    error: state.Error,
    isOomKilled: state.OOMKilled,
    memoryLimitBytes: host.Memory ?? 0,
    cpuMilli: cpuMilliOf(host),
    // Fixed ports are in the configuration, even while the container is stopped. Ports chosen by Docker are in the network settings.
    ports: portsOf([
      ...Object.entries(host.PortBindings ?? {}),
      ...Object.entries(container.NetworkSettings?.Ports ?? {}),
    ]),
    createdAt: timeOf(container.Created),
    startedAt: timeOf(state.StartedAt),
    finishedAt: timeOf(state.FinishedAt),
    ...(state.Pid > 0 ? { pid: state.Pid } : {}),
    ...(volumes.length > 0 ? { volumes: sortedByKey(Object.fromEntries(volumes)) } : {}),
    ...(anonymous.length > 0 ? { subpathVolumes: sortedByKey(Object.fromEntries(anonymous)) } : {}),
  };
}

/**
 * Builds a container from its list entry alone, for use when it cannot be inspected.
 *
 * @param seen the container as last seen, which supplies the fields that a list entry lacks
 */
export function canonicalFromList(line: Docker.ContainerInfo, seen: EngineContainer | undefined): EngineContainer {
  const { Id, Names, Image, Labels, State, Status, Ports, Created, NetworkSettings } = line;
  const now = {
    state: stateOf(State),
    health: healthOf(/\((?:health: )?(\w+)\)$/.exec(Status)?.[1]),
    exitCode: Number(/^Exited \((\d+)\)/.exec(Status)?.[1] ?? 0),
    address: addressOf(NetworkSettings?.Networks),
  };
  if (seen !== undefined) {
    const { addresses: _stale, ...kept } = seen;
    return { ...kept, ...now };
  }
  const createdAt = new Date(Created * 1_000).toISOString();
  const published = Ports.filter(({ PublicPort }) => PublicPort > 0).map(
    ({ IP, PrivatePort, PublicPort, Type }) =>
      [`${PrivatePort}/${Type}`, [{ HostIp: IP, HostPort: String(PublicPort) }]] as const,
  );
  return {
    ...now,
    engineId: Id,
    name: (Names[0] ?? '').replace(/^\//, ''),
    image: Image,
    labels: sortedByKey(Labels ?? {}),
    hasHealthcheck: now.health !== 'none',
    error: '',
    isOomKilled: false,
    memoryLimitBytes: 0,
    cpuMilli: 0,
    ports: portsOf(published),
    createdAt,
    startedAt: now.state === 'created' ? '' : createdAt,
    finishedAt: '',
    isListedOnly: true,
  };
}

/** Reads the CPU limit from NanoCpus (`--cpus`), or from the equivalent quota and period that older tools set. */
function cpuMilliOf({ NanoCpus: nanos = 0, CpuQuota: quota = 0, CpuPeriod: period = 0 }: Docker.HostConfig): number {
  if (nanos > 0) return Math.round(nanos / NANOS_PER_MILLI_CPU);
  return quota > 0 && period > 0 ? Math.round((quota / period) * 1_000) : 0;
}

/** @param bound pairs of a container port, such as `80/tcp`, and its host bindings */
function portsOf(bound: readonly (readonly [string, unknown])[]): Ports {
  const found = new Map<string, Ports[number]>();
  for (const [key, bindings] of bound) {
    const [port, protocol] = key.split('/');
    if (protocol !== 'tcp' && protocol !== 'udp') continue;
    for (const { HostIp: ip = '', HostPort: hostPort } of (bindings ?? []) as Docker.PortBinding[]) {
      const address = isIPv4(ip) && ip !== '0.0.0.0' ? { address: ip } : {};
      // A port published on both IPv4 and IPv6 has two bindings.
      if (Number(hostPort) > 0)
        found.set(`${key}/${hostPort}`, { container: Number(port), host: Number(hostPort), protocol, ...address });
    }
  }
  return [...found.values()].sort(
    (a, b) => a.container - b.container || a.host - b.host || compareText(a.protocol, b.protocol),
  );
}

const states: ReadonlySet<string> = new Set([
  'created',
  'running',
  'paused',
  'restarting',
  'removing',
  'exited',
  'dead',
]);
const stateOf = (state: string): EngineContainer['state'] =>
  states.has(state) ? (state as EngineContainer['state']) : 'dead';

/** Checks whether a `Healthcheck.Test` value enables a health check. A container's configuration includes its image's. */
export function hasHealthcheck(test: readonly string[] | undefined): boolean {
  const [way = 'NONE'] = test ?? [];
  return way !== 'NONE';
}

/** Returns a container's health check with Docker's defaults, if it has one. */
export function healthcheckStateOf({
  State: state,
  Config: config,
}: Docker.ContainerInspectInfo): HealthcheckState | undefined {
  const { Test = [], Interval = 0, Timeout = 0, Retries, StartPeriod = 0 } = config.Healthcheck ?? {};
  if (!hasHealthcheck(Test)) return undefined;
  const [way, ...words] = Test;
  const shell: string[] = 'Shell' in config && Array.isArray(config.Shell) ? config.Shell : ['/bin/sh', '-c'];
  const checkedAtMs = Date.parse(state.Health?.Log?.at(-1)?.End ?? '') || 0;
  return {
    command: way === 'CMD-SHELL' ? [...shell, ...words] : words,
    intervalMs: Interval / NANOS_PER_MS || DEFAULT_CHECK_MS,
    timeoutMs: Timeout / NANOS_PER_MS || DEFAULT_CHECK_MS,
    retries: Retries || DEFAULT_RETRIES,
    startPeriodMs: StartPeriod / NANOS_PER_MS,
    lastRun: { atMs: Math.max(checkedAtMs, Date.parse(state.StartedAt)), failures: state.Health?.FailingStreak ?? 0 },
  };
}

/** Returns the address on the default bridge, or else on the first network in name order. */
function addressOf(networks: Readonly<Record<string, { readonly IPAddress: string }>> = {}): string {
  const named = Object.entries(networks).sort(([a], [b]) => compareText(a, b));
  const addresses = [networks.bridge?.IPAddress ?? '', ...named.map(([, { IPAddress }]) => IPAddress)];
  return addresses.find((address) => address !== '') ?? '';
}

function addressesOf({
  State,
  HostConfig,
  NetworkSettings,
}: Docker.ContainerInspectInfo): Pick<EngineContainer, 'addresses'> {
  if (State.Status !== 'running' || /^(host$|none$|container:)/.test(HostConfig.NetworkMode ?? 'none')) return {};
  const networks = Object.values(NetworkSettings?.Networks ?? {});
  return { addresses: networks.flatMap(({ IPAddress }) => IPAddress || []).sort(compareText) };
}

export function healthOf(health: string | undefined): EngineContainer['health'] {
  return health === 'starting' || health === 'healthy' || health === 'unhealthy' ? health : 'none';
}

/** Docker marks a container as unhealthy from a pause until its next check passes. This returns what its checks have found. */
function checkedHealthOf({ State: state, Config: config }: Docker.ContainerInspectInfo): EngineContainer['health'] {
  const { Status, FailingStreak = 0, Log } = state.Health ?? {};
  if (Status !== 'unhealthy' || !state.Running || FailingStreak >= (config.Healthcheck?.Retries || DEFAULT_RETRIES))
    return healthOf(Status);
  const startedAtMs = Date.parse(state.StartedAt);
  return Log?.some(({ ExitCode, Start }) => ExitCode === 0 && Date.parse(Start) >= startedAtMs)
    ? 'healthy'
    : 'starting';
}

/** Truncates Docker's nanosecond timestamps to milliseconds, which every parser accepts. */
const timeOf = (time: string): string => (time === NEVER || time === '' ? '' : new Date(time).toISOString());
