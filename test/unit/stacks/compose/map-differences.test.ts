import { expect, it } from 'vitest';
import { mapCompose } from './map-compose.ts';

it.each([
  ['healthcheck: { test: [CMD, ping, -c1, db] }', /^warning services.web.healthcheck.test: .*NET_RAW/],
  ['command: sh -c "until ping -c1 db; do sleep 1; done"', /^warning services.web.command: .*NET_RAW/],
  ['cap_add: [NET_ADMIN]', /^warning services.web.cap_add: .*resolv.conf/],
  ['links: ["db:sql"]', /^note services.web.links/],
  ['links: ["db:store"]', /^warning services.web.links.*may not reach db/m],
  ['links: ["db:cache"]', /^warning services.web.links.*may not reach db/m],
])('reports that %s behaves differently', (web, notice) => {
  const other = web.includes('store') ? 'links: ["cache:store"]' : '';
  expect(mapCompose({ web, other, db: '', cache: '' }).text).toMatch(notice);
});

it.each([
  'healthcheck: { test: [CMD, mysqladmin, ping, -h, localhost] }',
  'healthcheck: { test: "curl -f http://localhost/ping || redis-cli ping | grep PONG" }',
  'command: ping db, cap_add: [NET_RAW]',
  'cap_add: [NET_ADMIN], volumes: ["/etc/resolv.conf:/etc/resolv.conf"]',
  'links: [db, "db:db"]',
])('says nothing about %s', (web) => {
  expect(mapCompose({ web, db: '' }).text).toBe('');
});

it('gives the check of an image as long to pass as its new timing needs', () => {
  const { web } = mapCompose({ web: 'healthcheck: { start_period: 10m }' }).apps;
  expect(web?.spec.imageHealth).toEqual({ startPeriodMs: 600_000 });
  expect(web?.spec.health).toBeUndefined();
  expect(web?.rollout?.healthyDeadlineMs).toBeGreaterThan(600_000);
});

it('deploys a network that asks for IPv6 with a warning', () => {
  const top = 'networks: { default: { enable_ipv6: true, ipam: { config: [{ subnet: "fd00:1::/64" }] } } }';
  const { text, apps } = mapCompose({ web: '' }, { top });
  expect(text).toContain('warning networks.default.enable_ipv6: Ignored: The container network uses only IPv4');
  expect(apps.web).toBeDefined();
});
