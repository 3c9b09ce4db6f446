import { formatMessage } from '../../../protocol/messages/message.ts';
import { parseRoute } from '../../../protocol/route-syntax.ts';
import type { RouteRequest } from '../../../protocol/schemas/route.ts';
import { forFlag, usageError } from '../cli-error.ts';
import { parseDuration, parseName, parseQuota, wholeNumber } from './values.ts';

const switches = ['internal', 'default', 'sticky', 'stripPrefix', 'redirectHttps'] as const;
const texts = [
  'maxBody',
  'connectTimeout',
  'idleTimeout',
  'breakerFailures',
  'breakerOpen',
  'fallback',
  'fallbackStatus',
  'fallbackBody',
  'fallbackType',
] as const;

/** The settings of a route. The flags of `shoal route add` and the fields in a spec file have the same names. */
export type RouteSettings = Readonly<
  Partial<Record<(typeof switches)[number], boolean> & Record<(typeof texts)[number], string>>
>;

/** Returns the name under which the user knows a setting. */
type NameOf = (setting: string) => string;

const flagName: NameOf = (setting) => `--${setting.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;

/** Builds the request for a route from its short form and its settings. Omitted settings are left out of the request. */
export function routeRequest(text: string, settings: RouteSettings = {}, nameOf = flagName): RouteRequest {
  const parsed = parseRoute(text);
  if (!parsed.ok) throw usageError(formatMessage(parsed.message));
  const read = <T>(setting: (typeof texts)[number], parse: (value: string) => T): T | undefined => {
    const value = settings[setting];
    return value === undefined ? undefined : forFlag(nameOf(setting), parse)(value);
  };
  const { sticky, stripPrefix, redirectHttps, fallbackBody: body, fallbackType: contentType } = settings;
  const status = read('fallbackStatus', wholeNumber('status', 200, 599));
  const response =
    (status ?? body ?? contentType) === undefined ? undefined : { status: status ?? 503, body, contentType };
  if (response !== undefined && settings.fallback !== undefined)
    throw usageError(
      `${nameOf('fallback')} cannot be combined with a fixed response such as ${nameOf('fallbackBody')}`,
    );
  const maxBody = read('maxBody', parseQuota);
  const options = withoutUndefined({
    maxBodyBytes: maxBody === 'none' ? 0 : maxBody,
    connectTimeoutMs: read('connectTimeout', parseDuration),
    timeoutMs: read('idleTimeout', parseDuration),
    ...{ sticky, stripPrefix, redirectHttps },
    breakerFailures: read('breakerFailures', wholeNumber('number of failures', 0, 1_000)),
    breakerOpenMs: read('breakerOpen', parseDuration),
    fallback:
      response === undefined
        ? read('fallback', parseFallback)
        : { ...withoutUndefined(response), status: response.status },
  });
  return {
    ...parsed.route,
    ...withoutUndefined({ internal: settings.internal, default: settings.default }),
    ...(Object.keys(options).length === 0 ? {} : { options }),
  };
}

const withoutUndefined = <T extends object>(fields: T) =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as {
    [Key in keyof T]?: Exclude<T[Key], undefined>;
  };

function parseFallback(text: string): { app: string; port: number } | null {
  if (text === 'none') return null;
  const [, app, port = ''] = /^([^/:]+):(\d+)$/.exec(text) ?? [];
  if (app === undefined)
    throw usageError(`invalid fallback '${text}': expected APP:PORT for an app in the same group, or 'none'`);
  return { app: parseName(app, 'app'), port: wholeNumber('port', 1, 65_535)(port) };
}

/** Parses the `routes` of a spec file. Each is a short form, or a mapping with `route` and settings. */
export function routesOfSpec(routes: unknown, file: string): readonly RouteRequest[] {
  if (!Array.isArray(routes)) throw usageError(`${file}: 'routes' must be a list, such as [shop.example.com:8080]`);
  return routes.map((entry: unknown, index) => forFlag(`${file}: routes[${index}]`, () => routeOfEntry(entry))(''));
}

function routeOfEntry(entry: unknown): RouteRequest {
  if (typeof entry !== 'object' || entry === null) return routeRequest(String(entry));
  if (!('route' in entry)) throw usageError("expected a field such as 'route: shop.example.com:8080'");
  const { route, ...fields } = entry;
  const settings = Object.entries(fields).map(([key, value]) => {
    if (texts.some((name) => name === key)) return [key, String(value)];
    if (!switches.some((name) => name === key))
      throw usageError(`unknown field '${key}'; the fields are route, ${[...switches, ...texts].join(', ')}`);
    if (typeof value !== 'boolean') throw usageError(`'${key}' must be true or false`);
    return [key, value];
  });
  return routeRequest(String(route), Object.fromEntries(settings), (setting) => setting);
}
