import { ShoalError } from '../../../protocol/errors.ts';
import { releaseKey } from '../../../protocol/schemas/fleet/release.ts';
import { activeFeatureRecords } from '../../foundation/hosts/records.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { operationKind } from '../../foundation/operations/extension-points.ts';
import type { OperationsServices } from '../../foundation/operations/index.ts';
import { serveResource } from '../../foundation/resources/serve-resource.ts';
import { keptBlobs, workerReadRule } from '../../images/blobs/extension-points.ts';
import type { ReleasesApi } from './api.ts';
import { releaseCommands } from './commands.ts';
import { planUpgrade } from './core/plan-upgrade.ts';
import { HostUpgrader, type HostUpgraderDeps } from './host-upgrader.ts';
import { archiveRecords, workerReleaseRecord } from './records.ts';
import { ReleaseStore, type ReleaseStoreDeps } from './release-store.ts';
import { releaseRoutes } from './routes.ts';
import type { UpgradeMeshDeps } from './upgrade-mesh.ts';
import { upgradeMesh } from './upgrade-mesh.ts';
import { WorkerUpgrades, type WorkerUpgradesDeps } from './worker-upgrades.ts';

export const releasesModule = {
  records: [archiveRecords, workerReleaseRecord],
  resources: [serveResource(releaseKey)],
  commands: releaseCommands,
  routes: [releaseRoutes],
  adds: {
    upgrade: operationKind('mesh-upgrade'),
    keptArchives: keptBlobs,
    archiveReads: workerReadRule,
  },
};

export type ReleasesAdapters = Pick<ReleaseStoreDeps, 'installation'>;
type Deps = ReleaseStoreDeps & HostUpgraderDeps & UpgradeMeshDeps & OperationsServices & WorkerUpgradesDeps;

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
        .members()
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
      return { kind: 'mesh-upgrade.start', ...plan, workers: workers.plan() };
    },
  };
  const workers = new WorkerUpgrades(deps, releases, upgrader);
  confirmHealth(deps, upgrader);
  const adds: Implementations<typeof releasesModule.adds> = {
    upgrade: upgradeMesh(deps, workers, api.planMeshUpgrade),
    keptArchives: () => releases.keptBlobs(),
    archiveReads: workers.readRule,
  };
  return { services: { releases }, api, stop: () => stopping.abort(), adds };
}

const POLL_MS = 500;

function confirmHealth({ controllers }: Deps, upgrader: HostUpgrader): void {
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
}
