import { operationKindName } from '../../../../protocol/foundation/operation-messages.ts';
import { newId, type OperationId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { AppOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { RolloutOrigin } from '../../../../protocol/schemas/workloads/rollout.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { readCluster } from '../../../foundation/hosts/core/clusters.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { endOperation, operationWrite, readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { appRecords } from '../records.ts';
import { withAlerts } from './alert-thresholds.ts';
import { activeApp, createApp, readApp, refusePolicy, withMetrics } from './apps.ts';
import {
  alsoChangeApp,
  refuseAutoscale,
  refuseOutsideRange,
  replicasUnder,
  withAutoscale,
} from './autoscale-policy.ts';
import { withCronChange } from './cron/policy.ts';
import { resetEnded } from './deploy/lifecycle.ts';
import { deployJob, hasNoReplicas, refuseJobSettings } from './job-deployments.ts';
import { refuseCount, rolloutPolicyOf, withImpliedMode, withMode } from './modes.ts';
import { newOperation, runningOperation, supersede } from './operations.ts';
import { withHealthyDeadline } from './rollout/healthy-deadlines.ts';
import { abandonedFor, isRolling, rescale, type Start, startRollout } from './rollout/rollout.ts';
import { refuseSleep, withSleepAfter } from './sleep-setting.ts';
import { type ChosenVersion, latestVersion, nextVersion, readVersion } from './versions.ts';

/**
 * Deploys a version to a cluster. If the command has a spec, the app and the version are created as needed. If replicas of
 * another version are running, this starts a rollout.
 */
export function deploy(command: CommandOf<'app.deploy'>, view: CatalogView, context: DecideContext): Verdict {
  const [, second] = (['spec', 'image', 'version'] as const).filter((field) => command[field] !== undefined);
  if (second !== undefined) {
    const fieldError = { pointer: `/${second}`, detail: msg('apps.field-one-source') };
    return refuse('invalid-request', msg('apps.one-source'), [fieldError]);
  }
  const missing = missingCluster(view, command.cluster);
  if (missing !== undefined) return missing;
  const isNew = readApp(view, command.stack, command.app) === undefined && command.spec !== undefined;
  const found = isNew ? createApp(view, command, context) : activeApp(view, command.stack, command.app);
  if (!found.ok) return found;
  const typed = withMode(found.app, command.mode ?? (command.schedule === undefined ? undefined : 'cron'));
  const moded = typed.ok ? withCronChange(typed.app, command, context) : typed;
  if (!moded.ok) return moded;
  const counted = refuseCount(moded.app, command.replicas);
  if (counted !== undefined) return counted;
  const picked = chooseVersion(command, view, moded.app, context);
  if (!picked.ok) return picked;
  const chosen = {
    ...picked,
    app: command.mode === undefined ? withImpliedMode(picked.app, picked.version) : picked.app,
  };
  const forbidden = refuseJobSettings(chosen.app, chosen.version) ?? refuseSleep(chosen.app, command.sleepAfterMs);
  if (forbidden !== undefined) return forbidden;
  const current = found.app.deployments.find(({ cluster }) => cluster === command.cluster);
  const { autoscale = current?.autoscale ?? null } = command;
  const invalid = autoscale && refuseAutoscale(autoscale, chosen, '/autoscale', context.nowMs);
  if (invalid) return invalid;
  const withSettings = (app: App) =>
    withSleepAfter(withMetrics(withAlerts(app, command.alerts), command.metrics), command.sleepAfterMs);
  if (isJob(chosen.app)) return alsoChangeApp(deployJob(command, chosen, view, context), chosen.app, withSettings);
  // The controller corrects the count of a global app, because only it knows the hosts.
  const requested = command.replicas ?? current?.replicas ?? 1;
  const replicas = autoscale ? replicasUnder(autoscale, requested, current?.replicas ?? 0, context.nowMs) : requested;
  const target = { cluster: command.cluster, version: chosen.version.number, replicas };
  const change: DesiredChange = {
    kind: 'deploy',
    target,
    app: chosen.app,
    createsApp: isNew,
    versionWrites: chosen.writes,
    options: command,
    ...(command.bulkUpgradeId &&
      target.version !== current?.version && {
        bulkUpgrade: { id: command.bulkUpgradeId, specHash: chosen.version.specHash, at: timestamp(context) },
      }),
  };
  return alsoChangeApp(applyChange(change, view, context), chosen.app, (app) =>
    withSettings(withAutoscale(app, command.cluster, autoscale)),
  );
}

/** Changes the replica count of a deployment. */
export function scale(command: CommandOf<'app.scale'>, view: CatalogView, context: DecideContext): Verdict {
  const found = deployedIn(command, view);
  if (!found.ok) return found;
  const { app, deployment } = found;
  const counted = refuseCount(app, command.replicas);
  if (counted !== undefined) return counted;
  const outside = refuseOutsideRange(app, deployment, command.replicas, context.nowMs);
  if (outside !== undefined) return outside;
  const running = runningOperation(view, deployment);
  if (running !== undefined && isRolling(deployment)) {
    return resizeRollout(app, rescale(deployment, command.replicas), running, context);
  }
  const target = { ...deployment, replicas: command.replicas };
  return applyChange({ kind: 'scale', target, app }, view, context);
}

/** Undeploys an app from a cluster. The controller deletes the deployment after its last container is removed. */
export function undeploy(command: CommandOf<'app.undeploy'>, view: CatalogView, context: DecideContext): Verdict {
  const found = deployedIn(command, view);
  if (!found.ok) return found;
  const target = { ...found.deployment, replicas: 0 };
  return applyChange({ kind: 'undeploy', target, app: found.app }, view, context);
}

function missingCluster(view: CatalogView, cluster: string): Refused | undefined {
  if (cluster === 'default' || readCluster(view, cluster) !== undefined) return undefined;
  return refuse('not-found', msg('apps.cluster-not-found', { cluster }), [
    { pointer: '/cluster', detail: msg('apps.field-no-cluster', { cluster }) },
  ]);
}

function chooseVersion(
  command: CommandOf<'app.deploy'>,
  view: CatalogView,
  app: App,
  context: DecideContext,
): ChosenVersion | Refused {
  const { spec, image, resolvedImage, platforms, cluster } = command;
  if (spec !== undefined) return nextVersion(view, app, { ...command, spec }, context);
  const latest = latestVersion(view, app);
  const deployed = app.deployments.find((deployment) => deployment.cluster === cluster);
  const base = deployed === undefined ? latest : readVersion(view, app, deployed.version);
  if (image !== undefined && base !== undefined) {
    // The description belongs to the old version, so it is not copied.
    const { description: _old, ...spec } = base.spec;
    const { extraImages, extraPlatforms } = base;
    const images = { resolvedImage, platforms, extraImages, extraPlatforms };
    return nextVersion(view, app, { spec: { ...spec, image }, ...images, cluster }, context);
  }
  // The default is the deployed version rather than the latest, which may have failed.
  const version = command.version === undefined ? (base ?? latest) : readVersion(view, app, command.version);
  if (version !== undefined) return { ok: true, version, app, writes: [] };
  const names = { stack: app.stack, app: app.name };
  const message =
    latest === undefined || command.version === undefined
      ? msg('apps.no-versions', names)
      : msg('apps.version-not-found-latest', { ...names, version: command.version, latest: latest.number });
  return refuse('not-found', message, [{ pointer: '/version', detail: msg('apps.field-no-version') }]);
}

/** Returns an app and its deployment in a cluster, or a refusal if it is a job or is not deployed there. */
export function deployedIn(
  command: { readonly stack: string; readonly app: string; readonly cluster: string },
  view: CatalogView,
): { ok: true; app: App; deployment: Deployment } | Refused {
  const found = activeApp(view, command.stack, command.app);
  if (!found.ok) return found;
  if (isJob(found.app)) return refuse('conflict', hasNoReplicas(found.app));
  const deployment = found.app.deployments.find(({ cluster }) => cluster === command.cluster);
  if (deployment !== undefined) return { ok: true, app: found.app, deployment };
  const { stack, app, cluster } = command;
  return refuse('not-found', msg('apps.not-deployed', { stack, app, cluster }), [
    { pointer: '/cluster', detail: msg('apps.field-not-deployed', { cluster }) },
  ]);
}

type Target = Pick<Deployment, 'cluster' | 'version' | 'replicas'>;

/** The rollout options of a request. */
type RolloutOptions = Pick<
  CommandOf<'app.deploy'>,
  | 'rollout'
  | 'canary'
  | 'traffic'
  | 'hold'
  | 'ifRunning'
  | 'awaitedPorts'
  | 'version'
  | 'stackOperationId'
  | 'plannedHostId'
>;

/** A validated request to change the desired state of an app in one cluster. */
export interface DesiredChange extends Pick<Deployment, 'bulkUpgrade'> {
  readonly kind: 'deploy' | 'rollback' | 'restart' | 'scale' | 'undeploy';
  readonly options?: RolloutOptions;
  readonly target: Target;
  readonly app: App;
  /** True if this request creates the app. */
  readonly createsApp?: boolean;
  /** The writes that create the version, if it is new. */
  readonly versionWrites?: readonly Write[];
}

/**
 * Writes the desired state and the operation that applies it. If an operation is already running for this app and cluster:
 *
 * - If it has the same goal and is not reverting or being cancelled, it is returned, with the request's `awaitedPorts`.
 * - Otherwise it is cancelled as `superseded`. The new operation inherits its `previous`, which is the last known good state.
 *
 * If the desired state is already reached, the result is an operation that has succeeded.
 */
export function applyChange(change: DesiredChange, view: CatalogView, context: DecideContext): Verdict {
  const { kind, target, app } = change;
  const primaryKey = appRecords.key(app.stack, app.name);
  const current = app.deployments.find(({ cluster }) => cluster === target.cluster);
  if (current === undefined && app.deployments.length >= limits.deploymentsPerApp) {
    return refuse('conflict', msg('apps.too-many-deployments', { max: limits.deploymentsPerApp }), [
      { pointer: '/cluster', detail: msg('apps.field-too-many-deployments') },
    ]);
  }
  const running = current === undefined ? undefined : runningOperation(view, current);
  if (running !== undefined && current?.rollout?.reverting === undefined && hasSameGoal(running, change)) {
    // A user who has corrected the port of a route must not wait for the wrong one.
    const { awaitedPorts } = change.options ?? {};
    const joined = { ...running, ...(awaitedPorts && { awaitedPorts }) };
    const writes = awaitedPorts === undefined ? [] : [operationWrite(joined)];
    return { ok: true, writes, body: joined, primaryKey, operation: joined };
  }
  if (running !== undefined && change.options?.ifRunning === 'refuse') {
    return refuse(
      'in-progress',
      msg('apps.operation-in-progress', { id: running.id, kind: operationKindName(running.kind) }),
    );
  }
  const start = rolloutOf(change, current, running, view, context);
  if (start === undefined && (change.options?.canary ?? change.options?.hold) !== undefined) {
    return refuse('conflict', msg('apps.nothing-to-roll-out'), [
      { pointer: '/canary', detail: msg('apps.field-nothing-to-roll-out') },
    ]);
  }
  if (change.options?.traffic !== undefined && change.options.canary === undefined && change.options.hold !== true) {
    const detail = msg('apps.field-traffic-needs-hold');
    const fieldErrors = Object.keys(change.options.traffic).map((key) => ({ pointer: `/traffic/${key}`, detail }));
    return refuse('invalid-request', msg('apps.traffic-needs-hold'), fieldErrors);
  }
  const refused = start && (refusePolicy(start.policy) ?? validateHolds(start));
  if (refused !== undefined) return refused;
  const operation = operationFor(change, current, running, start !== undefined, context);
  if (running === undefined && kind !== 'undeploy' && isReached(current, target, view)) {
    const done = endOperation(operation, undefined, context.nowMs);
    const writes = [operationWrite(done)];
    return { ok: true, writes, body: done, primaryKey, operation: done };
  }
  const abandoned = current !== undefined && isRolling(current) ? abandonedFor(current, target.version) : {};
  const rollout = start && { ...startRollout(start), ...abandoned };
  // A request that only changes the replica count of a running rollback is still a rollback.
  const isRollback = kind === 'rollback' || (running?.kind === 'rollback' && current?.version === target.version);
  const { rollout: _ended, ...kept }: Partial<Deployment> = current ?? {};
  const wanted: Deployment = {
    ...kept,
    ...targetOf(target),
    ...(change.bulkUpgrade && { bulkUpgrade: change.bulkUpgrade }),
    ...resetEnded(current, target.version, change.options?.version !== undefined),
    ...withHealthyDeadline(current, target.version, change.options?.rollout?.healthyDeadlineMs),
    operationId: operation.id,
    ...(rollout === undefined ? {} : { rollout: isRollback ? { ...rollout, onFailure: 'pause' } : rollout }),
  };
  const others = app.deployments.filter(({ cluster }) => cluster !== target.cluster);
  const deployments = [...others, wanted].sort((a, b) => compareText(a.cluster, b.cluster));
  // The operation must see its containers run. A deploy waits for its own ports, which may be others.
  const ports = kind === 'deploy' ? undefined : app.sleep?.ports;
  const woken = app.sleep && {
    sleep: { phase: 'waking', since: timestamp(context), ...(ports && { ports }) } as const,
  };
  const changed: App = { ...app, ...woken, deployments, updatedAt: timestamp(context) };
  const writes = [
    { key: primaryKey, value: changed },
    ...(change.versionWrites ?? []),
    operationWrite(operation),
    ...(running === undefined ? [] : [supersede(running, operation.id, context)]),
  ];
  return { ok: true, writes, body: operation, primaryKey, operation };
}

/** Returns the options of the rollout to start, or undefined if no other version is running that could serve meanwhile. */
function rolloutOf(
  { kind, target, app, options = {} }: DesiredChange,
  current: Deployment | undefined,
  running: AppOperationRecord | undefined,
  view: CatalogView,
  context: DecideContext,
): Start | undefined {
  if (current === undefined || kind === 'scale' || kind === 'undeploy' || target.replicas === 0) return undefined;
  const wasReached = running === undefined || running.kind === 'scale' || current.rollout !== undefined;
  const from = originFor(target, current, running);
  if (!wasReached || from.replicas === 0 || from.version === target.version) return undefined;
  const { rollout: requested = {} } = options;
  const needsOverlap = requested.strategy === 'blue-green' || requested.maxUnavailable === 0;
  const isStopFirst = readVersion(view, app, current.version)?.spec.stopFirst === true && !needsOverlap;
  const policy = rolloutPolicyOf(app, { ...(isStopFirst && { maxSurge: 0 }), ...requested });
  const { canary, traffic, hold } = options;
  return { from, replicas: target.replicas, policy, canary, traffic, hold, nowMs: context.nowMs };
}

/**
 * Returns the state that a new rollout reverts to. If it supersedes another rollout, that is normally the origin of that rollout.
 * It is the deployed version instead if the other rollout is reverting, if the new one targets its origin, or if it is a rollback
 * to a known good version.
 */
function originFor(target: Target, current: Deployment, running: AppOperationRecord | undefined): RolloutOrigin {
  const { version, replicas, rollout, reached = [] } = current;
  const deployed = { version, replicas };
  if (rollout === undefined || rollout.reverting !== undefined || rollout.from.version === target.version)
    return deployed;
  const isLeaving = running?.kind === 'rollback' && rollout.paused?.by !== 'failure' && reached.includes(version);
  return isLeaving && version !== target.version ? deployed : rollout.from;
}

/** Refuses `hold` without blue-green, and more canaries than replicas. */
function validateHolds({ canary, hold, policy, replicas }: Start): Refused | undefined {
  if (hold === true && policy.strategy !== 'blue-green') {
    return refuse('invalid-request', msg('apps.hold-needs-blue-green'), [
      { pointer: '/hold', detail: msg('apps.field-hold-needs-blue-green') },
    ]);
  }
  const canaries = canary?.count ?? 0;
  if (canaries <= replicas) return undefined;
  return refuse('invalid-request', msg('apps.too-many-canaries', { canaries, replicas }), [
    { pointer: '/canary/count', detail: msg('apps.field-too-many-canaries') },
  ]);
}

/** Changes the replica count of a running rollout and of its operation. */
function resizeRollout(app: App, deployment: Deployment, running: AppOperationRecord, context: DecideContext): Verdict {
  const primaryKey = appRecords.key(app.stack, app.name);
  const operation: AppOperationRecord = { ...running, replicas: deployment.replicas };
  return {
    ok: true,
    writes: [withDeployment(app, deployment, context), operationWrite(operation)],
    body: operation,
    primaryKey,
    operation,
  };
}

/** Returns the write that replaces the app's deployment in the same cluster. */
export const withDeployment = (app: App, changed: Deployment, context: Pick<DecideContext, 'nowMs'>): Write => ({
  key: appRecords.key(app.stack, app.name),
  value: {
    ...app,
    deployments: app.deployments.map((deployment) => (deployment.cluster === changed.cluster ? changed : deployment)),
    updatedAt: new Date(context.nowMs).toISOString(),
  } satisfies App,
});

function operationFor(
  change: DesiredChange,
  current: Deployment | undefined,
  running: AppOperationRecord | undefined,
  isRollout: boolean,
  context: DecideContext,
): AppOperationRecord {
  const id = newId<OperationId>('operation', context.nowMs, context.rng);
  const changes = change.kind === 'deploy' || change.kind === 'rollback';
  const requested = {
    id,
    kind: isRollout && change.kind === 'deploy' ? 'upgrade' : changes && !isRollout ? 'deploy' : change.kind,
    ...targetOf(change.target),
    ...previousOf(current, running),
    // The version of a failed rollout is kept, so that users can compare it with the previous one.
    ...(isRollout ? {} : createdBy(change, running)),
    ...reductionOf(current, change.target),
    ...(change.options?.awaitedPorts && { awaitedPorts: change.options.awaitedPorts }),
    ...(change.options?.stackOperationId && { stackOperationId: change.options.stackOperationId }),
    ...(change.options?.plannedHostId && { plannedHostId: change.options.plannedHostId }),
    ...rolloutOptionsOf(change.options),
  } as const;
  const isGlobal = change.app.mode === 'global' && change.kind !== 'undeploy';
  return { ...newOperation(change.app, requested, context), ...(isGlobal ? { skipped: [] } : {}) };
}

function rolloutOptionsOf({ rollout, canary, traffic, hold }: RolloutOptions = {}) {
  const given = Object.entries({ rollout, canary, traffic, hold }).filter(([, value]) => value !== undefined);
  return given.length === 0 ? {} : { rolloutOptions: Object.fromEntries(given) };
}

const targetOf = ({ cluster, version, replicas }: Target): Target => ({ cluster, version, replicas });

/**
 * Checks whether a request has the same goal as a running operation. Undeploying differs from scaling to 0: it deletes the
 * deployment.
 */
const hasSameGoal = (running: AppOperationRecord, { kind, target }: DesiredChange): boolean =>
  running.cancelRequested !== true &&
  (running.kind === 'undeploy') === (kind === 'undeploy') &&
  running.version === target.version &&
  running.replicas === target.replicas;

/** Checks whether the target is already deployed. After a failed or cancelled operation it is not, so the same request tries again. */
function isReached(current: Deployment | undefined, target: Target, view: CatalogView): boolean {
  if (current?.version !== target.version || current.replicas !== target.replicas || isRolling(current)) return false;
  const last = readOperation(view, current.operationId);
  return last === undefined || last.state === 'succeeded';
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

function reductionOf(current: Deployment | undefined, target: Target): Pick<AppOperationRecord, 'toRemove'> {
  if (current === undefined || current.version !== target.version) return {};
  const toRemove = current.replicas - target.replicas;
  return toRemove > 0 ? { toRemove } : {};
}
