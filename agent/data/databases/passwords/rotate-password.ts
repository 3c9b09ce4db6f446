import { msg } from '../../../../protocol/messages/message.ts';
import { defineOperation, type OperationKind } from '../../../foundation/operations/operation-kind.ts';
import type { StepScope } from '../../../foundation/operations/step-scope.ts';
import { failureOf } from '../../../foundation/operations/steps.ts';
import { readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import { stewardKeyOf } from '../../../storage/volumes/records.ts';
import { fullNameOf, passwordSecretOf } from '../core/databases.ts';
import { newPassword } from '../create-database.ts';
import type { DatabasesDeps } from '../deps.ts';
import { passwordRotation } from './core/rotation.ts';
import { restartApp, restartClients } from './restart-clients.ts';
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
      const { stack } = op;
      const name = op.input.database;
      const database = fullNameOf({ stack, name });
      const what = msg('databases.waiting-for-server', { database });
      const apply = (step: StepScope) =>
        step.wait(what, () => passwords.apply(database, true), { timeoutMs: SERVER_WAIT_MS });
      // Setting the current password proves that the next one can be set.
      await op.step(`check ${name}`, apply, withRetries);
      await op.commit();
      if (readDatabase(records, stack, name)?.ha) op.note(msg('ha.key-stays', { database }));
      if (readDatabase(records, stack, name)?.isAdopted) op.note(msg('databases.update-variables', { database }));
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
          await restartApp(deps, step, { stack, name }, { minHealthyMs: 0 });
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
