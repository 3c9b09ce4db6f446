import { describe, expect, it } from 'vitest';
import { unplaceableProblem } from '../../../../agent/workloads/apps/controller/problems.ts';
import type { AuctionOutcome } from '../../../../agent/workloads/placement/core/auction-types.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { AppOperationRecord, Decision, Refusal } from '../../../../protocol/schemas/foundation/operation.ts';

const refusal = (name: string, detail: string): Refusal => ({
  hostId: name as HostId,
  hostName: name,
  rule: 'insufficient-memory',
  detail,
  numbers: {},
  transient: false,
});

/** Returns the outcome of an auction in which each host offered the given number of slots and refused the rest. */
function outcome(missing: number, slots: Readonly<Record<string, number>>): AuctionOutcome {
  const refusals = Object.keys(slots).map((name) => refusal(name, 'full'));
  const offers = Object.entries(slots).filter(([, count]) => count > 0);
  const decision = { offers: offers.map(([hostId, count]) => ({ hostId, slots: count, awarded: 0 })) };
  return {
    kind: 'unplaceable',
    placed: [],
    unknown: [],
    missing: Array.from({ length: missing }, (_, replica) => replica),
    refusals,
    isTransient: false,
    decisions: [decision as unknown as Decision],
  };
}

const detailOf = (replicas: number, end: AuctionOutcome) =>
  unplaceableProblem(end, { id: 'op_1', replicas } as unknown as AppOperationRecord).detail.split('\n');

describe('the problem of a deploy that does not fit', () => {
  it('counts only the replicas that do not fit', () => {
    expect(detailOf(8, outcome(8, { h2: 2, h1: 4, h10: 0 }))).toEqual([
      '2 of 8 replicas cannot be placed on any host, so the change was not applied.',
      'h1: can take only 4: full',
      'h2: can take only 2: full',
      'h10: full',
    ]);
  });

  it('counts running replicas as placed when scaling', () => {
    expect(detailOf(7, outcome(4, { h1: 0 }))[0]).toMatch(/^4 of 7 replicas cannot be placed on any host/);
  });

  it('reports that no host is alive', () => {
    expect(detailOf(1, outcome(1, {}))).toContain('No host in this cluster is healthy.');
  });

  it('limits the number of hosts listed', () => {
    const hosts = Object.fromEntries(Array.from({ length: 30 }, (_, index) => [`h${index}`, 0]));
    expect(detailOf(1, outcome(1, hosts)).at(-1)).toBe('and 10 more hosts');
  });
});
