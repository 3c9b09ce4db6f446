import { posix } from 'node:path';
import { compact } from '../../../protocol/compose/mapping/compact.ts';
import type { ProjectFiles } from '../../../protocol/compose/project.ts';
import { isSystemPath } from '../../../protocol/workloads/system-paths.ts';
import {
  type Container,
  type DockerHost,
  labelsOf,
  type Mount,
  type SwarmFile,
  type SwarmService,
} from './docker-host.ts';
import { dokployLabelsOf } from './proxy-labels.ts';

export const SERVICE_LABEL = 'com.docker.swarm.service.name';
const NS_PER_S = 1e9;
/** The mode of a secret or a config that sets none. */
const DEFAULT_MODE = 0o444;

/** Describes a service as its tasks on this host, with the settings of its spec. */
export function swarmContainersOf(
  host: DockerHost,
  service: SwarmService,
  files: ProjectFiles,
): [Container, ...Container[]] {
  const { Name, Labels, TaskTemplate: template } = service.Spec;
  const { Command, Args, Dir, Mounts, StopGracePeriod, Hosts, ...spec } = template.ContainerSpec;
  const { Limits, Reservations } = template.Resources ?? {};
  const declared = (Mounts ?? []).map(
    ({ Type, Source = '', Target, ReadOnly }): Mount => ({
      Type,
      Source,
      Destination: Target,
      RW: !ReadOnly,
      ...(Type === 'volume' && { Name: Source }),
    }),
  );
  const bindings = (service.Endpoint?.Ports ?? []).map(({ TargetPort, Protocol, PublishedPort = '' }) => {
    return [`${TargetPort}/${Protocol}`, { HostIp: '', HostPort: String(PublishedPort) }] as const;
  });
  const Ports = Object.fromEntries(
    [...Map.groupBy(bindings, ([key]) => key)].map(([key, all]) => [key, all.map(([, binding]) => binding)]),
  );
  const Networks = Object.fromEntries(
    (template.Networks ?? []).map(({ Target, Aliases }) => [
      host.networks.find(({ Id }) => Id === Target)?.Name ?? Target,
      { Aliases: [Name, ...(Aliases ?? [])] },
    ]),
  );
  const describe = (task: Container | undefined): Container => ({
    Id: task?.Id ?? service.ID,
    Name,
    Created: task?.Created ?? service.CreatedAt,
    Image: task?.Image ?? '',
    State: { Running: true, Pid: task?.State.Pid ?? 0, ExitCode: 0 },
    Config: {
      ...spec,
      ...compact({ Entrypoint: Command ?? undefined, Cmd: Args ?? undefined, WorkingDir: Dir, Tty: spec.TTY }),
      ...(StopGracePeriod && { StopTimeout: Math.ceil(StopGracePeriod / NS_PER_S) }),
      ExposedPorts: task?.Config.ExposedPorts ?? null,
      Labels: { ...dokployLabelsOf(host, Name, files), ...spec.Labels, ...Labels },
    },
    HostConfig: {
      ...task?.HostConfig,
      NetworkMode: Networks.host ? 'host' : '',
      RestartPolicy: {
        Name: { none: 'no', 'on-failure': 'on-failure' }[template.RestartPolicy?.Condition ?? ''] ?? 'always',
      },
      Memory: Limits?.MemoryBytes,
      MemorySwap: 0,
      NanoCpus: Limits?.NanoCPUs,
      MemoryReservation: Reservations?.MemoryBytes,
      CapAdd: spec.CapabilityAdd,
      CapDrop: spec.CapabilityDrop,
      ReadonlyRootfs: spec.ReadOnly,
      Sysctls: spec.Sysctls,
      Init: spec.Init,
      ExtraHosts: Hosts?.flatMap((line) =>
        line.split(/\s+/).flatMap((name, index, [address]) => (index > 0 ? `${name}:${address}` : [])),
      ),
    },
    Mounts: [
      ...declared.filter(({ Name: volume }) => volume !== ''),
      ...(task?.Mounts ?? []).filter(
        ({ Type, Destination }) =>
          Type === 'volume' && !declared.some((each) => each.Name && each.Destination === Destination),
      ),
    ],
    NetworkSettings: { Ports, Networks },
  });
  const [first, ...rest] = host.containers.filter(
    (each) => each.State.Running && labelsOf(each)[SERVICE_LABEL] === Name,
  );
  return [describe(first), ...rest.map(describe)];
}

/** Returns why a service cannot be stopped and started again with all its data. */
export function whyNotSwarm(
  host: DockerHost,
  service: SwarmService | undefined,
  tasks: readonly Container[],
): string | undefined {
  if (host.swarm === undefined || service === undefined)
    return 'only a Swarm manager can scale it to 0. Promote this node on a manager: docker node promote NODE';
  const { nodeId } = host.swarm;
  const { Name, Mode, TaskTemplate } = service.Spec;
  if (Mode.Replicated === undefined)
    return 'it is not a replicated service, so it cannot be scaled to 0. Deploy it again as one';
  const isLocalData = ({
    Type,
    Source = '',
    VolumeOptions,
  }: NonNullable<typeof TaskTemplate.ContainerSpec.Mounts>[number]) =>
    Type === 'bind'
      ? !isSystemPath(Source)
      : Type === 'volume' && !/nfs/.test(VolumeOptions?.DriverConfig?.Options?.type ?? '');
  const anonymous = tasks.flatMap(({ Mounts }) =>
    Mounts.filter(({ Name: volume = '' }) => /^[0-9a-f]{64}$/.test(volume)),
  );
  const hasData = anonymous.length > 0 || TaskTemplate.ContainerSpec.Mounts?.some(isLocalData);
  const isElsewhere = host.swarm.tasks.some(
    ({ ServiceID, NodeID = nodeId, DesiredState }) =>
      ServiceID === service.ID && DesiredState === 'running' && NodeID !== nodeId,
  );
  if (hasData && isElsewhere)
    return `it has data on other nodes. Adopt it on the node that has the data: docker service ps ${Name}`;
  if (anonymous.length > 0 && tasks.length > 1)
    return 'its tasks have anonymous volumes, which an undo could not give back. Scale it to 1 first';
  if (TaskTemplate.ContainerSpec.Mounts?.some(({ Source = '' }) => Source.includes('{{')))
    return 'the name of one of its volumes is a template';
  if (hasData && tasks.every(({ State }) => State.Pid === 0))
    return `it has data, but no running task here. Check it with: docker service ps ${Name}`;
  return undefined;
}

/** Returns the secrets and configs of a service. Swarm reveals a secret only to a task, so its content may be missing. */
export function swarmFilesOf(host: DockerHost, { Spec }: SwarmService, task: Container, files: ProjectFiles) {
  const { Secrets, Configs } = Spec.TaskTemplate.ContainerSpec;
  const describe = ({ File, SecretName, ConfigName = '' }: SwarmFile) => {
    if (File === undefined) return [];
    const target = posix.resolve(SecretName ? '/run/secrets' : '/', File.Name);
    const content = SecretName
      ? files.read(`/proc/${task.State.Pid}/root${target}`)
      : Buffer.from(host.swarm?.configs.get(ConfigName) ?? '', 'base64');
    const { UID: uid, GID: gid, Mode: mode } = File;
    const access = { ...(uid !== '0' && { uid }), ...(gid !== '0' && { gid }), ...(mode !== DEFAULT_MODE && { mode }) };
    const mount = { source: SecretName ?? ConfigName, target, ...access };
    return { kind: SecretName ? ('secrets' as const) : ('configs' as const), mount, content };
  };
  return [...(Secrets ?? []), ...(Configs ?? [])].flatMap(describe);
}
