import { ShoalError } from '../../../protocol/errors.ts';
import type { Clock } from '../lib/clock.ts';
import type { Engine, EngineContainer, EngineEvent, EngineHealthcheck } from './engine.ts';

/** Docker keeps as much of a check's output. */
const OUTPUT_LENGTH_MAX = 4_096;
/** Docker's exit code for a check that timed out. */
const TIMED_OUT = -1;
const NEVER = new AbortController().signal;

type CheckEngine = Pick<Engine, 'inspect' | 'healthcheckOf' | 'exec'>;
type Outcome = NonNullable<EngineContainer['failedCheck']>;

/** The last check that the agent has run in a container. */
interface Result {
  readonly atMs: number;
  readonly outcome: Outcome;
  readonly failures: number;
  readonly health: EngineContainer['health'];
  /** What Docker reported at that time. The result replaces it until it changes. */
  readonly over: Pick<EngineContainer, 'health' | 'startedAt'>;
}

/** Runs a check while the container is not paused, and repeats one that a pause has interrupted. */
type Undisturbed = (engineId: string, check: () => Promise<Outcome>) => Promise<Outcome>;

/** Docker restarts the interval of a health check after each pause. This runs the checks that frequent pauses keep it from running, and early ones. */
export class MissedChecks {
  readonly #real: CheckEngine;
  readonly #clock: Clock;
  readonly #undisturbed: Undisturbed;
  readonly #results = new Map<string, Result>();
  readonly #running = new Set<string>();
  readonly #listeners = new Set<(event: EngineEvent) => void>();

  constructor(real: CheckEngine, clock: Clock, undisturbed: Undisturbed) {
    this.#real = real;
    this.#clock = clock;
    this.#undisturbed = undisturbed;
  }

  /** Runs the container's check if it is overdue. An early check runs at once, and counts only if it passes. */
  async check(engineId: string, when: 'overdue' | 'early'): Promise<void> {
    if (this.#running.has(engineId)) return;
    this.#running.add(engineId);
    try {
      await this.#catchUp(engineId, when === 'early');
    } catch (error) {
      // Docker is down, or the container has exited. Both are reported elsewhere.
      if (!(error instanceof ShoalError)) throw error;
    } finally {
      this.#running.delete(engineId);
    }
  }

  /** Returns the container with the health that the agent's checks have found. */
  apply(container: EngineContainer): EngineContainer {
    const result = this.#resultFor(container);
    if (result === undefined) return container;
    return {
      ...container,
      health: result.health,
      ...(result.outcome.exitCode !== 0 && { failedCheck: result.outcome }),
    };
  }

  /** Adds a `health_status` event for each of the agent's checks to Docker's events. */
  async *merge(real: AsyncIterable<EngineEvent>): AsyncIterable<EngineEvent> {
    const events = real[Symbol.asyncIterator]();
    const own = new Map<string, EngineEvent>();
    let wake = () => {};
    const listener = (event: EngineEvent) => {
      own.set(event.engineId, event);
      wake();
    };
    this.#listeners.add(listener);
    try {
      for (;;) {
        const next = events.next();
        let hasNext = false;
        const onNext = () => {
          hasNext = true;
          wake();
        };
        next.then(onNext, onNext);
        while (!hasNext || own.size > 0) {
          const [event] = own.values();
          if (event !== undefined && own.delete(event.engineId)) yield event;
          else
            await new Promise<void>((resolve) => {
              wake = resolve;
            });
        }
        const { done, value } = await next;
        if (done) return;
        if (['health_status', 'die', 'destroy'].includes(value.action)) this.#results.delete(value.engineId);
        yield value;
      }
    } finally {
      this.#listeners.delete(listener);
      events.return?.().catch(() => undefined);
    }
  }

  #resultFor({ engineId, health, startedAt }: EngineContainer): Result | undefined {
    const result = this.#results.get(engineId);
    return result?.over.health === health && result.over.startedAt === startedAt ? result : undefined;
  }

  async #catchUp(engineId: string, isEarly: boolean): Promise<void> {
    const check = await this.#real.healthcheckOf(engineId, NEVER);
    const before = check && (await this.#real.inspect(engineId, NEVER));
    if (check === undefined || before?.state !== 'running') return;
    const last = this.#resultFor(before);
    const latest = last !== undefined && last.atMs > check.lastRun.atMs ? last : check.lastRun;
    const atMs = this.#clock.nowMs();
    if (!isEarly && atMs - latest.atMs < check.intervalMs) return;
    const outcome = await this.#undisturbed(engineId, () => this.#run(engineId, check));
    if (isEarly && outcome.exitCode !== 0) return;
    const container = await this.#real.inspect(engineId, NEVER);
    if (container?.startedAt !== before.startedAt || !['running', 'paused'].includes(container.state)) return;
    const known = this.apply(container).health;
    const isStarting = known === 'starting' && atMs - Date.parse(container.startedAt) < check.startPeriodMs;
    const failures = outcome.exitCode === 0 || isStarting ? 0 : latest.failures + 1;
    let health = known;
    if (outcome.exitCode === 0) health = 'healthy';
    else if (failures >= check.retries) health = 'unhealthy';
    const over = { health: container.health, startedAt: container.startedAt };
    this.#results.set(engineId, { atMs, outcome, failures, health, over });
    const event = { engineId, action: 'health_status', atMs: this.#clock.nowMs(), labels: container.labels, health };
    for (const listener of this.#listeners) listener(event);
  }

  async #run(engineId: string, { command, timeoutMs }: EngineHealthcheck): Promise<Outcome> {
    const exec = await this.#real.exec(engineId, { command, tty: false, cols: 80, rows: 24 }, NEVER);
    exec.endInput();
    let output = '';
    const read = async () => {
      for await (const { bytes } of exec.output)
        if (output.length < OUTPUT_LENGTH_MAX) output += Buffer.from(bytes.subarray(0, OUTPUT_LENGTH_MAX)).toString();
      return exec.exitCode();
    };
    const timeout = Promise.withResolvers<number>();
    const cancel = this.#clock.after(timeoutMs, () => timeout.resolve(TIMED_OUT));
    const exitCode = await Promise.race([read(), timeout.promise]).finally(cancel);
    if (exitCode === TIMED_OUT) await exec.kill();
    return { exitCode, output };
  }
}
