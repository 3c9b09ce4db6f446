import { describe, expect, it } from 'vitest';
import type { PlacedContainer } from '../../../../agent/foundation/hosts/core/placed-container.ts';
import { type HostFit, rosterOf } from '../../../../agent/workloads/apps/core/global/roster.ts';
import { rolloutPolicyOf } from '../../../../agent/workloads/apps/core/modes.ts';
import { startRollout } from '../../../../agent/workloads/apps/core/rollout/rollout.ts';
import { refusal } from '../../../../agent/workloads/placement/core/filter.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { RefusalRule } from '../../../../protocol/schemas/foundation/operation.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';

const [h1, h2, gone] = ['h1' as HostId, 'h2' as HostId, 'gone' as HostId];
const refused = (rule: RefusalRule) => refusal({ id: h2, name: 'h2' }, rule, verbatim(rule));
const full = (version: number) => [{ hostId: h2, hostName: 'h2', rule: 'low-disk' as const, version }];
const rollout = startRollout({ from: { version: 1, replicas: 2 }, replicas: 2, policy: {}, nowMs: 0 });

interface Case {
  readonly name: string;
  /** What is special about h2, which runs replica 1. h1 is always fine. */
  readonly fit?: Partial<HostFit>;
  readonly stored?: Partial<Deployment>;
  readonly expected: { hosts: string; skipped?: string; strays?: string };
}

describe('rosterOf', () => {
  it.each<Case>([
    { name: 'every eligible host has a replica', expected: { hosts: '0@h1 1@h2' } },
    { name: 'a lost host is left alone', fit: { isUp: false }, expected: { hosts: '0@h1' } },
    {
      name: 'a cordoned host keeps its container',
      fit: { closed: refused('cordoned') },
      expected: { hosts: '0@h1', skipped: 'h2' },
    },
    {
      name: 'an ineligible host loses its container',
      fit: { unsuitable: refused('constraint') },
      expected: { hosts: '0@h1', strays: 'h2' },
    },
    {
      name: 'but not while a rollout may revert',
      fit: { unsuitable: refused('constraint') },
      stored: { rollout },
      expected: { hosts: '0@h1' },
    },
    { name: 'a skipped host stays skipped', stored: { skipped: full(2) }, expected: { hosts: '0@h1', skipped: 'h2' } },
    { name: 'but not for another version', stored: { skipped: full(1) }, expected: { hosts: '0@h1 1@h2' } },
    {
      name: 'a new host takes the number of a former member',
      stored: { homes: { 0: gone, 1: h2 } },
      expected: { hosts: '0@h1 1@h2' },
    },
    {
      name: 'a container whose number went to another host in a partition is replaced',
      stored: { homes: { 1: h1 } },
      expected: { hosts: '0@h2 1@h1', strays: 'h2' },
    },
  ])('$name', ({ fit, stored, expected }) => {
    const fine = { isUp: true, unsuitable: undefined, closed: undefined };
    const container = { hostId: h2, replica: 1, phase: 'running', hostStatus: 'alive' } as PlacedContainer;
    const { deployment, hosts, strays } = rosterOf(
      { cluster: 'default', version: 2, replicas: 2, operationId: 'op', homes: { 0: h1, 1: h2 }, ...stored },
      [
        { ...fine, hostId: h1 },
        { ...fine, hostId: h2, ...fit },
      ],
      [container],
    );
    expect(deployment.replicas).toBe(hosts.size);
    expect({
      hosts: Array.from(hosts, (entry) => entry.join('@'))
        .sort()
        .join(' '),
      skipped: deployment.skipped?.[0]?.hostId,
      strays: strays[0]?.hostId,
    }).toEqual(expected);
  });
});

it.each([
  [{}, { batch: 1, maxUnavailable: 1, maxSurge: 0 }],
  [{ batch: 5 }, { batch: 5, maxUnavailable: 5, maxSurge: 0 }],
  [{ maxSurge: 2 }, { batch: 2, maxSurge: 2 }],
  [{ maxUnavailable: 0 }, { batch: 1, maxUnavailable: 0 }],
])('the rollout policy %j of a global app becomes %j', (requested, expected) => {
  expect(rolloutPolicyOf({ mode: 'global' } as App, requested)).toEqual(expected);
});
