import type Docker from 'dockerode';
import { parseBytes } from '../../../../protocol/units.ts';
import type { CreateContainer, EngineLan, EngineNetwork } from '../engine.ts';
import { configOf, hostConfigOf } from './run-options.ts';

const NANOS_PER_MS = 1e6;
const LOG_FILES = 2;
const RESOLV_CONF = '/etc/resolv.conf';
/** Before Docker 25, the mounts below a read-only bind mount stay writable. */
const NO_SUBMOUNTS = { NonRecursive: true, Propagation: 'rprivate' } as const;
/**
 * The kernel kills the process with the highest score, which is its share of the host's memory in thousandths plus this
 * adjustment (proc_pid_oom_score_adj(5)). The maximum is 1,000. With a negative value, a container fails to start on a host
 * without CAP_SYS_RESOURCE, such as an LXC guest.
 */
const OOM_SCORES = {
  batch: { unlimited: 1_000, limited: 900 },
  normal: { unlimited: 700, limited: 300 },
  critical: { unlimited: 100, limited: 0 },
} as const;

/** Builds the request for `POST /containers/create`. Docker's restart policy is off because the agent restarts containers. */
export function createOptions(container: CreateContainer): Docker.ContainerCreateOptions {
  const { memoryLimitBytes, cpuMilli, ports, volumes, files, logMaxBytes, network, resolver, options = {} } = container;
  const attachment = typeof network === 'object' && 'address' in network ? network : undefined;
  const shared = typeof network === 'object' && 'container' in network ? network : undefined;
  // Such a container can forge its address anyway, and iptables needs NET_RAW.
  const isNetAdmin = options.capAdd?.some((name) => /^(CAP_)?NET_ADMIN$/i.test(name));
  const { grantedPaths = [] } = container;
  const targets = [
    ...[...files, ...grantedPaths].map(({ target }) => target),
    ...(options.binds ?? []).map((bind) => bind.split(':')[1]),
  ];
  const resolvConfPath = targets.includes(RESOLV_CONF) ? undefined : resolver?.resolvConfPath;
  return {
    name: container.name,
    Image: container.image,
    ...(container.command === undefined ? {} : { Cmd: [...container.command] }),
    ...(container.entrypoint === undefined ? {} : { Entrypoint: [...container.entrypoint] }),
    Env: [
      ...Object.entries(container.env).map(([key, value]) => `${key}=${value}`),
      ...(container.unsetEnv ?? []).filter((key) => !Object.hasOwn(container.env, key)),
    ],
    Labels: { ...container.labels },
    ExposedPorts: Object.fromEntries(ports.map((port) => [`${port.container}/${port.protocol}`, {}])),
    ...(container.stopSignal === undefined ? {} : { StopSignal: container.stopSignal }),
    StopTimeout: seconds(container.stopGraceMs),
    ...healthcheck(container),
    ...configOf(options),
    ...(network === 'disabled' && { NetworkDisabled: true }),
    ...(attachment && {
      NetworkingConfig: {
        EndpointsConfig: { [attachment.network]: { IPAMConfig: { IPv4Address: attachment.address } } },
      },
    }),
    HostConfig: {
      ...hostConfigOf(options),
      ...(typeof network === 'string' && { NetworkMode: network === 'disabled' ? 'none' : network }),
      ...(attachment && { NetworkMode: attachment.network }),
      ...(shared && { NetworkMode: `container:${shared.container}` }),
      ...((attachment || shared?.isAttached) && !isNetAdmin && { CapDrop: [...(options.capDrop ?? []), 'NET_RAW'] }),
      // `Dns` serves images that use Docker's resolver address, 127.0.0.11, directly.
      ...(resolver && !shared && { Dns: [resolver.address] }),
      Memory: memoryLimitBytes,
      MemorySwap: memorySwapOf(memoryLimitBytes, options.memorySwap),
      MemoryReservation: container.memoryReservationBytes ?? 0,
      OomScoreAdj: OOM_SCORES[container.priority ?? 'normal'][memoryLimitBytes === 0 ? 'unlimited' : 'limited'],
      NanoCpus: cpuMilli * NANOS_PER_MS,
      PortBindings: portBindings(ports),
      Mounts: [
        ...volumes.map(({ name, target, readOnly, noCopy, plugin }) => ({
          ...mount('volume', name, target, readOnly),
          VolumeOptions: volumeOptions(noCopy, plugin),
        })),
        ...(container.scratch ?? []).map(({ name, target, readOnly }) => ({
          ...mount('volume', name, target, readOnly),
          VolumeOptions: volumeOptions(true),
        })),
        // Unlike `Binds`, a mount does not create a directory when the source is missing.
        ...files.map(({ source, target, isWritable }) => mount('bind', source, target, !isWritable)),
        ...grantedPaths.map(({ source, target }) => ({
          ...mount('bind', source, target, true),
          BindOptions: NO_SUBMOUNTS,
        })),
        ...(resolvConfPath === undefined ? [] : [mount('bind', resolvConfPath, RESOLV_CONF, true)]),
      ],
      // Without an init, a program that was not written to be PID 1 ignores SIGTERM.
      Init: container.init ?? true,
      RestartPolicy: { Name: 'no' },
      LogConfig: {
        Type: 'json-file',
        Config: { 'max-size': String(Math.floor(logMaxBytes / LOG_FILES)), 'max-file': String(LOG_FILES) },
      },
    },
  };
}

/** A value equal to the memory limit disables swap. Docker refuses a lower one, and any value without a memory limit. */
function memorySwapOf(memoryLimitBytes: number, memorySwap = '0'): number {
  if (memoryLimitBytes === 0) return 0;
  return memorySwap === '-1' ? -1 : Math.max(memoryLimitBytes, parseBytes(memorySwap) ?? 0);
}

/** Checks whether a program is an init system. s6 and systemd refuse to run unless they are PID 1. */
export const isInit = (program = ''): boolean =>
  /(^|\/)(init|systemd|s6-svscan|tini(-static)?|dumb-init)$/.test(program);

export const MTU_OPTION = 'com.docker.network.driver.mtu';

/** Builds the request for `POST /networks/create`. */
export function networkOptions(network: EngineNetwork | EngineLan): Docker.NetworkCreateOptions {
  const { name, subnet, gateway } = network;
  const common = {
    Name: name,
    CheckDuplicate: true,
    IPAM: { Driver: 'default', Config: [{ Subnet: subnet, Gateway: gateway }] },
  };
  if ('parent' in network) return { ...common, Driver: 'macvlan', Options: { parent: network.parent } };
  return {
    ...common,
    Options: {
      'com.docker.network.bridge.name': network.bridge,
      'com.docker.network.bridge.enable_icc': 'false',
      'com.docker.network.bridge.enable_ip_masquerade': 'false',
      [MTU_OPTION]: String(network.mtu),
    },
  };
}

/** Without the name of a driver, Docker asks every plugin about a new volume, and waits for one that hangs. */
const volumeOptions = (noCopy = false, driver = 'local') => ({
  NoCopy: noCopy,
  Labels: {},
  DriverConfig: { Name: driver, Options: {} },
});

const mount = (type: 'volume' | 'bind', source: string, target: string, isReadOnly: boolean): Docker.MountSettings => ({
  Type: type,
  Source: source,
  Target: target,
  ReadOnly: isReadOnly,
});

/** Rounds up to whole seconds, the unit of Docker's stop timeout. */
export const seconds = (ms: number): number => Math.ceil(ms / 1_000);

function portBindings(ports: CreateContainer['ports']): Record<string, Docker.PortBinding[]> {
  const bindings: Record<string, Docker.PortBinding[]> = {};
  for (const { container, host, protocol, address } of ports) {
    const key = `${container}/${protocol}`;
    bindings[key] = [
      ...(bindings[key] ?? []),
      { ...(address === undefined ? {} : { HostIp: address }), HostPort: String(host) },
    ];
  }
  return bindings;
}

function healthcheck({ health, imageHealth }: CreateContainer): Pick<Docker.ContainerCreateOptions, 'Healthcheck'> {
  if (health === 'none') return { Healthcheck: { Test: ['NONE'] } };
  const timing = health ?? imageHealth;
  if (timing === undefined) return {};
  // Docker takes the image's value in place of an empty test or a 0.
  const { intervalMs = 0, timeoutMs = 0, retries = 0, startPeriodMs = 0 } = timing;
  return {
    Healthcheck: {
      Test: health ? ['CMD', ...health.command] : [],
      Interval: intervalMs * NANOS_PER_MS,
      Timeout: timeoutMs * NANOS_PER_MS,
      Retries: retries,
      StartPeriod: startPeriodMs * NANOS_PER_MS,
    },
  };
}
