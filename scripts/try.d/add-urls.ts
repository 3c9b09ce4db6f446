// A Compose port such as "8000:8000" opens on every host, but this machine reaches only the hosts' routes by name.
// So a published port that may speak HTTP gets such a route too, as if the user had run `shoal route add`.
import type { Api } from '../../agent/cli/client/api.ts';
import { isHttpPort } from '../../agent/stacks/deploys/core/suggest-route.ts';
import type { Route } from '../../protocol/schemas/traffic/route.ts';
import { progress, tryCommand } from './mesh.ts';

const targetOf = ({ stack, app, targetPort }: Route) => `${stack}/${app}:${targetPort}`;

/**
 * Adds the routes to the stacks that have been deployed, and says how to reach each of their ports.
 * It writes to standard error, because the CLI may have printed JSON.
 *
 * @param since the time at which the CLI started, in ISO 8601
 */
export async function addUrls(api: Api, since: string): Promise<void> {
  const recent = (await api.list('listOperations')).filter(({ createdAt }) => createdAt >= since);
  for (const stack of new Set(recent.flatMap((operation) => ('stack' in operation && operation.stack) || []))) {
    const routes = await api.list('listRoutes', { query: { stack } });
    if (routes.length === 0)
      progress(`${stack} has no URL. To add one: ${tryCommand} shoal route add ${stack}/APP PORT`);
    await addUrlsOfStack(api, routes);
  }
}

async function addUrlsOfStack(api: Api, routes: readonly Route[]): Promise<void> {
  const named = new Map(
    routes
      .filter(({ protocol, internal }) => protocol === 'http' && !internal)
      .map((route) => [targetOf(route), route]),
  );
  for (const route of routes.filter(({ protocol }) => protocol === 'tcp')) {
    const { stack, app, port, targetPort } = route;
    if (isHttpPort(targetPort)) {
      const { urls } =
        named.get(targetOf(route)) ?? (await api.call('addRoute', { params: { stack, app }, body: { targetPort } }));
      progress(`On this machine, port ${port} of ${stack}/${app} is at ${urls[0]}`);
    } else {
      const forward = `${tryCommand} shoal container port-forward ${stack}/${app} ${targetPort}`;
      progress(`To reach port ${port} of ${stack}/${app} from this machine, run: ${forward}`);
    }
  }
}
