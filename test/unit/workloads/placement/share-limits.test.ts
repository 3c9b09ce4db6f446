import { expect, it } from 'vitest';
import { award, createLedger, free } from '../../../../agent/workloads/placement/core/ledger.ts';
import type { Requirement } from '../../../../agent/workloads/placement/core/types.ts';
import { TeamShares } from '../../../../agent/workloads/runtime/team-shares.ts';
import { awardOf, container, facts, offered, requirement } from './fixtures.ts';

function host(teamCount = 2) {
  const ledger = createLedger({ allocatableBytes: 2 ** 50, cpuMilli: 0 });
  const teams = { teamCount, addressCount: 100, teamOf: (stack: string) => (stack === 'system' ? undefined : stack) };
  const shares = new TeamShares(ledger, () => teams);
  let count = 0;
  const run = (stack: string, replicas: number, rest: Partial<Requirement> = {}): number => {
    const needs = requirement({ stack, appUid: stack, ...rest });
    const { slots, reservationId } = offered(ledger, {
      needs,
      replicas,
      host: facts({ shares: shares.factsFor(needs.appUid, 0) }),
    });
    award(
      ledger,
      awardOf(
        reservationId,
        needs,
        Array.from({ length: slots }, () => String(count++)),
      ),
      0,
    );
    return slots;
  };
  const removeFirst = () => {
    shares.beforeFree(container('0'), 0);
    free(ledger, container('0'));
  };
  return { teams, run, removeFirst };
}

it("divides a host's addresses, and lets a team replace containers after its share has shrunk", () => {
  const { run, removeFirst } = host();
  expect([run('red', 100), run('blue', 100)]).toEqual([45, 23]);
  removeFirst();
  expect(() => run('red', 1, { appUid: 'new' })).toThrow('team red uses 44 of the 100 container slots');
  expect([run('red', 1), run('system', 32)]).toEqual([1, 32]);
});

it('divides the range of automatic ports', () => {
  const { run } = host();
  expect(['red', 'blue'].map((team) => run(team, 10, { ports: [{ container: 80 }] }))).toEqual([5, 2]);
});

it('gives a single team the whole host, and lets it keep that when a second team is created', () => {
  const { teams, run, removeFirst } = host(1);
  expect(run('red', 100)).toBe(100);
  teams.teamCount = 2;
  removeFirst();
  expect(run('red', 1)).toBe(1);
});

it('divides the bytes of the host record', () => {
  const { run } = host();
  expect(run('red', 20, { entryBytes: 65_000 })).toBe(3);
  expect(() => run('red', 1, { entryBytes: 65_000 })).toThrow('195000 of the 524288 host record bytes');
  expect(run('blue', 20)).toBe(20);
});
