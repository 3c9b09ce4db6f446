import type { FieldChange } from '../../../protocol/schemas/stacks/stack-review.ts';
import type { Route } from '../../../protocol/schemas/traffic/route.ts';
import { routeAddressKeyOf } from '../../../protocol/traffic/route-syntax.ts';

/** Checks whether an override may be a route of the source that its app lacks. */
export const isMissingRoute = ({ field, to }: FieldChange): boolean => field.startsWith('routes.') && to === undefined;

/** Explains an override that is a route whose address another app has. A restore or an undelete leaves it out, and a reset would fail. */
export function whyRouteIsTaken(override: FieldChange, routes: readonly Route[]): string | undefined {
  if (!isMissingRoute(override)) return undefined;
  const key = override.field.slice('routes.'.length);
  // Any number of apps can have these.
  if (/^(http|internal)\/\d+$/.test(key)) return undefined;
  const holder = routes.find((route) => routeAddressKeyOf(route) === key);
  return (
    holder &&
    `the route ${key} of app ${override.app} is not served, because ${holder.stack}/${holder.app} has its address; remove that route, or change the address in the source`
  );
}
