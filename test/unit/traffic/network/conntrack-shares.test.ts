import { expect, it } from 'vitest';
import { teamOfFlow, teamsOverShare } from '../../../../agent/traffic/network/core/conntrack-shares.ts';

it.each([
  [{ red: 900, blue: 100 }, 1_000, ['red']],
  [{ red: 400, blue: 410, green: 50 }, 860, ['blue', 'red']],
  [{ red: 20 }, 1_000, []],
])('with %j of %i flows in a table of 1,000, blocks %j', (flows, count, blocked) => {
  expect(teamsOverShare(new Map(Object.entries(flows)), count, 1_000)).toEqual(blocked);
});

it.each([
  ['10.208.1.2', 'red'],
  ['10.208.2.2', 'blue'],
])('counts a flow from %s for %s', (client, team) => {
  const line = `tcp 6 119 TIME_WAIT src=${client} dst=10.216.0.1 sport=1 dport=80 src=10.208.1.3 dst=${client} sport=80 dport=1`;
  expect(teamOfFlow(line, { '10.208.1.2': 'red', '10.208.1.3': 'blue' })).toBe(team);
});
