import { newId, type OperationId } from '../../../../protocol/ids.ts';
import type { AppOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { DecideContext } from '../../../foundation/catalog/core/verdict.ts';
import { type DesiredChange, type RolloutOptions, type Target, targetOf } from './desired-change.ts';
import { newOperation } from './operations.ts';

/** Creates the record of the operation that applies a change. It includes what is needed to undo the change if the operation fails. */
export function operationForChange(
  change: DesiredChange,
  current: Deployment | undefined,
  running: AppOperationRecord | undefined,
  isRollout: boolean,
  context: DecideContext,
): AppOperationRecord {
  const { awaitedPorts, routedPorts, stackOperationId, plannedHostId } = change.options ?? {};
  const requested = {
    id: newId<OperationId>('operation', context.nowMs, context.rng),
    kind: operationKindOf(change, isRollout),
    ...targetOf(change.target),
    ...previousOf(current, running),
    // The version of a failed rollout is kept, so that users can compare it with the previous one.
    ...(isRollout ? {} : createdBy(change, running)),
    ...reductionOf(current, change.target),
    ...(awaitedPorts && { awaitedPorts }),
    ...(routedPorts && { routedPorts }),
    ...(stackOperationId && { stackOperationId }),
    ...(plannedHostId && { plannedHostId }),
    ...rolloutOptionsOf(change.options),
  } as const;
  const canSkipHosts = change.app.mode === 'global' && change.kind !== 'undeploy';
  return { ...newOperation(change.app, requested, context), ...(canSkipHosts ? { skipped: [] } : {}) };
}

/** A deploy with a rollout is an `upgrade`, and a rollback without one is a plain `deploy`. */
function operationKindOf({ kind }: DesiredChange, isRollout: boolean): DesiredChange['kind'] | 'upgrade' {
  if (kind === 'deploy' && isRollout) return 'upgrade';
  if (kind === 'rollback' && !isRollout) return 'deploy';
  return kind;
}

/** Returns the state to restore if the new operation fails. */
function previousOf(
  current: Deployment | undefined,
  running: AppOperationRecord | undefined,
): Pick<AppOperationRecord, 'previous'> {
  if (running !== undefined) return running.previous === undefined ? {} : { previous: running.previous };
  return current === undefined ? {} : { previous: { version: current.version, replicas: current.replicas } };
}

/** Returns what to delete if the new operation fails: the app and version created by it, or by the operation that it supersedes. */
function createdBy(
  change: DesiredChange,
  running: AppOperationRecord | undefined,
): Pick<AppOperationRecord, 'created'> {
  const app = change.createsApp === true || running?.created?.app === true;
  const isInherited = running?.created?.version === true && running.version === change.target.version;
  const version = (change.versionWrites?.length ?? 0) > 0 || isInherited;
  return app || version ? { created: { app, version } } : {};
}

/** Returns how many replicas the operation removes, if it scales the deployed version down. */
function reductionOf(current: Deployment | undefined, target: Target): Pick<AppOperationRecord, 'toRemove'> {
  if (current === undefined || current.version !== target.version) return {};
  const toRemove = current.replicas - target.replicas;
  return toRemove > 0 ? { toRemove } : {};
}

function rolloutOptionsOf({ rollout, canary, traffic, hold }: RolloutOptions = {}) {
  const given = Object.entries({ rollout, canary, traffic, hold }).filter(([, value]) => value !== undefined);
  return given.length === 0 ? {} : { rolloutOptions: Object.fromEntries(given) };
}
