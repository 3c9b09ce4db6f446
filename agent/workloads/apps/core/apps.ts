import { newId, type OperationId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { RolloutPolicy } from '../../../../protocol/schemas/workloads/rollout.ts';
import { appNamesOf } from '../../../../protocol/workloads/app-names.ts';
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
import { operationWrite, readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { appRecords } from '../records.ts';
import { withAlerts } from './alert-thresholds.ts';
import { withCronChange } from './cron/policy.ts';
import { newOperation, runningOperation, supersede } from './operations.ts';
import { withoutHealthyDeadlines } from './rollout/healthy-deadlines.ts';
import { runsOf } from './runs.ts';
import { refuseSleep, withSleepAfter } from './sleep-setting.ts';
import { noSuchStack, readStack } from './stacks.ts';

export const readApp = (view: CatalogView, stack: string, app: string): App | undefined =>
  view.get(appRecords.key(stack, app));

const noSuchApp = (stack: string, app: string): Refused =>
  refuse('not-found', msg('apps.app-not-found-create', { stack, app }), [
    { pointer: '/app', detail: msg('apps.field-no-app', { stack, app }) },
  ]);

const beingDeleted = (app: App): Refused =>
  refuse('in-progress', msg('apps.app-being-deleted', { stack: app.stack, app: app.name }));

/** Returns the app if it exists and is not being deleted. Otherwise returns a refusal. */
export function activeApp(view: CatalogView, stack: string, name: string): { ok: true; app: App } | Refused {
  if (readStack(view, stack) === undefined) return noSuchStack(stack);
  const app = readApp(view, stack, name);
  if (app === undefined) return noSuchApp(stack, name);
  return app.state === 'deleting' ? beingDeleted(app) : { ok: true, app };
}

/** Creates an app without versions or deployments. Refuses if the stack is full, or has an app with the same DNS name. */
export function createApp(
  view: CatalogView,
  names: { readonly stack: string; readonly app: string },
  context: DecideContext,
): { ok: true; app: App } | Refused {
  if (readStack(view, names.stack) === undefined) return noSuchStack(names.stack);
  const siblings = view.list(appRecords.prefix(names.stack));
  const dnsNamesOf = (app: string) => Object.values(appNamesOf({ stack: names.stack, app: app.toLowerCase() }));
  const wanted = dnsNamesOf(names.app);
  for (const { value: other } of siblings) {
    const dnsName = dnsNamesOf(other.name).find((name) => wanted.includes(name));
    if (dnsName === undefined) continue;
    const detail = msg('apps.dns-name-taken', { stack: names.stack, app: names.app, existing: other.name, dnsName });
    return refuse('conflict', detail, [{ pointer: '/app', detail }]);
  }
  if (siblings.length >= limits.appsPerStack) {
    return refuse('conflict', msg('apps.too-many-apps', { stack: names.stack, max: limits.appsPerStack }));
  }
  const now = timestamp(context);
  const app: App = {
    stack: names.stack,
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

/** Refuses a policy that allows neither surge nor unavailable replicas, because it could never replace a container. */
export function refusePolicy({ maxSurge, maxUnavailable }: RolloutPolicy): Refused | undefined {
  if (maxSurge !== 0 || maxUnavailable !== 0) return undefined;
  const detail = msg('apps.field-surge-and-unavailable-zero');
  return refuse('invalid-request', msg('apps.surge-and-unavailable-zero'), [
    { pointer: '/rollout/maxSurge', detail },
    { pointer: '/rollout/maxUnavailable', detail },
  ]);
}

/** Returns the app with its metrics endpoint replaced, removed by null, or kept. */
export function withMetrics(app: App, change: App['metrics'] | null): App {
  const { metrics: _old, ...rest } = app;
  return change === undefined ? app : { ...rest, ...(change && { metrics: change }) };
}

/** Creates or updates an app. Settings that the command omits keep their values. */
export function putApp(command: CommandOf<'app.put'>, view: CatalogView, context: DecideContext): Verdict {
  const before = readApp(view, command.stack, command.app);
  const found = before === undefined ? createApp(view, command, context) : activeApp(view, command.stack, command.app);
  if (!found.ok) return found;
  const refused = refusePolicy(command.rollout ?? {}) ?? refuseSleep(found.app, command.sleepAfterMs);
  if (refused !== undefined) return refused;
  const isNewDeadline =
    command.rollout !== undefined && command.rollout.healthyDeadlineMs !== found.app.rollout?.healthyDeadlineMs;
  const scheduled = withCronChange(found.app, command, context);
  if (!scheduled.ok) return scheduled;
  const app: App = {
    ...withSleepAfter(withMetrics(withAlerts(scheduled.app, command.alerts), command.metrics), command.sleepAfterMs),
    ...(command.description === undefined ? {} : { description: command.description }),
    ...(command.keepVersions === undefined ? {} : { keepVersions: command.keepVersions }),
    ...(command.onHostLoss === undefined ? {} : { onHostLoss: command.onHostLoss }),
    ...(command.rollout === undefined ? {} : { rollout: command.rollout }),
    ...(isNewDeadline ? { deployments: found.app.deployments.map(withoutHealthyDeadlines) } : {}),
    updatedAt: timestamp(context),
  };
  const key = appRecords.key(app.stack, app.name);
  return { ok: true, writes: [{ key, value: app }], body: app, primaryKey: key };
}

/**
 * Marks an app as deleting, supersedes its running operations, and starts the operation that removes its containers. The
 * controller deletes the app's records once the containers are gone. A repeated request returns the same operation.
 */
export function deleteApp(command: CommandOf<'app.delete'>, view: CatalogView, context: DecideContext): Verdict {
  const before = readApp(view, command.stack, command.app);
  if (before === undefined) return noSuchApp(command.stack, command.app);
  const key = appRecords.key(before.stack, before.name);
  if (before.state === 'deleting' && before.deletedBy !== undefined) {
    const running = readOperation(view, before.deletedBy);
    if (running !== undefined) return { ok: true, writes: [], body: running, primaryKey: key, operation: running };
  }
  const id = newId<OperationId>('operation', context.nowMs, context.rng);
  const superseded = (isJob(before) ? runsOf(view, before) : before.deployments).flatMap((started): Write[] => {
    const running = runningOperation(view, started);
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
  const writes = [{ key, value: app }, operationWrite(operation), ...superseded];
  return { ok: true, writes, body: operation, primaryKey: key, operation };
}
