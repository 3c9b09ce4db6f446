import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { appNameOf, sidecarNameOf } from '../../../protocol/compose/mapping/names.ts';
import type { LoadedSource } from '../../../protocol/compose/source/load-source.ts';
import type { StackDocument } from '../../../protocol/schemas/stacks/stack-document.ts';
import { extrasOf } from '../../../protocol/workloads/extra-containers.ts';
import type { Config, DockerHost } from './docker-host.ts';
import type { Data } from './mounts.ts';
import { isAnonymous, type Project, type Service } from './projects.ts';
import { isManagersLabel, variablesOf, without } from './service-definition.ts';

/** Finds the app or the sidecar that a service has become. */
export function containerOf({ apps }: StackDocument, { key }: Pick<Service, 'key'>) {
  const main = apps.find(({ name }) => name === appNameOf(key));
  if (main) return { app: main, spec: main.spec, sidecar: undefined };
  const sidecar = sidecarNameOf(key);
  return apps.flatMap((app) =>
    extrasOf(app.spec).flatMap((spec) => (spec.name === sidecar ? { app, spec, sidecar } : [])),
  )[0];
}

type Found = NonNullable<ReturnType<typeof containerOf>>;

const capabilitiesOf = (names?: readonly string[]) =>
  names?.map((name) => name.toUpperCase().replace(/^CAP_/, '')).sort();

/** Returns what must be equal in two descriptions of one container, by its key in a Compose file. */
function essentialsOf({ app, spec, sidecar }: Found, image: Config = {}, isBuilt: boolean) {
  const or = <T>(own: T | undefined, ofImage: T | null | undefined) => own ?? (ofImage || undefined);
  const labels = Object.entries(without(app.spec.labels ?? {}, image.Labels)).filter(
    ([key]) => !isManagersLabel(key) && !key.startsWith('stack.shoal.'),
  );
  const ports = [
    ...(app.ports ?? []).map(({ published, target }) => [published, target]),
    ...(app.spec.ports ?? []).map(({ host, container }) => [host, container]),
  ];
  return {
    image: isBuilt ? '' : spec.image.replace(/:latest$/, ''),
    entrypoint: or(spec.entrypoint, image.Entrypoint),
    command: or(spec.command, spec.entrypoint ? undefined : image.Cmd),
    environment: without(spec.env ?? {}, variablesOf(image)),
    user: or(spec.user, image.User),
    privileged: spec.privileged,
    cap_add: capabilitiesOf(spec.capAdd),
    cap_drop: capabilitiesOf(spec.capDrop),
    read_only: spec.readOnly === true,
    working_dir: or(spec.workdir, image.WorkingDir),
    group_add: spec.groupAdd,
    mem_limit: spec.memoryBytes,
    ...(sidecar === undefined && {
      labels: Object.fromEntries(labels),
      ports: ports.map(([, target]) => target).sort(),
      // Without its address, a port of 127.0.0.1 would open on every host.
      'port address': (app.spec.ports ?? [])
        .flatMap(({ address = '', container }) =>
          ['', '0.0.0.0', '::'].includes(address) ? [] : `${address} ${container}`,
        )
        .sort(),
      extra_hosts: app.spec.extraHosts?.map((entry) => entry.replace('=', ':')).sort(),
      dns: app.spec.dns,
      network_mode: app.spec.networkMode,
      hostname: app.spec.networkMode === 'host' ? undefined : app.spec.hostname,
      replicas: app.replicas ?? 1,
    }),
    published: ports.flatMap(([published]) => published ?? []),
  };
}

/** Returns the first difference between a project's files and what `running`, which describes its containers, says. */
export function findDifference(
  host: DockerHost,
  project: Project,
  files: LoadedSource,
  running: StackDocument | undefined,
): string | undefined {
  const { document, builds } = files;
  if (document === undefined) return undefined;
  const keys = Object.keys(files.project?.model.services ?? {});
  const added = keys.find(
    (key) => project.services.every((service) => service.key !== key) && containerOf(document, { key }),
  );
  if (added) return `${added} has no container`;
  for (const service of project.services) {
    const own = containerOf(document, service);
    const actual = running && containerOf(running, service);
    if (own === undefined) return `they have no service ${service.key}`;
    if (actual === undefined) continue;
    const image = host.images.get(service.containers[0].Image)?.Config;
    const isBuilt = builds.some((build) => build.image === own.spec.image.replace(/@.*/, ''));
    const { published, ...ours } = essentialsOf(own, image, isBuilt);
    const { published: open, ...theirs } = essentialsOf(actual, image, isBuilt);
    const [key] = Object.entries(ours).find(([name, value]) => !isDeepStrictEqual(value, Object(theirs)[name])) ?? [];
    if (key ?? published.some((port) => !open.includes(port)))
      return `the ${key ?? 'ports'} of ${service.key} has changed`;
  }
  return undefined;
}

interface Declared {
  readonly type?: string;
  readonly source?: string;
  readonly target?: string;
}

/** Returns the first mount that a source would not give the data that its container has. */
export function findLostMount(
  project: Project,
  data: readonly Data[],
  { project: loaded, document }: LoadedSource,
): string | undefined {
  const { services = {}, volumes = {}, secrets = {} } = Object(loaded?.model);
  const isKept = (each: Data): boolean => {
    const { Destination: target, Name: dockerName = '', Source } = each.mount;
    const { app, spec } = (document && containerOf(document, each.service)) ?? {};
    const service = services[each.service.key] ?? {};
    const declared: Declared | undefined = service.volumes?.find(
      (one: Declared) => posix.resolve(one.target ?? '') === target,
    );
    if (declared === undefined)
      return each.kind === 'volume'
        ? isAnonymous(dockerName) && each.service.containers[0].Config.Volumes !== undefined
        : Object.values(secrets).some((one) => Object(one).file === Source);
    const { type, source = '' } = declared;
    const isVolume = spec?.volumes?.some((mount) => posix.resolve(mount.target) === target) === true;
    const names = [volumes[source]?.name, source, `${project.name}_${source}`, `volume-${dockerName.slice(0, 12)}`];
    const isSameVolume =
      type === 'volume' &&
      (source === '' ? isAnonymous(dockerName) : names.slice(0, 3).includes(dockerName) || source === names[3]);
    if (!('path' in each)) return isSameVolume && isVolume;
    const isBind = spec?.binds?.some((bind) => bind.startsWith(`${each.path}:${target}`)) === true;
    // The planner mounts it from the volume of a relative path above it.
    const { parents = [] } = app?.localMounts?.find((mount) => mount.target === target) ?? {};
    const isNested = parents.some(({ volume }) => document?.volumes?.some((one) => one.name === volume && one.source));
    const isSame = isSameVolume || (type === 'bind' && posix.resolve(source) === each.path);
    if (each.kind === 'part') return isSame && isNested;
    return isBind || (isSame && (each.kind === 'config' || (each.kind === 'directory' && isVolume)));
  };
  const lost = data.find((each) => !isKept(each));
  const reason = lost?.kind === 'stays' ? ` must stay ${lost.path}, because ${lost.reason}` : ' has changed';
  if (lost) return `the mount ${lost.mount.Destination} of ${lost.service.key}${reason}`;
  const added = project.services.flatMap(({ key, containers: [first] }) =>
    ((services[key]?.volumes ?? []) as Declared[]).flatMap(({ type, target = '' }) =>
      type === 'tmpfs' || first.Mounts.some(({ Destination }) => Destination === posix.resolve(target))
        ? []
        : `${key} does not mount ${target}`,
    ),
  );
  return added[0];
}
