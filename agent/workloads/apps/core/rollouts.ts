import { problemOf } from '../../../../protocol/foundation/problem.ts';
import { newId, type OperationId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { AppOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import { phaseOf } from '../../../../protocol/workloads/rollout-phase.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { operationWrite } from '../../../foundation/operations/core/lifecycle.ts';
import { appRecords } from '../records.ts';
import { applyChange } from './apply-change.ts';
import { deployedIn, withDeployment } from './deployments.ts';
import { refuseJobSettings } from './job-deployments.ts';
import { newOperation, runningOperation, supersede } from './operations.ts';
import { continueRollout, isRolling, pause, type Rolling, resume, revert } from './rollout/rollout.ts';
import { nameVersion } from './version-names.ts';
import { readVersion } from './versions.ts';

/**
 * Rolls back to an earlier version. The rollback pauses if it fails, because it has no further fallback. If the app is already
 * returning to that version, that rollout continues.
 */
export function rollback(command: CommandOf<'app.rollback'>, view: CatalogView, context: DecideContext): Verdict {
  const found = deployedIn(command, view);
  if (!found.ok) return found;
  const { app, deployment } = found;
  const operation = runningOperation(view, deployment);
  if (operation !== undefined && isAlreadyRollingBack(command, deployment, operation)) {
    return operation.kind === 'rollback'
      ? { ok: true, writes: [], body: operation, primaryKey: appRecords.key(app.stack, app.name), operation }
      : takeOver(app, deployment, operation, context);
  }
  const to = command.to ?? earlierVersion(deployment);
  const names = { stack: app.stack, app: app.name };
  if (to === undefined) {
    return refuse('conflict', msg('apps.no-earlier-version', { ...names, cluster: command.cluster }), [
      { pointer: '/to', detail: msg('apps.field-no-earlier-version') },
    ]);
  }
  const version = readVersion(view, app, to);
  if (version === undefined) {
    return refuse('not-found', msg('apps.version-not-found', { ...names, version: to }), [
      { pointer: '/to', detail: msg('apps.field-no-version') },
    ]);
  }
  const refused = refuseJobSettings(app, version);
  if (refused !== undefined) return refused;
  const target = { cluster: command.cluster, version: to, replicas: deployment.replicas };
  return applyChange({ kind: 'rollback', target, app, options: command }, view, context);
}

/** Checks whether the app is already returning to the requested version, by an automatic revert or by an earlier rollback. */
function isAlreadyRollingBack(
  { to }: CommandOf<'app.rollback'>,
  { version, rollout }: Deployment,
  operation: AppOperationRecord,
): boolean {
  // An aborted rollback no longer targets its own version.
  const isRollingBack =
    operation.kind === 'rollback' ? operation.version === version : rollout?.reverting !== undefined;
  return isRollingBack && rollout?.paused === undefined && (to ?? version) === version;
}

/**
 * Turns an automatic revert into a rollback operation, which succeeds when the revert completes. The failed operation is
 * superseded.
 */
function takeOver(app: App, deployment: Deployment, former: AppOperationRecord, context: DecideContext): Verdict {
  const id = newId<OperationId>('operation', context.nowMs, context.rng);
  const { cluster, version, replicas } = deployment;
  const { previous } = former;
  const requested = { id, kind: 'rollback', cluster, version, replicas, ...(previous && { previous }) } as const;
  const operation = newOperation(app, requested, context);
  const writes = [
    withDeployment(app, { ...deployment, operationId: id }, context),
    operationWrite(operation),
    supersede(former, id, context),
  ];
  return { ok: true, writes, body: operation, primaryKey: appRecords.key(app.stack, app.name), operation };
}

/**
 * Returns the default target of a rollback: the origin of the rollout in progress, or else the last other version that was
 * reached.
 */
export function earlierVersion({ rollout, version, reached = [] }: Deployment): number | undefined {
  if (rollout !== undefined && rollout.reverting === undefined) return rollout.from.version;
  return reached.findLast((number) => number !== version);
}

/** Continues, pauses, resumes or aborts the rollout of an app in a cluster. Repeating `pause`, `resume` or `abort` has no effect. */
export const actOnRollout = (command: CommandOf<'app.rollout'>, view: CatalogView, context: DecideContext): Verdict =>
  changeRollout(command, view, context, (deployment, app) => {
    const { version } = deployment.rollout.from;
    return command.action === 'abort' && readVersion(view, app, version) === undefined
      ? refuse('conflict', msg('apps.previous-version-missing', { version: nameVersion(view, app, version) }))
      : act(command.action, deployment, context);
  });

/** Sets the traffic that the new version gets until the rollout is continued. */
export const setTraffic = (command: CommandOf<'app.traffic'>, view: CatalogView, context: DecideContext): Verdict =>
  changeRollout(command, view, context, (deployment) =>
    deployment.rollout.holdAt === undefined
      ? refuse('conflict', msg('apps.traffic-needs-hold'))
      : { ...deployment, rollout: { ...deployment.rollout, traffic: command.traffic } },
  );

function changeRollout(
  command: CommandOf<'app.rollout' | 'app.traffic'>,
  view: CatalogView,
  context: DecideContext,
  change: (deployment: Rolling, app: App) => Rolling | Refused,
): Verdict {
  const found = deployedIn(command, view);
  if (!found.ok) return found;
  const { app, deployment } = found;
  const operation = runningOperation(view, deployment);
  if (!isRolling(deployment) || operation === undefined) {
    return refuse('conflict', msg('apps.no-rollout', { stack: app.stack, app: app.name, cluster: command.cluster }));
  }
  if (command.operationId !== undefined && command.operationId !== operation.id) {
    return refuse(
      'conflict',
      msg('apps.rollout-superseded', { version: nameVersion(view, app, deployment.version), id: operation.id }),
      [{ pointer: '/operationId', detail: msg('apps.field-current-operation', { id: operation.id }) }],
    );
  }
  const changed = change(deployment, app);
  if ('ok' in changed) return changed;
  const writes = changed === deployment ? [] : [withDeployment(app, changed, context)];
  return { ok: true, writes, body: operation, primaryKey: appRecords.key(app.stack, app.name), operation };
}

function act(
  action: CommandOf<'app.rollout'>['action'],
  deployment: Rolling,
  context: DecideContext,
): Rolling | Refused {
  const { rollout, operationId } = deployment;
  switch (action) {
    case 'continue':
      if (phaseOf(rollout) === 'paused') return refuse('conflict', msg('apps.continue-paused'));
      if (rollout.holdAt === undefined) return refuse('conflict', msg('apps.continue-not-holding'));
      return continueRollout(deployment);
    case 'pause':
      if (rollout.paused !== undefined) return deployment;
      return pause(deployment, 'operator', msg('apps.paused-by', { actor: context.actor.id }), context.nowMs);
    case 'resume':
      return rollout.paused === undefined ? deployment : resume(deployment, context.nowMs);
    case 'abort':
      if (rollout.reverting !== undefined) return act('resume', deployment, context);
      return revert(
        deployment,
        problemOf('cancelled', msg('apps.aborted-by', { actor: context.actor.id }), operationId),
        context.nowMs,
      );
  }
}
