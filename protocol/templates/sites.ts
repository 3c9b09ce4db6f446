import type { LoadContext } from '../compose/loader/load-context.ts';
import { LoadError } from '../compose/loader/load-error.ts';
import { child, itemsOf, mapChildren, type Node, textOf, update } from '../compose/loader/tree.ts';
import { limits } from '../limits.ts';
import { msg } from '../messages/message.ts';
import type { TemplateSite } from '../schemas/stacks/template.ts';
import { isPathPrefix } from '../traffic/route-syntax.ts';
import { parseAddressVariable } from './magic-variables.ts';
import { environmentOf, type Reference } from './variables.ts';

type Services = ReadonlyMap<string, Node>;
type Found = Omit<TemplateSite, 'port'> & { readonly port?: number | undefined; readonly at: Node['at'] };

const HTTP_PORT = 80;

const normalized = (name: string): string => name.toUpperCase().replace(/[^A-Z0-9]/g, '');
const pathOf = (value: Node): string | undefined => (textOf(value).startsWith('/') ? textOf(value) : undefined);

/** A service asks for a route by having an address variable as a key of its environment. Its value may be a path. */
const declaredSites = (services: Services): Found[] =>
  [...services].flatMap(([service, node]) =>
    environmentOf(child(node, 'environment')).flatMap(([key, value]) => {
      const { name, port } = parseAddressVariable(key) ?? {};
      const path = pathOf(value)?.replace(/\/$/, '');
      return name === undefined ? [] : { name, service, port, ...(path && { path }), at: value.at };
    }),
  );

/** A variable that is only referred to gets a route if it is named after a service. Nothing else is published on a guess. */
function impliedSites(services: Services, references: readonly Reference[], declared: readonly Found[]): Found[] {
  const byName = new Map([...services.keys()].map((key) => [normalized(key), key]));
  const known = new Set(declared.map(({ name }) => name));
  return references.flatMap(({ name: variable, at }) => {
    const { name = '', port } = parseAddressVariable(variable) ?? {};
    const service = name === '' ? undefined : byName.get(normalized(name));
    return service === undefined || known.has(name) ? [] : { name, service, port, at };
  });
}

/** Returns the port that a service's health check or `expose` names. */
function ownPortOf(service: Node | undefined): number | undefined {
  const test = child(service, 'healthcheck', 'test');
  const command = [test, ...itemsOf(test)].map(textOf).join(' ');
  const [local, port = HTTP_PORT] =
    /http:\/\/(?:localhost|127\.0\.0\.1|0\.0\.0\.0)(?::(\d+)|(?!:))/.exec(command) ?? [];
  return local ? Number(port) : Number.parseInt(textOf(itemsOf(child(service, 'expose'))[0]), 10) || undefined;
}

/**
 * Finds the ports that get routes.
 *
 * @param headerPort the port in the template's header, which names no service
 * @throws LoadError
 */
export function findSites(
  services: Services,
  references: readonly Reference[],
  headerPort: number | undefined,
  context: LoadContext,
): TemplateSite[] {
  const declared = declaredSites(services);
  const all = [...declared, ...impliedSites(services, references, declared)];
  const groups = [...Map.groupBy(all, ({ name, service, path }) => [name, service, path].join(' ')).values()];
  if (groups.length > limits.stackApps) throw new LoadError(all[0]?.at, msg('loader.too-large'));
  const named = new Map(
    references.flatMap(({ name: variable }) => {
      const { name, port } = parseAddressVariable(variable) ?? {};
      return port === undefined ? [] : [[name, port]];
    }),
  );
  const sites = groups.flatMap((group) => {
    const ports = new Set(group.flatMap(({ port }) => port ?? []));
    return group.slice(0, 1).map(({ at, ...site }) => {
      context.spend('values', group.length, at);
      const own = ownPortOf(services.get(site.service));
      const guess = (groups.length === 1 ? (headerPort ?? own) : (own ?? headerPort)) ?? HTTP_PORT;
      const [port = named.get(site.name) ?? guess] = ports;
      if (!(port >= 1 && port <= 65_535 && isPathPrefix(site.path ?? '')))
        throw new LoadError(at, msg('templates.invalid-site', { name: site.name }));
      return { ...site, port };
    });
  });
  // A second service that is merely told the URL of the first must not take its requests.
  return sites.filter((site) => site === sites.find(({ name, path }) => name === site.name && path === site.path));
}

/** Removes the paths from a service's address variables, so that those get their URLs. */
export const withoutPaths = (service: Node): Node =>
  update(service, 'environment', (environment) =>
    mapChildren(environment, (entry, key) => {
      const [[name, value] = [key, entry]] = key === '' ? environmentOf({ ...environment, value: [entry] }) : [];
      const isPlaceholder = parseAddressVariable(name) && (pathOf(value) !== undefined || value.value === '');
      return isPlaceholder ? { at: entry.at, value: key === '' ? name : null } : entry;
    }),
  );
