import { expect, it } from 'vitest';
import { formatRoute, parseRoute, type RouteAddress } from '../../../protocol/traffic/route-syntax.ts';

it.each<[string, RouteAddress]>([
  ['8080', { targetPort: 8080 }],
  ['80:8080', { port: 80, targetPort: 8080 }],
  ['shop.example.com:8080', { host: 'shop.example.com', targetPort: 8080 }],
  ['*.example.com:80', { host: '*.example.com', targetPort: 80 }],
  ['shop.example.com/api/v1:8080', { host: 'shop.example.com', path: '/api/v1', targetPort: 8080 }],
  ['tcp/15432:5432', { protocol: 'tcp', port: 15432, targetPort: 5432 }],
  ['udp/514:514', { protocol: 'udp', port: 514, targetPort: 514 }],
])('%s is parsed and written back', (text, route) => {
  expect(parseRoute(text)).toEqual({ ok: true, route });
  expect(formatRoute(route)).toBe(text);
});

it.each([
  ['shop.example.com:8080/api', 'shop.example.com/api:8080'],
  ['tcp/5432', 'tcp/5432:5432'],
])('%s means %s', (text, written) => {
  const parsed = parseRoute(text);
  expect(parsed.ok && formatRoute(parsed.route)).toBe(written);
});

it.each(['', 'shop.example.com', 'https://shop.example.com:80', '/api:80', 'a.test/x:80/y', '0', 'tcp/70000:80'])(
  '"%s" is refused',
  (text) => expect(parseRoute(text).ok).toBe(false),
);
