import { type Message, msg } from '../../../../protocol/messages/message.ts';
import { formatDuration } from '../../../../protocol/units.ts';
import { tryJson } from '../../../foundation/lib/core/try-json.ts';

const DEFAULT_WAIT_MS = 60_000;
const WAIT_MAX_MS = 3_600_000;
const REASON_LENGTH_MAX = 160;

/** How a service reports errors. */
export interface ResponseRules {
  /** The field of a JSON response that explains an error. `*` is the whole body. */
  readonly errorField?: string;
  /** For a service that reports errors with HTTP 200: the names of the field that is 0 on success. */
  readonly codeFields?: readonly string[];
  /** The codes that mean a rate limit, and how long the service then refuses messages. */
  readonly throttle?: { readonly codes: readonly number[]; readonly waitMs: number };
}

interface Exchange {
  /** The URL of the request. */
  readonly url: string;
  readonly secret?: string | undefined;
  readonly status: number;
  readonly body: string;
  readonly retryAfter?: string | undefined;
  readonly nowMs: number;
}

/** Returns why a service has not accepted a message, or undefined if it has. The reason quotes no part of the URL but its host. */
export function readResponse(
  { errorField, codeFields, throttle }: ResponseRules,
  exchange: Exchange,
): { readonly reason: Message; readonly retryAfterMs?: number; readonly isRejected?: boolean } | undefined {
  const { status, body, url } = exchange;
  const json: Readonly<Record<string, unknown>> = Object(tryJson(body));
  const code = codeFields === undefined ? 0 : codeFields.map((name) => json[name]).find((each) => each !== undefined);
  if (status >= 200 && status < 300 && code === 0) return undefined;

  const explanation = errorField === '*' ? /^[\w .-]+$/.exec(body)?.[0] : errorField && json[errorField];
  const details = [code || undefined, explanation].filter((each) => ['string', 'number'].includes(typeof each));
  const response = [`HTTP ${status}`, ...details.map((each) => withoutSecrets(String(each), exchange))].join(', ');
  const { host } = new URL(url);
  const isThrottled = throttle?.codes.some((each) => each === code) ?? false;
  if (status !== 429 && !isThrottled && !(status === 503 && exchange.retryAfter))
    return { reason: msg('channels.refused', { host, response }), isRejected: status < 500 && status !== 408 };
  const askedMs = askedWaitMs(exchange, json) ?? throttle?.waitMs ?? DEFAULT_WAIT_MS;
  const retryAfterMs = Math.min(Math.max(askedMs, 1_000), WAIT_MAX_MS);
  return { reason: msg('channels.throttled', { host, response, wait: formatDuration(retryAfterMs) }), retryAfterMs };
}

/** `Retry-After` has seconds or a date (RFC 9110). Discord and Telegram also put seconds in the body. */
function askedWaitMs({ retryAfter, nowMs }: Exchange, json: Readonly<Record<string, unknown>>): number | undefined {
  const inBody: unknown = json.retry_after ?? Object(json.parameters).retry_after;
  const seconds = typeof inBody === 'number' ? inBody : Number(retryAfter);
  return [Math.ceil(seconds * 1_000), Date.parse(retryAfter ?? '') - nowMs].find(Number.isFinite);
}

/** Events are readable by guests, and a service may repeat a token in its error. */
function withoutSecrets(text: string, { url, secret = '' }: Exchange): string {
  const { pathname, search } = new URL(url);
  const secrets = [secret, ...`${pathname}${search}`.split(/[/?&=]/)].filter((each) => each.length >= 8);
  return secrets
    .reduce((rest, each) => rest.replaceAll(each, '***'), text)
    .replace(/\p{C}+/gu, ' ')
    .slice(0, REASON_LENGTH_MAX)
    .toWellFormed();
}
