import { ShoalError } from '../../../protocol/errors.ts';
import type { OperationId } from '../../../protocol/ids.ts';
import type { OperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { operationRecords } from '../../foundation/catalog/records.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import { activeFeatureRecords } from '../../foundation/hosts/records.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { operationPresenter } from '../../foundation/operations/extension-points.ts';
import type { OperationsServices } from '../../foundation/operations/index.ts';
import { keptBlobs, workerReadRule } from '../../images/blobs/extension-points.ts';
import type { ReleasesApi } from './api.ts';
import { releaseCommands } from './commands.ts';
import { currentHost, isFinished } from './core/advance-upgrade.ts';
import { runningUpgrade } from './core/decisions.ts';
import { planUpgrade } from './core/plan-upgrade.ts';
import { type DriveDeps, driveUpgrade } from './drive-upgrade.ts';
import { HostUpgrader, type HostUpgraderDeps } from './host-upgrader.ts';
import { archiveRecords, latestUpgradeRecord, releaseKeyRecord, workerReleaseRecord } from './records.ts';
import { ReleaseStore, type ReleaseStoreDeps } from './release-store.ts';
import { releaseRoutes } from './routes.ts';
import { WorkerUpgrades, type WorkerUpgradesDeps } from './worker-upgrades.ts';

export const releasesModule = {
  records: [archiveRecords, latestUpgradeRecord, releaseKeyRecord, workerReleaseRecord],
  commands: releaseCommands,
  routes: [releaseRoutes],
  adds: {
    operationPresenter,
    keptArchives: keptBlobs,
    archiveReads: workerReadRule,
  },
};

export type ReleasesAdapters = Pick<ReleaseStoreDeps, 'installation'>;
type Deps = ReleaseStoreDeps & HostUpgraderDeps & DriveDeps & OperationsServices & WorkerUpgradesDeps;

/** Creates the services that store releases of Shoal and upgrade the mesh. */
export function createReleasesModule(deps: Deps) {
  const stopping = new AbortController();
  const releases = new ReleaseStore(deps);
  const upgrader = new HostUpgrader(deps, releases, stopping.signal);
  const api: ReleasesApi = {
    releases,
    async planMeshUpgrade(request) {
      const found = await upgrader.installedReleases();
      // This host is last, so that a bad release does not take away the API that the operator is using.
      const hosts = deps.view
        .hosts()
        .filter(({ worker }) => worker === undefined)
        .map(({ hostId, name }) => ({
          hostId,
          hostName: name,
          isOnline: found.has(hostId),
          installed: found.get(hostId),
        }))
        .sort((a, b) => Number(a.hostId === deps.hostId) - Number(b.hostId === deps.hostId));
      const plan = planUpgrade(request, releases.uploaded(), hosts, {
        pinnedKey: releases.pinnedKey(),
        activeFeatures: deps.catalog.list(activeFeatureRecords.prefix()).map(({ value }) => value.feature),
      });
      if ('ok' in plan) throw new ShoalError(plan.code, plan.codedDetail);
      const { view } = deps;
      const workers = view
        .hosts()
        .filter(({ worker }) => worker !== undefined)
        .map(({ hostId, name }) => ({
          hostId,
          hostName: name,
          step: view.liveHostIds().includes(hostId) ? ('waiting' as const) : ('skipped' as const),
        }));
      return { ...plan, steps: [...plan.steps, ...workers] };
    },
  };
  const workers = new WorkerUpgrades(deps, releases, upgrader);
  defineControllers(deps, upgrader, workers);
  const adds: Implementations<typeof releasesModule.adds> = {
    operationPresenter: (record) =>
      record.kind === 'mesh-upgrade'
        ? { ...record, done: record.steps.filter(isFinished).length, total: record.steps.length }
        : undefined,
    keptArchives: () => releases.keptBlobs(),
    archiveReads: workers.readRule,
  };
  return { services: { releases }, api, stop: () => stopping.abort(), adds };
}

const POLL_MS = 500;
const isUpgrade = (operation: OperationRecord) => operation.kind === 'mesh-upgrade';

function defineControllers(deps: Deps, upgrader: HostUpgrader, workers: WorkerUpgrades): void {
  const { controllers, runningOperations, catalog } = deps;
  let isConfirmed = false;
  controllers.define({
    name: 'upgrade-health',
    debounceMs: POLL_MS,
    // The upgrade service rolls back if the confirmation is late.
    retry: { firstMs: POLL_MS, maxMs: POLL_MS },
    async reconcile() {
      isConfirmed ||= await upgrader.confirmHealth();
      return isConfirmed ? {} : { requeueAfterMs: POLL_MS };
    },
  });
  controllers.define({
    name: 'mesh-upgrades',
    watches: [runningOperations.watch(isUpgrade), watchRecords(catalog, [latestUpgradeRecord])],
    keys: () => runningOperations.list(isUpgrade).map(({ id }) => id),
    stewardKey: (id) => operationRecords.key(id as OperationId),
    requires: ['synced'],
    debounceMs: POLL_MS,
    async reconcile(id, signal) {
      const upgrade = runningUpgrade(catalogViewOf(catalog), id as OperationId);
      if (upgrade !== undefined) await driveUpgrade(deps, upgrader, workers, upgrade, signal);
      return upgrade && currentHost(upgrade) && { requeueAfterMs: POLL_MS };
    },
  });
}
