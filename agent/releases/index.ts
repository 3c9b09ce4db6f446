import { ShoalError } from '../../protocol/errors.ts';
import type { OperationId } from '../../protocol/ids.ts';
import { catalogViewOf } from '../catalog/catalog.ts';
import { operationRecords } from '../catalog/records.ts';
import { activeFeatureRecords } from '../hosts/records.ts';
import type { Log } from '../lib/log.ts';
import { ReconcileLoop } from '../lib/reconcile-loop.ts';
import type { OperationsServices } from '../operations/index.ts';
import type { ReleasesApi } from './api.ts';
import { releaseCommands } from './commands.ts';
import { isFinished } from './core/advance-upgrade.ts';
import { runningUpgrade } from './core/decisions.ts';
import { planUpgrade } from './core/plan-upgrade.ts';
import { type DriveDeps, driveUpgrade } from './drive-upgrade.ts';
import { HostUpgrader, type HostUpgraderDeps } from './host-upgrader.ts';
import { archiveRecords, latestUpgradeRecord, releaseKeyRecord } from './records.ts';
import { ReleaseStore, type ReleaseStoreDeps } from './release-store.ts';
import { releaseRoutes } from './routes.ts';

export const releasesModule = {
  records: [archiveRecords, latestUpgradeRecord, releaseKeyRecord],
  commands: releaseCommands,
  routes: [releaseRoutes],
};

export type ReleasesAdapters = Pick<ReleaseStoreDeps, 'installation'>;
type Deps = ReleaseStoreDeps & HostUpgraderDeps & DriveDeps & OperationsServices & { readonly log: Log };

/** Creates the services that store releases of Shoal and upgrade the mesh. */
export function createReleasesModule(deps: Deps) {
  const stopping = new AbortController();
  const releases = new ReleaseStore(deps);
  const upgrader = new HostUpgrader(deps, releases, stopping.signal);
  deps.presentOperations((record) =>
    record.kind === 'mesh-upgrade'
      ? { ...record, done: record.steps.filter(isFinished).length, total: record.steps.length }
      : undefined,
  );
  const api: ReleasesApi = {
    releases,
    async planMeshUpgrade(request) {
      const found = await upgrader.installedReleases();
      // This host is last, so that a bad release does not take away the API that the operator is using.
      const hosts = deps.view
        .hosts()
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
      return plan;
    },
  };
  return {
    services: { releases },
    api,
    start: () => startLoop(deps, upgrader, stopping.signal),
    stop: () => stopping.abort(),
  };
}

/** Polls while an upgrade is running or this agent has to confirm its health, and is idle otherwise. */
function startLoop(deps: Deps, upgrader: HostUpgrader, signal: AbortSignal): void {
  const { catalog, clock, log } = deps;
  const records = catalogViewOf(catalog);
  const running = new Set<OperationId>();
  let isConfirmed = false;
  const round = async () => {
    isConfirmed ||= await upgrader.confirmHealth().catch((error: unknown) => {
      log.warn({ error }, 'cannot confirm the upgrade of this host');
      return false;
    });
    if (!isConfirmed || running.size > 0) loop.wake();
    for (const id of running) {
      const upgrade = runningUpgrade(records, id);
      if (upgrade === undefined) running.delete(id);
      else await driveUpgrade(deps, upgrader, upgrade);
    }
  };
  const loop = new ReconcileLoop({
    clock,
    log,
    what: 'upgrading the mesh',
    soonMs: 500,
    retryMs: 500,
    everyMs: 3_600_000,
    round,
  });
  const track = (keys: readonly string[]) => {
    for (const key of keys.filter(operationRecords.owns)) {
      const operation = records.get(key);
      if (operation?.kind === 'mesh-upgrade') running.add(operation.id);
    }
    if (running.size > 0) loop.wake();
  };
  catalog.onChange(track);
  const latest = runningUpgrade(records);
  if (latest !== undefined) running.add(latest.id);
  signal.addEventListener('abort', () => loop.stop());
  loop.start();
}
