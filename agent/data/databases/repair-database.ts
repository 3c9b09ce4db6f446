import { withoutUndefined } from '../../../protocol/foundation/setting-reader.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { DatabaseRecord } from '../../../protocol/schemas/data/database.ts';
import { isSequential } from '../../../protocol/schemas/foundation/operation.ts';
import type { Version } from '../../../protocol/schemas/workloads/version.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import type { Write } from '../../foundation/catalog/core/verdict.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { CheckedState, Finding } from '../../foundation/hosts/extension-points.ts';
import { defineOperation, type OperationKind } from '../../foundation/operations/operation-kind.ts';
import type { StepScope } from '../../foundation/operations/step-scope.ts';
import { STOPS_APPS } from '../../foundation/operations/steps.ts';
import { currentCopy } from '../../storage/volumes/core/copies.ts';
import { haVolumesOf, listDatabases, readDatabase } from '../../storage/volumes/core/database-owners.ts';
import { problemOfCopy } from '../../storage/volumes/core/locations.ts';
import { stewardKeyOf } from '../../storage/volumes/records.ts';
import { localContext } from '../../workloads/apps/local-decisions.ts';
import { appRecords, stackRecords } from '../../workloads/apps/records.ts';
import { resolveSpec } from '../../workloads/apps/routes/resolve-image.ts';
import { type DatabaseId, deployedVersionOf, fullNameOf, onDatabase } from './core/databases.ts';
import { databaseRepair, hasLostCluster, hasMismatch, lastFittingVersionOf } from './core/mismatches.ts';
import { namesOtherDatabase, withData } from './core/specs.ts';
import type { DatabasesDeps } from './deps.ts';
import { currentOf, deleteVolumes, leaveCluster, persistent, replicatedDeployOf } from './ha/conversion.ts';
import { takeData } from './ha/core/replicas.ts';
import { asSingleServer } from './ha/core/specs.ts';
import { restartClients } from './passwords/restart-clients.ts';
import { watchDatabases } from './watch-databases.ts';

const SHOAL = { id: 'shoal', role: 'admin' } as const;
/** The records of one change arrive within this time. */
const SETTLE_MS = 3_000;
/** How often a database that cannot be repaired yet is checked again, as while the host of its data is down. */
const CHECK_MS = 10_000;
/** A repair that has not helped is repeated after this time. */
const RETRY_MS = 300_000;

/** Finds the databases whose app does not fit their data. */
export function findMismatches({ records }: CheckedState): Finding[] {
  return listDatabases(records)
    .filter((database) => hasMismatch(records, database))
    .map((database) => {
      const { stack, name: app, image } = database;
      const needed = msg(database.ha ? 'databases.needs-replicas' : 'databases.needs-single-server', { image });
      return {
        kind: 'database.mismatch',
        stack,
        app,
        message: msg('databases.mismatch', { database: fullNameOf(database), needed }),
      };
    });
}

/** Starts a repair for each database whose app does not fit its data. Until then, hosts refuse to start its server. */
export function repairDatabases(deps: DatabasesDeps): void {
  const { controllers, catalog, records, steward, clock, volumeHost } = deps;
  /** When each database was last repaired, on the monotonic clock, and for which copy. */
  const attempts = new Map<string, { readonly atMs: number; readonly copyId: string }>();
  const read = (key: string) => {
    const [stack = '', name = ''] = key.split('/');
    return readDatabase(records, stack, name);
  };
  const keysOf = (stack?: string) => listDatabases(records, stack).map(fullNameOf);

  function startRepair(key: string): readonly Write[] {
    const database = read(key);
    const copy = database && currentCopy(records, database.stack, database.volume);
    if (!database || !copy || !hasMismatch(records, database) || problemOfCopy(copy, volumeHost.stateOf)) return [];
    const last = attempts.get(key);
    if (last?.copyId === copy.id && clock.monotonicMs() - last.atMs < RETRY_MS) return [];
    const title = msg('operation-kinds.database-repair', { database: key });
    const fields = { ...onDatabase(records, database), title, input: { database: database.name } };
    const started = databaseRepair.start(fields, records, localContext(deps, SHOAL));
    if (started.ok) attempts.set(key, { atMs: clock.monotonicMs(), copyId: copy.id });
    return started.ok ? started.writes : [];
  }

  controllers.define({
    name: 'database-servers',
    watches: [
      watchDatabases(catalog),
      watchRecords(catalog, [appRecords, stackRecords], (key) => keysOf(key.split('/')[1])),
      deps.runningOperations.watch(isSequential, ({ stack }) => (stack === undefined ? [] : keysOf(stack))),
    ],
    keys: () => keysOf(),
    stewardKey: (key) => stewardKeyOf(key.split('/')[0] ?? ''),
    requires: ['synced', 'host-records'],
    debounceMs: SETTLE_MS,
    async reconcile(key) {
      const database = read(key);
      if (database === undefined || !hasMismatch(records, database)) return;
      await steward.change(stewardKeyOf(database.stack), () => startRepair(key));
      return { requeueAfterMs: CHECK_MS };
    },
    forget: (key) => void attempts.delete(key),
  });
}

/** Deploys the server that the current copy of a database needs. It keeps the app's other settings, and changes no data. */
export const repairOperation = (deps: DatabasesDeps): OperationKind =>
  defineOperation(databaseRepair, {
    stewardKey: ({ stack = '' }) => stewardKeyOf(stack),
    actor: () => SHOAL,
    async run(op) {
      const id = { stack: op.stack, name: op.input.database };
      const repair = await op.step(`check ${id.name}`, (step) => planRepair(deps, step, id));
      if (repair === undefined) return;
      await op.commit();
      if (repair.unmounted.length > 0) op.note(msg('databases.other-app-replaced', { volumes: repair.unmounted }));
      // A rollout could return to the version that does not fit.
      await op.command(
        `stop ${id.name}`,
        {
          kind: 'app.undeploy',
          stack: id.stack,
          app: id.name,
          cluster: repair.cluster,
        },
        STOPS_APPS,
      );
      if (repair.leavesCluster) await op.step('delete-replicas', (step) => dissolveCluster(deps, step, id));
      await op.step(
        `start ${id.name}`,
        async (step) => {
          await step.run(fittingDeployOf(deps, id, repair));
          if (repair.leavesCluster) await leaveCluster(deps, step, id);
        },
        persistent,
      );
      if (repair.isRenamed) await op.step('restart-clients', (step) => restartClients(deps, step, id));
    },
  });

interface Repair extends Pick<Version, 'resolvedImage' | 'platforms'> {
  readonly cluster: string;
  /** The version of the app whose settings stay. */
  readonly number: number;
  /** The image of a single server. */
  readonly image: string;
  /** True if a single server takes the place of replicas. */
  readonly leavesCluster: boolean;
  /** The volumes of an ordinary app that took the database's name on the other side of a partition. */
  readonly unmounted: readonly string[];
  /** True if links get another connection string. */
  readonly isRenamed: boolean;
}

/** Returns undefined if the app fits by now. @throws ShoalError if the image that the data needs cannot be found */
async function planRepair(deps: DatabasesDeps, step: StepScope, id: DatabaseId): Promise<Repair | undefined> {
  const { records } = deps;
  const { record, version } = currentOf(deps, id);
  const cluster = deployedVersionOf(records, id)?.deployment.cluster;
  if (cluster === undefined || !hasMismatch(records, record)) return undefined;
  const wasReplicated = asSingleServer(version.spec, record) !== version.spec;
  const mounted = (version.spec.volumes ?? []).map(({ name }) => name);
  const isOtherApp = !mounted.includes(record.volume);
  return {
    cluster,
    number: (isOtherApp && lastFittingVersionOf(records, record)?.number) || version.number,
    unmounted: isOtherApp ? mounted : [],
    ...(await imageFor(deps, step, record)),
    leavesCluster: record.ha ? hasLostCluster(records, record) : wasReplicated,
    isRenamed: namesOtherDatabase(version.spec, record),
  };
}

/** Returns the image that a single server has last run on such data, with its digest. */
async function imageFor({ records, platform }: DatabasesDeps, { actor, signal }: StepScope, database: DatabaseRecord) {
  const { stack, image, ha } = database;
  if (ha) return { image, ...ha.base };
  const last = lastFittingVersionOf(records, database);
  if (last)
    return {
      image: last.spec.image,
      ...withoutUndefined({ resolvedImage: last.resolvedImage, platforms: last.platforms }),
    };
  // An uploaded backup can name any image, so a team's stack gets only what that team may pull.
  const user = ownerOf(records, 'stack', stack) === undefined ? actor : { ...actor, role: 'member' as const };
  return { image, ...(await resolveSpec(platform, { image }, { actor: user, stack, signal })) };
}

/** Nothing says which replica had the newest data, so all of it is kept. */
async function dissolveCluster(deps: DatabasesDeps, step: StepScope, id: DatabaseId): Promise<void> {
  const { records } = deps;
  const { record } = currentOf(deps, id);
  await step.write(() => takeData(records, record, { replica: 0, isComplete: false }, localContext(deps, step.actor)));
  await deleteVolumes(step, id.stack, haVolumesOf(records, record));
}

function fittingDeployOf(deps: DatabasesDeps, id: DatabaseId, repair: Repair): CommandOf<'app.deploy'> {
  const { record, version, extras } = currentOf(deps, id, repair.number);
  const { cluster, image, resolvedImage, platforms } = repair;
  const single = asSingleServer(version.spec, record);
  const volumes = (single.volumes ?? []).filter(({ name }) => !repair.unmounted.includes(name));
  const spec = withData({ ...single, volumes }, record, { ...record, image });
  if (record.ha) return { ...replicatedDeployOf(spec, record, record.ha), ...extras };
  const pin = withoutUndefined({ resolvedImage, platforms });
  return { kind: 'app.deploy', stack: id.stack, app: id.name, cluster, replicas: 1, spec, ...pin, ...extras };
}
