import type { ProxyBackend } from '../../../agent/traffic/ingress/core/proxy-state.ts';
import { labelKeys } from '../../../agent/workloads/runtime/labels.ts';
import { SPREAD_MS } from '../mesh-state.ts';
import type { Run } from '../run.ts';
import { firstNameOf } from '../stack-names.ts';
import { isTemporary } from '../test-app.ts';
import type { Inventory } from './inventory.ts';
import type { Period } from './period.ts';

const deniedBy = (policies: readonly { readonly deny?: readonly string[] | undefined }[] = []): string[] =>
  policies.flatMap(({ deny = [] }) => deny);

/** An automatic name has the rules of its app's named routes to that port, and refuses everyone if those differ. */
function deniedByNames(route: Inventory['routes'][number], routes: Inventory['routes']): string[] {
  if (route.host !== undefined || route.internal) return [];
  const lists = routes
    .filter(
      ({ stack, app, targetPort }) => stack === route.stack && app === route.app && targetPort === route.targetPort,
    )
    .filter(({ protocol, host }) => protocol === 'http' && host !== undefined)
    .map(({ options }) => deniedBy(options?.policies));
  return new Set(lists.map((list) => list.join())).size <= 1 ? lists.flat() : ['0.0.0.0/0', '::/0'];
}

/** Checks that each member's proxy applies the policies that the API shows, and sends requests only to containers that exist. */
export function checkServedRoutes(
  { world, journal, members, intent }: Run,
  { routes, containers, atMs }: Inventory,
): void {
  const addresses = containers.map(({ labels }) => labels[labelKeys.address]);
  const isGone = ({ address }: ProxyBackend['endpoints'][number]) => !addresses.includes(address);
  for (const host of members)
    for (const { id, policies, backend, fallback } of world.proxyRoutes(host)) {
      const route = routes.find((each) => each.id === id);
      if (route === undefined) continue;
      const fail = (kind: string, detail: string) =>
        journal.fail('routes match the catalog', kind, `the route of ${route.stack}/${route.app} on ${host} ${detail}`);
      // A preview also has the policies of the same app in its stack.
      const [, parent] = /^(.*)-pr-\d+$/.exec(route.stack) ?? [];
      const inherited = routes.filter(({ stack, app }) => stack === firstNameOf(parent ?? '') && app === route.app);
      const own = [route, ...inherited].flatMap(({ options }) => deniedBy(options?.policies));
      const ofNames = deniedByNames(route, routes);
      if (ofNames.length > 0) journal.count('automatic name compared');
      const wanted = new Set([...own, ...ofNames]);
      const served = new Set(deniedBy(policies));
      if (wanted.size > 0) journal.count('served policy compared');
      if (!served.isSupersetOf(wanted) || (served.size > wanted.size && !isTemporary(route.stack)))
        fail('other policy', `denies [${[...served]}], and not [${[...wanted]}]`);
      const backends = fallback && 'backend' in fallback ? [backend, fallback.backend] : [backend];
      const gone = backends.flatMap(({ endpoints }) => endpoints).find(isGone);
      // A container can crash at any moment, also in a settled mesh, and the proxies learn of that a moment later.
      if (gone !== undefined && !intent.hasCrashedSince(route.stack, atMs - SPREAD_MS))
        fail('removed container', `leads to ${gone.address}`);
    }
}

/** Checks that no route loses its address to another. Only the routes of two sides of a partition can clash. */
export function checkAddresses({ run, before, after }: Period): void {
  if (run.mesh.wasSplitSince(before.atMs)) return;
  for (const { id, stack, app, state, detail, codedDetail } of after.routes)
    if (
      state === 'conflict' &&
      codedDetail?.code !== 'policies.name-not-served' &&
      before.routes.some((each) => each.id === id && each.state === 'active')
    )
      run.journal.fail('a setting stays', 'a route loses its address', `${stack}/${app}: ${detail}`);
}
