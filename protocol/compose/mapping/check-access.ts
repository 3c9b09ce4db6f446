import { msg } from '../../messages/message.ts';
import type { StackApp } from '../../schemas/stacks/stack-document.ts';
import { hasAccessRule } from '../../schemas/traffic/route-policy.ts';
import { keepsOwnRule, OWN_RULES_LABEL } from '../../traffic/route-policies.ts';
import { formatRoute } from '../../traffic/route-syntax.ts';
import type { AccessRules } from './access-rules.ts';
import { type App, containersOf, type Route } from './context.ts';
import type { Field } from './field.ts';
import { portsOf } from './ports.ts';

/**
 * Refuses the routes and ports of an app that would admit clients whom the project's rules refuse under Docker Compose.
 *
 * @returns the label from which the mesh learns of those rules, for the routes that are added later
 */
export function checkAccess(
  app: App,
  rules: ReadonlyMap<Field, AccessRules>,
  routes: readonly Route[],
  ports: StackApp['ports'] = [],
): [string, string][] {
  const { main } = app;
  if (main.get('x-shoal', 'checkAccessRules').flag() === false) return [];
  const sourceOf = (kind: keyof AccessRules) => containersOf(app).flatMap((each) => rules.get(each)?.[kind] ?? [])[0];
  const address = sourceOf('address');
  const proxy = sourceOf('proxy');
  const range = sourceOf('range');
  // The routes from labels have the policies of their routers, and were behind a proxy before.
  const added = routes.filter(({ isFromLabels }) => !isFromLabels);
  const isRouted = (port: number) =>
    added.some(
      ({ protocol = 'http', host, internal, targetPort }) =>
        protocol === 'http' && !host && !internal && targetPort === port,
    );
  const hiding = added.filter((route) => !keepsOwnRule('address', route));
  const ways = [
    ...ports
      .filter(({ published, protocol, target }) => published === 80 && protocol === 'tcp' && !isRouted(target))
      .map(({ target }) => `80:${target}`),
    ...hiding.map(formatRoute),
  ];
  const bypassing = added.filter((route) => !keepsOwnRule('proxy', route));
  if (ways.length > 0 && address) main.error(msg('mapping.address-rule', { source: address, ways }));
  else if (ways.length > 0 && range) main.warn(msg('mapping.address-range', { source: range, ways }));
  if (bypassing.length > 0 && proxy)
    main.error(msg('mapping.proxy-rule', { source: proxy, ways: bypassing.map(formatRoute) }));
  warnOfBoundPorts(main, bypassing);
  const isApplied = routes.some(({ isFromLabels, options }) => isFromLabels && options?.policies?.some(hasAccessRule));
  const kinds = [...(address ? ['address'] : []), ...(proxy && !isApplied ? ['proxy'] : [])];
  return kinds.length === 0 ? [] : [[OWN_RULES_LABEL, kinds.join()]];
}

/** Such a port is often bound for a proxy on the host, which the route replaces. So this is not an error. */
function warnOfBoundPorts(service: Field, open: readonly Route[]): void {
  const ports = portsOf(service);
  for (const route of open) {
    const [first, ...others] = ports.filter(({ target }) => target === route.targetPort);
    if (first?.address !== undefined && others.every(({ address }) => address !== undefined))
      first.field.warn(msg('mapping.bound-port-routed', { address: first.address, route: formatRoute(route) }));
  }
}
