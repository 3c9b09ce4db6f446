import { expect, it } from 'vitest';
import { mapCompose } from './map-compose.ts';

const HOUR_MS = 3_600_000;
const HEALTH = 'healthcheck: { test: "true" }';

it.each([
  ['daily', 24, ''],
  ['weekly', 168, ''],
  ['every_12h', 12, ''],
  ['every_1w2d', 216, ''],
  ['every_5m', 1, 'at most once an hour'],
  ['always', undefined, ''],
  ['missing', undefined, ''],
  ['never', undefined, 'Shoal resolves the tag when you deploy'],
])('pull_policy: %s has an interval of %s hours', (policy, hours, warning) => {
  const { document, text } = mapCompose({ web: `pull_policy: ${policy}, ${HEALTH}`, db: '' });
  const containers = [{ app: 'web', container: 'main' }];
  expect(document?.updates).toEqual(hours && { intervalMs: hours * HOUR_MS, containers });
  expect(text.match(/^\w+ services\.web\.pull_policy.*/m)?.[0] ?? '').toMatch(warning || /^$/);
});

it('reads the settings, which do not opt in by themselves', () => {
  const top = 'x-shoal: { updates: { minAge: 7d, window: "sun 02:00-05:00", timeZone: Asia/Tokyo, secrets: [KEY] } }';
  expect(mapCompose({ web: 'x-shoal: { updateCheck: "test -s /data/db" }' }, { top }).document?.updates).toEqual({
    minAgeMs: 168 * HOUR_MS,
    window: 'sun 02:00-05:00',
    timeZone: 'Asia/Tokyo',
    secrets: ['KEY'],
    checks: [{ app: 'web', command: ['/bin/sh', '-c', 'test -s /data/db'] }],
  });
});

it('opts in a sidecar without its main container', () => {
  const { document } = mapCompose({ web: HEALTH, vpn: 'network_mode: "service:web", pull_policy: daily' });
  expect(document?.updates?.containers).toEqual([{ app: 'web', container: 'vpn' }]);
});

it('warns that a trial proves little, unless there is a health check or a check command', () => {
  const warns = (keys: string) => mapCompose({ web: `pull_policy: daily, ${keys}` }).text.includes('proves only');
  const choices = ['', 'healthcheck: { test: [NONE] }', HEALTH, 'x-shoal: { updateCheck: [check] }'];
  expect(choices.map(warns)).toEqual([true, true, false, false]);
});

it.each([
  ['pull_policy: every_often', '', /^error services\.web\.pull_policy: .*every_12h/m],
  ['', 'x-shoal: { updates: { window: nightly } }', /^error x-shoal\.updates\.window: .*02:00-05:00/m],
  ['', 'x-shoal: { updates: { timeZone: Mars } }', /^error x-shoal\.updates\.timeZone/m],
  ['', 'x-shoal: { updates: { minage: 1d } }', /^error x-shoal\.updates\.minage: .*minAge/m],
  ['', 'x-shoal: { updates: { minAge: 365d } }', /^error .*minAge/m],
])('refuses %s%s', (keys, top, expected) => {
  expect(mapCompose({ web: keys }, { top }).text).toMatch(expected);
});
