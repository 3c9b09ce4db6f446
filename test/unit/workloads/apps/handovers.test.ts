import { expect, it } from 'vitest';
import type { PlacedContainer } from '../../../../agent/foundation/hosts/core/placed-container.ts';
import { handovers, hasTakenOver } from '../../../../agent/workloads/apps/core/moves/handovers.ts';

const old = { id: 'old', replica: 0, specHash: 'a', ready: true, phase: 'running', hostStatus: 'alive', restarts: 0 };

it.each([
  ['the same spec', {}, 1],
  ['another spec', { specHash: 'b' }, 0],
  ['another replica number', { replica: 1 }, 0],
  ['no readiness', { ready: false }, 0],
])('a replacement with %s', (_, change, count) => {
  const containers = [old, { ...old, id: 'new', ...change }] as PlacedContainer[];
  expect(handovers(containers, { mustLeave: ({ id }) => id === 'old' })).toHaveLength(count);
});

it.each([
  [[80, 443], [80, 443, 9_000], true],
  [[80, 443], [80], false],
  [[80], undefined, false],
  [undefined, [80], true],
  [[80, 41_000], [80, 42_000], true],
])('ports %j are taken over by %j: %s', (from, to, expected) => {
  const listening = (ports: number[] | undefined) => ports && { ports, loopbackPorts: [] };
  expect(hasTakenOver(listening(from), listening(to))).toBe(expected);
});
