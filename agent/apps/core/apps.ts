import { newId, type OperationId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import type { App } from '../../../protocol/schemas/app.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { RolloutPolicy } from '../../../protocol/schemas/rollout.ts';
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
import { appRecords } from '../records.ts';
import { noSuchGroup, readGroup } from './groups.ts';
import { newOperation, readOperation, runningOperation, supersede } from './operations.ts';

export const readApp = (view: CatalogView, group: string, app: string): App | undefined =>
  view.get(appRecords.key(group, app));

const noSuchApp = (group: string, app: string): Refused =>
  refuse('not-found', `There is no app "${app}" in group "${group}". Create it, or deploy it with a spec.`, [
    { pointer: '/app', detail: `no app "${group}/${app}"` },
  ]);

const beingDeleted = (app: App): Refused =>
  refuse(
    'in-progress',
    `App "${app.group}/${app.name}" is being deleted. Wait until that is done, then create it again.`,
  );

/** The app if it can be changed, or why not. */
export function activeApp(view: CatalogView, group: string, name: string): { ok: true; app: App } | Refused {
  if (readGroup(view, group) === undefined) return noSuchGroup(group);
  const app = readApp(view, group, name);
  if (app === undefined) return noSuchApp(group, name);
  return app.state === 'deleting' ? beingDeleted(app) : { ok: true, app };
}

/** A new app without versions or deployments, if its group has room. */
export function createApp(
  view: CatalogView,
  names: { readonly group: string; readonly app: string },
  context: DecideContext,
): { ok: true; app: App } | Refused {
  if (readGroup(view, names.group) === undefined) return noSuchGroup(names.group);
  if (view.list(appRecords.prefix(names.group)).length >= limits.appsPerGroup) {
    const detail = `Group "${names.group}" has ${limits.appsPerGroup} apps, the most it may have. Use another group.`;
    return refuse('conflict', detail);
  }
  const now = timestamp(context);
  const app: App = {
    group: names.group,
    name: names.app,
    uid: newId<string>('app', context.nowMs, context.rng),
    state: 'active',
    latestVersion: 0,
    deployments: [],
    createdAt: now,
    updatedAt: now,
  };
  return { ok: true, app };
}

/** Refuses a policy by which no container could ever be exchanged. */
export function refusePolicy({ maxSurge, maxUnavailable }: RolloutPolicy): Refused | undefined {
  if (maxSurge !== 0 || maxUnavailable !== 0) return undefined;
  const detail =
    'With maxSurge 0 and maxUnavailable 0 no container can be exchanged: none may run in excess, and none may be missing. ' +
    "Set one of them to 1 or more; what a request leaves out is taken from the app's settings.";
  return refuse('invalid-request', detail, [
    { pointer: '/rollout/maxSurge', detail: '0 together with maxUnavailable 0' },
    { pointer: '/rollout/maxUnavailable', detail: '0 together with maxSurge 0' },
  ]);
}

/** Creates an app in a group or changes what the command names; what it leaves out stays as it is. */
export function putApp(command: CommandOf<'app.put'>, view: CatalogView, context: DecideContext): Verdict {
  const before = readApp(view, command.group, command.app);
  const found = before === undefined ? createApp(view, command, context) : activeApp(view, command.group, command.app);
  if (!found.ok) return found;
  const refused = refusePolicy(command.rollout ?? {});
  if (refused !== undefined) return refused;
  const app: App = {
    ...found.app,
    ...(command.description === undefined ? {} : { description: command.description }),
    ...(command.onHostLoss === undefined ? {} : { onHostLoss: command.onHostLoss }),
    ...(command.rollout === undefined ? {} : { rollout: command.rollout }),
    updatedAt: timestamp(context),
  };
  const key = appRecords.key(app.group, app.name);
  return { ok: true, writes: [{ key, value: app }], body: app, primaryKey: key };
}

/**
 * Marks an app as deleting and starts the operation that removes its containers; when they are gone the steward's
 * controller deletes the app's records. Running operations of the app are superseded. Asked again, the same
 * operation is answered.
 */
export function deleteApp(command: CommandOf<'app.delete'>, view: CatalogView, context: DecideContext): Verdict {
  const before = readApp(view, command.group, command.app);
  if (before === undefined) return noSuchApp(command.group, command.app);
  const key = appRecords.key(before.group, before.name);
  if (before.state === 'deleting' && before.deletedBy !== undefined) {
    const running = readOperation(view, before.deletedBy);
    if (running !== undefined) return { ok: true, writes: [], body: running, primaryKey: key, operation: running };
  }
  const id = newId<OperationId>('operation', context.nowMs, context.rng);
  const superseded = before.deployments.flatMap((deployment): Write[] => {
    const running = runningOperation(view, deployment);
    return running === undefined ? [] : [supersede(running, id, context)];
  });
  const toRemove = before.deployments.reduce((sum, deployment) => sum + deployment.replicas, 0);
  const operation = newOperation(before, { id, kind: 'delete-app', toRemove }, context);
  const app: App = {
    ...before,
    state: 'deleting',
    deletedBy: id,
    deployments: before.deployments.map(({ rollout: _ended, ...deployment }) => ({
      ...deployment,
      replicas: 0,
      operationId: id,
    })),
    updatedAt: timestamp(context),
  };
  const writes = [{ key, value: app }, { key: operationRecords.key(id), value: operation }, ...superseded];
  return { ok: true, writes, body: operation, primaryKey: key, operation };
}
