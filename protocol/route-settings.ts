/** The settings of a route, as typed in the CLI's flags, in spec files and in the console. */
import { type Message, msg } from './messages/message.ts';
import { isAppName } from './names.ts';
import { parseRoute } from './route-syntax.ts';
import type { RouteRequest } from './schemas/route.ts';
import { parseBytes, parseDuration } from './units.ts';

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

export type SwitchSetting = (typeof switches)[number];
export type TextSetting = (typeof texts)[number];
export type RouteSettings = Readonly<Partial<Record<SwitchSetting, boolean> & Record<TextSetting, string>>>;

/** A route in a spec file: its short form, or a mapping with the short form in `route` and any settings. */
export type RouteEntry = string | number | { readonly route: string | number; readonly [setting: string]: unknown };

/** An invalid value. `setting` is absent if the error is in the route itself. */
interface RouteError {
  readonly setting?: string;
  readonly message: Message;
}

export type ReadRoute =
  | { readonly ok: true; readonly request: RouteRequest }
  | { readonly ok: false; readonly errors: readonly [RouteError, ...RouteError[]] };

interface Reader<T> {
  readonly parse: (text: string) => T | undefined;
  readonly invalid: (text: string) => Message;
}

const size: Reader<number> = {
  parse: (text) => (text === 'none' ? 0 : parseBytes(text)),
  invalid: (text) => msg('ingress.setting-size', { text }),
};
const duration: Reader<number> = {
  parse: parseDuration,
  invalid: (text) => msg('ingress.setting-duration', { text }),
};
const integer = (min: number, max: number): Reader<number> => ({
  parse: (text) => (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max ? Number(text) : undefined),
  invalid: (text) => msg('ingress.setting-integer', { text, min, max }),
});
const fallbackApp: Reader<{ app: string; port: number } | null> = {
  parse(text) {
    if (text === 'none') return null;
    const [, app = '', digits = ''] = /^(.+):(\d+)$/.exec(text) ?? [];
    const port = integer(1, 65_535).parse(digits);
    return port !== undefined && isAppName(app) ? { app, port } : undefined;
  },
  invalid: (text) => msg('ingress.setting-fallback', { text }),
};

/** Builds the request for a route from its short form and its settings. Omitted settings are left out of the request. */
export function readRoute(text: string, settings: RouteSettings = {}): ReadRoute {
  const errors: RouteError[] = [];
  const read = <T>(setting: TextSetting, { parse, invalid }: Reader<T>): T | undefined => {
    const typed = settings[setting];
    if (typed === undefined) return undefined;
    const value = parse(typed);
    if (value === undefined) errors.push({ setting, message: invalid(typed) });
    return value;
  };
  const { sticky, stripPrefix, redirectHttps, fallbackBody: body, fallbackType: contentType } = settings;
  const status = read('fallbackStatus', integer(200, 599));
  const hasResponse = (status ?? body ?? contentType) !== undefined;
  if (hasResponse && settings.fallback !== undefined)
    errors.push({ setting: 'fallback', message: msg('ingress.setting-two-fallbacks') });
  const options = withoutUndefined({
    maxBodyBytes: read('maxBody', size),
    connectTimeoutMs: read('connectTimeout', duration),
    timeoutMs: read('idleTimeout', duration),
    ...{ sticky, stripPrefix, redirectHttps },
    breakerFailures: read('breakerFailures', integer(0, 1_000)),
    breakerOpenMs: read('breakerOpen', duration),
    fallback: hasResponse
      ? { status: status ?? 503, ...withoutUndefined({ body, contentType }) }
      : read('fallback', fallbackApp),
  });
  const parsed = parseRoute(text);
  if (!parsed.ok) return { ok: false, errors: [{ message: parsed.message }, ...errors] };
  const [error, ...others] = errors;
  if (error !== undefined) return { ok: false, errors: [error, ...others] };
  const request = {
    ...parsed.route,
    ...withoutUndefined({ internal: settings.internal, default: settings.default }),
    ...(Object.keys(options).length === 0 ? {} : { options }),
  };
  return { ok: true, request };
}

/** Reads one of a spec file's `routes`, which should be a `RouteEntry`. */
export function readRouteEntry(entry: unknown): ReadRoute {
  const refuse = (error: RouteError): ReadRoute => ({ ok: false, errors: [error] });
  if (typeof entry !== 'object' || entry === null) return readRoute(String(entry));
  if (!('route' in entry)) return refuse({ message: msg('ingress.setting-route-missing') });
  const { route, ...fields } = entry;
  const settings: Record<string, string | boolean> = {};
  for (const [setting, value] of Object.entries(fields)) {
    if (texts.some((name) => name === setting)) settings[setting] = String(value);
    else if (!switches.some((name) => name === setting))
      return refuse({ setting, message: msg('ingress.setting-unknown', { fields: [...switches, ...texts] }) });
    else if (typeof value === 'boolean') settings[setting] = value;
    else return refuse({ setting, message: msg('ingress.setting-boolean') });
  }
  return readRoute(String(route), settings);
}

const withoutUndefined = <T extends object>(fields: T) =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as {
    [Key in keyof T]?: Exclude<T[Key], undefined>;
  };
