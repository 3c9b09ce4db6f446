import type { AppOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { AutoscalePolicy } from '../../../../protocol/schemas/stacks/autoscale.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { runningOperation } from '../../../workloads/apps/core/operations.ts';

/*
 * Finds the versions of an app of which a write could start new containers.
 *
 * - A version counts with as many replicas as it could have, also if only a failure or a cancellation would return to it.
 *   For example, during an upgrade from version 1 to version 2, both count.
 * - A version grows if it could have more replicas than before, or if it gets new containers, as in a restart.
 * - A version that a user chooses counts even with 0 replicas, because an autoscaler or a wake-up may add some later.
 */

/** A version of an app in one cluster, with the highest number of replicas that it could have. */
export type Target = Pick<Deployment, 'cluster' | 'version' | 'replicas'>;

/** An app, and the catalog in which it was read. */
interface AppIn<T> {
  readonly view: CatalogView;
  readonly app: T;
}

/** Lists the versions that grow from `before` to `after`. Before its creation, the app is undefined. */
export function appGrowthOf(before: AppIn<App | undefined>, after: AppIn<App>): Target[] {
  const { app } = after;
  const was = before.app;
  // An app that was deleted and created again keeps nothing of its predecessor.
  const allowed = was?.uid === app.uid ? targetsOf(before.view, was) : [];
  const hasMoreReplicas = (target: Target) =>
    !allowed.some((old) => isSameVersion(old, target) && old.replicas >= target.replicas);
  const renewed = app.deployments.filter((deployment) => was && isRenewed(was, app, deployment));
  const widened = app.deployments.filter((deployment) => was && isWidened(was, app, deployment));
  const grown = targetsOf(after.view, app).filter(
    (target) =>
      hasMoreReplicas(target) ||
      renewed.some((deployment) => isSameVersion(deployment, target)) ||
      // The controller adds replicas of every version in the cluster, such as the old one during a canary.
      widened.some(({ cluster }) => cluster === target.cluster),
  );
  const known = [...allowed, ...(was?.deployments ?? []), ...grown];
  const chosen = app.deployments.filter((deployment) => !known.some((target) => isSameVersion(target, deployment)));
  return [...grown, ...chosen];
}

export const isSameVersion = (a: Target, b: Target): boolean => a.cluster === b.cluster && a.version === b.version;

/** Lists the versions that an app runs, and those to which it could return. */
export function targetsOf(view: CatalogView, app: App): Target[] {
  if (app.state !== 'active') return [];
  // A job starts by itself only on a schedule. Any other run has a record of its own.
  if (isJob(app)) return app.cron?.suspended === false ? app.deployments.map(withOneReplica) : [];
  const targets = app.deployments.flatMap((deployment) => targetsOfDeployment(view, deployment));
  // The controller sets the count of a global app from its hosts, so 0 does not keep it from starting.
  if (app.mode === 'global') return targets.map(withOneReplica);
  return targets.filter(({ replicas }) => replicas > 0);
}

const withOneReplica = (target: Target): Target => ({ ...target, replicas: 1 });

function targetsOfDeployment(view: CatalogView, deployment: Deployment): Target[] {
  const operation = runningOperation(view, deployment);
  const own = operation?.kind === 'undeploy' ? [] : [deployment];
  const fallback = fallbackOf(deployment, operation);
  return fallback ? [...own, { ...fallback, cluster: deployment.cluster }] : own;
}

/** Returns the state to which a deployment could return. An operation that only reduces does not fail, so it returns only if cancelled. */
function fallbackOf({ rollout, version, replicas }: Deployment, operation: AppOperationRecord | undefined) {
  if (rollout) return rollout.reverting ? undefined : rollout.from;
  const { previous, kind, cancelRequested } = operation ?? {};
  const isReducing = kind === 'undeploy' || (previous?.version === version && replicas < previous.replicas);
  return isReducing && !cancelRequested ? undefined : previous;
}

/** Checks whether a deployment gets new containers, although its version and its count have not grown. */
function isRenewed(was: App, app: App, deployment: Deployment): boolean {
  const old = was.deployments.find(({ cluster }) => cluster === deployment.cluster);
  if (old === undefined) return true;
  const hasNewOperation = deployment.operationId !== old.operationId;
  const isScaledDown = deployment.version === old.version && deployment.replicas < old.replicas;
  const hasNewSchedule = canonicalJson(app.cron ?? null) !== canonicalJson(was.cron ?? null);
  return (hasNewOperation && !isScaledDown) || continuesRollout(old, deployment) || hasNewSchedule;
}

/** Checks whether a rollout goes on that was held at its canaries, or paused. */
function continuesRollout({ rollout: was }: Deployment, { rollout }: Deployment): boolean {
  if (rollout === undefined || rollout.reverting !== undefined) return false;
  const isPromoted = was?.holdAt !== undefined && rollout.holdAt === undefined;
  const isResumed = was?.paused !== undefined && rollout.paused === undefined;
  return isPromoted || isResumed;
}

/** Checks whether a controller could add replicas later: after a change of the mode, or of autoscaling other than to a lower limit. */
function isWidened(was: App, app: App, { cluster, autoscale: policy }: Deployment): boolean {
  if (app.mode !== was.mode) return true;
  if (policy === undefined) return false;
  const old = was.deployments.find((each) => each.cluster === cluster)?.autoscale;
  if (old === undefined) return true;
  const hasHigherLimit = policy.max > old.max || (policy.min ?? 1) > (old.min ?? 1);
  const rulesOf = ({ min: _min, max: _max, ...rules }: AutoscalePolicy) => canonicalJson(rules);
  return hasHigherLimit || rulesOf(policy) !== rulesOf(old);
}
