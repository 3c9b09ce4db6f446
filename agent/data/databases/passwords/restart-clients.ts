import { msg } from '../../../../protocol/messages/message.ts';
import { isAsleep } from '../../../../protocol/stacks/sleep.ts';
import type { StepScope } from '../../../foundation/operations/step-scope.ts';
import { USUAL_TIMEOUT } from '../../../foundation/operations/steps.ts';
import { readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { runningOperation } from '../../../workloads/apps/core/operations.ts';
import { type DatabaseId, fullNameOf } from '../core/databases.ts';
import type { DatabasesDeps } from '../deps.ts';
import { type Clients, passwordUsersOf, runningClustersOf } from './core/rotation.ts';

/** Restarts the apps that use a database whose connection string has changed. */
export function restartClients(
  deps: DatabasesDeps,
  step: StepScope,
  { stack, name }: DatabaseId,
  which: Clients = 'all',
): Promise<void> {
  const record = readDatabase(deps.records, stack, name);
  const apps = record === undefined ? [] : passwordUsersOf(deps.records, record, which);
  return step.all(
    apps.map((app) => [`restart ${fullNameOf(app)}`, (each) => restartApp(deps, each, app)]),
    { keepsGoing: true },
  );
}

/** Replaces the containers of an app, after any deploy that is under way. An app that sleeps gets the password when it wakes. */
export async function restartApp(
  { records, view }: DatabasesDeps,
  step: StepScope,
  { stack, name }: DatabaseId,
  rollout = {},
) {
  const read = () => readApp(records, stack, name);
  const busyId = () => read()?.deployments.flatMap((each) => runningOperation(records, each)?.id ?? [])[0];
  await step.wait(
    () => msg('operations.waiting-for-operation', { id: busyId() ?? '' }),
    () => busyId() === undefined,
    USUAL_TIMEOUT,
  );
  const app = read();
  if (app?.state !== 'active' || (isAsleep(app) && view.containersOf(stack, name).length === 0)) return;
  for (const cluster of runningClustersOf(app))
    await step.run({ kind: 'app.restart', stack, app: name, cluster, rollout }, { key: cluster });
}
