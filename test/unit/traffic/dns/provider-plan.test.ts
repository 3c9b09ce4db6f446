import { expect, it } from 'vitest';
import { splitServer } from '../../../../agent/traffic/dns/core/zone-decisions.ts';
import { planChanges, type ZoneEntry } from '../../../../agent/traffic/dns/providers/core/plan-changes.ts';
import { publishedNames } from '../../../../agent/traffic/dns/providers/core/published-names.ts';
import type { RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';

const name = 'a.example.com';
const entry = (value: string, owner?: string): ZoneEntry => ({ name, type: 'A', value, owner });

it.for<[string, string[], ZoneEntry[], string, number]>([
  ['keeps the last address', [], [entry('1', 'm')], '', 0],
  [
    'compares IPv6 addresses in any spelling',
    ['2001:DB8:0::1'],
    [{ ...entry('2001:db8::1', 'm'), type: 'AAAA' }],
    '',
    0,
  ],
  ['replaces an address in one change', ['2'], [entry('1', 'm')], '-1 +2', 0],
  ["maintains its own records beside a user's", ['2'], [entry('1', 'm'), entry('9')], '-1 +2', 1],
  ["does not claim a user's record of the same address", ['1', '2'], [entry('1', 'm'), entry('2')], '', 1],
  ["does not take over a user's name that already has the right address", ['1'], [entry('1')], '', 1],
])('%s', ([, addresses, entries, expected, conflicts]) => {
  const plan = planChanges({ zone: 'example.com', meshId: 'm', names: [name], addresses, challenges: [] }, entries);
  const steps = [...plan.changes, ...plan.unused].flatMap(({ remove, add }) => [
    ...remove.map(({ value }) => `-${value}`),
    ...add.map(({ value }) => `+${value}`),
  ]);
  expect([steps.join(' '), plan.conflicts.length]).toEqual([expected, conflicts]);
});

it('gives a generated subdomain its own records if others below it hide it from the wildcard', () => {
  const served = [{ subdomain: 'a' }, { subdomain: 'b' }] as RouteRecord[];
  const table = { served, settings: { domain: 'example.com', selector: [] } };
  const names = publishedNames('example.com', [{ name: 'example.com' }], table, [{ name: `_acme-challenge.${name}` }]);
  expect(names).toEqual(['*.example.com', name]);
});

it.for([
  ['ns.example.com', 'ns.example.com', '53'],
  ['192.0.2.1:5353', '192.0.2.1', '5353'],
  ['2001:db8::1', '2001:db8::1', '53'],
  ['[2001:db8::1]:5353', '2001:db8::1', '5353'],
])('splits the server %s', ([server = '', host, port]) => {
  expect(splitServer(server)).toEqual({ host, port });
});
