import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { isStackDataOperation, isVolumePart } from '../../../../protocol/schemas/foundation/operation.ts';
import type { RestoreTarget, StackRestoreRequest } from '../../../../protocol/schemas/stacks/stack-snapshot.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { commandCheck } from '../../../foundation/catalog/extension-points.ts';
import { counted } from '../../../foundation/lib/archive-file.ts';
import type { Implementations } from '../../../foundation/lib/extensions.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { operationKind } from '../../../foundation/operations/extension-points.ts';
import { stackSnapshotRecords } from '../../../storage/snapshots/records.ts';
import { parentIdOf, readVolume } from '../../../storage/volumes/core/copies.ts';
import { readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import { problemOfCopy } from '../../../storage/volumes/core/locations.ts';
import { stackEmptyCheck } from '../../../workloads/apps/extension-points.ts';
import { restoreSource } from '../extension-points.ts';
import type { StackSnapshotsApi } from './api.ts';
import { stackSnapshotCommands } from './commands.ts';
import { coordinateOperations, deleteUnfinished, performParts } from './controllers.ts';
import { planRestore, targetOfMember } from './core/plan-restore.ts';
import { fullNameOf, stackDataOf } from './core/stack-data.ts';
import { isSameTeam, listStackSnapshots, stackSnapshotsOf } from './core/stack-snapshots.ts';
import { toNotices } from './core/start-operations.ts';
import type { StackSnapshotsDeps, StackSnapshotsModuleDeps } from './deps.ts';
import { placeTargets } from './place-targets.ts';
import { stackSnapshotRoutes } from './routes.ts';
import { partOperationKind, stackDataOperationKind } from './stack-data-operation-kind.ts';

export const stackSnapshotsModule = {
  commands: stackSnapshotCommands,
  routes: [stackSnapshotRoutes],
  adds: {
    teamHasRoom: commandCheck('stack-snapshot.create', 'stack-snapshot.restore'),
    volumesAvailable: commandCheck('stack-snapshot.create'),
    stackHasNoSnapshots: stackEmptyCheck,
    databaseNotBusy: commandCheck('database.import', 'database.upgrade'),
    operations: operationKind('snapshot-stack', 'restore-stack'),
    parts: operationKind('snapshot-part', 'restore-part'),
    partIsNotCancelled: commandCheck('operation.cancel'),
    fillFromSnapshot: restoreSource('snapshot'),
  },
};

/** What later modules use to restore volumes as one, in any stack. They then send `stack-snapshot.restore` with the targets. */
export interface StackRestores {
  /** Replaces the `hostId` of each target, which is only a preference. The apps need not exist yet. @throws ShoalError unplaceable */
  place(targets: readonly RestoreTarget[], signal: AbortSignal): Promise<RestoreTarget[]>;
}

/** Creates the services that take and restore snapshots of whole stacks. */
export function createStackSnapshotsModule(base: StackSnapshotsModuleDeps) {
  const deps = { ...base, records: catalogViewOf(base.catalog) };
  const { records, runningOperations, volumeHost } = deps;
  const stackRestores: StackRestores = {
    place: (targets, signal) => placeTargets(deps, targets, signal),
  };
  coordinateOperations(deps);
  deleteUnfinished(deps);
  performParts(deps, (source, ...rest) => deps.extensions.one(restoreSource(source.type))(source, ...rest));
  const adds: Implementations<typeof stackSnapshotsModule.adds> = {
    // Parts wait for each other outside the hosts' shared limits, so they are limited here. A second one for a stack finds its volumes busy.
    teamHasRoom: ({ stack }) => {
      const others = runningOperations
        .list(isStackDataOperation)
        .filter((each) => each.stack !== stack && isSameTeam(records, stack, each.stack));
      if (others.length >= limits.stackDataOperationsPerTeam)
        throw new ShoalError(
          'in-progress',
          msg('stack-snapshots.too-many-running', { ids: others.map(({ id }) => id) }),
        );
    },
    volumesAvailable: ({ stack }) => {
      for (const { copy } of stackDataOf(records, stack).volumes) {
        const problem = problemOfCopy(copy, volumeHost.stateOf);
        if (problem?.status === 'missing') throw new ShoalError('conflict', problem.reason);
        if (problem !== undefined)
          throw new ShoalError(
            'conflict',
            msg('stack-snapshots.host-down', { volume: fullNameOf(copy), host: copy.hostName }),
          );
      }
    },
    stackHasNoSnapshots: (stack) => {
      const count = stackSnapshotsOf(records, stack).length;
      if (count > 0) throw new ShoalError('conflict', msg('stack-snapshots.stack-not-empty', { stack, count }));
    },
    databaseNotBusy: ({ stack, database }) => {
      const record = readDatabase(records, stack, database);
      const id = record && parentIdOf(records, readVolume(records, stack, record.volume));
      if (id) throw new ShoalError('in-progress', msg('databases.busy', { database: `${stack}/${database}`, id }));
    },
    operations: stackDataOperationKind(deps),
    parts: partOperationKind(deps),
    partIsNotCancelled: ({ operationId: id, stack }) => {
      const part = readOperation(records, id);
      if (part !== undefined && isVolumePart(part) && part.stack === stack)
        throw new ShoalError('conflict', msg('stack-snapshots.is-part', { id, parent: part.parentId }));
    },
    fillFromSnapshot: async ({ stack, id }, host, dockerName, onProgress, signal) => {
      const { archive } = await deps.snapshotStore.open(stack, id, signal);
      await host.volumeFiles.extract(dockerName, counted(archive, onProgress), signal);
    },
  };
  return { services: { stackRestores }, api: createApi(deps), adds };
}

function createApi(deps: StackSnapshotsDeps): StackSnapshotsApi {
  const { records } = deps;
  const plan = (stack: string, id: string, request: StackRestoreRequest) => {
    const set = records.get(stackSnapshotRecords.key(stack, id));
    if (set === undefined) throw new ShoalError('not-found', msg('stack-snapshots.not-found', { stack, id }));
    return planRestore(records, set, request, (member) => targetOfMember(records, set, member));
  };
  return {
    stackSnapshots: {
      list: (stack) => listStackSnapshots(records, stack),
      planRestore(...args) {
        const { targets, errors, notices } = plan(...args);
        const volumes = targets.map(({ stack, volume }) => ({ stack, volume }));
        return { volumes, errors: toNotices(errors), notices: toNotices(notices) };
      },
      async restoreCommand(stack, snapshot, request, signal) {
        const { targets, errors, notices } = plan(stack, snapshot, request);
        if (errors.length > 0) throw new ShoalError('conflict', msg('common.lines', { lines: errors }));
        const placed = await placeTargets(deps, targets, signal);
        return { kind: 'stack-snapshot.restore', stack, snapshot, targets: placed, notices: toNotices(notices) };
      },
    },
  };
}
