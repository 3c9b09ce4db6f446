import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import { releaseLimits, type UpgradedHost } from '../../../protocol/schemas/fleet/release.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { timestamp } from '../../foundation/catalog/core/verdict.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { EventsServices } from '../../foundation/events/index.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import { memberRecords, restartRecords } from '../../foundation/hosts/records.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { type Result, watch } from '../../foundation/lib/controllers/controller.ts';
import type { ReadRule } from '../../images/blobs/worker-reads.ts';
import { runningUpgrade } from './core/decisions.ts';
import { isTrusted } from './core/trust.ts';
import type { HostUpgrader, WorkerProgress } from './host-upgrader.ts';
import type { Installation } from './installation.ts';
import { archiveRecords, workerReleaseRecord } from './records.ts';
import { digestOf, type ReleaseStore } from './release-store.ts';

const POLL_MS = 1_000;
/** A worker may say forever that it is busy. */
const SLOW_POLL_MS = 60_000;

export interface WorkerUpgradesDeps
  extends CatalogServices,
    EventsServices,
    Pick<HostsServices, 'controllers' | 'view' | 'hostChanges'> {
  readonly installation: Installation;
  readonly clock: Clock;
}

/** What a steward remembers about one worker in one upgrade. */
interface Followed {
  readonly operationId: string;
  readonly sinceMs: number;
  hasAnnouncedRestart?: boolean;
  hasReportedFailure?: boolean;
}

/** Brings each worker to the release of the last upgrade, whenever it is online. The operation only watches. */
export class WorkerUpgrades {
  readonly #deps: WorkerUpgradesDeps;
  readonly #store: ReleaseStore;
  readonly #upgrader: HostUpgrader;
  readonly #followed = new Map<string, Followed>();

  constructor(deps: WorkerUpgradesDeps, store: ReleaseStore, upgrader: HostUpgrader) {
    this.#deps = deps;
    this.#store = store;
    this.#upgrader = upgrader;
    const { catalog, view } = deps;
    deps.controllers.define({
      name: 'worker-upgrades',
      watches: [
        watchRecords(catalog, [workerReleaseRecord, archiveRecords]),
        watch(deps.hostChanges.liveness, (hostId) => (view.isWorker(hostId) ? [hostId] : [])),
      ],
      keys: () => view.hostIds().filter((hostId) => view.isWorker(hostId)),
      stewardKey: (hostId) => memberRecords.key(hostId as HostId),
      requires: ['synced'],
      reconcile: (hostId) => this.#reconcile(hostId as HostId),
      forget: (hostId) => this.#followed.delete(hostId),
    });
  }

  /** Lists the workers for the plan of an upgrade, sorted by name. The operation skips those that are offline. */
  plan(): UpgradedHost[] {
    const { view } = this.#deps;
    return view
      .hosts()
      .filter(({ hostId }) => view.isWorker(hostId))
      .map(({ hostId: id, name }) => (view.liveHostIds().includes(id) ? { id, name } : { id, name, skip: 'offline' }));
  }

  /** Lets every worker read the archives of the release that it must install. */
  readonly readRule: ReadRule = (_worker, { digest }) => {
    const archive = this.#target()?.archives.find(({ sha256 }) => digestOf(sha256) === digest);
    return archive && { digest, sizeBytes: archive.sizeBytes };
  };

  /** Asks a worker whether it runs the release, without letting it switch. @throws ShoalError why it has failed */
  async isUpgraded(hostId: HostId): Promise<boolean> {
    const progress = await this.#step(hostId, false);
    if (progress.state === 'failed') throw new ShoalError('conflict', progress.reason);
    return progress.state === 'done';
  }

  /** There is none if this member runs another release, because a further upgrade has begun or it was installed by hand. */
  #target() {
    const { catalog, installation } = this.#deps;
    const target = catalog.get(workerReleaseRecord.key())?.value;
    if (target === undefined || target.release !== installation.release?.id) return undefined;
    const archives = this.#store
      .uploaded()
      .filter(({ id }) => id === target.release)
      .filter((each) => isTrusted(each, this.#store.pinnedKey()) || target.unverified?.includes(each.sha256));
    return { ...target, archives };
  }

  async #step(hostId: HostId, maySwitch: boolean): Promise<WorkerProgress> {
    const target = this.#target();
    if (target === undefined) return { state: 'busy' };
    try {
      return await this.#upgrader.stepWorker(hostId, { ...target, maySwitch });
    } catch (error) {
      if (error instanceof ShoalError) return { state: 'busy' };
      throw error;
    }
  }

  async #reconcile(hostId: HostId): Promise<Result> {
    const { catalog, view, clock, events } = this.#deps;
    const operationId = this.#target()?.operationId;
    if (operationId === undefined || !view.liveHostIds().includes(hostId)) return;
    const known = this.#followed.get(hostId);
    const followed: Followed =
      known?.operationId === operationId ? known : { operationId, sinceMs: clock.monotonicMs() };
    this.#followed.set(hostId, followed);
    const running = runningUpgrade(catalogViewOf(catalog));
    if (running?.paused !== undefined) return { requeueAfterMs: SLOW_POLL_MS };
    const progress = await this.#step(hostId, followed.hasAnnouncedRestart === true);
    if (progress.state === 'staged') {
      // Only once, so that a worker cannot keep its replicas from being replaced.
      if (!followed.hasAnnouncedRestart) await this.#announceRestart(hostId, true);
      followed.hasAnnouncedRestart = true;
    }
    if (progress.state !== 'done' && progress.state !== 'failed')
      return {
        requeueAfterMs: clock.monotonicMs() - followed.sinceMs < releaseLimits.restartMs ? POLL_MS : SLOW_POLL_MS,
      };
    if (catalog.get(restartRecords.key(hostId)) !== undefined) await this.#announceRestart(hostId, false);
    if (progress.state !== 'failed' || followed.hasReportedFailure) return;
    followed.hasReportedFailure = true;
    if (running === undefined) events.record(behindEvent(hostId, view.nameOf(hostId), progress.reason));
  }

  #announceRestart(hostId: HostId, isRestarting: boolean): Promise<void> {
    const { steward, clock } = this.#deps;
    const key = restartRecords.key(hostId);
    const untilAt = timestamp({ nowMs: clock.nowMs() + releaseLimits.restartMs });
    return steward.change(key, () => [{ key, value: isRestarting ? { untilAt } : undefined }]);
  }
}

/** Returns the event for a worker that still runs its old release. */
export const behindEvent = (hostId: HostId, hostName: string, reason: Message) => ({
  kind: 'mesh-upgrade.worker-behind',
  host: hostId,
  message: msg('releases.worker-behind', { host: hostName, reason }),
});
