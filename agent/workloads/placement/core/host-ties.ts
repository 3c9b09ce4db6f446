import { limits } from '../../../../protocol/limits.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { fromAllContainers } from '../../../../protocol/workloads/extra-containers.ts';
import { isDockerSocket, overlaps } from '../../../../protocol/workloads/system-paths.ts';

/** The labels and variables by which proxies and schedulers find containers. */
const DISCOVERY_KEY = /^(traefik\.|caddy($|[._])|easyhaproxy\.|tsdproxy\.|ofelia\.|autoheal$|VIRTUAL_HOST$)/;
/** These use the Docker socket, but no request depends on what they see. */
const OBSERVER_IMAGE = /portainer|dozzle|watchtower|cadvisor|promtail|netdata|uptime-kuma|homepage/;
/** Where apps put their sockets. Unlike a data path, such a path does not pin them. */
const SOCKET_PATH = /^\/(tmp$|dev\/shm|(var\/)?run\/(?!docker|containerd|dbus|udev|systemd|log\/))/;
const GATEWAY = /\b(?:host\.docker\.internal|172\.17\.0\.1)\b(?::(\d+))?/g;
const LOOPBACK = /\b(?:localhost|127\.0\.0\.1)\b(?::(\d+))?/g;

/** `app` works only on a host that also runs `needed`. */
export interface HostTie {
  readonly app: string;
  readonly needed: string;
  readonly through: Message;
}

/** Lists the variables' values and the arguments of a spec, where it may have the addresses of other apps. */
export const settingTextsOf = (spec: VersionSpec): string[] =>
  fromAllContainers(spec, ({ env = {}, command = [] }) => [...Object.values(env), command.join(' ')]);

/** Reads what an app uses on its host, and what it offers there. */
function traitsOf({ name, spec }: { readonly name: string; readonly spec: VersionSpec }) {
  const paths = fromAllContainers(spec, ({ binds }) => binds).map((bind) => bind.split(':')[0] ?? '');
  const keys = Object.keys({ ...spec.labels, ...spec.env });
  const text = settingTextsOf(spec).join(' ');
  const hasHostNetwork = spec.networkMode === 'host';
  const calls = [...text.matchAll(GATEWAY), ...(hasHostNetwork ? text.matchAll(LOOPBACK) : [])];
  // An address without a port may mean any port.
  const calledPorts = new Set(calls.map(([, port]) => (port ? Number(port) : 'any')));
  return {
    name,
    spec,
    hasHostNetwork,
    calledPorts,
    isDiscoverer: paths.some(isDockerSocket) && !OBSERVER_IMAGE.test(spec.image),
    isDiscovered: keys.some((key) => DISCOVERY_KEY.test(key)) && spec.labels?.['traefik.enable'] !== 'false',
    socketPaths: paths.filter((path) => SOCKET_PATH.test(path)).map((path) => path.replace(/^\/var/, '')),
  };
}
type Traits = ReturnType<typeof traitsOf>;

function whyTied(own: Traits, other: Traits): Message | undefined {
  const avoids = ({ spec }: Traits, { name }: Traits) =>
    spec.affinity?.some(({ app, rule }) => rule === 'apart' && app === name);
  if (own === other || avoids(own, other) || avoids(other, own)) return undefined;
  if (own.isDiscoverer && other.isDiscovered) return msg('placement.through-docker');
  const isShared = own.socketPaths.some((path) => other.socketPaths.some((each) => overlaps(path, each)));
  if (isShared && own.name < other.name) return msg('placement.through-path');
  // The ports of an app on the host's network are unknown. Two with one image would compete for them.
  const isCalled = other.hasHostNetwork
    ? own.calledPorts.size > 0 && (own.spec.image !== other.spec.image || other.calledPorts.size === 0)
    : other.spec.ports?.some(({ host }) => host && (own.calledPorts.has(host) || own.calledPorts.has('any')));
  return isCalled ? msg('placement.through-port') : undefined;
}

/** Finds the apps of a stack that reach each other through their host. Under Docker Compose, they always have the same one. */
export function hostTiesOf(apps: readonly Parameters<typeof traitsOf>[0][]): HostTie[] {
  const all = apps.map(traitsOf);
  const users = all.filter((each) => each.isDiscoverer || each.socketPaths.length + each.calledPorts.size > 0);
  return users.slice(0, limits.stackApps).flatMap((own) =>
    all.flatMap((other) => {
      const through = whyTied(own, other);
      return through ? { app: own.name, needed: other.name, through } : [];
    }),
  );
}
