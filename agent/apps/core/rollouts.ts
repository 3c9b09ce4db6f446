import { newId, type OperationId } from '../../../protocol/ids.ts';
import { problemOf } from '../../../protocol/problem.ts';
import { phaseOf } from '../../../protocol/rollout-phase.ts';
import type { App, Deployment } from '../../../protocol/schemas/app.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { AppOperationRecord } from '../../../protocol/schemas/operation.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  type Verdict,
} from '../../catalog/core/verdict.ts';
import { operationRecords } from '../../catalog/records.ts';
import { appRecords } from '../records.ts';
import { deployedIn, fulfil, withDeployment } from './deployments.ts';
import { newOperation, runningOperation, supersede } from './operations.ts';
import { isRolling, pause, type Rolling, release, resume, revert } from './rollout/rollout.ts';
import { readVersion } from './versions.ts';

/**
 * Goes back to an earlier version: a rollout that pauses when it fails, for there is nothing to go back to from there. Where the app
 * goes there already, that goes on.
 */
export function rollback(command: CommandOf<'app.rollback'>, view: CatalogView, context: DecideContext): Verdict {
  const found = deployedIn(command, view);
  if (!found.ok) return found;
  const { app, deployment } = found;
  const operation = runningOperation(view, deployment);
  if (operation !== undefined && isOnItsWay(command, deployment, operation)) {
    return operation.kind === 'rollback'
      ? { ok: true, writes: [], body: operation, primaryKey: appRecords.key(app.group, app.name), operation }
      : takeOver(app, deployment, operation, context);
  }
  const to = command.to ?? earlierVersion(deployment);
  const name = `${app.group}/${app.name}`;
  if (to === undefined) {
    const detail = `"${name}" has run no other version in cluster "${command.cluster}". Name one: its versions are listed.`;
    return refuse('conflict', detail, [{ pointer: '/to', detail: 'no earlier version was reached' }]);
  }
  if (readVersion(view, app, to) === undefined) {
    return refuse('not-found', `App "${name}" has no version ${to}.`, [{ pointer: '/to', detail: 'no such version' }]);
  }
  const target = { cluster: command.cluster, version: to, replicas: deployment.replicas };
  return fulfil({ kind: 'rollback', target, app, manner: command }, view, context);
}

/** Whether it goes there already: by itself, for the new version does not work, or because somebody asked for it a moment ago. */
function isOnItsWay(
  { to }: CommandOf<'app.rollback'>,
  { version, rollout }: Deployment,
  operation: AppOperationRecord,
): boolean {
  // One that people took back goes elsewhere by now.
  const isGoingBack = operation.kind === 'rollback' ? operation.version === version : rollout?.reverting !== undefined;
  return isGoingBack && rollout?.paused === undefined && (to ?? version) === version;
}

/** The way back goes on as people's own: it succeeds when it arrives, and what failed before it is superseded. */
function takeOver(app: App, deployment: Deployment, former: AppOperationRecord, context: DecideContext): Verdict {
  const id = newId<OperationId>('operation', context.nowMs, context.rng);
  const { cluster, version, replicas } = deployment;
  const { previous } = former;
  const asked = { id, kind: 'rollback', cluster, version, replicas, ...(previous && { previous }) } as const;
  const operation = newOperation(app, asked, context);
  const writes = [
    withDeployment(app, { ...deployment, operationId: id }, context),
    { key: operationRecords.key(id), value: operation },
    supersede(former, id, context),
  ];
  return { ok: true, writes, body: operation, primaryKey: appRecords.key(app.group, app.name), operation };
}

/** Where a rollback goes unless somebody says: what a rollout under way came from, or what was reached before. */
function earlierVersion({ rollout, version, reached = [] }: Deployment): number | undefined {
  if (rollout !== undefined && rollout.reverting === undefined) return rollout.from.version;
  return reached.findLast((number) => number !== version);
}

/** Continues, pauses, resumes or aborts the rollout of an app in a cluster. Asked again, nothing changes. */
export function actOnRollout(command: CommandOf<'app.rollout'>, view: CatalogView, context: DecideContext): Verdict {
  const found = deployedIn(command, view);
  if (!found.ok) return found;
  const { app, deployment } = found;
  const operation = runningOperation(view, deployment);
  if (!isRolling(deployment) || operation === undefined) {
    const detail = `No rollout of "${app.group}/${app.name}" is under way in cluster "${command.cluster}".`;
    return refuse('conflict', detail);
  }
  if (command.operationId !== undefined && command.operationId !== operation.id) {
    const detail = `Another rollout took the place of that one: to v${deployment.version}, by operation ${operation.id}.`;
    return refuse('conflict', detail, [{ pointer: '/operationId', detail: `is ${operation.id} by now` }]);
  }
  if (command.action === 'abort' && readVersion(view, app, deployment.rollout.from.version) === undefined) {
    const detail = `Version ${deployment.rollout.from.version}, which ran before, is gone. Deploy or roll back to another one.`;
    return refuse('conflict', detail);
  }
  const changed = act(command.action, deployment, context);
  if ('ok' in changed) return changed;
  const writes = changed === deployment ? [] : [withDeployment(app, changed, context)];
  return { ok: true, writes, body: operation, primaryKey: appRecords.key(app.group, app.name), operation };
}

function act(
  action: CommandOf<'app.rollout'>['action'],
  deployment: Rolling,
  context: DecideContext,
): Rolling | Refused {
  const { rollout, operationId } = deployment;
  switch (action) {
    case 'continue':
      if (phaseOf(rollout) === 'paused') return refuse('conflict', 'The rollout is paused: resume it.');
      if (rollout.holdAt === undefined)
        return refuse('conflict', 'The rollout waits for nobody: there is nothing to continue.');
      return release(deployment);
    case 'pause':
      if (rollout.paused !== undefined) return deployment;
      return pause(deployment, 'operator', `by ${context.actorId}`, context.nowMs);
    case 'resume':
      return rollout.paused === undefined ? deployment : resume(deployment, context.nowMs);
    case 'abort':
      if (rollout.reverting !== undefined) return deployment;
      return revert(deployment, problemOf('cancelled', `Aborted by ${context.actorId}.`, operationId), context.nowMs);
  }
}
