import { describe, expect, it } from 'vitest';
import { canOpen, expiryTone } from '../../../console/screens/traffic/network/display.ts';
import { changeOf, draftOf, type RouteDraft } from '../../../console/screens/traffic/network/route-draft.ts';
import { defaultRouteOptions, NO_TIMEOUT_MS } from '../../../protocol/schemas/traffic/route.ts';

describe('the route dialog', () => {
  const address = { host: 'shop.example.com', targetPort: 80 };
  const fallback = { status: 200, body: 'Soon', contentType: 'text/html' };
  const options = { ...defaultRouteOptions, timeoutMs: 1_500, fallback };
  const initial = draftOf({ ...address, default: true, options });
  const valid = (value: object) => ({ value, faults: new Map() });

  it.each<[Partial<RouteDraft>, object]>([
    [{}, { options: {} }],
    [{ default: false }, { default: false, options: {} }],
    [{ sticky: true, maxBodyBytes: '1m' }, { options: { sticky: true, maxBodyBytes: 1024 ** 2 } }],
    [{ timeoutMs: '' }, { options: { timeoutMs: NO_TIMEOUT_MS } }],
    [{ redirect: 'auto' }, { options: { autoRedirectHttps: true } }],
    [{ redirect: 'always' }, { options: { redirectHttps: true } }],
    [{ accessLog: 'off' }, { options: { accessLog: 'off' } }],
    [{ breakerStatuses: '502, 503' }, { options: { breakerStatuses: ['502', '503'] } }],
    [{ breakerTimeouts: true }, { options: { breakerTimeouts: true } }],
    [
      { breakerSlowMs: '2s', breakerErrorPercent: '50' },
      { options: { breakerSlowMs: 2_000, breakerErrorPercent: 50 } },
    ],
    [{ fallbackStatus: '503' }, { options: { fallback: { ...fallback, status: 503 } } }],
    [
      { fallbackKind: 'app', fallbackApp: 'static', fallbackPort: '80' },
      { options: { fallback: { app: 'static', port: 80 } } },
    ],
    [{ fallbackKind: 'none' }, { options: { fallback: null } }],
  ])('sends only what changed in a route with %j', (change, sent) => {
    expect(changeOf({ ...initial, ...change }, initial)).toEqual(valid({ ...address, ...sent }));
  });

  const typed = { host: 'shop.example.com', path: '/api', port: '81', targetPort: '80' };
  it.each<[Partial<RouteDraft>, object]>([
    [{}, { ...address, path: '/api', options: {} }],
    [{ redirect: 'never' }, { ...address, path: '/api', options: { redirectHttps: false } }],
    [
      { kind: 'internal', default: true, redirect: 'always' },
      { internal: true, port: 81, targetPort: 80, options: {} },
    ],
    [
      { kind: 'tcp', sticky: true, maxBodyBytes: 'big', proxyProtocol: true },
      { protocol: 'tcp', port: 81, targetPort: 80 },
    ],
    [
      { kind: 'tls', proxyProtocol: true },
      { protocol: 'tls', ...address, proxyProtocol: true },
    ],
  ])('sends no default and no hidden field for a new route with %j', (change, sent) => {
    expect(changeOf({ ...draftOf(), ...typed, ...change }, draftOf())).toEqual(valid(sent));
  });

  it('reports every invalid setting', () => {
    const draft = { ...initial, maxBodyBytes: 'big', breakerOpenMs: '', breakerStatuses: '200', fallbackStatus: '99' };
    const controls = [...changeOf(draft, initial).faults.keys()];
    expect(controls.sort()).toEqual(['breakerOpenMs', 'breakerStatuses', 'fallbackStatus', 'maxBodyBytes']);
  });
});

it.each([
  ['https://shop.example.com', false, true],
  ['http://10.0.0.1:30000', false, true],
  ['https://*.example.com', false, false],
  ['http://web.shop.internal:80', true, false],
  ['tcp://10.0.0.1:5432', false, false],
  ['javascript:alert(1)', false, false],
])('links %s (internal: %s): %s', (url, internal, isLink) => expect(canOpen({ internal }, url)).toBe(isLink));

it.each([
  { state: 'active', endDay: 31, tone: 'ok' },
  { state: 'active', endDay: 29, tone: 'warn' },
  { state: 'unused', endDay: 1, tone: 'ok' },
  { state: 'active', endDay: 6, renewDay: 4, tone: 'ok' },
  { state: 'active', endDay: 60, renewDay: -1, tone: 'warn' },
  { state: 'expired', endDay: -1, tone: 'bad' },
] as const)('shows the expiry of %j', ({ state, endDay, renewDay, tone }) => {
  const day = (number: number): string => new Date(number * 86_400_000).toISOString();
  const certificate = { state, notAfter: day(endDay), ...(renewDay === undefined ? {} : { renewAt: day(renewDay) }) };
  expect(expiryTone(certificate, 0)).toBe(tone);
});
