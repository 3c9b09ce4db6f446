import { type ReadRoute, readRoute, type SwitchSetting, type TextSetting } from '../../../protocol/route-settings.ts';
import { formatRoute, parseRoute } from '../../../protocol/route-syntax.ts';
import { defaultRouteOptions, type Route, type RouteRequest } from '../../../protocol/schemas/route.ts';
import { writeBytes, writeDuration } from '../../../protocol/units.ts';
import { isSame } from '../../format/same.ts';

export const fallbackKinds = ['none', 'app', 'response'] as const;

/** The raw values of the route dialog's fields. */
export interface RouteDraft extends Readonly<Record<SwitchSetting, boolean> & Record<TextSetting, string>> {
  readonly route: string;
  readonly fallbackKind: (typeof fallbackKinds)[number];
}

/** Returns the field values for a route, or the defaults for a new one. */
export function draftOf(route?: RouteRequest & Pick<Route, 'options'>): RouteDraft {
  const { fallback, sticky, stripPrefix, redirectHttps, ...options } = route?.options ?? defaultRouteOptions;
  const response = fallback !== undefined && 'status' in fallback ? fallback : undefined;
  return {
    route: route === undefined ? '' : formatRoute(route),
    internal: route?.internal ?? false,
    default: route?.default ?? false,
    ...{ sticky, stripPrefix, redirectHttps },
    maxBody: options.maxBodyBytes === 0 ? 'none' : writeBytes(options.maxBodyBytes),
    connectTimeout: writeDuration(options.connectTimeoutMs),
    idleTimeout: writeDuration(options.timeoutMs),
    breakerFailures: String(options.breakerFailures),
    breakerOpen: writeDuration(options.breakerOpenMs),
    fallbackKind: fallback === undefined ? 'none' : response === undefined ? 'app' : 'response',
    fallback: fallback !== undefined && 'app' in fallback ? `${fallback.app}:${fallback.port}` : '',
    fallbackStatus: String(response?.status ?? 503),
    fallbackBody: response?.body ?? '',
    fallbackType: response?.contentType ?? '',
  };
}

/** Checks whether the route takes options. Text that is not yet a route counts as HTTP. */
export function isHttp({ route }: RouteDraft): boolean {
  const parsed = parseRoute(route);
  return !parsed.ok || parsed.route.protocol === undefined;
}

function readDraft({ route, fallbackKind, ...settings }: RouteDraft): ReadRoute {
  const { fallback, fallbackStatus, fallbackBody, fallbackType, ...others } = settings;
  const fallbacks = {
    none: { fallback: 'none' },
    app: { fallback },
    response: { fallbackStatus, ...(fallbackBody && { fallbackBody }), ...(fallbackType && { fallbackType }) },
  };
  return readRoute(route, { ...others, ...fallbacks[fallbackKind] });
}

/** Builds a request with only the settings that the user changed, so that it keeps concurrent changes to the others. */
export function changeOf(draft: RouteDraft, initial: RouteDraft): ReadRoute {
  if (!isHttp(draft)) return readRoute(draft.route);
  const [after, before] = [readDraft(draft), readDraft({ ...initial, route: draft.route })];
  if (!after.ok || !before.ok) return after;
  const { default: isDefault, options = {}, ...address } = after.request;
  const kept: Readonly<Record<string, unknown>> = before.request.options ?? {};
  const request = {
    ...address,
    ...(isDefault === initial.default ? {} : { default: draft.default }),
    options: Object.fromEntries(Object.entries(options).filter(([key, value]) => !isSame(value, kept[key]))),
  };
  return { ok: true, request };
}
