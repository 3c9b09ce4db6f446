import { describe, expect, it } from 'vitest';
import { canOpen, expiryTone } from '../../../console/screens/network/display.ts';
import { changeOf, draftOf, type RouteDraft } from '../../../console/screens/network/route-draft.ts';
import { defaultRouteOptions } from '../../../protocol/schemas/route.ts';

describe('the route dialog', () => {
  const address = { host: 'shop.example.com', targetPort: 80 };
  const fallback = { status: 200, body: 'Soon', contentType: 'text/html' };
  const options = { ...defaultRouteOptions, maxBodyBytes: 0, timeoutMs: 1_500, fallback };
  const initial = draftOf({ ...address, default: true, options });

  it.each<[Partial<RouteDraft>, object]>([
    [{}, { options: {} }],
    [{ default: false }, { default: false, options: {} }],
    [{ sticky: true, maxBody: '1m' }, { options: { sticky: true, maxBodyBytes: 1024 ** 2 } }],
    [{ fallbackStatus: '503' }, { options: { fallback: { ...fallback, status: 503 } } }],
    [{ fallbackKind: 'app', fallback: 'static:80' }, { options: { fallback: { app: 'static', port: 80 } } }],
    [{ fallbackKind: 'none' }, { options: { fallback: null } }],
  ])('sends only what changed with %j', (change, sent) => {
    const request = { ...address, internal: false, ...sent };
    expect(changeOf({ ...initial, ...change }, initial)).toEqual({ ok: true, request });
  });

  it('ignores the hidden options of a TCP route', () => {
    const draft = { ...draftOf(), route: 'tcp/5432', sticky: true, maxBody: 'big' };
    expect(changeOf(draft, draftOf())).toEqual({ ok: true, request: { protocol: 'tcp', targetPort: 5432 } });
  });

  it('reports every invalid setting', () => {
    const read = changeOf({ ...initial, maxBody: 'big', breakerOpen: '', fallbackKind: 'app' }, initial);
    expect(read.ok || read.errors.map(({ setting }) => setting)).toEqual(['maxBody', 'breakerOpen', 'fallback']);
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
