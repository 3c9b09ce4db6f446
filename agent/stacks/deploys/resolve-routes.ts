import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { ruleNamesOf } from '../../../protocol/route-policies.ts';
import { formatRoute } from '../../../protocol/route-syntax.ts';
import type { StackApp, StackNotice } from '../../../protocol/schemas/stacks/stack-document.ts';
import { ROUTE_POLICIES } from '../../../protocol/schemas/traffic/route.ts';
import { HIDDEN } from '../../foundation/access/core/hide-config.ts';
import { isFeatureUsable } from '../../foundation/hosts/core/usable-feature.ts';
import { notice } from './core/draft.ts';
import type { StacksDeps } from './deps.ts';

type Route = NonNullable<StackApp['routes']>[number];

const OPTIONAL_RULES = ['compress', 'requestHeaders', 'responseHeaders'];

/** Maps Traefik's labels as 0.2.0 did: a route does without headers and compression, and a name that needs more gets no route. */
function forOlderMembers(routes: readonly Route[], notices: StackNotice[]): Route[] {
  const isEssential = ({ options }: Route) =>
    options?.policies?.flatMap(ruleNamesOf).some((rule) => !OPTIONAL_RULES.includes(rule));
  const refused = routes.filter((route) => route.isFromLabels && isEssential(route)).map(({ host }) => host);
  return routes.flatMap((route) => {
    if (!route.isFromLabels) return route;
    const { options: { policies, ...options } = {}, ...address } = route;
    const isRefused = route.protocol === 'tls' || refused.includes(route.host);
    const code = isRefused ? 'stacks.route-needs-upgrade' : 'stacks.policy-needs-upgrade';
    if (isRefused || policies) notices.push(notice('warning', msg(code, { route: formatRoute(route) }), route.at));
    return isRefused ? [] : { ...address, ...(Object.keys(options).length > 0 && { options }) };
  });
}

/** Labels are part of a version, which the API returns. Those whose password hashes a route has taken over lose their value. */
function withoutHashes(app: StackApp, hashes: readonly string[]): StackApp {
  const labels = Object.entries(app.spec.labels ?? {})
    .filter(([key, value]) => /^traefik\./i.test(key) && hashes.some((hash) => value.includes(hash)))
    .map(([key]) => [key, HIDDEN]);
  if (labels.length === 0) return app;
  return { ...app, spec: { ...app.spec, labels: { ...app.spec.labels, ...Object.fromEntries(labels) } } };
}

/** Checks whether the stack's own Traefik gets requests, and so needs the labels as they were written. */
const hasLabelReader = (apps: readonly StackApp[]): boolean =>
  apps.some(
    ({ spec, routes = [] }) =>
      spec.image.includes('traefik') && routes.some(({ host, at }) => host && !at?.key.includes('.labels')),
  );

/** Returns the apps with routes that can be planned and stored: without plain passwords, and readable by every member. */
export async function resolveRoutes(
  { records, hashPasswords }: StacksDeps,
  stack: string,
  apps: readonly StackApp[],
): Promise<{ apps?: StackApp[]; notices: StackNotice[] }> {
  const notices: StackNotice[] = [];
  const isUpgraded = isFeatureUsable(records, ROUTE_POLICIES);
  const lists = apps.map(({ routes = [] }) => (isUpgraded ? routes : forOlderMembers(routes, notices)));
  const hashes = (hasLabelReader(apps) ? [] : lists)
    .flat()
    .flatMap(({ isFromLabels, options }) => (isFromLabels && options?.policies) || [])
    .flatMap(({ basicAuth = [] }) => basicAuth.flatMap(({ passwordHash }) => passwordHash || []));
  try {
    // All at once, because the number of passwords is limited for each call.
    const hashed = (await hashPasswords(stack, lists.flat())).map(({ isFromLabels: _, ...route }) => route);
    const resolved = apps.map((app, index) => ({
      ...withoutHashes(app, [...new Set(hashes)]),
      ...(app.routes && { routes: hashed.splice(0, lists[index]?.length) }),
    }));
    return { apps: resolved, notices };
  } catch (error) {
    if (!(error instanceof ShoalError)) throw error;
    return { notices: [...notices, notice('error', error.codedMessage)] };
  }
}
