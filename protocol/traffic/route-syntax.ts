/** The short form of a route, as typed in the CLI, in spec files and in the console. */
import { type Message, msg } from '../messages/message.ts';
import type { RouteRequest } from '../schemas/traffic/route.ts';

/** The fields of a route that its short form expresses. */
export type RouteAddress = Pick<RouteRequest, 'protocol' | 'host' | 'path' | 'port' | 'targetPort'>;

export type ParsedRoute =
  { readonly ok: true; readonly route: RouteAddress } | { readonly ok: false; readonly message: Message };

const PORTS = /^(?:(?<protocol>tcp|udp)\/)?(?:(?<port>\d+):)?(?<target>\d+)$/;
const TLS = /^(?<protocol>tls)\/(?<host>[^\s/:]+):(?<target>\d+)$/;
const PATH_THEN_PORT = /^(?<host>[^\s/:]+)(?<path>\/[^\s:]*)?:(?<target>\d+)$/;
const PORT_THEN_PATH = /^(?<host>[^\s/:]+):(?<target>\d+)(?<path>\/[^\s:]*)$/;

/**
 * Parses `8080`, `shop.example.com:8080`, `shop.example.com/api:8080`, `shop.example.com:8080/api`, `tcp/5432:5432`, `udp/514`,
 * `tls/shop.example.com:443`, or `80:8080` for an internal route. The API validates the name and the path.
 */
export function parseRoute(text: string): ParsedRoute {
  const groups = [PORTS, TLS, PATH_THEN_PORT, PORT_THEN_PATH]
    .map((form) => form.exec(text.trim())?.groups)
    .find(Boolean);
  if (groups === undefined) return { ok: false, message: msg('ingress.syntax-invalid', { text }) };
  const { protocol, host, path, port, target } = groups;
  if ([port, target].some((number) => Number(number) < 1 || Number(number) > 65_535))
    return { ok: false, message: msg('ingress.syntax-port', { text }) };
  return {
    ok: true,
    route: {
      ...(protocol === 'tcp' || protocol === 'udp' || protocol === 'tls' ? { protocol } : {}),
      ...(host === undefined ? {} : { host }),
      ...(path === undefined ? {} : { path }),
      ...(port === undefined ? {} : { port: Number(port) }),
      targetPort: Number(target),
    },
  };
}

/** Writes a route in the form that `parseRoute` reads. */
export function formatRoute({ protocol = 'http', host, path = '', port, targetPort }: RouteAddress): string {
  if (protocol === 'tls') return `tls/${host}:${targetPort}`;
  if (protocol !== 'http') return `${protocol}/${port ?? targetPort}:${targetPort}`;
  if (host !== undefined) return `${host}${path}:${targetPort}`;
  return port === undefined || port === targetPort ? `${targetPort}` : `${port}:${targetPort}`;
}

/** Identifies a route among those of its app, as in `shop.example.com/api` or `tcp/5432`. The address must be normalized. */
export function routeAddressKeyOf({ protocol = 'http', host, path = '', port, targetPort }: RouteAddress): string {
  if (protocol !== 'http') return `${protocol}/${host ?? port}`;
  return host === undefined ? `${port === undefined ? 'http' : 'internal'}/${port ?? targetPort}` : host + path;
}

const LABEL = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;
/** Segments of unreserved characters (RFC 3986). They are equal before and after the proxy has normalized a request's path. */
const PATH = /^(\/(?!\.\.?(\/|$))[A-Za-z0-9._~@-]+)*$/;

/** Checks a normalized DNS name. An IP address is not a name. */
export const isDnsName = (name: string): boolean =>
  name.split('.').every((label) => LABEL.test(label)) && !/(^|\.)\d+$/.test(name);

/** Checks the path prefix of a route, without its trailing slash. */
export const isPathPrefix = (path: string): boolean => PATH.test(path);
