import { posix } from 'node:path';
import type { ProjectFiles } from '../../../protocol/compose/project.ts';
import type { OldContainer } from '../../../protocol/schemas/fleet/adoption.ts';
import { type Container, type DockerHost, isManaged, labelsOf, type SwarmService } from './docker-host.ts';
import { SERVICE_LABEL, swarmContainersOf } from './swarm.ts';

const COMPOSE = 'com.docker.compose.';
const STOP_GRACE_S = { default: 10, max: 600 };
/** The containers and services with which Coolify and Dokploy run themselves. */
const MANAGER = /^(coolify(-(db|redis|realtime|sentinel|log-drain|helper))?|dokploy(-(postgres|redis|monitoring))?)$/;

/** A Compose service, a Swarm service or a single container. */
export interface Service {
  /** Its name in a Compose file. */
  readonly key: string;
  /** Its replicas on this host, in order. A Swarm service without a task here has one that is derived from its spec. */
  readonly containers: readonly [Container, ...Container[]];
  readonly swarm?: SwarmService;
  /** What must be stopped. */
  readonly old: readonly OldContainer[];
}

/** What becomes one stack. */
export interface Project {
  /** Its name in Docker. */
  readonly name: string;
  /** The default name of its stack. */
  readonly stack: string;
  readonly kind: 'compose' | 'swarm' | 'container';
  readonly services: readonly Service[];
  /** Where Docker Compose found its files. They may no longer exist. */
  readonly directory: string | undefined;
  readonly composeFiles: readonly string[];
  readonly envFiles: readonly string[];
}

export const isRunning = ({ old }: Service): boolean => old.some((each) => each.isRunning);
export const isManager = ({ old }: Service): boolean => old.some(({ name }) => MANAGER.test(name));

/** Lists the services that a Compose service waits for, with the conditions of its `depends_on`. */
export const dependenciesOf = ({ containers: [first] }: Service) =>
  (labelsOf(first)[`${COMPOSE}depends_on`]?.split(',') ?? []).map((entry) => {
    const [key, condition = 'service_started'] = entry.split(':');
    return { key, condition };
  });

/** Returns the length of the longest chain of `depends_on` from each service. A cycle does not count further than all services. */
export function depthsOf(services: readonly Service[]): Map<string | undefined, number> {
  const depths = new Map<string | undefined, number>();
  for (const _round of services)
    for (const service of services) {
      const below = dependenciesOf(service).map(({ key }) => depths.get(key) ?? -1);
      depths.set(service.key, Math.min(services.length, Math.max(-1, ...below) + 1));
    }
  return depths;
}

/** Lists the published ports of a container. Those of a running one include the ports that Docker has chosen. */
export function publishedPortsOf({ State, NetworkSettings, HostConfig }: Container) {
  const map = (State.Running ? NetworkSettings.Ports : HostConfig.PortBindings) ?? {};
  const all = Object.entries(map).flatMap(([key, bindings]) => {
    const [target = '', protocol = 'tcp'] = key.split('/');
    return (bindings ?? []).map(({ HostIp, HostPort: published }) => {
      return { target, protocol, published, address: HostIp.replace(/^(0\.0\.0\.0|::)$/, '') };
    });
  });
  return [...new Map(all.map((port) => [Object.values(port).join(), port])).values()];
}

export function restartPolicyOf({ HostConfig: { RestartPolicy: policy } }: Container): string {
  return policy?.MaximumRetryCount ? `${policy.Name}:${policy.MaximumRetryCount}` : policy?.Name || 'no';
}

function oldContainerOf(container: Container): OldContainer {
  const { Id: id, Name: name, State, Config } = container;
  const { StopTimeout: graceS = STOP_GRACE_S.default } = Config;
  return {
    id,
    name,
    isRunning: State.Running,
    restartPolicy: restartPolicyOf(container),
    stopGraceMs: 1_000 * (graceS < 0 ? STOP_GRACE_S.max : Math.min(graceS, STOP_GRACE_S.max)),
    ports: publishedPortsOf(container).flatMap(({ protocol, published }) =>
      published ? `${protocol}/${published}` : [],
    ),
  };
}

function swarmServiceOf(host: DockerHost, swarm: SwarmService, files: ProjectFiles): Service {
  const { Name: name, Labels, Mode, EndpointSpec } = swarm.Spec;
  const containers = swarmContainersOf(host, swarm, files);
  const [first] = containers;
  const replicas = Mode.Replicated?.Replicas ?? 1;
  const anonymousVolumes = containers
    .flatMap(({ Mounts }) => Mounts)
    .flatMap(({ Name = '', Destination: target }) => (isAnonymous(Name) ? { name: Name, target } : []));
  const ports = (EndpointSpec?.Ports ?? []).map(({ Protocol, TargetPort, PublishedPort, PublishMode }) => {
    return { Protocol, TargetPort, PublishMode, ...(PublishedPort && { PublishedPort }) };
  });
  const old = { ...oldContainerOf(first), id: swarm.ID, name, isRunning: replicas > 0 };
  const prefix = `${Labels['com.docker.stack.namespace']}_`;
  const key = name.startsWith(prefix) ? name.slice(prefix.length) : name;
  return { key, containers, swarm, old: [{ ...old, service: { replicas, ports, anonymousVolumes } }] };
}

export const isAnonymous = (volume: string): boolean => /^[0-9a-f]{64}$/.test(volume);

/** Returns the container whose network or legacy link a container uses. */
const usedBy = ({ HostConfig }: Container, all: readonly Container[]): Container[] =>
  all.filter(
    ({ Id, Name }) =>
      [`container:${Id}`, `container:${Name}`].includes(HostConfig.NetworkMode ?? '') ||
      HostConfig.Links?.some((link) => link.startsWith(`/${Name}:`)),
  );

/** Names the project of each single container. Those that use each other can only move together. */
function singleProjectsOf(containers: readonly Container[]): Map<Container, string> {
  const names = new Map(containers.map((container) => [container, container.Name]));
  for (const container of containers)
    for (const used of usedBy(container, containers)) {
      const from = names.get(used);
      const to = names.get(container) ?? '';
      for (const [each, name] of names) if (name === from) names.set(each, to);
    }
  return names;
}

/** A stack's name is a DNS label. */
const stackNameOf = (name: string): string =>
  (name.toLowerCase().match(/[a-z0-9]+/g) ?? ['stack']).join('-').slice(0, 63).replace(/-$/, '');

/** Tells the tasks of Swarm and the containers of Compose from those that were started on their own. */
function groupOf(container: Container): 'tasks' | 'composed' | 'singles' {
  const labels = labelsOf(container);
  if (labels[SERVICE_LABEL]) return 'tasks';
  // The project's label does not tell, because an image that Compose has built has it too.
  return labels[`${COMPOSE}container-number`] ? 'composed' : 'singles';
}

/** Groups what runs outside Shoal into projects, in the order of their names. */
export function projectsOf(host: DockerHost, files: ProjectFiles): Project[] {
  const unmanaged = host.containers.filter((each) => !isManaged(each) && labelsOf(each)[`${COMPOSE}oneoff`] !== 'True');
  const { tasks = [], composed = [], singles = [] } = Object.groupBy(unmanaged, groupOf);
  const singleProjects = singleProjectsOf(singles);
  const numberOf = (container: Container) => Number(labelsOf(container)[`${COMPOSE}container-number`] ?? 0);
  const serviceOf = (key: string, [first, ...rest]: readonly Container[]): Service[] =>
    first ? [{ key, containers: [first, ...rest], old: [first, ...rest].map(oldContainerOf) }] : [];
  const byLabel = (containers: readonly Container[], label: string) => [
    ...Map.groupBy(containers, (each) => labelsOf(each)[label] ?? ''),
  ];
  const namespaceOf = (labels: Readonly<Record<string, string>>, name: string) =>
    labels['com.docker.stack.namespace'] ?? name;
  // Only a manager knows the services. Elsewhere their tasks are listed, and refused.
  const ofSwarm = host.swarm
    ? host.swarm.services.map((each) => ({
        name: namespaceOf(each.Spec.Labels, each.Spec.Name),
        service: swarmServiceOf(host, each, files),
      }))
    : byLabel(tasks, SERVICE_LABEL).flatMap(([name, all]) =>
        serviceOf(name, all).map((service) => ({ name: namespaceOf(labelsOf(service.containers[0]), name), service })),
      );
  const found = [
    ...byLabel(composed, `${COMPOSE}project`).flatMap(([name, all]) =>
      byLabel(all, `${COMPOSE}service`)
        .flatMap(([key, replicas]) =>
          serviceOf(
            key,
            replicas.sort((a, b) => numberOf(a) - numberOf(b)),
          ),
        )
        .map((service) => ({ kind: 'compose' as const, name, service })),
    ),
    ...ofSwarm.map((each) => ({ kind: 'swarm' as const, ...each })),
    ...singles.flatMap((each) =>
      serviceOf(each.Name, [each]).map((service) => ({
        kind: 'container' as const,
        name: singleProjects.get(each) ?? '',
        service,
      })),
    ),
  ];
  return [...Map.groupBy(found, ({ kind, name }) => `${name} ${kind}`).values()]
    .flatMap((members): Project[] => {
      const [{ kind, name, service } = {}] = members;
      if (kind === undefined || name === undefined || service === undefined) return [];
      const labels = kind === 'compose' ? labelsOf(members.at(-1)?.service.containers[0] ?? service.containers[0]) : {};
      const directory = labels[`${COMPOSE}project.working_dir`];
      const pathsOf = (label: string) =>
        labels[`${COMPOSE}project.${label}`]
          ?.split(',')
          .filter(Boolean)
          .map((path) => posix.resolve(directory ?? '/', path)) ?? [];
      const stack = stackNameOf(labels['coolify.resourceName'] ?? name);
      const services = members.map((member) => member.service);
      return [
        {
          name,
          stack,
          kind,
          services,
          directory,
          composeFiles: pathsOf('config_files'),
          envFiles: pathsOf('environment_file'),
        },
      ];
    })
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}
