import type { HostId } from '../../../protocol/ids.ts';
import type { Catalog } from '../../catalog/catalog.ts';
import type { MeshView } from '../../hosts/mesh-view.ts';
import type { Clock } from '../../lib/clock.ts';
import type { Log } from '../../lib/log.ts';
import { appRecords } from '../records.ts';

/** All apps are reconciled this often, because no event signals that a timeout has passed. */
const SWEEP_MS = 5_000;
const RETRY_MS = 1_000;
/** The shortest delay of a scheduled step, so that it always runs in a later turn of the event loop. */
const SOON_MS = 10;
const MAX_AT_ONCE = 16;

/** Reconciles one app. */
interface Controller {
  step(): Promise<void>;
}

/** What the fleet gives to each of its controllers. */
interface ControllerContext {
  readonly log: Log;
  /** Aborted when the agent stops. */
  readonly signal: AbortSignal;
  /** Schedules another step for this app after a delay. */
  readonly requeueAfter: (delayMs: number) => void;
}

export interface FleetControllerDeps {
  readonly catalog: Pick<Catalog, 'list'>;
  readonly view: Pick<MeshView, 'memberIds' | 'appsOn' | 'stewardOf'>;
  readonly clock: Clock;
  readonly log: Log;
  readonly createController: (group: string, app: string, context: ControllerContext) => Controller;
  /** Checks whether this member has synced enough state to act. */
  readonly isReady: () => boolean;
  readonly isAppPaused: (app: string) => boolean;
  readonly selfId: HostId;
}

/** Runs a controller for every app that this member is the steward of. Each app runs one step at a time. */
export class FleetController {
  readonly #deps: FleetControllerDeps;
  readonly #log: Log;
  readonly #controllers = new Map<string, Controller>();
  readonly #dirty = new Set<string>();
  readonly #busy = new Map<string, Promise<void>>();
  /** Apps whose last step failed. */
  readonly #failing = new Set<string>();
  readonly #timers = new Map<string, { readonly dueMs: number; readonly cancel: () => void }>();
  readonly #stopped = new AbortController();
  #stopSweep: (() => void) | undefined;
  #cancelPump: (() => void) | undefined;
  #cancelWake: (() => void) | undefined;

  constructor(deps: FleetControllerDeps) {
    this.#deps = deps;
    this.#log = deps.log.child({ part: 'controller' });
  }

  start(): void {
    this.#stopSweep = this.#deps.clock.every(SWEEP_MS, () => this.wakeAll());
    this.wakeAll();
  }

  /** Resolves when all running steps have finished. */
  async stop(): Promise<void> {
    this.#stopped.abort();
    this.#stopSweep?.();
    this.#cancelWake?.();
    this.#cancelPump?.();
    for (const { cancel } of this.#timers.values()) cancel();
    this.#timers.clear();
    this.#dirty.clear();
    await Promise.all(this.#busy.values());
  }

  /** Schedules a step for these apps (`group/app`), because a record, container or host changed. */
  wake(...apps: readonly string[]): void {
    if (this.#stopped.signal.aborted) return;
    for (const app of apps) this.#dirty.add(app);
    this.#pump();
  }

  /** Schedules a step for all apps. Calls in quick succession, such as when a switch failure takes down many hosts, are coalesced. */
  wakeAll(): void {
    if (this.#stopped.signal.aborted || this.#cancelWake !== undefined) return;
    this.#cancelWake = this.#deps.clock.after(SOON_MS, () => {
      this.#cancelWake = undefined;
      this.#wakeAll();
    });
  }

  #wakeAll(): void {
    const { catalog, view } = this.#deps;
    for (const { key } of catalog.list(appRecords.prefix())) this.#dirty.add(key.slice(appRecords.prefix().length));
    for (const hostId of view.memberIds()) for (const app of view.appsOn(hostId)) this.#dirty.add(app);
    for (const app of this.#controllers.keys()) if (!this.#dirty.has(app)) this.#forget(app);
    this.#pump();
  }

  #pump(): void {
    const { view, selfId, isReady } = this.#deps;
    for (const app of this.#dirty) {
      if (this.#busy.has(app)) continue;
      if (view.stewardOf(`${appRecords.prefix()}${app}`) !== selfId) {
        this.#dirty.delete(app);
        this.#forget(app);
        continue;
      }
      // Apps stay dirty until this member is ready and a step can start.
      if (this.#busy.size >= MAX_AT_ONCE || !isReady()) return;
      this.#dirty.delete(app);
      this.#busy.set(app, this.#run(app));
    }
  }

  /** Never rejects. */
  async #run(app: string): Promise<void> {
    // Yield first, so that the caller adds the app to `#busy` before the step can finish.
    await Promise.resolve();
    try {
      if (!this.#deps.isAppPaused(app)) await this.#controllerOf(app).step();
      this.#failing.delete(app);
    } catch (error) {
      if (this.#failing.has(app)) this.#log.debug({ app, error }, 'app reconciliation failed again');
      else this.#log.warn({ app, error }, 'app reconciliation failed; will retry');
      this.#failing.add(app);
      this.#wakeLater(app, RETRY_MS);
    } finally {
      this.#busy.delete(app);
      if (this.#dirty.size > MAX_AT_ONCE) this.#pumpLater();
      else this.#pump();
    }
  }

  /** Steps of idle apps do no I/O, so a sweep of many apps would block the event loop without this pause. */
  #pumpLater(): void {
    this.#cancelPump ??= this.#deps.clock.after(0, () => {
      this.#cancelPump = undefined;
      this.#pump();
    });
  }

  #controllerOf(app: string): Controller {
    const known = this.#controllers.get(app);
    if (known !== undefined) return known;
    const [group = '', name = ''] = app.split('/');
    const requeueAfter = (delayMs: number) => this.#wakeLater(app, delayMs);
    const created = this.#deps.createController(group, name, {
      log: this.#log,
      signal: this.#stopped.signal,
      requeueAfter,
    });
    this.#controllers.set(app, created);
    return created;
  }

  /** Drops the in-memory state of an app that is gone or has a new steward, because that state would become stale. */
  #forget(app: string): void {
    this.#controllers.delete(app);
    this.#failing.delete(app);
  }

  /** Keeps one timer per app, for the earliest request. Delays longer than `SWEEP_MS` are left to the sweep. */
  #wakeLater(app: string, delayMs: number): void {
    if (this.#stopped.signal.aborted || delayMs > SWEEP_MS) return;
    const { clock } = this.#deps;
    const dueMs = clock.monotonicMs() + Math.max(SOON_MS, delayMs);
    const known = this.#timers.get(app);
    if (known !== undefined && known.dueMs <= dueMs) return;
    known?.cancel();
    const cancel = clock.after(dueMs - clock.monotonicMs(), () => {
      this.#timers.delete(app);
      this.wake(app);
    });
    this.#timers.set(app, { dueMs, cancel });
  }
}
