import { ShoalError } from '../../../protocol/errors.ts';
import { type Engine, type EngineContainer, type EngineEvent, SUBSCRIBED } from '../../foundation/docker/engine.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { backoffMs } from '../../foundation/lib/core/backoff.ts';
import type { Log } from '../../foundation/lib/log.ts';
import { pause } from '../../foundation/lib/pause.ts';

/** Interval of the full resync, which recovers from missed events. */
const RESYNC_MS = 30_000;
/** A resync triggered by an event waits this long, so that several events share one. */
const RESYNC_SOON_MS = 250;
/** Minimum interval between triggered resyncs, because other programs may create and remove containers constantly. */
const RESYNC_GAP_MS = 1_000;
const RETRY_FIRST_MS = 100;
const RETRY_CAP_MS = 5_000;

/** The engine's state at the time of one resync. */
export interface EngineSnapshot {
  readonly containers: readonly EngineContainer[];
  /** Set only in a full resync, because listing images is expensive. */
  readonly images: readonly string[] | undefined;
  /** Set only in the first resync after a gap in the events. The version can only change when the engine restarts. */
  readonly engineVersion: string | undefined;
  /** After a gap in the events, those that the engine remembers. They tell why a container has exited. */
  readonly recentEvents: readonly EngineEvent[];
}

type Scope = 'containers' | 'everything';

export interface EngineWatcherDeps {
  readonly engine: Engine;
  readonly clock: Clock;
  readonly log: Log;
  /** Called before each container list is requested. Its result is passed to `onSnapshot` with that list. */
  readonly mark: () => number;
  readonly onSnapshot: (snapshot: EngineSnapshot, mark: number, isAfterLoss: boolean) => void;
  readonly onEvent: (event: EngineEvent) => void;
  readonly onState: (isReady: boolean) => void;
}

/**
 * Watches the engine's events and reachability, and resyncs every 30 s and after each gap in the events. If the engine is
 * unreachable, the watcher reconnects indefinitely with jittered exponential backoff of up to 5 s.
 */
export class EngineWatcher {
  readonly #deps: EngineWatcherDeps;
  readonly #stopped = new AbortController();
  readonly #firstAttempt = Promise.withResolvers<void>();
  #isReady = false;
  #attempts = 0;
  #isAfterLoss = true;
  #stream = new AbortController();
  #listing = false;
  #cancelSoon: (() => void) | undefined;
  #askedAgain: Scope | undefined;
  #listedAtMs = Number.NEGATIVE_INFINITY;

  constructor(deps: EngineWatcherDeps) {
    this.#deps = deps;
  }

  /** Resolves after the first resync, or as soon as the engine is found to be unreachable. */
  async start(): Promise<void> {
    const cancel = this.#deps.clock.every(RESYNC_MS, () => void this.#resync('everything'));
    this.#stopped.signal.addEventListener('abort', cancel, { once: true });
    void this.#watch();
    await this.#firstAttempt.promise;
  }

  stop(): void {
    this.#stopped.abort();
    this.#cancelSoon?.();
    this.#firstAttempt.resolve();
  }

  /** Schedules a resync of the containers. Calls in quick succession share one. */
  resyncSoon(): void {
    if (this.#cancelSoon !== undefined || this.#stopped.signal.aborted) return;
    const gapMs = this.#listedAtMs + RESYNC_GAP_MS - this.#deps.clock.monotonicMs();
    this.#cancelSoon = this.#deps.clock.after(Math.max(RESYNC_SOON_MS, gapMs), () => {
      this.#cancelSoon = undefined;
      void this.#resync('containers');
    });
  }

  async #watch(): Promise<void> {
    const { signal } = this.#stopped;
    while (!signal.aborted) {
      this.#stream = new AbortController();
      const cause = await this.#follow(AbortSignal.any([signal, this.#stream.signal]));
      if (signal.aborted) return;
      this.#isAfterLoss = true;
      // One broken stream may be transient. The engine counts as unreachable once a reconnect fails too.
      if (this.#attempts > 0 || !this.#isReady) this.#lost(cause);
      await this.#pause();
    }
  }

  /** Forwards events until the stream ends, and returns the reason it ended. */
  async #follow(signal: AbortSignal): Promise<string> {
    try {
      for await (const event of this.#deps.engine.events(signal)) {
        if (event.action === SUBSCRIBED) void this.#resync('everything');
        else this.#deps.onEvent(event);
      }
      return 'the event stream ended';
    } catch (error) {
      if (error instanceof ShoalError) return error.message;
      throw error;
    }
  }

  /** Runs one resync at a time. A request that arrives during a resync causes one more afterward. */
  async #resync(scope: Scope): Promise<void> {
    if (this.#listing) {
      if (this.#askedAgain !== 'everything') this.#askedAgain = scope;
      return;
    }
    this.#listing = true;
    let next: Scope | undefined = scope;
    while (next !== undefined && !this.#stopped.signal.aborted) {
      this.#askedAgain = undefined;
      await this.#list(next);
      next = this.#askedAgain;
    }
    this.#listing = false;
  }

  async #list(scope: Scope): Promise<void> {
    const { mark, onSnapshot, onState, log, clock } = this.#deps;
    const { signal } = this.#stopped;
    const stream = this.#stream;
    const changes = mark();
    const isAfterLoss = this.#isAfterLoss;
    this.#listedAtMs = clock.monotonicMs();
    try {
      const snapshot = await this.#takeSnapshot(scope, isAfterLoss);
      if (signal.aborted) return;
      this.#isAfterLoss = false;
      this.#attempts = 0;
      onSnapshot(snapshot, changes, isAfterLoss);
      if (!this.#isReady) {
        this.#isReady = true;
        log.info(
          { engineVersion: snapshot.engineVersion, containers: snapshot.containers.length },
          'connected to Docker',
        );
        onState(true);
      }
      this.#firstAttempt.resolve();
    } catch (error) {
      if (signal.aborted) return;
      if (!(error instanceof ShoalError)) throw error;
      this.#isAfterLoss = true;
      // As with the stream, a single error may be transient. A timeout counts as an outage at once.
      if (error.code === 'timeout' || this.#attempts > 0 || !this.#isReady) this.#lost(error.message);
      stream.abort();
    }
  }

  async #takeSnapshot(scope: Scope, isAfterLoss: boolean): Promise<EngineSnapshot> {
    const { engine } = this.#deps;
    const { signal } = this.#stopped;
    const containers = await engine.list(signal);
    const [images, engineVersion, recentEvents] = await Promise.all([
      scope === 'everything' || isAfterLoss ? engine.images(signal) : undefined,
      isAfterLoss ? engine.version(signal) : undefined,
      isAfterLoss && containers.some(({ state }) => state === 'exited') ? engine.recentEvents(signal) : [],
    ]);
    return { containers, images, engineVersion, recentEvents };
  }

  #lost(cause: string): void {
    if (this.#isReady) {
      this.#isReady = false;
      this.#deps.log.warn({ cause }, 'Docker is not responding');
      this.#deps.onState(false);
    }
    this.#firstAttempt.resolve();
  }

  #pause(): Promise<boolean> {
    const { clock } = this.#deps;
    this.#attempts += 1;
    const delayMs = backoffMs(this.#attempts, RETRY_FIRST_MS, RETRY_CAP_MS) * (0.5 + clock.random() / 2);
    return pause(clock, delayMs, this.#stopped.signal);
  }
}
