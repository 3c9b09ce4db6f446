import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { RouteRequest } from '../../../../protocol/schemas/traffic/route.ts';
import { isDnsName, isPathPrefix } from '../../../../protocol/traffic/route-syntax.ts';
import { type Refused, refuseField } from '../../../foundation/catalog/core/verdict.ts';

/** The default ports of the registry, the mirror, the API, the mesh, image transfers, the tunnel and its VXLAN device. */
export const SHOAL_PORTS = [5000, 5001, 5443, 7420, 7421, 7422, 7423, 7424, 7425, 7443];

/** Returns a DNS name in lowercase and without a trailing dot. */
export const normalizeName = (name: string): string => name.toLowerCase().replace(/\.$/, '');

/** Checks whether a route is a TCP or UDP port on every host. */
export const isPortForward = ({ protocol }: Pick<RouteRequest, 'protocol'>): boolean =>
  protocol === 'tcp' || protocol === 'udp';

/** Returns the fields that say where a route is served, with defaults filled in and only one spelling for each address. */
export function normalizeAddress({ protocol = 'http', host, path = '', port, targetPort, internal }: RouteRequest) {
  const prefix = path.replace(/\/$/, '');
  return {
    protocol,
    ...(host === undefined ? {} : { host: normalizeName(host) }),
    ...(prefix === '' ? {} : { path: prefix }),
    ...(isPortForward({ protocol }) || internal === true ? { port: port ?? targetPort } : {}),
    targetPort,
    ...(internal === true ? { internal } : {}),
  };
}

/** Checks everything about a route that does not depend on other routes or on the hosts. */
export function validateRoute(request: RouteRequest): Refused | undefined {
  const invalid = (field: string, message: Message) => refuseField('invalid-request', `/${field}`, message);
  const { protocol, host, path, port, internal } = normalizeAddress(request);
  const given = {
    host: host !== undefined,
    path: path !== undefined,
    default: request.default === true,
    internal: internal === true,
    options: Object.keys(request.options ?? {}).length > 0,
  };
  if (request.proxyProtocol !== undefined && protocol !== 'tls')
    return invalid('proxyProtocol', msg('ingress.tls-only'));
  if (protocol !== 'http') {
    const fields = protocol === 'tls' ? { ...given, host: false, port: request.port !== undefined } : given;
    const field = Object.entries(fields).find(([, isGiven]) => isGiven)?.[0];
    if (field !== undefined) return invalid(field, msg('ingress.http-only', { field }));
  }
  if (protocol === 'tls' && host === undefined) return invalid('host', msg('ingress.tls-needs-name'));
  if (isPortForward(request)) {
    const reason = whyReserved(port ?? request.targetPort);
    return reason && invalid('port', reason);
  }
  if (given.internal) {
    const field = (['host', 'path', 'default'] as const).find((name) => given[name]);
    return field && invalid(field, msg('ingress.not-on-internal', { field }));
  }
  if (request.port !== undefined)
    return invalid('port', msg('ingress.http-port', { port: request.port, targetPort: request.targetPort }));
  if (host !== undefined && !isDnsName(host.replace(/^\*\./, '')))
    return invalid('host', msg('ingress.name-invalid', { name: host }));
  if (path === undefined) return undefined;
  if (host === undefined) return invalid('path', msg('ingress.path-needs-name'));
  if (given.default) return invalid('default', msg('ingress.default-with-path'));
  return isPathPrefix(path) ? undefined : invalid('path', msg('ingress.path-invalid', { path }));
}

/** Returns why a host port cannot be chosen, if it is reserved. */
export function whyReserved(port: number): Message | undefined {
  if (port === 22) return msg('ingress.port-ssh');
  if (port === 80 || port === 443) return msg('ingress.port-http', { port });
  return port === 53 || SHOAL_PORTS.includes(port) ? msg('ingress.port-shoal', { port }) : undefined;
}
