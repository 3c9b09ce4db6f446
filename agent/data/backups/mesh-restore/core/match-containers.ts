import type { HostId } from '../../../../../protocol/ids.ts';
import type {
  Mismatch,
  RejoinRecord,
  RestoreStatus,
} from '../../../../../protocol/schemas/data/backups/mesh-restore.ts';
import type { Container } from '../../../../../protocol/schemas/foundation/host.ts';
import { isJob } from '../../../../../protocol/workloads/run-state.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { evictionRecords } from '../../../../foundation/hosts/records.ts';
import { versionVolumes } from '../../../../storage/volumes/core/locations.ts';
import { readApp } from '../../../../workloads/apps/core/apps.ts';
import {
  appStateOf,
  controlledAmong,
  isInherited,
  isPausedByRestore,
  unmatchedOf,
} from '../../../../workloads/apps/core/restore-pause.ts';
import { readVersion } from '../../../../workloads/apps/core/versions.ts';
import { rejoinRecords, restoreRecord, runRecords } from '../../../../workloads/apps/records.ts';

/** Decides which of the containers that a host brought along are matched. `all` has the containers of every host. */
export function matchContainers(view: CatalogView, hostId: HostId, all: readonly Container[]): RejoinRecord {
  const counted = controlledAmong(view, all).filter(({ phase }) => phase !== 'failed' && phase !== 'removing');
  const brought = all.filter((c) => c.hostId === hostId && isInherited(view, c)).sort((a, b) => a.replica - b.replica);
  const unmatched: RejoinRecord['unmatched'] = {};
  for (const container of brought) {
    const reason = mismatchOf(view, container, counted);
    if (reason === undefined) counted.push(container);
    else unmatched[container.id] = { reason, appState: appStateOf(view, container) };
  }
  return { hostId, matched: brought.length - Object.keys(unmatched).length, unmatched };
}

function mismatchOf(view: CatalogView, c: Container, counted: readonly Container[]): Mismatch | undefined {
  const app = readApp(view, c.stack, c.app);
  if (app?.uid !== c.appUid || app.state !== 'active') return 'unknown-app';
  if (isJob(app)) {
    const runs = view.list(runRecords.prefix(c.stack, c.app));
    return runs.some(({ value }) => value.operationId === c.operationId) ? undefined : 'unknown-run';
  }
  const deployment = app.deployments.find(({ cluster }) => cluster === c.cluster);
  if (deployment === undefined) return 'extra-replica';
  // The restore cancels a rollout, so the deployment returns to where it came from.
  const { rollout } = deployment;
  const desired = rollout === undefined || rollout.reverting !== undefined ? deployment : rollout.from;
  const version = readVersion(view, app, desired.version);
  if (c.version !== desired.version || c.specHash !== version?.specHash) return 'other-version';
  const others = counted.filter(({ appUid, cluster }) => appUid === c.appUid && cluster === c.cluster);
  const { isPerReplica } = versionVolumes(view, app, c.cluster, version, () => 'up');
  const hasSlot =
    app.mode === 'global'
      ? deployment.homes?.[c.replica] === c.hostId
      : (isPerReplica ? c.replica : others.length) < desired.replicas;
  return hasSlot && others.every(({ replica }) => replica !== c.replica) ? undefined : 'extra-replica';
}

/** Returns the names of the backup's hosts whose containers are still unknown. */
export const missingHosts = (view: CatalogView): string[] =>
  (view.get(restoreRecord.key())?.hosts ?? [])
    .filter(
      ({ hostId }) => (view.get(rejoinRecords.key(hostId)) ?? view.get(evictionRecords.key(hostId))) === undefined,
    )
    .map(({ name }) => name)
    .sort();

export function restoreStatus(view: CatalogView, all: readonly Container[]): RestoreStatus {
  const restore = view.get(restoreRecord.key());
  if (restore === undefined) return { state: 'none', missingHosts: [], matched: 0, unmatched: [] };
  const missing = missingHosts(view);
  const missingWorkers = missing.filter((name) => restore.hosts.some((host) => host.name === name && host.worker));
  return {
    state: restore.isWaiting ? 'waiting' : 'finished',
    backedUpAt: restore.backedUpAt,
    missingHosts: missing,
    ...(missingWorkers.length > 0 && { missingWorkers }),
    matched: view.listReadable(rejoinRecords.prefix()).reduce((sum, { value }) => sum + value.matched, 0),
    unmatched: all.flatMap((container) => {
      const reason = unmatchedOf(view, container)?.reason;
      if (reason === undefined) return [];
      const { id, name, hostName, stack, app } = container;
      return { id, name, hostName, stack, app, reason, isAppPaused: isPausedByRestore(view, () => [container]) };
    }),
  };
}
