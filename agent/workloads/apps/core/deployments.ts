import type { OperationId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { AppOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { AutoscalePolicy } from '../../../../protocol/schemas/stacks/autoscale.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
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
import { operationWrite } from '../../../foundation/operations/core/lifecycle.ts';
import { appRecords } from '../records.ts';
import { withAlerts } from './alert-thresholds.ts';
import { applyChange } from './apply-change.ts';
import { activeApp, createApp, readApp, withMetrics } from './apps.ts';
import {
  alsoChangeApp,
  refuseAutoscale,
  refuseOutsideRange,
  replicasUnder,
  withAutoscale,
} from './autoscale-policy.ts';
import { withCronChange } from './cron/policy.ts';
import type { DesiredChange } from './desired-change.ts';
import { deployJob, hasNoReplicas, refuseJobSettings } from './job-deployments.ts';
import { refuseCount, withImpliedMode, withMode } from './modes.ts';
import { runningOperation } from './operations.ts';
import { isRolling, rescale } from './rollout/rollout.ts';
import { refuseSleep, withSleepAfter } from './sleep-setting.ts';
import { type ChosenVersion, latestVersion, nextVersion, readVersion } from './versions.ts';

/*
 * The commands that deploy, scale and undeploy an app. Each validates its request and builds a `DesiredChange`, which `applyChange`
 * turns into writes. They start no containers: the app's controller does that.
 *
 * - A deploy names at most one of a spec, an image and a version. Only a spec can create the app.
 * - A deploy keeps what it does not name. For example, a deploy of an image keeps the deployed spec, the replica count and the
 *   autoscaling policy.
 * - Settings that belong to no version, such as alerts, are stored even if the deploy changes nothing else.
 * - Scaling during a rollout resizes that rollout, and does not supersede it.
 */

type DeployCommand = CommandOf<'app.deploy'>;

/**
 * Deploys a version to a cluster. If the command has a spec, the app and the version are created as needed. If replicas of
 * another version are running, this starts a rollout.
 */
export function deploy(command: DeployCommand, view: CatalogView, context: DecideContext): Verdict {
  const malformed = refuseSecondSource(command) ?? refuseMissingCluster(view, command.cluster);
  if (malformed !== undefined) return malformed;
  const createsApp = readApp(view, command.stack, command.app) === undefined && command.spec !== undefined;
  const found = createsApp ? createApp(view, command, context) : activeApp(view, command.stack, command.app);
  if (!found.ok) return found;
  const chosen = chooseModeAndVersion(command, view, found.app, context);
  if (!chosen.ok) return chosen;
  const current = found.app.deployments.find(({ cluster }) => cluster === command.cluster);
  // A request removes the policy with `null`.
  const { autoscale = current?.autoscale ?? null } = command;
  const unsuitable = refuseSettings(command, chosen, autoscale, context);
  if (unsuitable !== undefined) return unsuitable;

  if (isJob(chosen.app)) {
    return alsoChangeApp(deployJob(command, chosen, view, context), chosen.app, (app) => withSettings(app, command));
  }
  const replicas = replicasFor(command, current, autoscale, context);
  const change: DesiredChange = {
    kind: 'deploy',
    target: { cluster: command.cluster, version: chosen.version.number, replicas },
    app: chosen.app,
    createsApp,
    versionWrites: chosen.writes,
    options: command,
    ...bulkUpgradeOf(command, current, chosen, context),
  };
  return alsoChangeApp(applyChange(change, view, context), chosen.app, (app) =>
    withSettings(withAutoscale(app, command.cluster, autoscale), command),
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

function refuseSecondSource(command: DeployCommand): Refused | undefined {
  const [, second] = (['spec', 'image', 'version'] as const).filter((field) => command[field] !== undefined);
  if (second === undefined) return undefined;
  return refuse('invalid-request', msg('apps.one-source'), [
    { pointer: `/${second}`, detail: msg('apps.field-one-source') },
  ]);
}

function refuseMissingCluster(view: CatalogView, cluster: string): Refused | undefined {
  if (cluster === 'default' || readCluster(view, cluster) !== undefined) return undefined;
  return refuse('not-found', msg('apps.cluster-not-found', { cluster }), [
    { pointer: '/cluster', detail: msg('apps.field-no-cluster', { cluster }) },
  ]);
}

/** Returns the version to deploy, and the app in its mode. Without a requested mode, a schedule or the version may imply one. */
function chooseModeAndVersion(
  command: DeployCommand,
  view: CatalogView,
  app: App,
  context: DecideContext,
): ChosenVersion | Refused {
  const modeOfSchedule = command.schedule === undefined ? undefined : 'cron';
  const inMode = withMode(app, command.mode ?? modeOfSchedule);
  if (!inMode.ok) return inMode;
  const scheduled = withCronChange(inMode.app, command, context);
  if (!scheduled.ok) return scheduled;
  const wrongCount = refuseCount(scheduled.app, command.replicas);
  if (wrongCount !== undefined) return wrongCount;
  const chosen = chooseVersion(command, view, scheduled.app, context);
  if (!chosen.ok || command.mode !== undefined) return chosen;
  return { ...chosen, app: withImpliedMode(chosen.app, chosen.version) };
}

function chooseVersion(
  command: DeployCommand,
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

/** Refuses settings that do not suit the app's mode or its version, such as autoscaling for a job. */
function refuseSettings(
  command: DeployCommand,
  chosen: ChosenVersion,
  autoscale: AutoscalePolicy | null,
  { nowMs }: DecideContext,
): Refused | undefined {
  const refused = refuseJobSettings(chosen.app, chosen.version) ?? refuseSleep(chosen.app, command.sleepAfterMs);
  if (refused !== undefined || autoscale === null) return refused;
  return refuseAutoscale(autoscale, chosen, '/autoscale', nowMs);
}

/** Applies the settings of a deploy that belong to the app, not to a version. */
const withSettings = (app: App, { alerts, metrics, sleepAfterMs }: DeployCommand): App =>
  withSleepAfter(withMetrics(withAlerts(app, alerts), metrics), sleepAfterMs);

/** Returns the replica count of a deploy. The controller corrects that of a global app, because only it knows the hosts. */
function replicasFor(
  command: DeployCommand,
  current: Deployment | undefined,
  autoscale: AutoscalePolicy | null,
  { nowMs }: DecideContext,
): number {
  const requested = command.replicas ?? current?.replicas ?? 1;
  return autoscale === null ? requested : replicasUnder(autoscale, requested, current?.replicas ?? 0, nowMs);
}

/** Returns the note that a bulk upgrade leaves on a deployment whose version it changes. */
function bulkUpgradeOf(
  { bulkUpgradeId }: DeployCommand,
  current: Deployment | undefined,
  { version }: ChosenVersion,
  context: DecideContext,
): Pick<DesiredChange, 'bulkUpgrade'> {
  if (!bulkUpgradeId || version.number === current?.version) return {};
  return { bulkUpgrade: { id: bulkUpgradeId, specHash: version.specHash, at: timestamp(context) } };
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

/** Returns the app's deployments after a failed operation: its deployment is restored, or removed if it was new. */
export function restoreDeployments(
  app: App,
  operation: {
    readonly id: OperationId;
    readonly cluster?: string | undefined;
    readonly previous?: { version: number; replicas: number } | undefined;
  },
): App['deployments'] {
  return app.deployments.flatMap((deployment) => {
    if (deployment.cluster !== operation.cluster || deployment.operationId !== operation.id) return [deployment];
    const { rollout: _ended, ...rest } = deployment;
    return operation.previous === undefined ? [] : [{ ...rest, ...operation.previous }];
  });
}
