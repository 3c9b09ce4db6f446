import type { ProjectFiles } from '../../../protocol/compose/project.ts';
import { isDnsName } from '../../../protocol/traffic/route-syntax.ts';
import { parse } from '../yaml.ts';
import type { DockerHost, Labels } from './docker-host.ts';

const DOKPLOY_ROUTERS = '/etc/dokploy/traefik/dynamic';
/** The directives of a Caddy site that a route can do without. Any other may restrict access or rewrite requests. */
const HARMLESS_DIRECTIVE =
  /^(header|encode|try_files|log|handle(_path)?|(handle(_path)?\.)?(\d+_)?reverse_proxy)(\.\d+_(-Server|X-Robots-Tag))?$/;

interface DynamicFile {
  readonly http?: {
    readonly routers?: Readonly<
      Record<string, { rule?: string; service?: string; entryPoints?: string[]; middlewares?: string[]; tls?: object }>
    >;
    readonly services?: Readonly<Record<string, { loadBalancer?: { servers?: { url?: string }[] } }>>;
  };
}

/** Rewrites as labels the routers that Dokploy keeps in a file for each of its applications. */
export function dokployLabelsOf({ containers }: DockerHost, service: string, files: ProjectFiles): Labels {
  const mount = containers.flatMap(({ Mounts }) => Mounts).find(({ Destination }) => Destination === DOKPLOY_ROUTERS);
  const content = mount && files.read(`${mount.Source}/${service}.yml`);
  const { routers = {}, services = {} } =
    ((content && parse(Buffer.from(content).toString(), { logLevel: 'silent' })) as DynamicFile | undefined)?.http ??
    {};
  const labels = Object.entries(routers).flatMap(
    ([name, { rule = '', service: backend = '', entryPoints = [], middlewares = [], tls }]) => {
      const [{ url = '' } = {}] = services[backend]?.loadBalancer?.servers ?? [];
      const settings = {
        rule,
        service: backend,
        entrypoints: entryPoints.join(),
        middlewares: middlewares.map((each) => each.replace(/^[^@]+$/, '$&@file')).join(),
        tls: tls && 'true',
      };
      return [
        ['traefik.enable', 'true'],
        [`traefik.http.services.${backend}.loadbalancer.server.port`, URL.parse(url)?.port || '80'],
        ...Object.entries(settings).flatMap(([key, value]) =>
          value ? [[`traefik.http.routers.${name}.${key}`, value]] : [],
        ),
      ];
    },
  );
  return Object.fromEntries(labels);
}

/** Reads the sites in caddy-docker-proxy's labels. One has no `route` if Shoal could not serve it in the same way. */
export function caddySitesOf(labels: Labels, defaultPort: string | undefined): { host: string; route?: string }[] {
  return Object.entries(labels).flatMap(([site, addresses]) => {
    if (!/^caddy(_\d+)?$/.test(site)) return [];
    const directives = Object.entries(labels).flatMap(([key, value]) =>
      key.startsWith(`${site}.`) ? { name: key.slice(site.length + 1), value } : [],
    );
    const [proxy, second] = directives.filter(({ name }) => name.endsWith('reverse_proxy'));
    const [isUpstream, port = defaultPort] =
      /^\{\{\s*upstreams(?: http)?(?: (\d+))?\s*\}\}$/.exec(proxy?.value ?? '') ?? [];
    const handle = directives.find(({ name }) => /^handle(_path)?$/.test(name));
    const path = handle?.value.replace(/\/?\*$/, '') ?? '';
    const isServed =
      isUpstream &&
      port &&
      !second &&
      !(path && handle?.name === 'handle_path') &&
      directives.every(({ name }) => HARMLESS_DIRECTIVE.test(name));
    return addresses
      .split(/[\s,]+/)
      .map((address) => address.toLowerCase().replace(/^https?:\/\/|:(80|443)$/g, ''))
      .filter((host) => isDnsName(host.replace(/^\*\./, '')))
      .map((host) => ({ host, ...(isServed && { route: `${host}${path}:${port}` }) }));
  });
}

/** Lists the host names in Traefik's labels. */
export function traefikHostsOf(labels: Labels): string[] {
  const rules = Object.entries(labels).flatMap(([key, rule]) => (/^traefik\..*\.rule$/i.test(key) ? rule : []));
  const lists =
    labels['traefik.enable'] === 'false' ? [] : [...rules.join('\n').matchAll(/\bHost(?:SNI|Regexp)?[(:]([^\n;)]*)/g)];
  return [...new Set(lists.flatMap(([, list = '']) => list.toLowerCase().match(/[^\s,`'"]+/g) ?? []))];
}

/** Lists the host names that labels ask a proxy to serve. */
export const domainsOf = (labels: Labels): string[] => [
  ...new Set([...traefikHostsOf(labels), ...caddySitesOf(labels, undefined).map(({ host }) => host)]),
];
