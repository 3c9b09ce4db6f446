import { connectionStringOf, databaseEngines, databaseHostOf } from '../../../protocol/data/database-engines.ts';
import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Database, DatabaseRecord } from '../../../protocol/schemas/data/database.ts';
import { readStacks } from '../../foundation/catalog/core/reading.ts';
import {
  databaseOperationOf,
  fitsContents,
  listDatabases,
  readDatabase,
} from '../../storage/volumes/core/database-owners.ts';
import { listOldCopies } from '../../storage/volumes/core/old-copies.ts';
import { databaseRecords } from '../../storage/volumes/records.ts';
import { readApp } from '../../workloads/apps/core/apps.ts';
import { isListed } from '../../workloads/apps/core/stopped-stacks.ts';
import { decideLocally } from '../../workloads/apps/local-decisions.ts';
import { resolveSpec } from '../../workloads/apps/routes/resolve-image.ts';
import type { DatabasesApi } from './api.ts';
import { peek } from './byte-streams.ts';
import { deployedVersionOf } from './core/databases.ts';
import { createDatabase, requestedImage } from './create-database.ts';
import type { DatabasesDeps } from './deps.ts';
import { databaseDetails } from './extension-points.ts';
import { shellCommandOf } from './scripts.ts';
import { readyContainerOf, serverOf } from './server-of.ts';
import { createStatsReader } from './stats-reader.ts';

/** More than the header, which zlib may write before the script has any output. */
const GZIP_START_BYTES = 11;

export function createDatabasesApi(deps: DatabasesDeps): DatabasesApi {
  const { records, secretValues } = deps;
  const find = (stack: string, name: string): DatabaseRecord => {
    const record = readDatabase(records, stack, name);
    if (record === undefined)
      throw new ShoalError('not-found', msg('databases.not-found', { database: `${stack}/${name}` }));
    return record;
  };
  const readStats = createStatsReader(deps);
  const databases: DatabasesApi['databases'] = {
    list: (stack) =>
      readStacks(records, databaseRecords, stack, (each) =>
        listDatabases(records, each)
          .filter((record) => isListed(records, stack, record))
          .map((record) => present(deps, record)),
      ),
    get(stack, name) {
      const record = readDatabase(records, stack, name);
      return record && present(deps, record);
    },
    stats: (stack, name, actor) => readStats(find(stack, name), actor),
    create: (...args) => createDatabase(deps, ...args),
    async connection(stack, name, signal) {
      const record = find(stack, name);
      const [version] = (await secretValues.current(stack, [record.passwordSecret], signal)).values();
      if (version === undefined) throw new Error('a secret has no current version');
      const password = secretValues.decrypt(version).toString();
      return {
        url: connectionStringOf(record, password),
        password,
        ...(record.ha && { readUrl: connectionStringOf(record, password, true) }),
      };
    },
    async upgradeCommand(stack, name, request, { actor, signal }) {
      const record = find(stack, name);
      const image = requestedImage(record.engine, request);
      if (image === undefined) throw new ShoalError('invalid-request', msg('databases.version-or-image'));
      const current = present(deps, record).image;
      const official = databaseEngines[record.engine].repository;
      // The official image lacks the extensions of a variant, and Alpine's sorts text differently.
      if (request.version !== undefined && !new RegExp(`^${official}:[0-9.]+$`).test(current))
        throw new ShoalError('invalid-request', msg('databases.variant-needs-image', { image: current }));
      const command = { kind: 'database.upgrade', stack, database: name, image } as const;
      // During an operation this may be a retry, which the steward recognizes.
      if (databaseOperationOf(records, record) === undefined) decideLocally(deps, command, actor);
      return { ...command, ...(await resolveSpec(deps.platform, command, { actor, stack, signal })) };
    },
    async dump(stack, name, { actor, signal }) {
      const server = serverOf(deps, find(stack, name), actor);
      if (server === undefined)
        throw new ShoalError('conflict', msg('databases.not-running', { database: `${stack}/${name}` }));
      // Once the response has started, it cannot carry the reason for a failure.
      const { all } = await peek(deps.tasks.dump(server, signal), GZIP_START_BYTES);
      return (async function* () {
        try {
          yield* all;
        } catch (error) {
          const message = msg('databases.event-dump-failed', {
            database: `${stack}/${name}`,
            reason: messageOfError(error),
          });
          if (!signal.aborted) deps.events.record({ kind: 'database.dump-failed', message, stack, app: name });
          throw error;
        }
      })();
    },
    async upload(stack, name, id, file, { actor, signal }) {
      const operation = databaseOperationOf(records, find(stack, name));
      if (operation?.id !== id) throw new ShoalError('conflict', msg('databases.not-waiting', { id }));
      await deps.uploads.send(stack, operation.id, file, deps.access.tenantOf(actor, stack), signal);
    },
  };
  return { databases };
}

function statusOf(hasApp: boolean, hasOperation: boolean): Database['status'] {
  if (hasOperation) return 'busy';
  return hasApp ? 'active' : 'removed';
}

function present(deps: DatabasesDeps, record: DatabaseRecord): Database {
  const { records } = deps;
  const { stack, name, engine } = record;
  const operationId = databaseOperationOf(records, record)?.id;
  const spec = deployedVersionOf(records, record)?.version.spec;
  const containerId = readyContainerOf(deps, record)?.id;
  const app = readApp(records, stack, name);
  return {
    ...record,
    image: record.ha || !spec || !fitsContents(spec, record.volume, record) ? record.image : spec.image,
    oldCopies: listOldCopies(records, stack, record.volume),
    health: app === undefined ? 'stopped' : deps.platform.appHealth(app).health,
    status: statusOf(app?.state === 'active', operationId !== undefined),
    host: databaseHostOf(record),
    ...(record.ha && { readHost: databaseHostOf(record, true) }),
    port: databaseEngines[engine].port,
    shellCommand: shellCommandOf(engine, record.databaseName),
    ...deps.extensions.one(databaseDetails)(record),
    ...(operationId && { operationId }),
    ...(containerId && { containerId }),
  };
}
