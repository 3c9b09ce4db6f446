import { staleReason } from '../../../protocol/container-status.ts';
import type { DatabaseRecord } from '../../../protocol/schemas/data/database.ts';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { Server } from './container-tasks.ts';
import type { DatabaseId } from './core/databases.ts';
import type { DatabasesDeps } from './deps.ts';

type Deps = Pick<DatabasesDeps, 'hostsApi' | 'access' | 'records'>;

/** Returns the container of an app that accepts queries. */
export const readyContainerOf = ({ hostsApi }: Deps, { stack, name }: DatabaseId): Container | undefined =>
  hostsApi
    .containers({ stack, app: name })
    .find((container) => container.ready && staleReason(container) === undefined);

/** Returns the server of a database or of a temporary app, if it is ready. */
export function serverOf(deps: Deps, database: DatabaseRecord, actor: Actor): Server | undefined {
  const container = readyContainerOf(deps, database);
  const tenant = deps.access.tenantOf(actor, database.stack);
  return container && { hostId: container.hostId, containerId: container.id, engine: database.engine, tenant };
}
