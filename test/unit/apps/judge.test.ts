import { describe, expect, it } from 'vitest';
import { judgeMoves, type MoveSight, replacementOf, type SeenContainer } from '../../../agent/apps/core/moves/judge.ts';
import type { ContainerId, HostId, OperationId } from '../../../protocol/ids.ts';
import type { Liveness } from '../../../protocol/schemas/host.ts';
import type { MoveOperationRecord } from '../../../protocol/schemas/operation.ts';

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

/** `h1/0` is replica 0 on h1, and works. */
function container(place: string, hostStatus: Liveness = 'alive'): SeenContainer {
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
  readonly isEngineAway?: boolean;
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
  { name: 'waits for what works on the host, replaced or not', replaced: true, expected: { kind: 'wait' } },
  { name: 'stops what is left at the deadline', replaced: false, isLate: true, expected: { kind: 'expire' } },
  {
    name: 'stops nothing where nothing could go',
    replaced: false,
    isLate: true,
    hasOtherHosts: false,
    expected: stayed('no other host takes containers', false),
  },
  {
    name: 'of a dead host ends when everything works elsewhere',
    status: 'dead',
    replaced: true,
    expected: { kind: 'end', isDrained: true, record: { state: 'succeeded', unmoved: [] } },
  },
  { name: 'waits for a dead host that has the only one', status: 'dead', replaced: false, expected: { kind: 'wait' } },
  {
    name: 'waits for a dead host that has images to hand over',
    status: 'dead',
    replaced: true,
    blobsLeftBytes: 5,
    expected: { kind: 'wait' },
  },
  {
    name: 'says at the deadline what a dead host kept',
    status: 'dead',
    replaced: false,
    isLate: true,
    expected: stayed('h1 is dead: what it has is stopped once it is back', true),
  },
  {
    name: 'ends at the deadline when the engine of the host is gone: what it has is stopped later',
    isEngineAway: true,
    replaced: false,
    isLate: true,
    expected: stayed('the Docker engine of h1 does not answer: what it has is stopped once it is back', true),
  },
];

describe('the judge of a drain', () => {
  it.each(cases)(
    '$name',
    ({
      status = 'alive',
      isEngineAway = false,
      replaced,
      isLate,
      blobsLeftBytes = 0,
      hasOtherHosts = true,
      expected,
    }) => {
      const sight: MoveSight = {
        containers: [container('h1/0', status), ...(replaced ? [container('h2/0')] : [])],
        stuck: new Map(),
        host: { name: 'h1', status, isEngineAway, blobsLeftBytes },
        hasOtherHosts,
        nowMs: isLate === true ? 60_000 : 1_000,
      };
      expect(judgeMoves(record, sight)).toMatchObject(expected);
    },
  );

  it('remembers what it stopped when the engine goes in the midst of that', () => {
    const lost = {
      containerId: 'ct_h1/0' as ContainerId,
      outcome: 'lost' as const,
      detail: 'no replacement worked in time',
    };
    const sight: MoveSight = {
      containers: [container('h1/0'), container('h1/1')],
      stuck: new Map(),
      host: { name: 'h1', status: 'alive', isEngineAway: true, blobsLeftBytes: 0 },
      hasOtherHosts: true,
      nowMs: 60_000,
    };
    expect(judgeMoves({ ...record, unmoved: [lost] }, sight)).toMatchObject({
      kind: 'end',
      record: { unmoved: [lost, { containerId: 'ct_h1/1', outcome: 'stayed' }] },
    });
  });
});

it('a replacement is of the same version where blue and green run beside each other', () => {
  const blue = container('h1/0');
  const green = { ...container('h2/0'), version: 2 };
  const moved = { ...container('h3/0'), version: 1 };
  const find = (...others: SeenContainer[]) =>
    replacementOf({ ...blue, version: 1 }, { containers: [blue, ...others] } as never);
  expect(find(green)).toBe(green);
  expect(find(green, moved)).toBe(moved);
});
