import { describe, expect, it } from 'vitest';
import {
  evaluateMoves,
  type ObservedContainer,
  type ObservedMoves,
  replacementOf,
} from '../../../../agent/workloads/apps/core/moves/evaluate-moves.ts';
import type { ContainerId, HostId, OperationId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { Liveness } from '../../../../protocol/schemas/foundation/host.ts';
import type { MoveOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { StuckRecord } from '../../../../protocol/schemas/workloads/move.ts';

const record: MoveOperationRecord = {
  id: 'op_1' as OperationId,
  kind: 'drain',
  state: 'running',
  hostId: 'h1' as HostId,
  deadlineAt: new Date(60_000).toISOString(),
  moves: [],
  unmoved: [],
  createdAt: new Date(0).toISOString(),
  actor: 'admin',
  acceptedBy: 'h1' as HostId,
};

/** Returns a ready container. `h1/0` is replica 0 on h1. */
function container(place: string, hostStatus: Liveness = 'alive'): ObservedContainer {
  const [hostId = '', replica = '0'] = place.split('/');
  const made = { id: `ct_${place}` as ContainerId, hostId: hostId as HostId, hostName: hostId, hostStatus };
  return {
    ...made,
    appUid: 'ap_1',
    cluster: 'default',
    replica: Number(replica),
    phase: 'running',
    ready: true,
  } as never;
}

interface Case {
  readonly name: string;
  readonly status?: Liveness;
  readonly isEngineUnreachable?: boolean;
  readonly replaced: boolean;
  readonly blobsLeftBytes?: number;
  readonly hasOtherHosts?: boolean;
  readonly isLate?: boolean;
  readonly expected: object;
}

const stayed = (detail: string, isDrained: boolean) => ({
  kind: 'end',
  isDrained,
  record: { state: 'failed', unmoved: [{ outcome: 'stayed', detail }] },
});
const cases: readonly Case[] = [
  {
    name: 'waits while a container remains on the host, even if it is replaced',
    replaced: true,
    expected: { kind: 'wait' },
  },
  {
    name: 'stops the remaining containers at the deadline',
    replaced: false,
    isLate: true,
    expected: { kind: 'expire' },
  },
  {
    name: 'stops nothing if no other host accepts containers',
    replaced: false,
    isLate: true,
    hasOtherHosts: false,
    expected: stayed('no other host accepts containers', false),
  },
  {
    name: 'of a dead host ends when all replacements are ready',
    status: 'dead',
    replaced: true,
    expected: { kind: 'end', isDrained: true, record: { state: 'succeeded', unmoved: [] } },
  },
  {
    name: 'waits for a dead host whose container has no replacement',
    status: 'dead',
    replaced: false,
    expected: { kind: 'wait' },
  },
  {
    name: 'waits for a dead host that has images to hand over',
    status: 'dead',
    replaced: true,
    blobsLeftBytes: 5,
    expected: { kind: 'wait' },
  },
  {
    name: 'reports the containers left on a dead host at the deadline',
    status: 'dead',
    replaced: false,
    isLate: true,
    expected: stayed('h1 is dead, so its containers will be stopped when it is back', true),
  },
  {
    name: 'ends at the deadline if the Docker engine is unreachable, and leaves the containers to be stopped later',
    isEngineUnreachable: true,
    replaced: false,
    isLate: true,
    expected: stayed(
      'the Docker engine on h1 is not responding, so its containers will be stopped when it is back',
      true,
    ),
  },
];

describe('a drain', () => {
  it.each(cases)(
    '$name',
    ({
      status = 'alive',
      isEngineUnreachable = false,
      replaced,
      isLate,
      blobsLeftBytes = 0,
      hasOtherHosts = true,
      expected,
    }) => {
      const observed: ObservedMoves = {
        containers: [container('h1/0', status), ...(replaced ? [container('h2/0')] : [])],
        stuck: new Map(),
        host: { name: 'h1', status, isEngineUnreachable, blobsLeftBytes },
        hasOtherHosts,
        nowMs: isLate === true ? 60_000 : 1_000,
      };
      expect(evaluateMoves(record, observed)).toMatchObject(expected);
    },
  );

  it('keeps the list of stopped containers if the engine becomes unreachable while they stop', () => {
    const lost = {
      containerId: 'ct_h1/0' as ContainerId,
      outcome: 'lost' as const,
      detail: 'no replacement became ready in time',
    };
    const observed: ObservedMoves = {
      containers: [container('h1/0'), container('h1/1')],
      stuck: new Map(),
      host: { name: 'h1', status: 'alive', isEngineUnreachable: true, blobsLeftBytes: 0 },
      hasOtherHosts: true,
      nowMs: 60_000,
    };
    expect(evaluateMoves({ ...record, unmoved: [lost] }, observed)).toMatchObject({
      kind: 'end',
      record: { unmoved: [lost, { containerId: 'ct_h1/1', outcome: 'stayed' }] },
    });
  });

  it.each([
    { count: 2, isCoded: true },
    { count: 250, isCoded: false },
  ])('stays within the record limit with $count stuck containers', ({ count, isCoded }) => {
    const containers = Array.from({ length: count }, (_, replica) => container(`h1/${replica}`));
    const reason = toDetail(msg('common.labelled', { label: 'h2', text: 'x'.repeat(600) }));
    const decision = evaluateMoves(record, {
      containers,
      stuck: new Map(containers.map(({ id }) => [id, reason as StuckRecord])),
      host: { name: 'h1', status: 'alive', isEngineUnreachable: false, blobsLeftBytes: 0 },
      hasOtherHosts: true,
      nowMs: 60_000,
    });
    const unmoved = decision.kind === 'expire' ? decision.unmoved : [];
    expect(unmoved.map(({ detail }) => detail)).toEqual(Array(count).fill(reason.detail));
    expect(unmoved[0]?.codedDetail).toEqual(isCoded ? reason.codedDetail : undefined);
    expect(JSON.stringify({ ...record, unmoved }).length).toBeLessThan(limits.recordBytes);
  });
});

it('prefers a replacement of the same version during a blue-green rollout', () => {
  const blue = container('h1/0');
  const green = { ...container('h2/0'), version: 2 };
  const moved = { ...container('h3/0'), version: 1 };
  const find = (...others: ObservedContainer[]) =>
    replacementOf({ ...blue, version: 1 }, { containers: [blue, ...others] } as never);
  expect(find(green)).toBe(green);
  expect(find(green, moved)).toBe(moved);
});
