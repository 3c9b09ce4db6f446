import { expect, it } from 'vitest';
import { stepNamer } from '../../../../agent/fleet/releases/core/step-names.ts';
import { isBehind } from '../../../../protocol/fleet/is-behind.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { Host } from '../../../../protocol/schemas/foundation/host.ts';

it('names steps after their host, unless that name is ambiguous, or too long for so many hosts', () => {
  const [id, long] = ['12D3KooWabcdefgh' as HostId, 'x'.repeat(63)];
  expect(stepNamer([long, 'h1'])(id, long)).toBe(long);
  expect(stepNamer(['h1', 'h1'])(id, 'h1')).toBe('h1-abcdefgh');
  expect(stepNamer([long, ...Array(999).fill('h1')])(id, long)).toBe('xxxxxxxxxxx-abcdefgh');
});

it.each([
  ['0.9.0', true],
  ['0.10.0', false],
  ['1.0.0', false],
  ['', false],
])('a worker with version "%s" is behind members with 0.10.0 and 0.11.0: %s', (agentVersion, expected) => {
  const hosts = [{ agentVersion, worker: {} }, { agentVersion: '0.10.0' }, { agentVersion: '0.11.0' }] as Host[];
  expect(hosts.map((host) => isBehind(host, hosts))).toEqual([expected, false, false]);
});
