import { ShoalError } from '../../../protocol/errors.ts';
import { newId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { AccessServices } from '../../foundation/access/index.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { commandCheck, commandHandler } from '../../foundation/catalog/extension-points.ts';
import type { EventsServices } from '../../foundation/events/index.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { SharedLimit } from '../../foundation/lib/shared-limit.ts';
import { operationKind } from '../../foundation/operations/extension-points.ts';
import { keptBlobs } from '../../images/blobs/extension-points.ts';
import { stackEmptyCheck } from '../../workloads/apps/extension-points.ts';
import { currentCopy } from '../volumes/core/copies.ts';
import { volumeDetails } from '../volumes/extension-points.ts';
import type { VolumesServices } from '../volumes/index.ts';
import type { SnapshotsApi } from './api.ts';
import { snapshotCommands } from './commands.ts';
import { scheduleOf } from './core/schedules.ts';
import { listSnapshots, snapshotsOf } from './core/snapshots.ts';
import { scheduleRecords, snapshotRecords, stackSnapshotRecords, tickRecords } from './records.ts';
import { archiveRoutes } from './routes/archives.ts';
import { snapshotRoutes } from './routes/snapshots.ts';
import { runSchedules, type SchedulerDeps } from './run-schedules.ts';
import { Seeds, type SeedsDeps } from './seeds.ts';
import { SnapshotStore, type SnapshotStoreDeps } from './snapshot-store.ts';
import { restoreVolume, snapshotVolume, type TaskDeps } from './tasks.ts';

export const snapshotsModule = {
  records: [snapshotRecords, stackSnapshotRecords, scheduleRecords, tickRecords],
  commands: snapshotCommands,
  routes: [snapshotRoutes, archiveRoutes],
  adds: {
    authorizeExec: commandHandler('snapshot.create', 'snapshot.schedule'),
    hostIsUp: commandCheck('snapshot.create'),
    takeSnapshot: operationKind('volume-snapshot'),
    restoreSnapshot: operationKind('volume-restore'),
    keptSnapshots: keptBlobs,
    lastSnapshot: volumeDetails,
    stackHasNoSnapshots: stackEmptyCheck,
  },
};

export type SnapshotsModuleDeps = AccessServices &
  SchedulerDeps &
  SeedsDeps &
  SnapshotStoreDeps &
  Omit<TaskDeps, 'store'> &
  EventsServices &
  VolumesServices;

/** Creates the services that take, schedule, restore, export and import snapshots. */
export function createSnapshotsModule(deps: SnapshotsModuleDeps) {
  const { access, runner, view } = deps;
  const records = catalogViewOf(deps.catalog);
  const store = new SnapshotStore(deps);
  const seeds = new Seeds(deps, store);
  const index = indexSnapshots(deps);
  runSchedules(deps);
  const adds: Implementations<typeof snapshotsModule.adds> = {
    authorizeExec: (command, context) => {
      if (command.exec !== undefined)
        access.authorize(context.actor, 'shell.open', { type: 'stack', stack: command.stack });
      return runner.submit(command, context);
    },
    hostIsUp: ({ stack, volume }) => {
      const copy = currentCopy(records, stack, volume);
      if (copy === undefined || view.liveHostIds().includes(copy.hostId)) return;
      throw new ShoalError('host-unreachable', msg('snapshots.host-down', { host: copy.hostName }));
    },
    stackHasNoSnapshots: (stack) => {
      const count = snapshotsOf(records, stack).length;
      if (count > 0) throw new ShoalError('conflict', msg('snapshots.stack-not-empty', { stack, count }));
    },
    takeSnapshot: snapshotVolume({ ...deps, store }),
    restoreSnapshot: restoreVolume({ ...deps, store }, seeds),
    keptSnapshots: () => index().blobs,
    lastSnapshot: (stack, name) => {
      const lastSnapshotAt = index().latest.get(`${stack}/${name}`);
      return lastSnapshotAt === undefined ? {} : { lastSnapshotAt };
    },
  };
  return { services: { seeds, snapshotStore: store }, api: createApi(deps, store), adds };
}

/** Returns a function that says which blobs to keep, and when each volume's last snapshot was taken. */
function indexSnapshots({ catalog }: SnapshotsModuleDeps) {
  const build = () => {
    const all = snapshotsOf(catalogViewOf(catalog));
    return {
      blobs: new Map(all.map(({ digest, storedBytes }) => [digest, storedBytes])),
      latest: new Map(
        all.filter(({ seeded }) => !seeded).map(({ stack, volume, createdAt }) => [`${stack}/${volume}`, createdAt]),
      ),
    };
  };
  let cached: ReturnType<typeof build> | undefined;
  catalog.onChange((keys) => {
    if (keys.some(snapshotRecords.owns)) cached = undefined;
  });
  return () => {
    cached ??= build();
    return cached;
  };
}

/** A part of the uploads that the blob store allows. */
const IMPORTS_MAX = 48;

function createApi({ access, catalog, events, clock }: SnapshotsModuleDeps, store: SnapshotStore): SnapshotsApi {
  const records = catalogViewOf(catalog);
  const imports = new SharedLimit('snapshot-imports', IMPORTS_MAX, { hasOuterLimit: true });
  return {
    snapshots: {
      list: (stack, volume) => listSnapshots(records, stack, volume),
      schedules: (stack, volume) =>
        records
          .list(stack === undefined ? scheduleRecords.prefix() : scheduleRecords.prefix(stack))
          .map(({ value }) => value)
          .filter((each) => volume === undefined || each.volume === scheduleOf(records, each.stack, volume)?.volume),
      async export(stack, id, actor, signal) {
        const { archive } = await store.open(stack, id, signal);
        events.record({
          kind: 'snapshot.exported',
          message: msg('snapshots.event-exported', { id }),
          stack,
          actor: actor.id,
        });
        return archive;
      },
      async import(stack, volume, archive, actor, signal) {
        using _slot = imports.take(access.tenantOf(actor, stack));
        const id = newId('snapshot', clock.nowMs(), () => clock.random());
        const createdAt = new Date(clock.nowMs()).toISOString();
        const snapshot = { id, stack, volume, origin: 'imported', createdAt, createdBy: actor.id } as const;
        return await store.add(snapshot, (write) => write(archive), signal, actor);
      },
    },
  };
}
