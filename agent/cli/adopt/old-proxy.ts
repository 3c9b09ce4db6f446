import { posix } from 'node:path';
import { loadProject } from '../../../protocol/compose/load-project.ts';
import { mapProject } from '../../../protocol/compose/map-project.ts';
import type { ProjectFiles } from '../../../protocol/compose/project.ts';
import type { ProgramSettings, SharedNetworks } from '../../../protocol/schemas/fleet/adoption.ts';
import { isProgramLabel, isProgramVariable, splitVariable } from '../../../protocol/workloads/host-programs.ts';
import { type Container, labelsOf } from './docker-host.ts';
import { withFiles } from './project-files.ts';
import { isRunning, type Project, type Service } from './projects.ts';
import { escaped, exposedPortsOf, isManagersLabel, portsOf } from './service-definition.ts';

const hasWebPort = ({ old }: Service) => old.some(({ ports }) => ports.includes('tcp/80') || ports.includes('tcp/443'));

/** Checks whether a service is a proxy that the ingress can replace, because its routes are in labels. */
export function isLabelProxy(service: Service): boolean {
  const [{ Config, Mounts, HostConfig }] = service.containers;
  if (!hasWebPort(service) && HostConfig.NetworkMode !== 'host') return false;
  const words = [Config.Image, ...(Config.Entrypoint ?? []), ...(Config.Cmd ?? [])];
  const readsDocker =
    Mounts.some(({ Source }) => Source.endsWith('docker.sock')) ||
    words.some((word) => /providers\.(docker|swarm)/i.test(word));
  return readsDocker && words.some((word) => /(^|\/)(traefik|caddy-docker-proxy)([:@]|$)|^docker-proxy$/.test(word));
}

/** Finds what serves ports 80 and 443 of the host. */
export const findProxy = (projects: readonly Project[]): Service | undefined =>
  projects
    .flatMap(({ services }) => services)
    .filter(isRunning)
    .find((service) => hasWebPort(service) || isLabelProxy(service));

/** Returns the labels without which the old proxy would not find a container of Shoal's, or not protect it. */
export function labelsForProxy(service: Service, network: string, name: string): SharedNetworks['labels'] {
  const [container] = service.containers;
  const labels = labelsOf(container);
  const keys = Object.keys(labels);
  if (!keys.some((key) => /^traefik\./i.test(key))) return {};
  const [port] = exposedPortsOf(container.Config);
  const hasBackend = keys.some((key) => /^traefik\.(http|tcp|udp)\.services\./i.test(key));
  return {
    // A spec hides these password hashes.
    ...Object.fromEntries(Object.entries(labels).filter(([key]) => /^traefik\..*\.users$/.test(key))),
    ...(port && !hasBackend && { [`traefik.http.services.${name}.loadbalancer.server.port`]: port }),
    'traefik.docker.network': network,
  };
}

/** Returns the labels and variables that other programs on the host read from a service. */
export function oldSettingsOf({ containers: [container] }: Service): ProgramSettings {
  const labels = Object.entries(labelsOf(container)).filter(([name]) => isProgramLabel(name) && !isManagersLabel(name));
  const env = (container.Config.Env ?? []).map(splitVariable).filter(([name]) => isProgramVariable(name));
  return { labels: Object.fromEntries(labels), env: Object.fromEntries(env) };
}

/** Lists the names that Traefik's own settings keep private, or protect with middleware that no label shows. */
export function restrictedHostsOf(proxy: Service, services: readonly Service[], disk: ProjectFiles): string[] {
  const [container] = proxy.containers;
  const { Config, HostConfig, Mounts } = container;
  const settings = Mounts.filter(({ Type }) => Type === 'bind').flatMap(({ Source, Destination }) =>
    [Source, ...disk.list(Source).map((name) => posix.join(Source, name))]
      .filter(
        (path) =>
          /\.(ya?ml|toml)$/.test(path) && disk.stat(path)?.kind === 'file' && !/compose/.test(posix.basename(path)),
      )
      .map((path) => `.${path}:${posix.join(Destination, posix.relative(Source, path))}:ro`),
  );
  const traefik = {
    image: 'traefik',
    command: Config.Cmd ?? [],
    environment: Config.Env ?? [],
    volumes: settings,
    ...(HostConfig.NetworkMode === 'host' ? { network_mode: 'host' } : { ports: portsOf(container) }),
  };
  const backend = (each: Container) => ({
    image: 'backend',
    labels: labelsOf(each),
    expose: exposedPortsOf(each.Config).slice(0, 1),
  });
  const backends = Object.fromEntries(
    services.map(({ containers }, index) => [`service-${index}`, backend(containers[0])]),
  );
  const hostsOf = (all: object) => {
    const files = withFiles(disk, '/', { 'compose.yaml': JSON.stringify(escaped({ services: all })), '.env': '' });
    const { project } = loadProject({
      files,
      workingDirectory: '/',
      composeFiles: ['compose.yaml'],
      variables: {},
      name: 'proxy',
    });
    // The document is missing if the proxy's own settings have errors, but each route has a note.
    return (project ? mapProject(project, { stack: 'proxy', files }).notices : []).flatMap(({ codedDetail }) =>
      codedDetail?.code === 'mapping.traefik-route' ? String(codedDetail.params?.route).replace(/[/:].*/, '') : [],
    );
  };
  const served = hostsOf({ ...backends, traefik });
  return [...new Set(hostsOf(backends))].filter((host) => !served.includes(host));
}
