import { isUp } from '../../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { Detail } from '../../../../protocol/messages/message.ts';
import { copyDetail, fromDetail, type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { DeployRef } from '../../../../protocol/schemas/foundation/deploy-ref.ts';
import type { ContainerState, Liveness } from '../../../../protocol/schemas/foundation/host.ts';
import type { AppOperation, AppOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import { versionName } from '../../../../protocol/stacks/deploy-history.ts';
import { assertNever } from '../../../foundation/lib/core/context.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import type { ReplicaStep } from './describe-operation.ts';
import { describeOperation } from './describe-operation.ts';
import { isRolling, type Rolling, viewOf } from './rollout/rollout.ts';

/** A container as reported by its host, with that host's id and name. */
export interface LocatedContainer extends ContainerState {
  readonly hostId: HostId;
  readonly hostName: string;
  /** Containers on hosts that are dead or have left are ignored. */
  readonly hostStatus?: Liveness;
}

/**
 * Builds the API view of an app operation: its record, plus one step per replica. Progress is never stored. It is computed from
 * the hosts' current reports. `done` counts the ready replicas and the removed containers.
 *
 * The counts of a finished operation no longer change. A succeeded operation lists its remaining containers, and a failed or
 * cancelled one lists its failures.
 */
export function composeOperation(
  record: AppOperationRecord,
  containers: readonly LocatedContainer[],
  context: OperationContext = {},
): AppOperation {
  const { steward, deployment, deployOf, nameOf = () => undefined } = context;
  const rolling =
    record.state === 'running' && deployment !== undefined && isRolling(deployment) ? deployment : undefined;
  const nameVersion = (version: number) => {
    const named = deployOf?.(version);
    // Users of a stack know its deploys, and not the numbers of its apps' versions.
    return record.stackOperationId && named === undefined ? msg('apps.version-other') : versionName(version, named);
  };
  const { steps, done, total } =
    rolling === undefined
      ? progress(record, containers.filter(isAffectedBy(record)), nameOf)
      : rollingProgress(rolling, containers.filter(isIn(record, rolling.cluster)), record.failures, nameVersion);
  const rollout = rolling && viewOf(rolling);
  const deploy = record.version === undefined ? undefined : deployOf?.(record.version);
  return {
    ...record,
    ...(steward === undefined ? {} : { steward }),
    ...(rollout === undefined ? {} : { rollout }),
    ...(deploy && { deploy }),
    ...describeOperation(record, steps, rollout, deploy),
    done,
    total,
  };
}

/** Optional context for the view of an operation. */
export interface OperationContext {
  readonly steward?: HostId | undefined;
  /** The current state of the deployment that the operation changes. */
  readonly deployment?: Deployment | undefined;
  readonly nameOf?: ((hostId: HostId) => string | undefined) | undefined;
  /** Returns the deploy of the stack that a version of the app stands for. */
  readonly deployOf?: (version: number) => DeployRef | undefined;
}

/**
 * Returns the progress of a rollout. Each replica has one step, for its new container or for the old one that is waiting to be
 * replaced. Each container being removed has a step too. `done` counts the new containers that are ready.
 */
function rollingProgress(
  { version, replicas, rollout }: Rolling,
  containers: readonly LocatedContainer[],
  failures: AppOperationRecord['failures'],
  nameVersion: (version: number) => Message,
): Progress {
  const current = containers.filter((c) => c.version === version);
  const { keep } = split(current, replicas);
  const taken = new Set(keep.map(({ replica }) => replica));
  const old = split(
    containers.filter((c) => c.version !== version),
    Number.POSITIVE_INFINITY,
  ).keep;
  const waiting = old
    .filter(({ replica }) => !taken.has(replica))
    .slice(0, Math.max(0, replicas - keep.length))
    .map((container): ReplicaStep => {
      const failed = failures.findLast(({ replica }) => replica === container.replica);
      const old = nameVersion(container.version);
      const message =
        failed === undefined
          ? msg('apps.step-old-version', { old })
          : msg('apps.step-old-version-failed', {
              old,
              version: nameVersion(failed.version ?? version),
              reason: fromDetail(failed),
            });
      const { codedDetail: _replaced, ...step } = stepOf(container);
      return { ...step, step: 'waiting', ...toDetail(message) };
    });
  for (const { replica } of waiting) taken.add(replica);
  const free = freeNumbers(taken);
  const unplaced = Array.from(
    { length: Math.max(0, replicas - keep.length - waiting.length) },
    // Replicas that the rollout has not opened yet are not being auctioned.
    (_, index): ReplicaStep => ({
      replica: free(),
      step: keep.length + index < rollout.open ? 'auction' : 'waiting',
    }),
  );
  const leaving = containers.filter((c) => c.phase === 'removing').map(stepOf);
  const steps = [...keep.map(stepOf), ...waiting, ...unplaced, ...leaving].sort(byReplica);
  return { steps, done: steps.filter(isSettledStep).length, total: replicas };
}

/** Matches the containers of the operation's app in a cluster, except on hosts that are dead or have left. */
const isIn =
  (record: AppOperationRecord, cluster: string) =>
  (container: LocatedContainer): boolean =>
    container.appUid === record.appUid && container.cluster === cluster && isUp(container.hostStatus ?? 'alive');

interface Progress {
  readonly steps: ReplicaStep[];
  readonly done: number;
  readonly total: number;
}

function progress(
  record: AppOperationRecord,
  containers: readonly LocatedContainer[],
  nameOf: NonNullable<OperationContext['nameOf']>,
): Progress {
  const wanted = isRemoval(record) ? 0 : (record.replicas ?? 0);
  const { keep, surplus } = split(containers, wanted);
  // If the operation removes nothing, surplus containers are failed ones that were replaced. They get no step.
  const leaving = record.toRemove === undefined && !isRemoval(record) ? [] : surplus;
  switch (record.state) {
    case 'running':
      return running(record, wanted, keep, leaving);
    case 'succeeded': {
      const total = wanted + (record.toRemove ?? 0);
      // A job is only known to have started.
      const started = (c: LocatedContainer): ReplicaStep => ({ ...reached(c), step: 'started' });
      return { steps: keep.map(record.runId === undefined ? reached : started), done: total, total };
    }
    case 'failed':
    case 'cancelled':
    case 'superseded':
      return { steps: failedSteps(record, nameOf), done: 0, total: wanted + (record.toRemove ?? 0) };
    default:
      return assertNever(record.state);
  }
}

const isRemoval = (record: AppOperationRecord): boolean => record.kind === 'undeploy' || record.kind === 'delete-app';

/** Matches the containers that an operation affects: those of its version for a deploy or scale, and all of them for a removal. */
const isAffectedBy =
  (record: AppOperationRecord) =>
  (container: LocatedContainer): boolean =>
    container.appUid === record.appUid &&
    (record.cluster === undefined || container.cluster === record.cluster) &&
    (isRemoval(record) || container.version === record.version) &&
    (record.runId === undefined || container.operationId === record.id) &&
    isUp(container.hostStatus ?? 'alive');

/** Splits containers into the most advanced one of each desired replica, and the rest. */
function split(containers: readonly LocatedContainer[], wanted: number) {
  const best = new Map<number, LocatedContainer>();
  for (const container of [...containers].sort(byProgress)) {
    if (container.phase !== 'removing' && !best.has(container.replica)) best.set(container.replica, container);
  }
  const keep = [...best.values()].sort(byReplica).slice(0, wanted);
  const surplus = containers.filter((container) => !keep.includes(container)).sort(byReplica);
  return { keep, surplus };
}

function running(
  record: AppOperationRecord,
  wanted: number,
  keep: readonly LocatedContainer[],
  surplus: readonly LocatedContainer[],
): Progress {
  const taken = new Set([...keep, ...surplus].map(({ replica }) => replica));
  const free = freeNumbers(taken);
  const waiting = Array.from(
    { length: wanted - keep.length },
    (): ReplicaStep => ({ replica: free(), step: 'auction' }),
  );
  const leaving = surplus.map((container): ReplicaStep => ({ ...stepOf(container), step: 'removing' }));
  const goneCount = Math.max(0, (record.toRemove ?? 0) - surplus.length);
  const gone = Array.from({ length: goneCount }, (): ReplicaStep => ({ replica: free(), step: 'removed' }));
  const steps = [...keep.map(stepOf), ...waiting, ...leaving, ...gone].sort(byReplica);
  const done = steps.filter((each) => isSettledStep(each) || each.step === 'removed').length;
  return { steps, done, total: steps.length };
}

/** Returns a function that yields the unused replica numbers in ascending order. */
function freeNumbers(taken: ReadonlySet<number>): () => number {
  let next = 0;
  return () => {
    while (taken.has(next)) next++;
    return next++;
  };
}

const failedSteps = (record: AppOperationRecord, nameOf: NonNullable<OperationContext['nameOf']>): ReplicaStep[] =>
  record.failures.map((failure) => {
    const { replica, containerId, hostId } = failure;
    const hostName = nameOf(hostId);
    return {
      replica,
      containerId,
      hostId,
      ...(hostName === undefined ? {} : { hostName }),
      step: 'failed',
      ...copyDetail(failure),
    };
  });

function stepOf(container: LocatedContainer): ReplicaStep {
  const step = stepName(container);
  return {
    replica: container.replica,
    containerId: container.id,
    hostId: container.hostId,
    hostName: container.hostName,
    step,
    since: container.startedAt ?? container.createdAt,
    ...reasonOf(container),
    ...(step === 'pulling' && container.pull),
  };
}

function reasonOf({ reason, health, ready, phase }: LocatedContainer): Detail | undefined {
  if (reason !== undefined) return copyDetail(reason);
  return !ready && phase === 'running' && health === 'starting'
    ? toDetail(msg('apps.step-awaiting-health'))
    : undefined;
}

/** All replicas were ready when the operation succeeded, even if the latest report of their host has not arrived here yet. */
const reached = ({ replica, id, hostId, hostName, wanted }: LocatedContainer): ReplicaStep => ({
  replica,
  containerId: id,
  hostId,
  hostName,
  step: wanted === 'stopped' ? 'stopped' : 'healthy',
});

/** A container that a user stopped counts as done, as it does for the controller. */
const isSettledStep = ({ step }: ReplicaStep): boolean => step === 'healthy' || step === 'stopped';

function stepName(container: LocatedContainer): ReplicaStep['step'] {
  if (container.wanted === 'stopped') return 'stopped';
  if (container.ready) return 'healthy';
  switch (container.phase) {
    case 'claimed':
      return 'reserved';
    case 'pulling':
      return 'pulling';
    case 'creating':
      if (container.engineId !== undefined) return 'created';
      return container.pull === undefined ? 'reserved' : 'pulling';
    case 'starting':
    case 'running':
    case 'paused':
    case 'stopping':
    case 'stopped':
    case 'completed':
      return 'started';
    case 'backoff':
      return 'backoff';
    case 'failed':
      return 'failed';
    case 'removing':
      return 'removing';
    default:
      return assertNever(container.phase);
  }
}

/** Ranks steps from most to least advanced. A failed container represents its replica only until it is replaced. */
const rank: Record<ReplicaStep['step'], number> = {
  healthy: 0,
  stopped: 0,
  started: 1,
  waiting: 1,
  created: 2,
  pulling: 3,
  reserved: 4,
  backoff: 5,
  auction: 6,
  failed: 7,
  removing: 8,
  removed: 9,
};

const byProgress = (a: LocatedContainer, b: LocatedContainer): number =>
  rank[stepName(a)] - rank[stepName(b)] || compareText(a.id, b.id);

const byReplica = (a: { replica: number }, b: { replica: number }): number => a.replica - b.replica;
