import { expect, it } from 'vitest';
import type { PlacedContainer } from '../../../../agent/foundation/hosts/core/placed-container.ts';
import { observeStops } from '../../../../agent/workloads/apps/core/deploy/stops.ts';
import { type ReplicaFacts, replicaStateOf } from '../../../../agent/workloads/apps/core/replica-state.ts';
import type { Refusal } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Deployment } from '../../../../protocol/schemas/workloads/app.ts';

type Fields = Partial<PlacedContainer>;

const ready = { ready: true, phase: 'running', wanted: 'running', hostStatus: 'alive' } as const;
const stopped = { ready: false, phase: 'stopped', wanted: 'stopped' } as const;
const suspended = { ...stopped, suspendedAt: '2026-01-01T00:00:00.000Z' };
const lost = { hostStatus: 'dead' } as const;
const volumeRefusal = {} as Refusal;

const containerOf = (fields: Fields, age = 0) =>
  ({ ...ready, id: `ct_${age}`, replica: 0, version: 1, createdAt: `${age}`, ...fields }) as PlacedContainer;

it.each<[string, Fields | undefined, Partial<ReplicaFacts>?]>([
  ['running', {}],
  ['running', { hostStatus: 'suspect' }],
  ['running', { ready: false, isLeftUnhealthy: true }],
  ['starting', { ready: false, phase: 'backoff' }],
  ['waiting for image', { ready: false, phase: 'pulling' }],
  ['waiting for host', lost],
  ['waiting for host', { hostEngine: 'unreachable' }],
  ['waiting for volume', lost, { volumeRefusal }],
  ['waiting for volume', undefined, { volumeRefusal }],
  ['waiting for room', undefined],
  ['waiting for copy', suspended],
  ['stopped', { ...stopped, ...lost }, { volumeRefusal }],
  ['stopped', undefined, { isStopped: true }],
  ['running', {}, { isStopped: true }],
  ['failed', undefined, { hasGivenUp: true }],
])('a replica is %s with the container %j and %j', (expected, fields, facts) => {
  const state = replicaStateOf({ container: fields && containerOf(fields), ...facts });
  expect(state.is === 'waiting' ? `waiting for ${state.for}` : state.is).toBe(expected);
});

it.each<[string, boolean, Fields[], boolean]>([
  ['a user stops its container', false, [stopped], true],
  ['Shoal suspends its container', false, [suspended], false],
  ['an old stopped container returns', false, [stopped, {}], false],
  ['its container is gone', true, [], true],
  ['its host is lost before it has reported the stop', true, [lost], true],
  ['the other side of a partition has replaced it', true, [stopped, {}], true],
  ['its container is started', true, [{}], false],
  ['its new container is started while the old one is lost', true, [{ ...stopped, ...lost }, {}], false],
])('the stored stop of a replica, if %s', (_, isStored, all, isStopped) => {
  const stops = [{ version: 1, replicas: [0] }];
  const deployment = { version: 1, ...(isStored && { stopped: stops }) } as Deployment;
  const containers = all.map(containerOf);
  expect(observeStops({ deployment, containers, wanted: [0], pending: [] })).toEqual(isStopped ? stops : []);
});
