/** The settings of a route, as typed in the CLI's flags, in spec files and in the console. */

import { isAppName, isRoleName } from '../foundation/names.ts';
import {
  duration,
  integer,
  like,
  orNone,
  type Reader,
  textOf,
  withoutUndefined,
} from '../foundation/setting-reader.ts';
import { NO_TIMEOUT_MS } from '../limits.ts';
import { type Message, msg } from '../messages/message.ts';
import type { RouteRequest } from '../schemas/traffic/route.ts';
import type { RoutePolicy } from '../schemas/traffic/route-policy.ts';
import { parseBytes } from '../units.ts';
import { isEmptyPolicy, readPolicy } from './policy-settings.ts';
import { parseRoute } from './route-syntax.ts';

const switches = [
  'internal',
  'default',
  'sticky',
  'stripPrefix',
  'redirectHttps',
  'autoRedirectHttps',
  'breakerTimeouts',
  'proxyProtocol',
] as const;
const texts = [
  'role',
  'maxBody',
  'connectTimeout',
  'idleTimeout',
  'breakerFailures',
  'breakerOpen',
  'breakerStatuses',
  'breakerSlow',
  'breakerErrorPercent',
  'accessLog',
  'fallback',
  'fallbackStatus',
  'fallbackBody',
  'fallbackType',
] as const;

type SwitchSetting = (typeof switches)[number];
type TextSetting = (typeof texts)[number];
export type RouteSettings = Readonly<Partial<Record<SwitchSetting, boolean> & Record<TextSetting, string>>>;

/** A route in a spec file: its short form, or a mapping with the short form in `route` and any settings. */
export type RouteEntry = string | number | { readonly route: string | number; readonly [setting: string]: unknown };

/** An invalid value. `setting` is absent if the error is in the route itself. */
interface RouteError {
  readonly setting?: string;
  /** For an error in `policies`: the index of the policy, and its setting. */
  readonly policy?: { readonly index: number; readonly setting?: string };
  readonly message: Message;
}

export type ReadRoute =
  | { readonly ok: true; readonly request: RouteRequest }
  | { readonly ok: false; readonly errors: readonly [RouteError, ...RouteError[]] };

const size: Reader<number> = {
  parse: (text) => (text === 'none' ? 0 : parseBytes(text)),
  invalid: (text) => msg('ingress.setting-size', { text }),
};
const statuses = like('502,503 or 5xx', (text) => {
  const list = text.split(',').map((status) => status.trim());
  return list.every((status) => /^[45](\d\d|xx)$/.test(status)) ? list : undefined;
});
const accessLog = like('on, off, with-query', (text) =>
  (['on', 'off', 'with-query'] as const).find((mode) => mode === ({ true: 'on', false: 'off' }[text] ?? text)),
);
const roleName = orNone<string | null>(
  like('primary', (text) => (isRoleName(text) ? text : undefined)),
  null,
);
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
export function readRoute(text: string, settings: RouteSettings = {}, policies?: RoutePolicy[]): ReadRoute {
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
  const { autoRedirectHttps, breakerTimeouts, proxyProtocol } = settings;
  if (autoRedirectHttps && redirectHttps)
    errors.push({ setting: 'autoRedirectHttps', message: msg('policy-settings.two-redirects') });
  const options = withoutUndefined({
    maxBodyBytes: read('maxBody', size),
    connectTimeoutMs: read('connectTimeout', duration),
    timeoutMs: read('idleTimeout', orNone(duration, NO_TIMEOUT_MS)),
    sticky,
    stripPrefix,
    redirectHttps,
    autoRedirectHttps,
    breakerTimeouts,
    policies,
    breakerFailures: read('breakerFailures', integer(0, 1_000)),
    breakerOpenMs: read('breakerOpen', duration),
    breakerStatuses: read('breakerStatuses', orNone(statuses, [])),
    breakerSlowMs: read('breakerSlow', orNone(duration, 0)),
    breakerErrorPercent: read('breakerErrorPercent', orNone(integer(0, 100), 0)),
    accessLog: read('accessLog', accessLog),
    fallback: hasResponse
      ? { status: status ?? 503, ...withoutUndefined({ body, contentType }) }
      : read('fallback', fallbackApp),
  });
  const role = read('role', roleName);
  const parsed = parseRoute(text);
  if (!parsed.ok) return { ok: false, errors: [{ message: parsed.message }, ...errors] };
  const [error, ...others] = errors;
  if (error !== undefined) return { ok: false, errors: [error, ...others] };
  const request = {
    ...parsed.route,
    ...withoutUndefined({ internal: settings.internal, default: settings.default, proxyProtocol, role }),
    ...(Object.keys(options).length === 0 ? {} : { options }),
  };
  return { ok: true, request };
}

/** Reads one of a spec file's `routes`, which should be a `RouteEntry`. */
export function readRouteEntry(entry: unknown): ReadRoute {
  const refuse = (error: RouteError): ReadRoute => ({ ok: false, errors: [error] });
  if (typeof entry !== 'object' || entry === null) return readRoute(String(entry));
  if (!('route' in entry)) return refuse({ message: msg('ingress.setting-route-missing') });
  const { route, policies, ...fields }: Readonly<Record<string, unknown>> = entry;
  const settings: Record<string, string | boolean> = {};
  for (const [setting, value] of Object.entries(fields)) {
    if (texts.some((name) => name === setting)) {
      const text = setting === 'breakerStatuses' && Array.isArray(value) ? listText(value) : textOf(value);
      if (text === undefined) return refuse({ setting, message: msg('mapping.expected-text') });
      settings[setting] = text;
    } else if (!switches.some((name) => name === setting))
      return refuse({
        setting,
        message: msg('ingress.setting-unknown', { fields: [...switches, ...texts, 'policies'] }),
      });
    else if (typeof value === 'boolean') settings[setting] = value;
    else return refuse({ setting, message: msg('ingress.setting-boolean') });
  }
  if (policies !== undefined && !Array.isArray(policies))
    return refuse({ setting: 'policies', message: msg('policy-settings.expected-list') });
  const read = policies?.map(readPolicy);
  const [error, ...others] = (read ?? []).flatMap(({ errors }, index) =>
    errors.map(({ message, ...where }) => ({ setting: 'policies', policy: { index, ...where }, message })),
  );
  if (error !== undefined) return { ok: false, errors: [error, ...others] };
  return readRoute(
    textOf(route) ?? '',
    settings,
    read?.flatMap(({ policy }) => (isEmptyPolicy(policy) ? [] : policy)),
  );
}

const listText = (items: readonly unknown[]): string => (items.length === 0 ? 'none' : items.map(textOf).join());
