import { ShoalError } from '../../../protocol/errors.ts';
import { fromDetail } from '../../../protocol/messages/message.ts';
import { releaseLimits, type UpgradeStep } from '../../../protocol/schemas/fleet/release.ts';
import type { MeshUpgradeRecord } from '../../../protocol/schemas/foundation/operation.ts';
import { timestamp, type Write } from '../../foundation/catalog/core/verdict.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import { operationRecords } from '../../foundation/catalog/records.ts';
import type { EventsServices } from '../../foundation/events/index.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import { restartRecords } from '../../foundation/hosts/records.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import { advanceUpgrade, currentHost, type HostProgress, isFinished } from './core/advance-upgrade.ts';
import type { HostUpgrader } from './host-upgrader.ts';
import { latestUpgradeRecord, workerReleaseRecord } from './records.ts';
import type { WorkerUpgrades } from './worker-upgrades.ts';

export interface DriveDeps extends CatalogServices, EventsServices {
  readonly view: MeshView;
  readonly clock: Clock;
}

/** On the operation's steward, asks the current host for its progress and records the next state. */
export async function driveUpgrade(
  deps: DriveDeps,
  upgrader: HostUpgrader,
  workers: WorkerUpgrades,
  stored: MeshUpgradeRecord,
  signal: AbortSignal,
): Promise<void> {
  const { catalog, steward, view, clock, events } = deps;
  const key = operationRecords.key(stored.id);
  const revision = catalog.get(key)?.revision;
  // Ids sort by time. An older id only means that the record has not arrived yet.
  const isSuperseded = (catalog.get(latestUpgradeRecord.key())?.value.operationId ?? '') > stored.id;
  const upgrade = isSuperseded ? { ...stored, cancelRequested: true } : stored;
  const host = currentHost(upgrade);
  const { id: operationId, release, unverified, steps, cancelRequested } = upgrade;
  const workerKey = workerReleaseRecord.key();
  const isWorker = ({ hostId }: UpgradeStep) => view.isWorker(hostId);
  const isWorkersTurn =
    !cancelRequested && steps.some(isWorker) && steps.every((each) => isWorker(each) || isFinished(each));
  if (isWorkersTurn && catalog.get(workerKey)?.value.operationId !== operationId)
    await steward.change(key, () => [
      { key: workerKey, value: { operationId, release, ...(unverified && { unverified }) } },
    ]);
  if (host && isWorker(host)) return workers.watch(upgrade, signal);
  const progress =
    host && (view.isMember(host.hostId) ? await upgrader.step(host.hostId, upgrade).catch(unreachable) : removed);
  // The side that lost contact with most hosts must not pause the work of the other side.
  if (progress?.state === 'unreachable' && view.conditions().isolated) return;
  const next = advanceUpgrade(upgrade, progress, clock.nowMs(), elapsedMs(clock, upgrade.stepStartedAt));
  if (next === upgrade || signal.aborted) return;
  await steward.change(key, () => {
    if (catalog.get(key)?.revision !== revision) return [];
    if (next.paused !== undefined && next.paused !== upgrade.paused)
      events.record({ kind: 'mesh-upgrade.host-failed', message: fromDetail(next.paused), operation: next.id });
    return [{ key, value: next }, ...restartWrites(upgrade, next)];
  });
}

const removed: HostProgress = { state: 'removed' };

function unreachable(error: unknown): HostProgress {
  if (error instanceof ShoalError) return { state: 'unreachable' };
  throw error;
}

/** Announces the start or the end of an agent's restart. */
function restartWrites(before: MeshUpgradeRecord, after: MeshUpgradeRecord): Write[] {
  const [ended, started] = [before, after].map(({ steps }) => steps.find(({ step }) => step === 'restarting'));
  const untilAt = timestamp({ nowMs: Date.parse(after.stepStartedAt) + releaseLimits.restartMs });
  if (started !== undefined) return [{ key: restartRecords.key(started.hostId), value: { untilAt } }];
  return ended === undefined ? [] : [{ key: restartRecords.key(ended.hostId), value: undefined }];
}
