import { msg } from '../../messages/message.ts';
import { routeLimits } from '../../schemas/traffic/route.ts';
import { describeRemovedRules } from '../../traffic/route-policies.ts';
import { readRoute, readRouteEntry } from '../../traffic/route-settings.ts';
import { formatRoute } from '../../traffic/route-syntax.ts';
import { addressOf } from './address-of.ts';
import { uniqueBy } from './compact.ts';
import type { Context, Route } from './context.ts';
import type { Field, Notices } from './field.ts';
import { appNameOf } from './names.ts';
import { impliedHttpRoutesOf, proxyFinderOf, suggestPassThrough, withImpliedTls } from './own-proxy.ts';
import { mapTraefikLabels } from './traefik.ts';

/** Checks whether `APP=NAME:PORT` names a service, by its key in the file or by the name of its app. */
export const isRouteOf = (text: string, key: string): boolean =>
  [key, appNameOf(key)].some((name) => text.startsWith(`${name}=`));

function extensionRoutesOf(service: Field): Route[] {
  return service
    .get('x-shoal', 'routes')
    .items()
    .flatMap((item) => {
      const read = readRouteEntry(item.isMapping ? item.value : item.text());
      if (read.ok) return { ...read.request, at: item.at };
      for (const { setting, policy, message } of read.errors) {
        const field = setting === undefined ? item : item.get(setting);
        const inPolicy = (policy && field.items()[policy.index]) ?? field;
        (policy?.setting === undefined ? inPolicy : inPolicy.get(policy.setting)).error(message);
      }
      return [];
    });
}

/** Returns the routes of each service. For the same address, `--route` wins over `x-shoal`, and that over Traefik's labels. */
export function mapRoutes(context: Context, flags: readonly string[], notices: Notices) {
  const given = flags.flatMap((text) => {
    const service = context.services.find(({ key }) => isRouteOf(text, key));
    const read = readRoute(text.slice(text.indexOf('=') + 1));
    if (service && read.ok) return { service, route: read.request };
    notices.add('error', msg('mapping.route-flag', { text, services: context.services.map(({ key }) => key) }));
    return [];
  });
  const explicit = new Map(
    context.services.map((service) => {
      const inFile = extensionRoutesOf(service);
      const flagged = given.flatMap(({ route, ...flag }) => {
        // The flag cannot state a policy or another setting, so it must not remove one.
        const { at: _, ...same } = inFile.findLast((each) => addressOf(each) === addressOf(route)) ?? {};
        return flag.service === service ? { ...same, ...route } : [];
      });
      const routes = [...inFile, ...flagged];
      if (routes.length <= 2 * routeLimits.routesPerApp)
        return [service, routes.map((route) => withImpliedTls(service, route))];
      return [
        service,
        service.get('x-shoal', 'routes').error(msg('mapping.too-many', { max: routeLimits.routesPerApp })) ?? [],
      ];
    }),
  );
  const findProxy = proxyFinderOf(explicit);
  const { routes: labelled, traefikRules } = mapTraefikLabels(context, findProxy);
  const merged = new Map<Field, Route[]>(
    [...explicit].map(([service, own]) => {
      const all = [...impliedHttpRoutesOf(service, own), ...(labelled.get(service) ?? []), ...own];
      const routes = uniqueBy(all, addressOf);
      for (const lost of all.filter((route) => !routes.includes(route))) {
        const winner = routes.find((route) => addressOf(route) === addressOf(lost));
        for (const reason of describeRemovedRules(formatRoute(lost), lost.options?.policies, winner?.options?.policies))
          notices.add('warning', msg('mapping.route-replaced', { reason }), lost.at);
      }
      return [service, routes];
    }),
  );
  suggestPassThrough(context, merged, findProxy);
  return { routes: merged, traefikRules };
}
