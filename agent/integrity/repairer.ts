import { ShoalError } from '../../protocol/errors.ts';
import type { HostId } from '../../protocol/ids.ts';
import { msg } from '../../protocol/messages/message.ts';
import { appRecords, fileRecords, versionRecords } from '../apps/records.ts';
import { keyBeforeDeletion } from '../catalog/core/deleted-records.ts';
import type { RecordKey } from '../catalog/core/record-kind.ts';
import type { CatalogServices } from '../catalog/index.ts';
import type { EventsServices } from '../events/index.ts';
import { isGone } from '../hosts/core/placed-container.ts';
import type { HostsServices } from '../hosts/index.ts';
import type { Clock } from '../lib/clock.ts';
import type { Log } from '../lib/log.ts';
import { ReconcileLoop } from '../lib/reconcile-loop.ts';
import { parseHistoryKey } from '../mesh/core/records/keys.ts';
import { stackRecords } from '../stacks/records.ts';
import { deletionRecords } from '../volumes/records.ts';
import { nextRepair } from './core/next-repair.ts';
import { deletedValue, NO_REPAIR, type RepairView } from './core/repair.ts';

export type RepairerDeps = CatalogServices &
  EventsServices &
  HostsServices & { readonly hostId: HostId; readonly clock: Clock; readonly log: Log };

/** Gives related records time to arrive, so that a deletion is not undone for an app whose own change is still on its way. */
const SETTLE_MS = 1_000;
/** No catalog change signals that a version's last container or its probation has ended. */
const SWEEP_MS = 10 * 60_000;
/** The event loop gets a turn after this many apps. */
const APPS_PER_TURN = 20;

/** Returns the versions that an app's containers run. */
export const runningVersions = ({ view }: HostsServices, group: string, app: string): number[] =>
  view.containersOf(group, app).flatMap((each) => (isGone(each) || each.phase === 'completed' ? [] : each.version));

/** Repairs the references and prunes the versions of the apps that this member is the steward of. */
export class Repairer {
  readonly #deps: RepairerDeps;
  readonly #records: RepairView;
  readonly #loop: ReconcileLoop;
  /** The keys of the apps to check. */
  readonly #dirty = new Set<string>();
  /** When all apps are next checked, on the monotonic clock. */
  #sweepAtMs = 0;
  #isStopped = false;

  constructor(deps: RepairerDeps, records: RepairView) {
    this.#deps = deps;
    this.#records = records;
    const timing = { soonMs: SETTLE_MS, retryMs: SETTLE_MS, everyMs: SWEEP_MS };
    this.#loop = new ReconcileLoop({ ...deps, ...timing, what: 'repairing apps', round: () => this.#round() });
  }

  start(): void {
    this.#loop.start();
  }

  stop(): void {
    this.#isStopped = true;
    this.#loop.stop();
  }

  wakeAll(): void {
    this.#sweepAtMs = 0;
    this.#loop.wake();
  }

  /** Schedules a check of the apps that a changed record may affect. */
  changed(storedKey: string): void {
    const key = keyBeforeDeletion(storedKey) ?? parseHistoryKey(storedKey)?.of ?? storedKey;
    const [, group = '', name = ''] = key.split('/');
    if ([appRecords, versionRecords, fileRecords].some((kind) => kind.owns(key)))
      this.#wake(appRecords.key(group, name));
    else if (deletionRecords.owns(key) || stackRecords.owns(key))
      for (const app of this.#records.list(appRecords.prefix(group))) this.#wake(app.key);
    else if (deletedValue(this.#records, key as RecordKey<unknown>) !== undefined) this.wakeAll();
  }

  #wake(key: string): void {
    this.#dirty.add(key);
    this.#loop.wake();
  }

  async #round(): Promise<void> {
    const { clock, view, hostId, isReady, log } = this.#deps;
    if (!isReady()) throw new ShoalError('not-ready', msg('catalog.not-synced'));
    if (clock.monotonicMs() >= this.#sweepAtMs) {
      this.#sweepAtMs = clock.monotonicMs() + SWEEP_MS;
      for (const { key } of this.#records.list(appRecords.prefix())) this.#dirty.add(key);
    }
    const own = [...this.#dirty].filter((key) => view.stewardOf(key) === hostId);
    this.#dirty.clear();
    for (const [index, key] of own.entries()) {
      if ((index + 1) % APPS_PER_TURN === 0) await new Promise<void>((resolve) => clock.after(1, resolve));
      if (this.#isStopped) return;
      await this.#repair(key).catch((error: unknown) => {
        if (!(error instanceof ShoalError)) throw error;
        log.debug({ key, error }, 'failed to repair an app; will retry');
        this.#wake(key);
      });
    }
  }

  async #repair(key: string): Promise<void> {
    const { steward, events, clock } = this.#deps;
    const [, group = '', name = ''] = key.split('/');
    let repair = NO_REPAIR;
    await steward.change(key, () => {
      repair = nextRepair(this.#records, {
        group,
        name,
        running: runningVersions(this.#deps, group, name),
        nowMs: clock.nowMs(),
      });
      return repair.writes;
    });
    for (const event of repair.events) events.record({ ...event, group, app: name });
    if (repair.writes.length > 0) this.#wake(key);
  }
}
