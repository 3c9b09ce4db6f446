import { expect, it } from 'vitest';
import { windowOpensMs } from '../../../../agent/data/updates/core/settings.ts';
import { isUpdateWindow } from '../../../../protocol/data/update-window.ts';

// 5 January 2030 is a Saturday.
it.each([
  ['always', 'UTC', '05T12:00', '05T12:00'],
  ['02:00-05:00', 'UTC', '05T02:00', '05T02:00'],
  ['02:00-05:00', 'UTC', '05T04:59', '05T04:59'],
  ['02:00-05:00', 'UTC', '05T05:00', '06T02:00'],
  ['02:00-05:00', 'Europe/Berlin', '05T04:30', '06T01:00'],
  ['fri 22:00-04:00', 'UTC', '05T03:00', '05T03:00'],
  ['fri 22:00-04:00', 'UTC', '05T23:00', '11T22:00'],
  ['mon-fri 9:00-17:00', 'UTC', '05T10:00', '07T09:00'],
  ['sat-mon 01:00-02:00', 'UTC', '05T10:00', '06T01:00'],
  ['Tue,Thu 01:00-02:00', 'UTC', '08T10:00', '10T01:00'],
  ['sat 00:00-00:00', 'UTC', '05T23:59', '05T23:59'],
])('the window %s in %s is open from %s on at %s', (window, timeZone, from, expected) => {
  const msOf = (time: string) => Date.parse(`2030-01-${time}:00Z`);
  expect(windowOpensMs({ window, timeZone }, msOf(from))).toBe(msOf(expected));
});

it.each(['', 'sun', '24:00-01:00', '02:00', 'sunday 02:00-03:00', '0 3 * * *'])('"%s" is no window', (text) => {
  expect(isUpdateWindow(text)).toBe(false);
});
