import type { AccessLogEntry, AccessLogLine } from '../../protocol/schemas/inspection/access-log.ts';

/** Builds a line of an access log. */
export const accessLine = (change: Partial<AccessLogLine> = {}): AccessLogLine => ({
  type: 'line',
  at: '2026-01-31T12:00:00.000Z',
  hostName: 'h001',
  routeId: '0123456789ab',
  requestId: '6f1c0a9e52d84b7fa3c1e07b9d245a10',
  client: '203.0.113.9',
  scheme: 'https',
  host: 'shop.test',
  method: 'GET',
  path: '/',
  httpVersion: '2',
  status: 200,
  sentBytes: 5_120,
  durationMs: 12,
  container: 'shop-web-0-7k2q',
  ...change,
});

/** Returns a fast, a slow and a failed request, and a host that does not answer. */
export const sampleAccessLog = (): AccessLogEntry[] => [
  accessLine(),
  accessLine({ at: '2026-01-31T12:00:01.000Z', path: `/report/${'long/'.repeat(30)}`, durationMs: 2_340 }),
  accessLine({ at: '2026-01-31T12:00:02.000Z', path: '/cart', status: 502, failure: 'refused', sentBytes: 150 }),
  { type: 'notice', kind: 'missing', hostName: 'h004', detail: 'The lines of h004 are missing: The host is down.' },
];
