import type { ApiBody } from '../../../../protocol/api-client.ts';
import { isName } from '../../../../protocol/names.ts';
import type { ForwardScope, LogForward } from '../../../../protocol/schemas/inspection/log-forward.ts';
import type { StatusDisplay } from '../../../format/state.ts';

/** The form values of a log forward. */
export interface ForwardDraft {
  readonly name: string;
  readonly url: string;
  /** A stack (`shop`), an app (`shop/web`), or empty for all apps. */
  readonly scope: string;
  readonly headerName: string;
  /** The API never returns this value. Leaving it empty keeps the stored one. */
  readonly headerValue: string;
  readonly caPem: string;
  readonly isVerified: boolean;
}

/** These mirror the `ForwardUrl` and `HeaderName` schemas. */
const URL_SHAPE = /^(syslog\+(tcp|tls):\/\/[^/?#@\s]+|https?:\/\/[^#@\s]+)$/;
const HEADER = /^[A-Za-z0-9!#$%&*+.^_|~-]{1,64}$/;
const PEM = /^\s*-----BEGIN CERTIFICATE-----/;

export const hasHeaders = (url: string): boolean => /^https?:/.test(url.trim());
export const isEncrypted = (url: string): boolean => /^(https|syslog\+tls):/.test(url.trim());

/** Formats a scope as `shop/web`, `shop`, or an empty string for all apps. */
export const scopeText = ({ stack = '', app }: ForwardScope): string => (app === undefined ? stack : `${stack}/${app}`);

export function draftOf(forward: LogForward | undefined): ForwardDraft {
  return {
    name: forward?.name ?? '',
    url: forward?.url ?? '',
    scope: forward === undefined ? '' : scopeText(forward.scope),
    headerName: forward?.headerName ?? '',
    headerValue: '',
    caPem: forward?.caPem ?? '',
    isVerified: forward?.verify ?? true,
  };
}

/** Returns the invalid fields. Fields that do not apply to the URL's scheme are ignored. */
export function validate(draft: ForwardDraft, before: LogForward | undefined): ReadonlySet<keyof ForwardDraft> {
  const { name, url, headerName, headerValue, caPem } = draft;
  const errors = new Set<keyof ForwardDraft>();
  if (!isName(name)) errors.add('name');
  if (!URL_SHAPE.test(url.trim()) || URL.parse(url.trim())?.hostname === '') errors.add('url');
  if (hasHeaders(url)) {
    if (headerName !== '' && !HEADER.test(headerName)) errors.add('headerName');
    if (headerName === '' && headerValue !== '') errors.add('headerName');
    if (headerName !== '' && headerValue === '' && before?.hasSecret !== true) errors.add('headerValue');
  }
  if (isEncrypted(url) && caPem.trim() !== '' && !PEM.test(caPem)) errors.add('caPem');
  return errors;
}

/** Builds the request body. Syslog has no headers, so switching to it removes the stored header. */
export function changeOf(draft: ForwardDraft, before: LogForward | undefined): ApiBody<'putLogForward'> {
  const { url, scope, headerName, headerValue, caPem, isVerified } = draft;
  const [stack = '', app] = scope.split('/');
  const wanted = hasHeaders(url) ? headerName : '';
  const header =
    wanted !== ''
      ? { headerName: wanted, ...(headerValue === '' ? {} : { headerValue }) }
      : before?.headerName === undefined
        ? {}
        : { headerName: null, headerValue: null };
  const ca = caPem.trim() !== '' ? { caPem } : before?.caPem === undefined ? {} : { caPem: null };
  return {
    url: url.trim(),
    scope: stack === '' ? {} : { stack, ...(app === undefined ? {} : { app }) },
    ...header,
    ...(isEncrypted(url) ? { ...ca, verify: isVerified } : {}),
  };
}

const states = {
  dropped: { tone: 'bad', label: 'forward.dropped' },
  behind: { tone: 'warn', label: 'forward.behind' },
  connected: { tone: 'ok', label: 'forward.connected' },
  idle: { tone: 'idle', label: 'forward.idle' },
} as const satisfies Record<LogForward['hosts'][number]['state'], StatusDisplay>;

export const hostForwardState = ({ state }: LogForward['hosts'][number]): StatusDisplay => states[state];

/** Returns the worst status among the hosts. */
export function forwardState({ hosts, missing }: Pick<LogForward, 'hosts' | 'missing'>): StatusDisplay {
  const has = (wanted: keyof typeof states): boolean => hosts.some(({ state }) => state === wanted);
  if (has('dropped')) return states.dropped;
  if (has('behind')) return states.behind;
  if (missing.length > 0) return { tone: 'warn', label: 'forward.unknown' };
  return has('connected') ? states.connected : states.idle;
}
