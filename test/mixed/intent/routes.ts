import type { ProxyBackend } from '../../../agent/traffic/ingress/core/proxy-state.ts';
import { labelKeys } from '../../../agent/workloads/runtime/labels.ts';
import type { Run } from '../run.ts';
import { firstNameOf } from '../stack-names.ts';
import { isTemporary } from '../test-app.ts';
import type { Inventory } from './inventory.ts';
import type { Period } from './period.ts';

const deniedBy = (policies: readonly { readonly deny?: readonly string[] | undefined }[] = []): string[] =>
  policies.flatMap(({ deny = [] }) => deny);

/** Checks that each member's proxy applies the policies that the API shows, and sends requests only to containers that exist. */
export function checkServedRoutes({ world, journal, members }: Run, { routes, containers }: Inventory): void {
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
      const wanted = new Set([route, ...inherited].flatMap(({ options }) => deniedBy(options?.policies)));
      const served = new Set(deniedBy(policies));
      if (wanted.size > 0) journal.count('served policy compared');
      if (!served.isSupersetOf(wanted) || (served.size > wanted.size && !isTemporary(route.stack)))
        fail('other policy', `denies [${[...served]}], and not [${[...wanted]}]`);
      const backends = fallback && 'backend' in fallback ? [backend, fallback.backend] : [backend];
      const gone = backends.flatMap(({ endpoints }) => endpoints).find(isGone);
      if (gone !== undefined) fail('removed container', `leads to ${gone.address}`);
    }
}

/** Checks that no route loses its address to another. Only the routes of two sides of a partition can clash. */
export function checkAddresses({ run, before, after }: Period): void {
  if (run.mesh.wasSplitSince(before.atMs)) return;
  for (const { id, stack, app, state, detail } of after.routes)
    if (state === 'conflict' && before.routes.some((each) => each.id === id && each.state === 'active'))
      run.journal.fail('a setting stays', 'a route loses its address', `${stack}/${app}: ${detail}`);
}
