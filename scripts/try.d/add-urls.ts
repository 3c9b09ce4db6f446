// A Compose port such as "8000:8000" opens on every host, but only port 80 of these hosts can be reached from this machine.
// So a published port that speaks HTTP also gets a route by name, as if the user had passed --route.
import type { Api } from '../../agent/cli/client/api.ts';
import type { Route } from '../../protocol/schemas/traffic/route.ts';
import { progress } from './mesh.ts';

/** Adds an HTTP route for each published TCP port that has none, and says so on standard error. */
export async function addUrls(api: Api): Promise<void> {
  const routes = await api.list('listRoutes');
  const hasUrl = (route: Route) =>
    routes.some(
      ({ protocol, internal, stack, app, targetPort }) =>
        protocol === 'http' &&
        !internal &&
        stack === route.stack &&
        app === route.app &&
        targetPort === route.targetPort,
    );
  for (const route of routes) {
    if (route.protocol !== 'tcp' || hasUrl(route)) continue;
    const { stack, app, targetPort } = route;
    const { urls } = await api.call('addRoute', { params: { stack, app }, body: { targetPort } });
    progress(`${stack}/${app}  ${urls[0]}`);
  }
}
