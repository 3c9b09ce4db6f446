import type { RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';
import { nameOf } from './route-table.ts';

/** A port is open on many hosts, and a few examples are enough. */
const HOSTS_MAX = 3;

/** Returns the URLs of a route. `hosts` are the live hosts, in the order in which they should be listed. */
export function urlsOf(
  route: RouteRecord,
  domain: string | undefined,
  hosts: readonly { readonly address: string; readonly isSelected: boolean }[],
  hasTrustedCertificate: (name: string) => boolean,
): string[] {
  const { protocol, stack, app, path = '', assignedPort, port = route.targetPort } = route;
  if (route.internal === true) return [`http://${app}.${stack}.internal:${port}`];
  const onHosts = (number: number | undefined, scheme: string = protocol): string[] =>
    hosts
      .filter(({ isSelected }) => isSelected || protocol !== 'http')
      .slice(0, HOSTS_MAX)
      .map(
        ({ address }) =>
          `${scheme}://${address.includes(':') ? `[${address}]` : address}${number === undefined ? '' : `:${number}`}`,
      );
  if (protocol === 'tls') return [`https://${route.host}`];
  if (protocol !== 'http') return onHosts(port);
  const name = nameOf(route, domain);
  const { redirectHttps, autoRedirectHttps, policies } = route.options ?? {};
  const isRedirected =
    redirectHttps ||
    policies?.some(({ path, teamOnly }) => teamOnly && path === undefined) ||
    (autoRedirectHttps && name !== undefined && hasTrustedCertificate(name));
  const schemes = isRedirected ? ['https'] : ['http', 'https'];
  return [
    ...(name === undefined ? [] : schemes.map((scheme) => `${scheme}://${name}${path}`)),
    ...(route.default === true ? schemes.flatMap((scheme) => onHosts(undefined, scheme).slice(0, 1)) : []),
    ...(assignedPort === undefined ? [] : onHosts(assignedPort)),
  ];
}
