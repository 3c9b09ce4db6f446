import { effectiveOptions } from '../../../../protocol/route-options.ts';
import type { RouteRecord, RouteRequest } from '../../../../protocol/schemas/traffic/route.ts';
import type { Put } from './change-set.ts';
import { RESETS } from './overrides/route-fields.ts';

type Options = NonNullable<RouteRequest['options']>;

/** Resets only options that are in use, because a mesh with members of 0.2.0 refuses a command that names a newer one. */
const resetsOf = (used: object = {}): Options =>
  Object.fromEntries(Object.entries(RESETS).filter(([name]) => name in used));

/**
 * Returns the command that puts a route back as it is.
 *
 * @param changed the route that the command will find
 * @param canUseNewFields false while a member runs 0.2.0
 */
export function restorationOf(record: RouteRecord, changed: RouteRecord | undefined, canUseNewFields: boolean): Put {
  const { id: _id, appUid: _uid, subdomain: _name, assignedPort: _port, createdAt: _at, options, ...stated } = record;
  const { previewOf: _parent, isOfFork: _isOfFork, ...kept } = stated;
  const route = { ...(changed?.role && { role: null }), ...kept };
  if (options === undefined)
    return { kind: 'route.put', ...(changed?.proxyProtocol && { proxyProtocol: false }), ...route };
  const { isMaxBodyChosen: _, ...stored } = canUseNewFields ? effectiveOptions(options) : options;
  return { kind: 'route.put', default: false, ...route, options: { ...resetsOf(changed?.options), ...stored } };
}
