import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { OperationKind } from '../../foundation/operations/operation-kind.ts';
import { defineOperation } from '../../foundation/operations/operation-kind.ts';
import { USUAL_TIMEOUT } from '../../foundation/operations/steps.ts';
import { haSecretOf, readDatabase } from '../../storage/volumes/core/database-owners.ts';
import { databaseRecords, stewardKeyOf } from '../../storage/volumes/records.ts';
import { readApp } from '../../workloads/apps/core/apps.ts';
import { localContext } from '../../workloads/apps/local-decisions.ts';
import { deleteSecret } from '../../workloads/secrets/core/secrets.ts';
import { databaseRemoval, passwordSecretOf, recordImage } from './core/databases.ts';
import type { DatabasesDeps } from './deps.ts';

/** Removes a database's app. The password and the record go last, and only with the data. */
export const removeDatabase = (deps: DatabasesDeps): OperationKind =>
  defineOperation(databaseRemoval, {
    stewardKey: ({ stack = '' }) => stewardKeyOf(stack),
    canRetry: ({ input }) => input.volumes === undefined,
    retry({ id, stack = '', createdAt, input: { database, volumes } }) {
      if (volumes !== undefined) throw new ShoalError('conflict', msg('operations.no-retry', { id }));
      // A database that was created again under this name must keep running.
      const parts = [readDatabase(deps.records, stack, database), readApp(deps.records, stack, database)];
      if (parts.some((part) => part !== undefined && part.createdAt > createdAt))
        throw new ShoalError('conflict', msg('operations.subject-changed', { id }));
      return { kind: 'database.delete', stack, database };
    },
    async run(op) {
      const { records } = deps;
      const { stack } = op;
      const { database: name, volumes } = op.input;
      await op.commit();
      await op.step(`delete-app ${name}`, async (step) => {
        await step.write(() => {
          // The data outlives the app, and then has to name the image that can read it.
          const database = readDatabase(records, stack, name);
          return database ? recordImage(records, database) : [];
        });
        await step.run({ kind: 'app.delete', stack, app: name });
        const what = msg('databases.waiting-for-deletion', { database: `${stack}/${name}` });
        await step.wait(what, () => readApp(records, stack, name)?.state !== 'deleting', USUAL_TIMEOUT);
      });
      if (volumes === undefined) return;
      for (const volume of volumes)
        await op.command(`delete-volume ${volume}`, { kind: 'volume.delete', stack, volume });
      op.atEnd(({ actor: id, actorRole: role }) => {
        // A change on the other side of a partition has brought the app back.
        if (readApp(records, stack, name)?.state === 'active') return [];
        // A password that another app uses stays as an ordinary secret.
        const secrets = [passwordSecretOf(name), haSecretOf(name)].flatMap((secret) => {
          const deletion = deleteSecret(
            { kind: 'secret.delete', stack, secret },
            records,
            localContext(deps, { id, role }),
          );
          return deletion.ok ? deletion.writes : [];
        });
        return [{ key: databaseRecords.key(stack, name), value: undefined }, ...secrets];
      });
    },
  });
