import { msg } from '../../messages/message.ts';
import { readRoute, readRouteEntry } from '../../route-settings.ts';
import { compact, uniqueBy } from './compact.ts';
import type { Context } from './context.ts';
import { settingsOf } from './deployment.ts';
import type { Field, Notices } from './field.ts';
import { mapTraefikLabels, type Route } from './traefik.ts';

const addressOf = ({ protocol = 'http', host, path, port, targetPort, internal }: Route): string =>
  [protocol, host?.toLowerCase() ?? port ?? targetPort, path, internal].join(' ');

function extensionRoutesOf(service: Field): Route[] {
  return service
    .get('x-shoal', 'routes')
    .items()
    .flatMap((item) => {
      const read = readRouteEntry(item.isMapping ? settingsOf(item) : item.text());
      if (read.ok) return { ...read.request, at: item.at };
      for (const { setting, message } of read.errors) (setting === undefined ? item : item.get(setting)).error(message);
      return [];
    });
}

/** Returns the routes of each service. For the same address, `--route` wins over `x-shoal`, and that over Traefik's labels. */
export function mapRoutes(context: Context, flags: readonly string[], notices: Notices): ReadonlyMap<Field, Route[]> {
  const given = flags.flatMap((text) => {
    const service = context.services.find(({ key }) => text.startsWith(`${key}=`));
    const read = readRoute(text.slice(text.indexOf('=') + 1));
    if (service && read.ok) return { service, route: read.request };
    notices.add('error', msg('mapping.route-flag', { text, services: context.services.map(({ key }) => key) }));
    return [];
  });
  const labelled = mapTraefikLabels(context);
  return new Map(
    context.services.map((service) => {
      // Traefik needs one router for HTTP and one for HTTPS, where Shoal has one route.
      const merged = [...Map.groupBy(labelled.get(service) ?? [], addressOf).values()].map(
        (same): Route =>
          Object.assign({}, ...same, compact({ options: Object.assign({}, ...same.map(({ options }) => options)) })),
      );
      const flagged = given.flatMap((flag) => (flag.service === service ? flag.route : []));
      return [service, uniqueBy([...merged, ...extensionRoutesOf(service), ...flagged], addressOf)];
    }),
  );
}
