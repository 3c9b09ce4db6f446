import { newId, type OperationId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import type { App, Deployment } from '../../../protocol/schemas/app.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { AppOperationRecord } from '../../../protocol/schemas/operation.ts';
import type { RolloutOrigin, RolloutPolicy } from '../../../protocol/schemas/rollout.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../catalog/core/verdict.ts';
import { operationRecords } from '../../catalog/records.ts';
import { readCluster } from '../../hosts/core/clusters.ts';
import { plural } from '../../lib/core/format.ts';
import { compareText } from '../../lib/core/order.ts';
import { appRecords } from '../records.ts';
import { activeApp, createApp, readApp, refusePolicy } from './apps.ts';
import { homesLeft } from './deploy/homes.ts';
import { newOperation, readOperation, runningOperation, supersede } from './operations.ts';
import { isRolling, rescale, type Start, startRollout } from './rollout/rollout.ts';
import { type ChosenVersion, latestVersion, nextVersion, readVersion } from './versions.ts';

/**
 * Wants `replicas` of a version in a cluster; makes the app and the version too when a spec is given. Over running replicas
 * of another version it is a rollout.
 */
export function deploy(command: CommandOf<'app.deploy'>, view: CatalogView, context: DecideContext): Verdict {
  const [, second] = (['spec', 'image', 'version'] as const).filter((field) => command[field] !== undefined);
  if (second !== undefined) {
    const fault = { pointer: `/${second}`, detail: 'not together with another of spec, image and version' };
    return refuse('invalid-request', 'Give a version, a spec or an image, only one of them.', [fault]);
  }
  const missing = missingCluster(view, command.cluster);
  if (missing !== undefined) return missing;
  const isNew = readApp(view, command.group, command.app) === undefined && command.spec !== undefined;
  const found = isNew ? createApp(view, command, context) : activeApp(view, command.group, command.app);
  if (!found.ok) return found;
  const chosen = chooseVersion(command, view, found.app, context);
  if (!chosen.ok) return chosen;
  const current = found.app.deployments.find(({ cluster }) => cluster === command.cluster);
  const replicas = command.replicas ?? current?.replicas ?? 1;
  const target = { cluster: command.cluster, version: chosen.version.number, replicas };
  const wish: Wish = {
    ...{ kind: 'deploy', target, app: chosen.app, makesApp: isNew, versionWrites: chosen.writes, manner: command },
  };
  return fulfil(wish, view, context);
}

/** Wants another number of replicas of what is deployed in a cluster. */
export function scale(command: CommandOf<'app.scale'>, view: CatalogView, context: DecideContext): Verdict {
  const found = deployedIn(command, view);
  if (!found.ok) return found;
  const { app, deployment } = found;
  const running = runningOperation(view, deployment);
  if (running !== undefined && isRolling(deployment)) {
    return resizeRollout(app, rescale(deployment, command.replicas), running, context);
  }
  const target = { ...deployment, replicas: command.replicas };
  return fulfil({ kind: 'scale', target, app }, view, context);
}

/** Wants an app gone from a cluster; its controller drops the deployment when the last container is removed. */
export function undeploy(command: CommandOf<'app.undeploy'>, view: CatalogView, context: DecideContext): Verdict {
  const found = deployedIn(command, view);
  if (!found.ok) return found;
  const target = { ...found.deployment, replicas: 0 };
  return fulfil({ kind: 'undeploy', target, app: found.app }, view, context);
}

function missingCluster(view: CatalogView, cluster: string): Refused | undefined {
  if (cluster === 'default' || readCluster(view, cluster) !== undefined) return undefined;
  const detail = `There is no cluster "${cluster}". Create it, or use "default", which is all hosts.`;
  return refuse('not-found', detail, [{ pointer: '/cluster', detail: `no cluster "${cluster}"` }]);
}

function chooseVersion(
  command: CommandOf<'app.deploy'>,
  view: CatalogView,
  app: App,
  context: DecideContext,
): ChosenVersion | Refused {
  const { spec, image, resolvedImage } = command;
  if (spec !== undefined) return nextVersion(view, app, { spec, resolvedImage }, context);
  const latest = latestVersion(view, app);
  const deployed = app.deployments.find(({ cluster }) => cluster === command.cluster);
  const base = deployed === undefined ? latest : readVersion(view, app, deployed.version);
  if (image !== undefined && base !== undefined) {
    // Its description says what was new in that version.
    const { description: _old, ...spec } = base.spec;
    return nextVersion(view, app, { spec: { ...spec, image }, resolvedImage }, context);
  }
  // What was tried last may have failed: who names nothing wants what is there.
  const version = command.version === undefined ? (base ?? latest) : readVersion(view, app, command.version);
  if (version !== undefined) return { ok: true, version, app, writes: [] };
  const name = `${app.group}/${app.name}`;
  const detail =
    latest === undefined
      ? `App "${name}" has no version yet. Create one, or deploy with a spec.`
      : `App "${name}" has no version ${command.version}; its latest is ${latest.number}.`;
  return refuse('not-found', detail, [{ pointer: '/version', detail: 'no such version' }]);
}

/** What an app is deployed as in a cluster, or why it is not. */
export function deployedIn(
  command: { readonly group: string; readonly app: string; readonly cluster: string },
  view: CatalogView,
): { ok: true; app: App; deployment: Deployment } | Refused {
  const found = activeApp(view, command.group, command.app);
  if (!found.ok) return found;
  const deployment = found.app.deployments.find(({ cluster }) => cluster === command.cluster);
  if (deployment !== undefined) return { ok: true, app: found.app, deployment };
  const detail = `App "${command.group}/${command.app}" is not deployed in cluster "${command.cluster}". Deploy it there first.`;
  return refuse('not-found', detail, [{ pointer: '/cluster', detail: `not deployed in "${command.cluster}"` }]);
}

type Target = Pick<Deployment, 'cluster' | 'version' | 'replicas'>;

/** How a request wants it done, as far as it says. */
type Manner = Pick<CommandOf<'app.deploy'>, 'rollout' | 'canary' | 'hold' | 'ifRunning'>;

/** A change of what is wanted in one cluster, checked and ready to be written. */
export interface Wish {
  readonly kind: 'deploy' | 'rollback' | 'scale' | 'undeploy';
  readonly manner?: Manner;
  readonly target: Target;
  readonly app: App;
  /** Whether this request makes the app. */
  readonly makesApp?: boolean;
  /** The version this request makes, if it does. */
  readonly versionWrites?: readonly Write[];
}

/**
 * Writes what is wanted and the operation that brings it about. A running operation of the same app and cluster is
 *
 * - joined when it wants the same and has not given that up: the request is answered with it, nothing is written;
 * - superseded otherwise: it fails as `superseded`, and what it would have restored is what the new one restores, for
 *   that is the last state known to work.
 *
 * What is wanted and reached already is answered with an operation that has succeeded.
 */
export function fulfil(wish: Wish, view: CatalogView, context: DecideContext): Verdict {
  const { kind, target, app } = wish;
  const primaryKey = appRecords.key(app.group, app.name);
  const current = app.deployments.find(({ cluster }) => cluster === target.cluster);
  if (current === undefined && app.deployments.length >= limits.deploymentsPerApp) {
    const detail = `The app is deployed in ${limits.deploymentsPerApp} clusters, the most it may be. Undeploy it somewhere first.`;
    return refuse('conflict', detail, [{ pointer: '/cluster', detail: 'one deployment too many' }]);
  }
  const running = current === undefined ? undefined : runningOperation(view, current);
  if (running !== undefined && current?.rollout?.reverting === undefined && isSameWish(running, wish)) {
    return { ok: true, writes: [], body: running, primaryKey, operation: running };
  }
  if (running !== undefined && wish.manner?.ifRunning === 'refuse') {
    const detail = `Operation ${running.id} (${running.kind}) of this app is under way. Wait for it, abort it, or supersede it.`;
    return refuse('in-progress', detail);
  }
  const start = rolloutOf(wish, current, running, context);
  if (start === undefined && (wish.manner?.canary ?? wish.manner?.hold) !== undefined) {
    const detail = 'No other version runs in this cluster, so there is nothing to roll out step by step.';
    return refuse('conflict', detail, [{ pointer: '/canary', detail: 'nothing else runs' }]);
  }
  const refused = start && (refusePolicy(start.policy) ?? refuseWaits(start));
  if (refused !== undefined) return refused;
  const operation = operationFor(wish, current, running, start !== undefined, context);
  if (running === undefined && kind !== 'undeploy' && isReached(current, target, view)) {
    const done: AppOperationRecord = { ...operation, state: 'succeeded', finishedAt: operation.createdAt };
    const writes = [{ key: operationRecords.key(done.id), value: done }];
    return { ok: true, writes, body: done, primaryKey, operation: done };
  }
  const rollout = start === undefined ? undefined : startRollout(start);
  // Also one that only changes how many of what people go back to already.
  const isWayBack = kind === 'rollback' || (running?.kind === 'rollback' && current?.version === target.version);
  const { rollout: _ended, ...kept }: Partial<Deployment> = current ?? homesLeft(app, target.cluster);
  const wanted: Deployment = {
    ...kept,
    ...targetOf(target),
    operationId: operation.id,
    ...(rollout === undefined ? {} : { rollout: isWayBack ? { ...rollout, onFailure: 'pause' } : rollout }),
  };
  const others = app.deployments.filter(({ cluster }) => cluster !== target.cluster);
  const deployments = [...others, wanted].sort((a, b) => compareText(a.cluster, b.cluster));
  const changed: App = { ...app, deployments, updatedAt: timestamp(context) };
  const writes = [
    { key: primaryKey, value: changed },
    ...(wish.versionWrites ?? []),
    { key: operationRecords.key(operation.id), value: operation },
    ...(running === undefined ? [] : [supersede(running, operation.id, context)]),
  ];
  return { ok: true, writes, body: operation, primaryKey, operation };
}

/** How the version that runs is exchanged for the wanted one; undefined when nothing runs that could go on meanwhile. */
function rolloutOf(
  { kind, target, app, manner = {} }: Wish,
  current: Deployment | undefined,
  running: AppOperationRecord | undefined,
  context: DecideContext,
): Start | undefined {
  if (current === undefined || (kind !== 'deploy' && kind !== 'rollback') || target.replicas === 0) return undefined;
  const wasReached = running === undefined || running.kind === 'scale' || current.rollout !== undefined;
  const from = originFor(target, current, running);
  if (!wasReached || from.replicas === 0 || from.version === target.version) return undefined;
  const policy: RolloutPolicy = { ...app.rollout, ...manner.rollout };
  return { from, replicas: target.replicas, policy, canary: manner.canary, hold: manner.hold, nowMs: context.nowMs };
}

/**
 * What a rollout falls back to. Over another one that is under way it is what that one came from, unless people go back there themselves,
 * or are on their way back from there to what worked before.
 */
function originFor(target: Target, current: Deployment, running: AppOperationRecord | undefined): RolloutOrigin {
  const { version, replicas, rollout, reached = [] } = current;
  const deployed = { version, replicas };
  if (rollout === undefined || rollout.reverting !== undefined || rollout.from.version === target.version)
    return deployed;
  const isLeaving = running?.kind === 'rollback' && rollout.paused?.by !== 'failure' && reached.includes(version);
  return isLeaving && version !== target.version ? deployed : rollout.from;
}

/** Refuses a rollout that could not wait where it is asked to. */
function refuseWaits({ canary, hold, policy, replicas }: Start): Refused | undefined {
  if (hold === true && policy.strategy !== 'blue-green') {
    const detail = 'Only a blue-green rollout can hold before the old containers go. Others wait after their canaries.';
    return refuse('invalid-request', detail, [{ pointer: '/hold', detail: 'only with strategy blue-green' }]);
  }
  const canaries = canary?.count ?? 0;
  if (canaries <= replicas) return undefined;
  return refuse('invalid-request', `There can't be ${canaries} canaries among ${plural(replicas, 'replica')}.`, [
    { pointer: '/canary/count', detail: 'more than there are replicas' },
  ]);
}

/** A rollout goes on with another number of replicas, and so does its operation. */
function resizeRollout(app: App, deployment: Deployment, running: AppOperationRecord, context: DecideContext): Verdict {
  const primaryKey = appRecords.key(app.group, app.name);
  const operation: AppOperationRecord = { ...running, replicas: deployment.replicas };
  return {
    ok: true,
    writes: [withDeployment(app, deployment, context), { key: operationRecords.key(running.id), value: operation }],
    body: operation,
    primaryKey,
    operation,
  };
}

/** The app with another deployment in place of the one in that cluster. */
export const withDeployment = (app: App, changed: Deployment, context: Pick<DecideContext, 'nowMs'>): Write => ({
  key: appRecords.key(app.group, app.name),
  value: {
    ...app,
    deployments: app.deployments.map((deployment) => (deployment.cluster === changed.cluster ? changed : deployment)),
    updatedAt: new Date(context.nowMs).toISOString(),
  } satisfies App,
});

function operationFor(
  wish: Wish,
  current: Deployment | undefined,
  running: AppOperationRecord | undefined,
  isRollout: boolean,
  context: DecideContext,
): AppOperationRecord {
  const id = newId<OperationId>('operation', context.nowMs, context.rng);
  const changes = wish.kind === 'deploy' || wish.kind === 'rollback';
  const asked = {
    id,
    kind: isRollout && wish.kind === 'deploy' ? 'upgrade' : changes && !isRollout ? 'deploy' : wish.kind,
    ...targetOf(wish.target),
    ...previousOf(current, running),
    // A version that was rolled out stays, whatever comes of it: people want to see what differed.
    ...(isRollout ? {} : createdBy(wish, running)),
    ...reductionOf(current, wish.target),
  } as const;
  return newOperation(wish.app, asked, context);
}

const targetOf = ({ cluster, version, replicas }: Target): Target => ({ cluster, version, replicas });

/** An undeploy also removes the deployment, so it is never the same as a scale to nothing. */
const isSameWish = (running: AppOperationRecord, { kind, target }: Wish): boolean =>
  running.cancelRequested !== true &&
  (running.kind === 'undeploy') === (kind === 'undeploy') &&
  running.version === target.version &&
  running.replicas === target.replicas;

/** After a failed or cancelled operation the deployment is tried again even if it is what is written already. */
function isReached(current: Deployment | undefined, target: Target, view: CatalogView): boolean {
  if (current?.version !== target.version || current.replicas !== target.replicas || isRolling(current)) return false;
  const last = readOperation(view, current.operationId);
  return last === undefined || last.state === 'succeeded';
}

/** What to restore when the new operation fails. */
function previousOf(
  current: Deployment | undefined,
  running: AppOperationRecord | undefined,
): Pick<AppOperationRecord, 'previous'> {
  if (running !== undefined) return running.previous === undefined ? {} : { previous: running.previous };
  return current === undefined ? {} : { previous: { version: current.version, replicas: current.replicas } };
}

/** What to take back when the new operation fails: what this request makes, and what a superseded one made for it. */
function createdBy(wish: Wish, running: AppOperationRecord | undefined): Pick<AppOperationRecord, 'created'> {
  const app = wish.makesApp === true || running?.created?.app === true;
  const isRunnings = running?.created?.version === true && running.version === wish.target.version;
  const version = (wish.versionWrites?.length ?? 0) > 0 || isRunnings;
  return app || version ? { created: { app, version } } : {};
}

function reductionOf(current: Deployment | undefined, target: Target): Pick<AppOperationRecord, 'toRemove'> {
  if (current === undefined || current.version !== target.version) return {};
  const toRemove = current.replicas - target.replicas;
  return toRemove > 0 ? { toRemove } : {};
}
