import { ShoalError } from '../../../protocol/errors.ts';
import type { Clock } from '../lib/clock.ts';
import { dropOldest } from '../lib/core/drop-oldest.ts';
import { pause } from '../lib/pause.ts';
import type { Engine, EngineContainer, EngineEvent, Exec, ExecRequest } from './engine.ts';
import { MissedChecks } from './missed-checks.ts';

/** A pause waits this long for the execs that Docker is still starting. */
const EXEC_START_MS = 5_000;
const EXEC_POLL_MS = 50;
/** A pause keeps this far from the moment at which Docker starts a health check, or a quarter of a short interval. */
const CHECK_MARGIN_MS = 500;
const RECENT_EXECS_MAX = 256;
const RESUMED_MAX = 256;
const NEVER = new AbortController().signal;

type Paused = Pick<EngineContainer, 'engineId' | 'name' | 'labels'>;
type RecentExec = { readonly container: string; execId?: string };
type Matcher = (container: Paused) => boolean;

/**
 * Hides the agent's own pauses of a few seconds from its other services. Through `engine`, such a container is running, and a call
 * that would fail on it or resume it waits for the end of the pause. A pause by a user stays visible.
 */
export class BriefPauses {
  readonly engine: Engine;
  readonly #real: Engine;
  readonly #active = new Map<Paused, Promise<void>>();
  /** For each call in progress, the containers that have been paused at some time during it. */
  readonly #overlaps = new Set<Paused[]>();
  /** How many `pause` events are still to be dropped, by container. An event can arrive after its pause has ended. */
  readonly #expectedEvents = new Map<string, number>();

  /** The latest execs that may not run yet. Docker confirms a start early, and reports its failure only as the exec's output. */
  readonly #recentExecs = new Set<RecentExec>();
  /** When each container's last pause ended, which restarts the interval of its health check. */
  readonly #resumedAtMs = new Map<string, number>();
  readonly #clock: Clock;
  readonly #checks: MissedChecks;

  constructor(real: Engine, clock: Clock) {
    this.#real = real;
    this.#clock = clock;
    const forChecks: Pick<Engine, 'inspect' | 'healthcheckOf' | 'exec'> = {
      inspect: (...args) => real.inspect(...args),
      healthcheckOf: (...args) => real.healthcheckOf(...args),
      exec: (...args) => this.#exec(...args),
    };
    this.#checks = new MissedChecks(forChecks, clock, (id, check) =>
      this.undisturbed(named(id), check, ({ exitCode }) => exitCode === 0),
    );
    const shown = (container: EngineContainer, paused: readonly Paused[]) =>
      asRunning(this.#checks.apply(container), paused);
    const afterPause = <T>(idOrName: string, call: () => Promise<T>): Promise<T> => {
      const ends = this.#endsOf(named(idOrName));
      return ends.length === 0 ? call() : Promise.all(ends).then(call);
    };
    const overrides: Partial<Engine> = {
      list: (signal) => this.#track(async (paused) => (await real.list(signal)).map((each) => shown(each, paused))),
      inspect: (id, signal) =>
        this.#track(async (paused) => {
          const container = await real.inspect(id, signal);
          return container && shown(container, paused);
        }),
      events: (signal) => this.#events(signal),
      stop: (id, ...rest) => afterPause(id, () => real.stop(id, ...rest)),
      kill: (id, ...rest) => afterPause(id, () => real.kill(id, ...rest)),
      remove: (id, signal) => afterPause(id, () => real.remove(id, signal)),
      exec: (id, ...rest) =>
        this.undisturbed(
          named(id),
          () => this.#exec(id, ...rest),
          () => true,
        ),
    };
    this.engine = new Proxy(real, {
      get: (_, method: keyof Engine) => overrides[method] ?? real[method]?.bind(real),
    });
  }

  /** Hides the state of these containers until disposal. Call it before they are paused. */
  hide(containers: readonly Paused[]): Disposable {
    const { promise, resolve } = Promise.withResolvers<void>();
    for (const container of containers) this.#active.set(container, promise);
    for (const paused of this.#overlaps) paused.push(...containers);
    return {
      [Symbol.dispose]: () => {
        for (const container of containers) this.#active.delete(container);
        resolve();
        for (const { engineId } of containers) {
          this.#resumedAtMs.delete(engineId);
          this.#resumedAtMs.set(engineId, this.#clock.nowMs());
          void this.#checks.check(engineId, 'overdue');
        }
        dropOldest(this.#resumedAtMs, RESUMED_MAX);
      },
    };
  }

  /** Runs a container's health check now, instead of after Docker's interval. It counts only if it passes. */
  checkEarly(engineId: string): Promise<void> {
    return this.#checks.check(engineId, 'early');
  }

  /**
   * Waits until no process is starting in hidden containers, and no health check is about to. A pause makes such a process fail.
   * Worse, if it freezes `runc exec` half-way, Docker 20.10 cannot resume the container until that process is killed.
   */
  async awaitExecs(containers: readonly Paused[]): Promise<void> {
    const endMs = this.#clock.monotonicMs() + EXEC_START_MS;
    for (const exec of this.#recentExecs) {
      if (!containers.some(named(exec.container))) continue;
      const isStarting = async () =>
        this.#recentExecs.has(exec) &&
        (exec.execId === undefined || (await this.#real.isExecStarting(exec.execId, NEVER)));
      while (this.#clock.monotonicMs() < endMs && (await isStarting())) await pause(this.#clock, EXEC_POLL_MS, NEVER);
      this.#recentExecs.delete(exec);
    }
    const isAnyBusy = async () => (await Promise.all(containers.map((each) => this.#isBusy(each)))).includes(true);
    while (this.#clock.monotonicMs() < endMs && (await isAnyBusy())) await pause(this.#clock, EXEC_POLL_MS, NEVER);
  }

  /** Pauses a container without an event. */
  async pause(engineId: string, signal: AbortSignal): Promise<void> {
    this.#expect(engineId, 1);
    await this.#real.pause(engineId, signal).catch((error: unknown) => {
      this.#expect(engineId, -1);
      throw error;
    });
  }

  /** Runs `work` while no matching container is paused. If it fails and a pause has begun meanwhile, it runs once more. */
  async undisturbed<T>(matches: Matcher, work: () => Promise<T>, isSuccess: (result: T) => boolean): Promise<T> {
    for (let isLast = false; ; isLast = true) {
      const ends = this.#endsOf(matches);
      if (ends.length > 0) await Promise.all(ends);
      const done = await this.#track(async (paused) => {
        const isFinal = () => isLast || !paused.some(matches);
        try {
          const result = await work();
          return isSuccess(result) || isFinal() ? { result } : undefined;
        } catch (error) {
          if (isFinal()) throw error;
          return undefined;
        }
      });
      if (done !== undefined) return done.result;
    }
  }

  async #isBusy({ engineId }: Paused): Promise<boolean> {
    const check = await this.#real.healthcheckOf(engineId, NEVER).catch((error: unknown) => {
      if (!(error instanceof ShoalError && error.code === 'not-found')) throw error;
    });
    if (check !== undefined) {
      const dueMs = Math.max(check.lastRun.atMs, this.#resumedAtMs.get(engineId) ?? 0) + check.intervalMs;
      if (Math.abs(dueMs - this.#clock.nowMs()) < Math.min(CHECK_MARGIN_MS, check.intervalMs / 4)) return true;
    }
    return this.#real.hasStartingExec(engineId, NEVER);
  }

  async #exec(container: string, request: ExecRequest, signal: AbortSignal): Promise<Exec> {
    const recent: RecentExec = { container };
    const [oldest] = this.#recentExecs.add(recent);
    if (oldest !== undefined && this.#recentExecs.size > RECENT_EXECS_MAX) this.#recentExecs.delete(oldest);
    try {
      const exec = await this.#real.exec(container, request, signal);
      recent.execId = exec.id;
      return exec;
    } catch (error) {
      this.#recentExecs.delete(recent);
      throw error;
    }
  }

  #endsOf(matches: Matcher): Promise<void>[] {
    return [...this.#active].flatMap(([container, end]) => (matches(container) ? end : []));
  }

  async #track<T>(call: (paused: readonly Paused[]) => Promise<T>): Promise<T> {
    const paused = [...this.#active.keys()];
    this.#overlaps.add(paused);
    try {
      return await call(paused);
    } finally {
      this.#overlaps.delete(paused);
    }
  }

  async *#events(signal: AbortSignal): AsyncIterable<EngineEvent> {
    // The events of an earlier stream will not arrive.
    this.#expectedEvents.clear();
    for await (const event of this.#checks.merge(this.#real.events(signal))) {
      if (event.action === 'pause' && this.#expectedEvents.has(event.engineId)) this.#expect(event.engineId, -1);
      else yield event;
    }
  }

  #expect(engineId: string, change: number): void {
    const count = (this.#expectedEvents.get(engineId) ?? 0) + change;
    if (count > 0) this.#expectedEvents.set(engineId, count);
    else this.#expectedEvents.delete(engineId);
  }
}

const named =
  (idOrName: string): Matcher =>
  ({ engineId, name }) =>
    idOrName === engineId || idOrName === name;

const asRunning = (container: EngineContainer, paused: readonly Paused[]): EngineContainer =>
  container.state === 'paused' && paused.some(named(container.engineId))
    ? { ...container, state: 'running' }
    : container;
