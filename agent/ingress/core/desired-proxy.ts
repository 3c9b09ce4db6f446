import { defaultRouteOptions, type RouteRecord } from '../../../protocol/schemas/route.ts';
import { compareText } from '../../lib/core/order.ts';
import type { NetworkService, NetworkState } from '../../network/core/network-state.ts';
import type { ProxyBackend, ProxyRoute, ProxyState } from './proxy-state.ts';
import { nameOf, type RouteTable, serviceOf } from './route-table.ts';

export interface DesiredProxyInput {
  readonly table: RouteTable;
  /** By `group/app`. */
  readonly services: ReadonlyMap<string, NetworkService>;
  readonly tls: Pick<ProxyState, 'certificates' | 'acmeThumbprint'> & { readonly isChallengePortNeeded?: boolean };
  /** This host's address on the container network. */
  readonly gateway: string;
  /** Whether the selector matches this host. Other hosts serve only internal routes. */
  readonly isSelected: boolean;
}

const byId = (routes: readonly RouteRecord[]) => routes.toSorted((a, b) => compareText(a.id, b.id));

/** Returns the names that need a certificate, sorted. */
export const servedNames = ({ served, settings }: RouteTable): readonly string[] =>
  [...new Set(served.flatMap((route) => nameOf(route, settings.domain) ?? []))].sort();

/** Returns what the kernel of every host forwards: TCP and UDP routes to their apps, and internal routes to the local proxy. */
export function kernelRules({ served }: RouteTable): Pick<NetworkState, 'portForwards' | 'proxyRedirects'> {
  const routes = byId(served).map((route) => ({
    ...route,
    service: serviceOf(route),
    port: route.port ?? route.targetPort,
  }));
  return {
    portForwards: routes.flatMap(({ protocol, port, service, targetPort }) =>
      protocol === 'http' ? [] : { protocol, port, service, targetPort },
    ),
    proxyRedirects: routes.flatMap(({ internal, service, port, assignedPort }) =>
      internal === true && assignedPort !== undefined ? { service, port, proxyPort: assignedPort } : [],
    ),
  };
}

/** Computes what this host's proxy serves. */
export function desiredProxy(input: DesiredProxyInput): ProxyState {
  const { table, tls, isSelected } = input;
  const routes = byId(table.served)
    .filter(({ protocol, internal }) => protocol === 'http' && (isSelected || internal === true))
    .map((route) => proxyRouteOf(route, input));
  const { isChallengePortNeeded = false, ...certificates } = tls;
  // Ports 80 and 443 are left to other programs until they are needed.
  const servesNames =
    isSelected &&
    (isChallengePortNeeded ||
      table.settings.domain !== undefined ||
      routes.some(({ host, isDefault }) => host !== undefined || isDefault));
  return { servesNames, routes, ...(servesNames ? certificates : { certificates: [] }) };
}

function proxyRouteOf(route: RouteRecord, { table, services, gateway }: DesiredProxyInput): ProxyRoute {
  const { id, group, app, assignedPort, options = defaultRouteOptions } = route;
  const host = nameOf(route, table.settings.domain);
  const backend = (name: string, port: number) => backendOf(services.get(serviceOf({ group, app: name })), port);
  const { fallback } = options;
  return {
    id,
    ...(host === undefined ? {} : { host }),
    pathPrefix: route.path ?? '/',
    stripsPrefix: options.stripPrefix,
    isDefault: route.default === true,
    redirectsToHttps: options.redirectHttps && host !== undefined,
    ...(assignedPort === undefined
      ? {}
      : { listen: { ...(route.internal === true ? { address: gateway } : {}), port: assignedPort } }),
    backend: backend(app, route.targetPort),
    ...(fallback && {
      fallback:
        'app' in fallback
          ? { backend: backend(fallback.app, fallback.port) }
          : { response: { contentType: 'text/plain; charset=utf-8', body: '', ...fallback } },
    }),
    maxBodyBytes: options.maxBodyBytes,
    connectTimeoutMs: options.connectTimeoutMs,
    timeoutMs: options.timeoutMs,
    ...(options.sticky ? { stickyKey: route.appUid } : {}),
    breaker: { failures: options.breakerFailures, openMs: options.breakerOpenMs },
  };
}

function backendOf(service: NetworkService | undefined, port: number): ProxyBackend {
  // Replicas in host mode share their host's address.
  const endpoints = new Map(
    service?.endpoints.map(({ address, weight, isCanary }) => [address, { address, weight, isCanary }]),
  );
  return {
    port,
    endpoints: [...endpoints.values()],
    ...(service?.canaryMatch && { canaryMatch: service.canaryMatch }),
  };
}
