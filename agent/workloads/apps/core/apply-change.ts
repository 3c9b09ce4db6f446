import { operationKindName } from '../../../../protocol/foundation/operation-messages.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { AppOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { Rollout } from '../../../../protocol/schemas/workloads/rollout.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { endOperation, operationWrite, readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { appRecords } from '../records.ts';
import { resetEnded } from './deploy/lifecycle.ts';
import { type DesiredChange, type Target, targetOf } from './desired-change.ts';
import { operationForChange } from './operation-for-change.ts';
import { runningOperation, supersede } from './operations.ts';
import { withHealthyDeadline } from './rollout/healthy-deadlines.ts';
import { abandonedFor, isRolling, type Start, startRollout } from './rollout/rollout.ts';
import { refuseRollout, rolloutForChange } from './rollout/rollout-for-change.ts';

/*
 * A deployment has at most one running operation, so a request to change it has one of these results:
 *
 * - It joins the running operation, if that has the same goal and is not reverting or being cancelled.
 * - It gets an operation that has already succeeded, if none is running and the desired state is reached.
 * - It gets a new operation. A running one is cancelled as `superseded`, and the new one inherits its `previous`, which is the last
 *   known good state. For example, if version 1 runs and a deploy of version 3 supersedes one of version 2, a failure restores version 1.
 */

/** Writes the desired state and the operation that applies it. */
export function applyChange(change: DesiredChange, view: CatalogView, context: DecideContext): Verdict {
  const { kind, target, app } = change;
  const current = app.deployments.find(({ cluster }) => cluster === target.cluster);
  if (current === undefined && app.deployments.length >= limits.deploymentsPerApp) return refuseAnotherCluster();

  const running = current && runningOperation(view, current);
  if (running !== undefined) {
    const isReverting = current?.rollout?.reverting !== undefined;
    if (!isReverting && hasSameGoal(running, change)) return join(running, change);
    if (change.options?.ifRunning === 'refuse') return refuseWhileRunning(running);
  }

  const start = rolloutForChange(change, current, running, view, context);
  const refused = refuseRollout(start, change.options);
  if (refused !== undefined) return refused;

  const operation = operationForChange(change, current, running, start !== undefined, context);
  const hasNothingToDo = running === undefined && kind !== 'undeploy' && isReached(current, target, view);
  if (hasNothingToDo) {
    const succeeded = endOperation(operation, undefined, context.nowMs);
    return accept(app, succeeded, [operationWrite(succeeded)]);
  }

  const rollout = start && newRollout(start, change, current, running);
  const deployment = { ...changedDeployment(change, current), operationId: operation.id, ...(rollout && { rollout }) };
  return accept(app, operation, [
    { key: appRecords.key(app.stack, app.name), value: changedApp(change, deployment, context) },
    ...(change.versionWrites ?? []),
    operationWrite(operation),
    ...(running === undefined ? [] : [supersede(running, operation.id, context)]),
  ]);
}

function accept(app: App, operation: AppOperationRecord, writes: readonly Write[]): Verdict {
  return { ok: true, writes, body: operation, primaryKey: appRecords.key(app.stack, app.name), operation };
}

const refuseAnotherCluster = (): Refused =>
  refuse('conflict', msg('apps.too-many-deployments', { max: limits.deploymentsPerApp }), [
    { pointer: '/cluster', detail: msg('apps.field-too-many-deployments') },
  ]);

const refuseWhileRunning = ({ id, kind }: AppOperationRecord): Refused =>
  refuse('in-progress', msg('apps.operation-in-progress', { id, kind: operationKindName(kind) }));

/**
 * Checks whether a request has the same goal as a running operation. Undeploying differs from scaling to 0: it deletes the
 * deployment.
 */
const hasSameGoal = (running: AppOperationRecord, { kind, target }: DesiredChange): boolean =>
  running.cancelRequested !== true &&
  (running.kind === 'undeploy') === (kind === 'undeploy') &&
  running.version === target.version &&
  running.replicas === target.replicas;

/**
 * Returns the running operation, with the `awaitedPorts` of the request. For example, a user who has corrected the port of a route
 * and deploys again must not wait for the wrong port.
 */
function join(running: AppOperationRecord, { app, options }: DesiredChange): Verdict {
  const awaitedPorts = options?.awaitedPorts;
  if (awaitedPorts === undefined) return accept(app, running, []);
  const joined = { ...running, awaitedPorts };
  return accept(app, joined, [operationWrite(joined)]);
}

/** Checks whether the target is already deployed. After a failed or cancelled operation it is not, so the same request tries again. */
function isReached(current: Deployment | undefined, target: Target, view: CatalogView): boolean {
  if (current?.version !== target.version || current.replicas !== target.replicas || isRolling(current)) return false;
  const last = readOperation(view, current.operationId);
  return last === undefined || last.state === 'succeeded';
}

/** Returns the first state of a rollout. A rollback that fails pauses, because a revert would return to the version that it is leaving. */
function newRollout(
  start: Start,
  { kind, target }: DesiredChange,
  current: Deployment | undefined,
  running: AppOperationRecord | undefined,
): Rollout {
  const abandoned = current !== undefined && isRolling(current) ? abandonedFor(current, target.version) : {};
  const rollout = { ...startRollout(start), ...abandoned };
  // A request that only changes the replica count of a running rollback is still a rollback.
  const isRollback = kind === 'rollback' || (running?.kind === 'rollback' && current?.version === target.version);
  return isRollback ? { ...rollout, onFailure: 'pause' } : rollout;
}

/** Returns the deployment with its new target, and without the rollout that it had. */
function changedDeployment(
  { target, bulkUpgrade, options }: DesiredChange,
  current: Deployment | undefined,
): Omit<Deployment, 'operationId'> {
  const { rollout: _ended, ...kept }: Partial<Deployment> = current ?? {};
  return {
    ...kept,
    ...targetOf(target),
    ...(bulkUpgrade && { bulkUpgrade }),
    ...resetEnded(current, target.version, options?.version !== undefined),
    ...withHealthyDeadline(current, target.version, options?.rollout?.healthyDeadlineMs),
  };
}

/** Returns the app with a new or changed deployment. A sleeping app wakes, because the operation must see its containers run. */
function changedApp({ kind, app }: DesiredChange, deployment: Deployment, context: DecideContext): App {
  const others = app.deployments.filter(({ cluster }) => cluster !== deployment.cluster);
  const deployments = [...others, deployment].sort((a, b) => compareText(a.cluster, b.cluster));
  const changed = { ...app, deployments, updatedAt: timestamp(context) };
  if (app.sleep === undefined) return changed;
  // A waking container must open the ports of its routes. A deploy may change those, and waits for its own `awaitedPorts` instead.
  const ports = kind === 'deploy' ? undefined : app.sleep.ports;
  return { ...changed, sleep: { phase: 'waking', since: timestamp(context), ...(ports && { ports }) } };
}
