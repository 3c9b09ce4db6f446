import { formatMessage } from '../../../protocol/messages/message.ts';
import type { RouteRequest } from '../../../protocol/schemas/traffic/route.ts';
import {
  type ReadRoute,
  type RouteSettings,
  readRoute,
  readRouteEntry,
} from '../../../protocol/traffic/route-settings.ts';
import { forFlag, usageError } from '../cli-error.ts';

export const flagName = (setting: string): string =>
  `--${setting.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;

/** @param nameOf returns the name under which the user knows a setting */
function requestOf(read: ReadRoute, nameOf: (setting: string) => string): RouteRequest {
  if (read.ok) return read.request;
  const [{ setting, policy, message }] = read.errors;
  const inPolicy = policy === undefined ? '' : `[${policy.index}]${policy.setting ? `.${policy.setting}` : ''}`;
  throw usageError(`${setting === undefined ? '' : `${nameOf(setting)}${inPolicy}: `}${formatMessage(message)}`);
}

/** Builds the request for a route from its short form and the flags of `shoal route add`. */
export const routeRequest = (text: string, settings: RouteSettings = {}): RouteRequest =>
  requestOf(readRoute(text, settings), flagName);

/** Parses the `routes` of a spec file. Each is a short form, or a mapping with `route` and settings. */
export function routesOfSpec(routes: unknown, file: string): readonly RouteRequest[] {
  if (!Array.isArray(routes)) throw usageError(`${file}: 'routes' must be a list, such as [shop.example.com:8080]`);
  return routes.map((entry: unknown, index) =>
    forFlag(`${file}: routes[${index}]`, () => requestOf(readRouteEntry(entry), (setting) => setting))(''),
  );
}
