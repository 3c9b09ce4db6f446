import Type from 'typebox';
import { isRestore } from '../../../../protocol/schemas/data/backups/restore-operation.ts';
import { DatabaseName, type DatabaseRecord } from '../../../../protocol/schemas/data/database.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { operationType } from '../../../foundation/operations/core/operation-type.ts';
import { runningOperationOf } from '../../../storage/volumes/core/copies.ts';
import {
  databaseOperationOf,
  fitsContents,
  HA_REPLICAS,
  haSecretOf,
} from '../../../storage/volumes/core/database-owners.ts';
import { isStackStopped } from '../../../workloads/apps/core/stopped-stacks.ts';
import { versionRecords } from '../../../workloads/apps/records.ts';
import { liveSecret } from '../../../workloads/secrets/core/usage.ts';
import { deployedVersionOf } from './databases.ts';
import { namesOtherDatabase } from './specs.ts';

export const databaseRepair = operationType('database-repair', Type.Object({ database: DatabaseName }));

/** Returns the latest version of a database's app that can run on its current data. */
export const lastFittingVersionOf = (view: CatalogView, database: DatabaseRecord): Version | undefined =>
  view
    .list(versionRecords.prefix(database.stack, database.name))
    .map(({ value }) => value)
    .filter(({ spec }) => fitsContents(spec, database.volume, database))
    .sort((a, b) => b.number - a.number)[0];

/** Checks whether the data is that of a replica whose cluster has been dissolved. It can only become a single server. */
export const hasLostCluster = (view: CatalogView, { stack, name, ha }: DatabaseRecord): boolean =>
  ha !== undefined && liveSecret(view, stack, haSecretOf(name)) === undefined;

/**
 * Checks whether the app of a database differs from what its current copy holds, although no operation is changing either. That
 * follows a switch to an old copy, or a partition in which one side changed the data and the other the app.
 */
export function hasMismatch(view: CatalogView, database: DatabaseRecord): boolean {
  const { stack, volume } = database;
  const deployed = deployedVersionOf(view, database);
  if (!deployed?.deployment.replicas || isStackStopped(view, stack)) return false;
  const operation = databaseOperationOf(view, database);
  if ((operation && !databaseRepair.is(operation)) || isRestore(runningOperationOf(view, { stack, name: volume })))
    return false;
  const { spec } = deployed.version;
  return (
    !fitsContents(spec, volume, database) ||
    namesOtherDatabase(spec, database) ||
    deployed.deployment.replicas !== (database.ha ? HA_REPLICAS : 1) ||
    hasLostCluster(view, database)
  );
}
