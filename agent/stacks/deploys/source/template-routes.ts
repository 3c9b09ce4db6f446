import { appNameOf } from '../../../../protocol/compose/mapping/names.ts';
import { isRouteOf } from '../../../../protocol/compose/mapping/routes.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { StackNotice } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { TemplateSite } from '../../../../protocol/schemas/stacks/template.ts';
import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import { withoutScheme } from '../../../../protocol/templates/magic-variables.ts';
import { mainSitesOf } from '../../../../protocol/templates/main-sites.ts';
import { routeNameOf } from '../../../../protocol/traffic/route-name.ts';
import { parseRoute, type RouteAddress } from '../../../../protocol/traffic/route-syntax.ts';
import { planRoutes } from '../../../traffic/ingress/core/route-decisions.ts';
import { readIngressSettings } from '../../../traffic/ingress/core/route-table.ts';
import { originOfName } from '../../../traffic/ingress/core/route-urls.ts';
import type { PlanContext } from '../../../workloads/apps/api.ts';
import { localContext } from '../../../workloads/apps/local-decisions.ts';
import { notice } from '../core/draft.ts';
import type { TemplateState } from '../core/template-state.ts';
import type { StacksDeps } from '../deps.ts';

const namelessRouteOf = ({ service, port }: TemplateSite): string => `${service}=${port}`;

/** Lists the routes of a service that can give it a URL. */
const publicRoutesOf = (service: string, texts: readonly string[]): RouteAddress[] =>
  texts.flatMap((text) => {
    const parsed = parseRoute(text.slice(text.indexOf('=') + 1));
    if (!parsed.ok || !isRouteOf(text, service)) return [];
    const { protocol, port, host } = parsed.route;
    return (protocol ?? 'tls') === 'tls' && port === undefined && !host?.startsWith('*') ? parsed.route : [];
  });

/** Returns the user's route for a site. If the service has no other site, the user may know its port better than the template. */
function chosenRouteOf(site: TemplateSite, sites: readonly TemplateSite[], texts: readonly string[]) {
  const routes = publicRoutesOf(site.service, texts).toSorted((a, b) => Number(!a.host) - Number(!b.host));
  const isOnly = sites.every(({ service, port }) => service !== site.service || port === site.port);
  return routes.find(({ targetPort }) => targetPort === site.port) ?? (isOnly ? routes[0] : undefined);
}

/** Returns the routes without a name as the deploy will add them. A route that cannot be added is reported by the plan. */
async function predict(deps: StacksDeps, stack: string, service: string, texts: string[], { actor }: PlanContext) {
  const routes = publicRoutesOf(service, [...new Set(texts)]).filter(({ host }) => host === undefined);
  const request = { stack, app: appNameOf(service), routes, usedPorts: await deps.usedPorts(routes) };
  const planned = planRoutes(request, deps.records, localContext(deps, actor));
  return planned.ok ? planned.routes.map((route) => deps.platform.ingress.describe(route)) : [];
}

/** Prefers a name to an address, and the address of the last deploy to another host's. */
function urlOf(route: Route, { path = '' }: TemplateSite, { derived }: TemplateState): string | undefined {
  const { urls } = route;
  const earlier = Object.values(derived).map(withoutScheme);
  const named = urls.find((url) => url.startsWith('https:')) ?? (routeNameOf(route) && urls[0]);
  return named ?? urls.find((url) => earlier.includes(withoutScheme(url) + path)) ?? urls[0];
}

/**
 * Decides the routes that a template's sites need besides those of the user, and the URL of each name.
 *
 * @param current the stack's stored routes, with the changes of the request
 */
export async function planSites(
  deps: StacksDeps,
  stack: string,
  template: TemplateState,
  current: readonly string[],
  context: PlanContext,
): Promise<{ routes: string[]; urls: Map<string, string>; notices: StackNotice[] }> {
  const { sites, routes: added } = template;
  const given = current.filter((text) => !added.includes(text));
  const mains = mainSitesOf(sites).map((site) => ({ site, chosen: chosenRouteOf(site, sites, given) }));
  const routes = mains.flatMap(({ site, chosen }) => (chosen ? [] : namelessRouteOf(site)));
  const served = [
    ...current.filter((text) => given.includes(text) || routes.includes(text)),
    ...routes.filter((text) => !added.includes(text)),
  ];
  const urls = new Map<string, string>();
  const notices = [] as StackNotice[];
  const settings = readIngressSettings(deps.records);
  for (const { site, chosen } of mains) {
    const { name, service, path = '' } = site;
    const port = chosen?.targetPort ?? site.port;
    const planned = chosen?.host ? [] : await predict(deps, stack, service, served, context);
    const route = planned.find(({ targetPort }) => targetPort === port);
    const url = chosen?.host
      ? originOfName(chosen.host.toLowerCase(), settings)
      : route && urlOf(route, site, template);
    urls.set(name, (url ?? `http://${service}:${port}`) + (chosen?.path ?? path));
    const others = sites.filter((each) => each.name === name && each !== site);
    const params = { service, port: String(port), stack };
    const isNamed = url?.startsWith('https:') || chosen?.host || (route && routeNameOf(route));
    const host = url && isNamed && withoutScheme(url).replace(/:\d+$/, '');
    if (host) routes.push(...others.map((each) => `${each.service}=${host}${each.path}:${each.port}`));
    else if (url && others.length > 0) notices.push(notice('error', msg('templates.needs-name', params)));
    else if (url && !added.includes(namelessRouteOf(site)) && !chosen)
      notices.push(notice('note', msg('templates.by-address', { ...params, url })));
  }
  return { routes: [...new Set(routes)], urls, notices };
}
