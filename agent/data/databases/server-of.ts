import type { DatabaseRecord } from '../../../protocol/schemas/data/database.ts';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import { staleReason } from '../../../protocol/workloads/container-status.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import { readDatabase } from '../../storage/volumes/core/database-owners.ts';
import type { Server } from './container-tasks.ts';
import type { DatabaseId } from './core/databases.ts';
import type { DatabasesDeps } from './deps.ts';
import { holderOf } from './ha/core/replicas.ts';

type Deps = Pick<DatabasesDeps, 'hostsApi' | 'access' | 'records'>;

/** Returns the container of an app that accepts queries. With high availability, this is the primary. */
export function readyContainerOf({ hostsApi, records }: Deps, { stack, name }: DatabaseId): Container | undefined {
  const ready = hostsApi
    .containers({ stack, app: name })
    .filter((container) => container.ready && staleReason(container) === undefined);
  return readDatabase(records, stack, name)?.ha ? holderOf(ready, 'primary') : ready[0];
}

/** Returns the server of a database or of a temporary app, if it is ready. */
export function serverOf(
  deps: Deps,
  database: Pick<DatabaseRecord, 'stack' | 'name' | 'engine'>,
  actor: Actor,
): Server | undefined {
  const container = readyContainerOf(deps, database);
  const tenant = deps.access.tenantOf(actor, database.stack);
  return container && { hostId: container.hostId, containerId: container.id, engine: database.engine, tenant };
}
