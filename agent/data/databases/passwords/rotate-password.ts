import { msg } from '../../../../protocol/messages/message.ts';
import { isAsleep } from '../../../../protocol/sleep.ts';
import { defineOperation, type OperationKind } from '../../../foundation/operations/operation-kind.ts';
import type { StepScope } from '../../../foundation/operations/step-scope.ts';
import { failureOf } from '../../../foundation/operations/steps.ts';
import { readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { runningOperation } from '../../../workloads/apps/core/operations.ts';
import { stewardKeyOf } from '../../../workloads/secrets/records.ts';
import { type DatabaseId, fullNameOf, passwordSecretOf } from '../core/databases.ts';
import { newPassword } from '../create-database.ts';
import type { DatabasesDeps } from '../deps.ts';
import { type Clients, passwordRotation, passwordUsersOf, runningClustersOf } from './core/rotation.ts';
import type { ServerPasswords } from './server-passwords.ts';

const SERVER_WAIT_MS = 30_000;
const ATTEMPTS = 5;
const withRetries = { retry: (_error: unknown, attempt: number) => (attempt < ATTEMPTS ? 2_000 : undefined) };

/** Gives a database a new password. The secret changes first, so whatever fails later, the server gets the password once it runs. */
export const rotatePassword = (deps: DatabasesDeps, passwords: ServerPasswords): OperationKind =>
  defineOperation(passwordRotation, {
    stewardKey: ({ stack = '' }) => stewardKeyOf(stack),
    retry: ({ stack = '', input: { database } }) => ({ kind: 'database.rotate', stack, database }),
    async run(op) {
      const { records, secretValues } = deps;
      const [{ stack }, name] = [op, op.input.database];
      const database = fullNameOf({ stack, name });
      const what = msg('databases.waiting-for-server', { database });
      const apply = (step: StepScope) =>
        step.wait(what, () => passwords.apply(database, true), { timeoutMs: SERVER_WAIT_MS });
      // Setting the current password proves that the next one can be set.
      await op.step(`check ${name}`, apply, withRetries);
      await op.commit();
      await op.step('create-password', (step) => {
        const secret = passwordSecretOf(name);
        return step.run({
          kind: 'secret.set',
          stack,
          secret,
          encrypted: secretValues.encrypt(stack, secret, newPassword()),
        });
      });
      const setPassword = async (step: StepScope) => {
        // The other engines, or their shells and dumps, read the password from the container's environment.
        if (readDatabase(records, stack, name)?.engine !== 'postgres')
          await restart(deps, step, { stack, name }, { minHealthyMs: 0 });
        await step.step(`check ${name}`, apply, withRetries);
      };
      const ofServer = await failureOf(op.step(`set-password ${name}`, setPassword));
      const failure =
        (await failureOf(op.step('restart-clients', (step) => restartClients(deps, step, { stack, name })))) ??
        ofServer;
      if (failure === undefined) return;
      op.note(msg('databases.password-changed'));
      throw failure;
    },
  });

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
    apps.map((app) => [`restart ${fullNameOf(app)}`, (each) => restart(deps, each, app)]),
    { keepsGoing: true },
  );
}

/** Replaces the containers of an app, after any deploy that is under way. An app that sleeps gets the password when it wakes. */
async function restart({ records, view }: DatabasesDeps, step: StepScope, { stack, name }: DatabaseId, rollout = {}) {
  const read = () => readApp(records, stack, name);
  const busyId = () => read()?.deployments.flatMap((each) => runningOperation(records, each)?.id ?? [])[0];
  await step.wait(
    () => msg('operations.waiting-for-operation', { id: busyId() ?? '' }),
    () => busyId() === undefined,
  );
  const app = read();
  if (app?.state !== 'active' || (isAsleep(app) && view.containersOf(stack, name).length === 0)) return;
  for (const cluster of runningClustersOf(app))
    await step.run({ kind: 'app.restart', stack, app: name, cluster, rollout }, { key: cluster });
}
