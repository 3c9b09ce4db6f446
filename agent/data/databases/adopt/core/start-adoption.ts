import Type from 'typebox';
import { engineOfImage, shortNameOf } from '../../../../../protocol/data/database-engines.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../../protocol/schemas/commands.ts';
import { DatabaseEngine, DatabaseName, LinkedName } from '../../../../../protocol/schemas/data/database.ts';
import { Name } from '../../../../../protocol/schemas/foundation/common.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  type Verdict,
} from '../../../../foundation/catalog/core/verdict.ts';
import { operationType } from '../../../../foundation/operations/core/operation-type.ts';
import { databaseLock, readDatabase } from '../../../../storage/volumes/core/database-owners.ts';
import { readApp } from '../../../../workloads/apps/core/apps.ts';
import { modeOf } from '../../../../workloads/apps/core/modes.ts';
import { runningOperation } from '../../../../workloads/apps/core/operations.ts';
import { deployedVersionOf, fullNameOf, onDatabase } from '../../core/databases.ts';

export const databaseAdoption = operationType(
  'database-adopt',
  Type.Object({
    database: DatabaseName,
    engine: DatabaseEngine,
    databaseName: Type.Optional(LinkedName),
    /** The deployment that a failure returns to. */
    from: Type.Object({ cluster: Name, appVersion: Type.Integer({ minimum: 1 }) }),
  }),
);

/** Starts turning an app into a database. The operation checks what only the running server can tell. */
export function startAdoption(
  { stack, database: name, databaseName }: CommandOf<'database.adopt'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const id = { stack, name };
  const database = fullNameOf(id);
  if (readDatabase(view, stack, name)) return refuse('already-exists', msg('databases.exists', { database }));
  const app = readApp(view, stack, name);
  const deployed = deployedVersionOf(view, id);
  if (app === undefined) return refuse('not-found', msg('apps.app-not-found', { stack, app: name }));
  if (!deployed?.deployment.replicas) return refuse('conflict', msg('databases.not-running', { database }));
  const { deployment, version } = deployed;
  const { image } = version.spec;
  const engine = engineOfImage(image);
  if (shortNameOf(image) === 'mysql') return refuse('conflict', msg('databases.adopt-mysql', { database }));
  if (engine === undefined) return refuse('conflict', msg('databases.adopt-other-image', { database, image }));
  if (modeOf(app) !== 'replicated' || app.deployments.length > 1 || deployment.replicas > 1 || deployment.autoscale)
    return refuse('conflict', msg('databases.adopt-replicas', { database }));
  const busyId = runningOperation(view, deployment)?.id;
  if (busyId !== undefined) return refuse('in-progress', msg('databases.busy', { database, id: busyId }));
  const from = { cluster: deployment.cluster, appVersion: version.number };
  const input = { database: name, engine, from, ...(databaseName && { databaseName }) };
  const title = msg('operation-kinds.database-adopt', { database });
  // Until the record exists, a deploy of the stack would take the app for its own.
  const locks = [databaseLock(name), 'stack'];
  return databaseAdoption.start({ ...onDatabase(view, id), locks, title, input }, view, context);
}
