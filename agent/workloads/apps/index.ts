import type { HostId } from '../../../protocol/ids.ts';
import { revisioned } from '../../foundation/catalog/api.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { CommandTable } from '../../foundation/catalog/core/command.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import type { EventsServices } from '../../foundation/events/index.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import type { MeshModuleDeps, MeshServices } from '../../foundation/mesh/index.ts';
import type { OperationsServices } from '../../foundation/operations/index.ts';
import { Auctioneer, type AuctioneerDeps } from '../placement/auctioneer.ts';
import { resolvedSpec } from '../placement/core/resolved-spec.ts';
import type { Requirement } from '../placement/core/types.ts';
import type { RuntimeServices } from '../runtime/index.ts';
import type { AppsApi } from './api.ts';
import { capacityOf } from './capacity.ts';
import { checkCanaries } from './check-canaries.ts';
import { appCommands } from './commands.ts';
import { AppController } from './controller/app-controller.ts';
import { appOfKey, definePerApp } from './controller/define-per-app.ts';
import { OperationWriter } from './controller/operation-writer.ts';
import type { WithVolumePlacement } from './core/deploy/version-volumes.ts';
import { readGroupDefaults } from './core/groups.ts';
import { isPausedByRestore } from './core/restore-pause.ts';
import { diffVersions } from './core/version-diff.ts';
import { CronScheduler } from './cron/cron-scheduler.ts';
import { TickVotes } from './cron/tick-votes.ts';
import { DeploymentPlanner } from './deployment-planner.ts';
import { FileContents } from './file-contents.ts';
import { FileCopies, type FileCopiesDeps } from './file-copies.ts';
import { MoveController } from './moves/move-controller.ts';
import type { ObserveMovesDeps } from './moves/observe-moves.ts';
import { rebalancePlan } from './moves/rebalance-plan.ts';
import { appOperationPresenter } from './present-operation.ts';
import {
  appRecords,
  fileRecords,
  groupDefaultsRecord,
  groupRecords,
  lastTickRecords,
  runRecords,
  stuckRecords,
  versionRecords,
} from './records.ts';
import { appRoutes } from './routes/apps.ts';
import { capacityRoutes } from './routes/capacity.ts';
import { deploymentRoutes } from './routes/deployments.ts';
import { drainRoutes } from './routes/drains.ts';
import { fileRoutes } from './routes/files.ts';
import { groupRoutes } from './routes/groups.ts';
import { rolloutRoutes } from './routes/rollouts.ts';
import { selectionRoutes } from './routes/selection.ts';
import { versionRoutes } from './routes/versions.ts';
import { submitWithGroup } from './submit-with-group.ts';

export const appsModule = {
  records: [
    groupRecords,
    groupDefaultsRecord,
    appRecords,
    versionRecords,
    fileRecords,
    runRecords,
    lastTickRecords,
    stuckRecords,
  ],
  commands: appCommands,
  routes: [
    groupRoutes,
    appRoutes,
    versionRoutes,
    fileRoutes,
    deploymentRoutes,
    rolloutRoutes,
    selectionRoutes,
    capacityRoutes,
    drainRoutes,
  ],
};

export type AppsModuleDeps = MeshModuleDeps &
  MeshServices &
  CatalogServices &
  EventsServices &
  HostsServices &
  OperationsServices &
  WithVolumePlacement &
  RuntimeServices & {
    readonly hostId: HostId;
    readonly commandTable: CommandTable;
  };

/** Functions of the `dns` and `machine-pools` modules, which are created later. */
export type AppsUpcalls = Pick<ObserveMovesDeps, 'dnsLeaveDelayMs'> & Required<Pick<AuctioneerDeps, 'requestMachines'>>;

/** Creates the controllers that keep apps running as deployed, for the apps and drains that this member is the steward of. */
export function createAppsModule(deps: AppsModuleDeps & AppsUpcalls & FileCopiesDeps) {
  const { view, runner, hostsApi, hostCalls } = deps;
  const files = new FileContents({ ...deps, aliveIds: () => (view.isWorker(deps.hostId) ? [] : view.aliveIds()) });
  const fileCopies = new FileCopies(deps, files);
  const auctioneer = new Auctioneer({ ...deps, hosts: hostCalls });
  const tickVotes = new TickVotes(deps);
  /** Checks whether controllers must leave `group/app` alone. */
  const isAppPaused = (name: string): boolean =>
    isPausedByRestore(catalogViewOf(deps.catalog), () => {
      const [group = '', app = ''] = name.split('/');
      return view.containersOf(group, app);
    });
  const controllerDeps = {
    ...deps,
    isAppPaused,
    hosts: hostCalls,
    cron: new CronScheduler({ ...deps, votes: tickVotes }),
    stuckByApp: new RecordIndex(deps.catalog, stuckRecords.prefix(), ({ group, app }) => [`${group}/${app}`]),
  };
  const operations = new OperationWriter(deps);
  const controller = definePerApp(controllerDeps, {
    name: 'apps',
    create: (group, app, own) => new AppController(group, app, { ...controllerDeps, auctioneer, operations, ...own }),
  });
  const moves = new MoveController(controllerDeps);
  deps.presentOperations(appOperationPresenter(deps));
  runner.check('app.deploy', (command) => checkCanaries(hostsApi, command));
  runner.handle('app.deploy', (command, context) => submitWithGroup(deps, command, context));

  return {
    services: {
      tickVotes,
      isAppPaused,
      files,
      fileCopies,
      auctioneer,
      specOfAsk({ group, app, revision = '' }: Requirement) {
        const version = deps.catalog.get(versionRecords.key(group, app, Number.parseInt(revision, 10) || 0))?.value;
        return version && resolvedSpec(version);
      },
      /** Runs the controllers of a group's apps and of drains, because something that another module owns has changed. */
      wakeGroup(group: string): void {
        for (const key of deps.catalog.keys(appRecords.prefix(group))) controller.wake(appOfKey(key));
        moves.wake();
      },
    },
    api: createAppsApi(deps, files, new DeploymentPlanner({ ...deps, auctioneer })),
    stop: () => auctioneer.stop(),
  };
}

export type AppsServices = ReturnType<typeof createAppsModule>['services'];

function createAppsApi(deps: AppsModuleDeps, files: FileContents, planner: DeploymentPlanner): AppsApi {
  const { catalog, runner } = deps;
  return {
    groups: () => catalog.list(groupRecords.prefix()).map(revisioned),
    group(name) {
      const stored = catalog.get(groupRecords.key(name));
      return stored && revisioned(stored);
    },
    groupDefaults: () => readGroupDefaults(catalogViewOf(catalog)),
    apps: (group) => catalog.list(group === undefined ? appRecords.prefix() : appRecords.prefix(group)).map(revisioned),
    app(group, name) {
      const stored = catalog.get(appRecords.key(group, name));
      return stored && revisioned(stored);
    },
    versions: (group, app) => catalog.list(versionRecords.prefix(group, app)).map(({ value }) => value),
    diffVersions(group, app, from, to) {
      const [before, after] = [from, to].map((number) => catalog.get(versionRecords.key(group, app, number))?.value);
      return before && after && diffVersions(before, after);
    },
    file: (group, app, sha256) => files.readLocal({ group, app, sha256 }),
    async plan(command, context) {
      runner.authorize(command, context.actor);
      runner.validate(command);
      return planner.plan(command, context);
    },
    capacity: (request) => capacityOf(deps, request),
    rebalancePlan: (maxMoves) => rebalancePlan(deps, maxMoves),
  };
}
