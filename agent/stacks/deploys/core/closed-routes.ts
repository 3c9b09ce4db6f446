import type { ClosedRoute } from '../../../../protocol/schemas/stacks/stack-options.ts';
import type { Put } from './change-set.ts';
import type { Draft } from './draft.ts';
import { routeKeyOf } from './overrides/route-fields.ts';
import { readRoute } from './plan-routes.ts';

// A client that sets the policy of a route after the deploy, as `shoal apply` does, names the route in `closedRoutes`.
//
// - If the deploy creates that route, it refuses all clients. This is an override, which the real policy replaces.
// - If the deploy creates another route that would serve its requests, such as `shop.test` for `shop.test/admin`, it is created too.
// - A route that exists already stays as it is.

const close = (put: Put): Put => ({
  ...put,
  options: { ...put.options, policies: [{ deny: ['0.0.0.0/0', '::/0'] }] },
});

/** Returns the command for a route of the source, which is closed if the route is new and its policy comes later. */
export function closeIfNew({ before }: Draft, put: Put, closed: readonly ClosedRoute[]): Put {
  const isNamed = closed.some((route) => route.app === put.app && routeKeyOf(route) === routeKeyOf(put));
  return isNamed && readRoute(before, put) === undefined ? close(put) : put;
}

/** Returns the commands for the closed routes that the source lacks, and whose name one of its new routes has. */
export function closedPathsOf(draft: Draft, chosen: readonly Put[], closed: readonly ClosedRoute[]): Put[] {
  const added = chosen.filter((put) => put.host !== undefined && readRoute(draft.before, put) === undefined);
  return closed.flatMap((route) => {
    const open = added.find(({ app, host }) => app === route.app && host === route.host);
    if (open === undefined) return [];
    const put: Put = { kind: 'route.put', stack: open.stack, ...route };
    return readRoute(draft.view, put) === undefined ? close(put) : [];
  });
}
