import type { Certificate } from '../../../../protocol/schemas/traffic/certificate.ts';
import type { AppAddress } from '../../../../protocol/schemas/traffic/network.ts';
import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import type { Tone } from '../../../format/tone.ts';

/** Traffic and proxy states have no change notifications, so they are polled. Each request queries every host. */
export const POLL_MS = 3_000;

/** The warning period for a certificate that Shoal does not renew. */
const EXPIRY_WARNING_MS = 30 * 86_400_000;

/** Checks whether a browser can open a URL of the route. It cannot open TCP and UDP ports, wildcards or internal routes. */
export const canOpen = ({ internal }: Pick<Route, 'internal'>, url: string): boolean =>
  internal !== true && /^https?:\/\/[^*]/.test(url);

export const formatRate = (perSecond: number | undefined): string =>
  perSecond?.toFixed(perSecond > 0 && perSecond < 1 ? 2 : 1) ?? '–';

export const formatLatency = (ms: number | undefined): string =>
  ms === undefined ? '–' : `${ms.toFixed(ms < 10 ? 1 : 0)} ms`;

/** Lists the names that resolve to an app's address. */
export const dnsNames = ({ stack, app, networks }: Pick<AppAddress, 'stack' | 'app' | 'networks'>): string[] => [
  ...new Set([app, `${app}.${stack}`, `${app}.${stack}.internal`, ...networks.flatMap(({ aliases = [] }) => aliases)]),
];

/** Warns if a certificate's renewal is overdue, or if it expires soon and nothing renews it. */
export function expiryTone(
  { state, notAfter, renewAt }: Pick<Certificate, 'state' | 'notAfter' | 'renewAt'>,
  nowMs: number,
): Tone {
  if (state === 'expired') return 'bad';
  const warnAtMs = renewAt === undefined ? Date.parse(notAfter) - EXPIRY_WARNING_MS : Date.parse(renewAt);
  return state !== 'unused' && nowMs >= warnAtMs ? 'warn' : 'ok';
}
