import type { Affected, Condition, Controller, ControllerDefinition } from './controller.ts';
import { KeyFailures, type KeyFailuresDeps } from './key-failures.ts';
import type { KeyGuard } from './key-guard.ts';

/** Catches a change that no watch has seen. It is the only periodic work. */
const RESYNC_MS = 600_000;
const DEFAULT_CONCURRENCY = 16;
/** How long a key waits after a failed run during which it was woken. */
const WOKEN_RETRY_MS = 1_000;
/** The key under which a failure of `keys` or of a watch is reported, and under which `keys` is skipped if it ends the agent. */
const LISTING = '*';

export interface WorkQueueDeps extends KeyFailuresDeps {
  readonly isSteward: (catalogKey: string) => boolean;
  readonly holds: (condition: Condition) => boolean;
  /** Whether this member is fetching what it has missed in a freeze or a partition. */
  readonly isCatchingUp?: () => boolean;
  /** Called when keys wait for a condition. */
  readonly onBlocked: () => void;
  /** Only the agent has one. */
  readonly guard?: KeyGuard;
}

type Timer = { readonly dueMs: number; readonly cancel: () => void };

/** Runs one controller: each key at most once at a time, and once more if it was woken meanwhile. */
export class WorkQueue implements Controller {
  readonly definition: ControllerDefinition;
  readonly failures: KeyFailures;
  /** The number of runs since the start. */
  runs = 0;
  readonly #deps: WorkQueueDeps;
  readonly #due = new Set<string>();
  readonly #running = new Map<string, { readonly abort: AbortController; readonly done: Promise<void> }>();
  /** The keys that this member has run, and has not forgotten. */
  readonly #owned = new Set<string>();
  readonly #keyTimers = new Map<string, Timer>();
  readonly #ownTimers = new Map<'pump' | 'all' | 'takeover', Timer>();
  /** Which keys the next turn lists: all, or those that this member has become the steward of. */
  #listing: 'all' | 'takeover' | undefined;
  #phase: 'new' | 'started' | 'stopped' = 'new';

  constructor(definition: ControllerDefinition, deps: WorkQueueDeps) {
    this.definition = definition;
    this.#deps = deps;
    this.failures = new KeyFailures(definition, deps);
    for (const subscribe of definition.watches ?? []) subscribe((affected, source) => this.#onChange(affected, source));
  }

  start(): void {
    this.#phase = 'started';
    // The first listing releases those that are gone, or have another steward.
    for (const { controller, key } of this.#deps.guard?.skipped() ?? [])
      if (controller === this.definition.name && key !== LISTING) this.#owned.add(key);
    this.wakeAll();
  }

  /** Resolves when all runs have ended. */
  async stop(): Promise<void> {
    this.#phase = 'stopped';
    for (const { cancel } of [...this.#keyTimers.values(), ...this.#ownTimers.values()]) cancel();
    for (const { abort } of this.#running.values()) abort.abort();
    await Promise.all(this.#running.values().map(({ done }) => done));
  }

  wake(key = '', delayMs = this.definition.debounceMs ?? 0): void {
    if (this.#phase === 'stopped' || this.#due.has(key) || !this.#isOwn(key)) return;
    if (delayMs <= 0 || this.#phase === 'new') this.#enqueue(key);
    else this.#schedule(this.#keyTimers, key, delayMs, () => this.#enqueue(key));
  }

  wakeAll(): void {
    this.#listAfter('all', this.definition.debounceMs ?? 0);
  }

  /** Takes over and gives up keys. Call it when the set of live members has changed. */
  stewardsChanged(): void {
    if (this.definition.stewardKey !== undefined) this.#listAfter('takeover', 0);
  }

  /** Cancels the runs that are no longer allowed, and starts those that are due. */
  pump(): void {
    if (this.#phase !== 'started' || (this.#due.size + this.#running.size === 0 && !this.#listing)) return;
    const { requires = [], concurrency = DEFAULT_CONCURRENCY } = this.definition;
    if (!requires.every(this.#deps.holds)) {
      for (const { abort } of this.#running.values()) abort.abort();
      // A pause may last for days, and its end is announced.
      if (!requires.includes('resumed') || this.#deps.holds('resumed')) this.#deps.onBlocked();
      return;
    }
    if (requires.includes('synced') && this.#deps.isCatchingUp?.()) {
      this.#deps.onBlocked();
      return;
    }
    if (this.#listing !== undefined) this.#list();
    for (const key of this.#due) {
      if (this.#running.size >= concurrency) return;
      if (this.#running.has(key)) continue;
      this.#due.delete(key);
      this.#keyTimers.get(key)?.cancel();
      this.#keyTimers.delete(key);
      if (!this.#isOwn(key) || this.#postponeIfSkipped(key)) continue;
      const abort = new AbortController();
      this.#running.set(key, { abort, done: this.#run(key, abort.signal) });
    }
  }

  /** Returns the catalog key whose steward reconciles a key, if it has one. */
  stewardKeyOf(key: string): string | undefined {
    try {
      return key === LISTING ? undefined : this.definition.stewardKey?.(key);
    } catch {
      // `#isOwn` reports the failure.
      return undefined;
    }
  }

  #onChange(affected: () => Affected, source: 'record' | undefined): void {
    try {
      const keys = affected();
      const isAffected = (key: string) => keys === 'all' || key === LISTING || [...keys].includes(key);
      // Only a listing retries a listing that was skipped.
      if (source === 'record' && this.#deps.guard?.noteChange(this.definition.name, isAffected)) this.wakeAll();
      if (keys === 'all') this.wakeAll();
      else for (const key of keys) this.wake(key);
    } catch (error) {
      this.#listAfter('all', this.failures.add(LISTING, error));
    }
  }

  #listAfter(listing: 'all' | 'takeover', delayMs: number): void {
    this.#schedule(this.#ownTimers, listing, delayMs, () => {
      if (this.#listing !== 'all') this.#listing = listing;
      // Also while a condition blocks the rest, because another steward may act meanwhile.
      for (const key of this.#owned) if (!this.#isOwn(key)) this.#release(key);
      this.pump();
    });
  }

  #list(): void {
    const isAll = this.#listing === 'all';
    const failedBefore = this.failures.total;
    this.#listing = undefined;
    const skippedMs = this.#deps.guard?.admit(this.#named(LISTING)) ?? 0;
    if (skippedMs > 0) {
      this.#listAfter('all', skippedMs);
      return;
    }
    try {
      const keys = this.#guarded(LISTING, () => new Set(this.definition.keys?.() ?? ['']));
      for (const key of keys) if ((isAll || !this.#owned.has(key)) && this.#isOwn(key)) this.#due.add(key);
      for (const key of this.#owned)
        if (![keys, this.#due, this.#running, this.#keyTimers].some((each) => each.has(key))) this.#release(key);
      if (this.failures.total === failedBefore) this.failures.clear(LISTING);
      if (isAll) this.#listAfter('all', Math.ceil(RESYNC_MS * (1 - this.#deps.clock.random() / 10)));
    } catch (error) {
      this.#listAfter('all', this.failures.add(LISTING, error));
    }
    this.#deps.guard?.ended(this.#named(LISTING));
  }

  #postponeIfSkipped(key: string): boolean {
    const delayMs = this.#deps.guard?.admit(this.#named(key)) ?? 0;
    if (delayMs === 0) return false;
    this.#owned.add(key);
    this.wake(key, delayMs);
    return true;
  }

  #guarded<T>(key: string, work: () => T): T {
    const { guard } = this.#deps;
    return guard === undefined ? work() : guard.run(this.#named(key), work);
  }

  #named(key: string) {
    return { controller: this.definition.name, key };
  }

  /** Never rejects. */
  async #run(key: string, signal: AbortSignal): Promise<void> {
    this.#owned.add(key);
    this.runs += 1;
    let delayMs: number | undefined;
    try {
      // The caller first registers the run.
      await Promise.resolve();
      delayMs = (await this.#guarded(key, () => this.definition.reconcile(key, signal)))?.requeueAfterMs;
      this.failures.clear(key);
    } catch (error) {
      if (!signal.aborted) delayMs = this.failures.add(key, error);
      // The run may have woken itself, as with a write that has reached the catalog but not the disk.
      if (delayMs !== undefined && this.#due.delete(key)) delayMs = Math.min(delayMs, WOKEN_RETRY_MS);
    }
    this.#running.delete(key);
    this.#deps.guard?.ended(this.#named(key));
    if (!this.#owned.has(key)) this.#release(key);
    if (signal.aborted) this.wake(key);
    else if (delayMs !== undefined) this.wake(key, Math.max(1, delayMs));
    if (this.#due.size > 0) this.#pumpSoon();
  }

  #release(key: string): void {
    this.#owned.delete(key);
    this.#running.get(key)?.abort.abort();
    if (this.#running.has(key)) return;
    this.failures.clear(key);
    this.#deps.guard?.release(this.#named(key));
    try {
      this.definition.forget?.(key);
    } catch (error) {
      this.#listAfter('all', this.failures.add(LISTING, error));
    }
  }

  #isOwn(key: string): boolean {
    const { stewardKey } = this.definition;
    try {
      return stewardKey === undefined || this.#phase === 'new' || this.#deps.isSteward(stewardKey(key));
    } catch (error) {
      this.#listAfter('all', this.failures.add(LISTING, error));
      return false;
    }
  }

  #enqueue(key: string): void {
    this.#due.add(key);
    this.#pumpSoon();
  }

  /** Runs that do no I/O would otherwise block the event loop. */
  #pumpSoon(): void {
    this.#schedule(this.#ownTimers, 'pump', 0, () => this.pump());
  }

  /** Keeps one timer for each name, for the earliest request. A steady stream of changes could starve one that was postponed. */
  #schedule<Name>(timers: Map<Name, Timer>, name: Name, requestedMs: number, action: () => void): void {
    const { clock } = this.#deps;
    // Node.js fires a timer of more than 24 days at once.
    const delayMs = Math.min(requestedMs, RESYNC_MS);
    const known = timers.get(name);
    const dueMs = clock.monotonicMs() + delayMs;
    if (this.#phase !== 'started' || !Number.isFinite(requestedMs) || (known !== undefined && known.dueMs <= dueMs))
      return;
    known?.cancel();
    const cancel = clock.after(delayMs, () => {
      timers.delete(name);
      action();
    });
    timers.set(name, { dueMs, cancel });
  }
}
