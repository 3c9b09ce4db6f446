import { msg } from '../../../../protocol/messages/message.ts';
import {
  defaultRouteOptions,
  NO_TIMEOUT_MS,
  type Route,
  type RouteRequest,
} from '../../../../protocol/schemas/traffic/route.ts';
import { parseBytes, parseDuration, writeBytes, writeDuration } from '../../../../protocol/units.ts';
import { FieldReader, PORT_MAX, type ReadForm, words } from '../../../format/field-reader.ts';
import { isSame } from '../../../format/same.ts';

export const routeKinds = ['http', 'internal', 'tls', 'tcp', 'udp'] as const;
export const redirectModes = ['auto', 'always', 'never'] as const;
export const accessLogModes = ['on', 'with-query', 'off'] as const;
export const fallbackKinds = ['none', 'app', 'response'] as const;

type OptionChange = NonNullable<RouteRequest['options']>;
type ShownRoute = Omit<RouteRequest, 'options'> & Pick<Route, 'options'>;

/** Returns when a route redirects to HTTPS. */
export const redirectModeOf = ({ autoRedirectHttps, redirectHttps }: OptionChange): (typeof redirectModes)[number] =>
  autoRedirectHttps ? 'auto' : redirectHttps ? 'always' : 'never';

/** Returns the raw values of the route dialog's fields for a route, or the defaults for a new one. */
export function draftOf(route?: ShownRoute) {
  const options = route?.options ?? { ...defaultRouteOptions, autoRedirectHttps: true };
  const { fallback, maxBodyBytes, timeoutMs, breakerSlowMs, breakerErrorPercent } = options;
  const response = fallback !== undefined && 'status' in fallback ? fallback : undefined;
  const other = fallback !== undefined && 'app' in fallback ? fallback : undefined;
  const kind: (typeof routeKinds)[number] = route?.internal ? 'internal' : (route?.protocol ?? 'http');
  const fallbackKind: (typeof fallbackKinds)[number] = response ? 'response' : other ? 'app' : 'none';
  return {
    kind,
    fallbackKind,
    host: route?.host ?? '',
    path: route?.path ?? '',
    port: String(route?.port ?? ''),
    targetPort: String(route?.targetPort ?? ''),
    default: route?.default ?? false,
    proxyProtocol: route?.proxyProtocol ?? false,
    role: route?.role ?? '',
    sticky: options.sticky,
    stripPrefix: options.stripPrefix,
    redirect: redirectModeOf(options),
    accessLog: options.accessLog ?? 'on',
    maxBodyBytes: maxBodyBytes === 0 ? '' : writeBytes(maxBodyBytes),
    connectTimeoutMs: writeDuration(options.connectTimeoutMs),
    timeoutMs: timeoutMs === NO_TIMEOUT_MS ? '' : writeDuration(timeoutMs),
    breakerFailures: String(options.breakerFailures),
    breakerOpenMs: writeDuration(options.breakerOpenMs),
    breakerStatuses: options.breakerStatuses?.join('\n') ?? '',
    breakerTimeouts: options.breakerTimeouts ?? false,
    breakerSlowMs: breakerSlowMs ? writeDuration(breakerSlowMs) : '',
    breakerErrorPercent: String(breakerErrorPercent || ''),
    fallbackApp: other?.app ?? '',
    fallbackPort: String(other?.port ?? ''),
    fallbackStatus: String(response?.status ?? 503),
    fallbackBody: response?.body ?? '',
    fallbackType: response?.contentType ?? '',
  };
}
export type RouteDraft = Readonly<ReturnType<typeof draftOf>>;

/** Checks whether a route of this kind takes options. */
export const isHttp = ({ kind }: RouteDraft): boolean => kind === 'http' || kind === 'internal';

/** Checks whether the user chooses the port that clients connect to. */
export const hasPort = ({ kind }: RouteDraft): boolean => kind !== 'http' && kind !== 'tls';

const isNone = (text: string): boolean => ['', 'none'].includes(text.trim());

function readAddress(draft: RouteDraft, reader: FieldReader): RouteRequest {
  const { kind } = draft;
  const typed = kind === 'tls' ? reader.required('host', draft.host) : draft.host.trim();
  // Users often paste the URL from their browser.
  const [, host = '', pasted = ''] = /^(?:https?:\/\/)?([^/]*)(.*?)\/?$/.exec(typed) ?? [];
  const path = draft.path.trim() || pasted;
  return {
    ...(kind === 'internal' ? { internal: true } : kind === 'http' ? {} : { protocol: kind }),
    ...(!hasPort(draft) && host !== '' && { host }),
    ...(kind === 'http' && path !== '' && { path }),
    ...(hasPort(draft) && draft.port.trim() !== '' && { port: reader.integer('port', draft.port, PORT_MAX) }),
    targetPort: reader.integer('targetPort', draft.targetPort, PORT_MAX),
  };
}

function readFallback(draft: RouteDraft, reader: FieldReader): NonNullable<OptionChange['fallback']> | null {
  const { fallbackKind, fallbackBody: body, fallbackType: contentType } = draft;
  if (fallbackKind === 'none') return null;
  if (fallbackKind === 'app')
    return {
      app: reader.required('fallbackApp', draft.fallbackApp),
      port: reader.integer('fallbackPort', draft.fallbackPort, PORT_MAX),
    };
  const status = reader.integer('fallbackStatus', draft.fallbackStatus, 599, 200);
  return { status, ...(body && { body }), ...(contentType && { contentType }) };
}

/** Reads the options in groups. If one option of a group changes, the whole group is sent. */
function readOptions(draft: RouteDraft, reader: FieldReader): OptionChange[] {
  const duration = (control: keyof RouteDraft & `${string}Ms`): number => {
    const text = reader.required(control, draft[control]);
    const value = parseDuration(text);
    if (value === undefined) reader.refuse(control, msg('ingress.setting-duration', { text }));
    return value ?? 0;
  };
  const maxBodyBytes = isNone(draft.maxBodyBytes) ? 0 : parseBytes(draft.maxBodyBytes);
  if (maxBodyBytes === undefined)
    reader.refuse('maxBodyBytes', msg('ingress.setting-size', { text: draft.maxBodyBytes }));
  const breakerStatuses = words(draft.breakerStatuses.toLowerCase());
  if (!breakerStatuses.every((status) => /^[45](\d\d|xx)$/.test(status))) reader.refuse('breakerStatuses', 'status');
  const isPublic = draft.kind === 'http';
  const redirect =
    draft.redirect === 'auto' ? { autoRedirectHttps: true } : { redirectHttps: draft.redirect === 'always' };
  return [
    isPublic ? redirect : {},
    isPublic ? { stripPrefix: draft.stripPrefix } : {},
    { sticky: draft.sticky },
    { accessLog: draft.accessLog },
    { maxBodyBytes: maxBodyBytes ?? 0 },
    { connectTimeoutMs: duration('connectTimeoutMs') },
    { timeoutMs: isNone(draft.timeoutMs) ? NO_TIMEOUT_MS : duration('timeoutMs') },
    { breakerFailures: reader.integer('breakerFailures', draft.breakerFailures, 1_000, 0) },
    { breakerOpenMs: duration('breakerOpenMs') },
    { breakerStatuses },
    { breakerTimeouts: draft.breakerTimeouts },
    { breakerSlowMs: isNone(draft.breakerSlowMs) ? 0 : duration('breakerSlowMs') },
    { breakerErrorPercent: reader.integer('breakerErrorPercent', draft.breakerErrorPercent.trim() || '0', 100, 0) },
    { fallback: readFallback(draft, reader) },
  ];
}

/**
 * Builds a request with only the settings that the user changed. That keeps concurrent changes to the others.
 */
export function changeOf(draft: RouteDraft, initial: RouteDraft): ReadForm<RouteRequest> {
  const reader = new FieldReader();
  const { kind, proxyProtocol } = draft;
  const value = readAddress(draft, reader);
  if (kind === 'tls' && proxyProtocol !== initial.proxyProtocol) value.proxyProtocol = proxyProtocol;
  if (kind === 'http' && draft.default !== initial.default) value.default = draft.default;
  if (draft.role !== initial.role) value.role = draft.role || null;
  if (isHttp(draft)) {
    const before = readOptions({ ...initial, kind }, new FieldReader());
    const changed = readOptions(draft, reader).filter((group, index) => !isSame(group, before[index]));
    value.options = Object.assign({}, ...changed);
  }
  return { value, faults: reader.faults };
}

const fallbackControls: Readonly<Record<string, keyof RouteDraft>> = {
  body: 'fallbackBody',
  contentType: 'fallbackType',
};

/** Returns the control that a field error of the API is about, if the dialog shows it. */
export function controlOf(pointer: string, draft: RouteDraft, isNew: boolean): string | undefined {
  const [, field = '', option = '', part = ''] = pointer.split('/');
  if (field !== 'options') {
    const shown = { host: !hasPort(draft), path: draft.kind === 'http', port: hasPort(draft), targetPort: true };
    return isNew && Object.entries(shown).some(([name, isShown]) => isShown && name === field) ? field : undefined;
  }
  if (option === 'fallback') return draft.fallbackKind === 'app' ? 'fallbackApp' : fallbackControls[part];
  return /(Ms|Bytes|Statuses)$/.test(option) ? option : undefined;
}
