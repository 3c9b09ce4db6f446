import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import { type DatabaseOperationRecord, isDatabaseOperation } from '../../../protocol/schemas/foundation/operation.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { commandCheck } from '../../foundation/catalog/extension-points.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { endOrphanedOperations } from '../../foundation/operations/end-orphaned-operations.ts';
import { operationPresenter } from '../../foundation/operations/extension-points.ts';
import { stewardField } from '../../foundation/operations/steward-field.ts';
import { databaseOperationOf, readDatabase } from '../../storage/volumes/core/database-owners.ts';
import { stewardKeyOf } from '../../workloads/secrets/records.ts';
import { databaseCommands } from './commands.ts';
import { ContainerTasks } from './container-tasks.ts';
import { appCommands, checkApp, checkSecret, checkVersion, checkVolume } from './core/check-app.ts';
import { createDatabasesApi } from './databases-api.ts';
import type { DatabasesDeps, DatabasesModuleDeps } from './deps.ts';
import { Execution, Interrupted } from './execution.ts';
import { performPhase } from './phases.ts';
import { databaseRoutes } from './routes.ts';
import { Uploads } from './uploads.ts';

const RETRY_MS = 1_000;

export const databasesModule = {
  commands: databaseCommands,
  routes: [databaseRoutes],
  adds: {
    appNotManaged: commandCheck(...appCommands),
    volumeNotManaged: commandCheck('volume.update', 'volume.delete', 'volume.reset'),
    versionNotNeeded: commandCheck('version.delete'),
    secretNotManaged: commandCheck('secret.delete'),
    operationPresenter,
  },
};

/** Creates the services that create, dump, import and upgrade databases. */
export function createDatabasesModule(base: DatabasesModuleDeps) {
  const records = catalogViewOf(base.catalog);
  const deps: DatabasesDeps = {
    ...base,
    records,
    tasks: new ContainerTasks(base),
    ownCommands: new WeakSet<Command>(),
  };
  const { ownCommands } = deps;
  const uploads = new Uploads(deps);
  defineController(deps, uploads, 'removals');
  defineController(deps, uploads, 'replacements');
  const api = createDatabasesApi(deps, uploads);
  endOrphanedOperations<DatabaseOperationRecord>(deps, {
    name: 'orphaned-database-operations',
    isOfKind: isDatabaseOperation,
    subjectKey: ({ stack }) => stewardKeyOf(stack),
    isReferenced: (view, { id, stack, database }) => readDatabase(view, stack, database)?.operationId === id,
    reason: msg('apps.superseded-by-other-side'),
  });
  const adds: Implementations<typeof databasesModule.adds> = {
    appNotManaged: (command) => ownCommands.has(command) || checkApp(records, command),
    volumeNotManaged: (command) => ownCommands.has(command) || checkVolume(records, command),
    versionNotNeeded: (command) => checkVersion(records, command),
    secretNotManaged: (command) => checkSecret(records, command),
    operationPresenter: (record) =>
      isDatabaseOperation(record)
        ? {
            ...record,
            ...stewardField(deps.view, stewardKeyOf(record.stack)),
            done: record.state === 'succeeded' ? 1 : 0,
            total: 1,
          }
        : undefined,
  };
  return { api, services: api, adds };
}

export type DatabasesServices = ReturnType<typeof createDatabasesModule>['services'];

/** Performs operations. The key is `stack/name`. A minority must not revert to the old volume while the majority switches. */
function defineController(deps: DatabasesDeps, uploads: Uploads, work: 'removals' | 'replacements'): void {
  const { controllers, runningOperations, records } = deps;
  const isOwn = ({ kind }: DatabaseOperationRecord) => (kind === 'database-remove') === (work === 'removals');
  const keysOf = (operation: DatabaseOperationRecord) =>
    isOwn(operation) ? [`${operation.stack}/${operation.database}`] : [];
  controllers.define({
    name: `database-${work}`,
    watches: [runningOperations.watch(isDatabaseOperation, keysOf)],
    keys: () => runningOperations.list(isDatabaseOperation).flatMap(keysOf),
    stewardKey: (key) => stewardKeyOf(key.split('/')[0] ?? ''),
    requires: ['synced', work === 'removals' ? 'connected' : 'majority'],
    // A phase may take hours, which must not hold up other databases.
    concurrency: limits.stacks,
    async reconcile(key, signal) {
      const [stack = '', name = ''] = key.split('/');
      const database = readDatabase(records, stack, name);
      const operation = databaseOperationOf(records, database);
      if (database === undefined || operation === undefined || !isOwn(operation)) return;
      try {
        await performPhase(new Execution(deps, database, operation, signal), uploads);
        return { requeueAfterMs: 0 };
      } catch (error) {
        const cause = error instanceof Interrupted ? error.cause : error;
        if (cause !== undefined) throw cause;
        return { requeueAfterMs: RETRY_MS };
      }
    },
  });
}
