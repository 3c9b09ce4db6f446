import { ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CopyFacts } from '../../../protocol/schemas/storage/volume.ts';
import { isLost, type VolumeUser } from '../../foundation/docker/engine.ts';
import { KeyedQueue } from '../../foundation/lib/keyed-queue.ts';
import type { VolumesContext } from './context.ts';
import type { LocalCopies } from './local-copies.ts';
import type { PauseWatchdog } from './volume-files.ts';

/** The agent ends a pause first, then the watchdog. Both leave Docker time to resume the containers within the limit. */
export const AGENT_MS = limits.pauseMs - 1_000;
const WATCHDOG_MS = limits.pauseMs - 500;
/** After a pause, the containers run for at least this long, and for at least as long as they were paused. */
const REST_MS = 1_000;
const NEVER = new AbortController().signal;

export interface Paused<T> {
  readonly result: T;
  readonly pausedAtMs: number;
  /** 0 if no writer was running. */
  readonly pausedMs: number;
}

export interface PauseSteps<T> {
  /** Runs when no other pause can come first. `waitedMs` is how long that took. */
  readonly before?: (waitedMs: number) => Promise<void>;
  /** Runs last before the pause, when no container can start on the volumes. */
  readonly whenReady?: () => Promise<void>;
  readonly during: (signal: AbortSignal) => Promise<T>;
}

/** Pauses all containers that write to some volumes. See docs/decisions/0021-point-in-time-copies.md. */
export class WriterPauses {
  readonly #context: VolumesContext;
  readonly #copies: LocalCopies;
  /** A container mounts only volumes of its own stack. So one pause per stack at a time means one per container. */
  readonly #turns = new KeyedQueue(limits.containersPerHost);

  constructor(context: VolumesContext, copies: LocalCopies) {
    this.#context = context;
    this.#copies = copies;
  }

  /** @throws ShoalError timeout if `during` is too slow, or conflict if a writer ran meanwhile */
  async run<T>(copies: readonly CopyFacts[], steps: PauseSteps<T>, signal: AbortSignal): Promise<Paused<T>> {
    const { clock, volumeFiles } = this.#context;
    const askedAtMs = clock.monotonicMs();
    const turn = Promise.withResolvers<void>();
    let restMs = 0;
    try {
      for (const stack of [...new Set(copies.map((copy) => copy.stack))].sort())
        await this.#takeTurn(stack, turn.promise, signal);
      await steps.before?.(clock.monotonicMs() - askedAtMs);
      return await this.#withoutStarts(copies, async () => {
        this.#copies.requireCurrent(copies);
        const isIdle = !(await this.hasWriters(copies, signal));
        await using watchdog = isIdle ? undefined : await volumeFiles.startWatchdog(signal);
        await steps.whenReady?.();
        const writers = watchdog ? await this.#writers(copies, signal) : [];
        const pausedAtMs = clock.nowMs();
        let pausedMs = 0;
        const result = await this.#whilePaused(writers, watchdog, steps.during, signal, (tookMs) => {
          if (writers.length === 0) return;
          pausedMs = Math.round(tookMs);
          restMs = Math.max(REST_MS, pausedMs);
        });
        // Only Shoal's own containers are kept from starting.
        const late = (await this.#writers(copies, signal)).find(
          ({ engineId }) => !writers.some((writer) => writer.engineId === engineId),
        );
        if (late !== undefined) throw disturbedBy(late);
        return { result, pausedAtMs, pausedMs };
      });
    } finally {
      if (restMs === 0) turn.resolve();
      else clock.after(restMs, turn.resolve);
    }
  }

  /** Checks whether `run` would pause any container now. */
  async hasWriters(copies: readonly CopyFacts[], signal: AbortSignal): Promise<boolean> {
    return (await this.#writers(copies, signal)).length > 0;
  }

  /** Resolves when it is the caller's turn, which lasts until `end`. */
  #takeTurn(stack: string, end: Promise<void>, signal: AbortSignal): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.#turns
      .run(stack, () => {
        resolve();
        return end;
      })
      .catch(reject);
    return unlessAborted(promise, signal);
  }

  #withoutStarts<T>(copies: readonly CopyFacts[], work: () => Promise<T>): Promise<T> {
    const [stack] = copies.map((copy) => copy.stack).sort();
    if (stack === undefined) return work();
    const names = copies.flatMap((copy) => (copy.stack === stack ? copy.volume : []));
    const others = copies.filter((copy) => copy.stack !== stack);
    return this.#copies.exclusively(stack, names, () => this.#withoutStarts(others, work));
  }

  /** Lists the writers that need a pause. One that a user has paused stays as it is. */
  async #writers(copies: readonly CopyFacts[], signal: AbortSignal): Promise<VolumeUser[]> {
    const users = await this.#copies.users(copies, signal);
    const writers = users.filter(({ isRunning, isWriter, isPaused }) => isRunning && isWriter && !isPaused);
    return [...new Map(writers.map((writer) => [writer.engineId, writer])).values()];
  }

  async #whilePaused<T>(
    writers: readonly VolumeUser[],
    watchdog: PauseWatchdog | undefined,
    work: (signal: AbortSignal) => Promise<T>,
    outer: AbortSignal,
    onResumed: (tookMs: number) => void,
  ): Promise<T> {
    const { clock, briefPauses } = this.#context;
    const limit = new AbortController();
    const signal = AbortSignal.any([outer, limit.signal]);
    const tooSlow = () =>
      new ShoalError('timeout', msg('volumes.pause-too-short', { seconds: limits.pauseMs / 1_000 }));
    using stack = new DisposableStack();
    stack.use(briefPauses.hide(writers));
    await briefPauses.awaitExecs(writers);
    if (writers.length > 0) stack.defer(clock.after(AGENT_MS, () => limit.abort(tooSlow())));
    await watchdog?.arm(
      writers.map(({ engineId }) => engineId),
      WATCHDOG_MS,
    );
    const startMs = clock.monotonicMs();
    // Docker would complete an aborted pause after the resume, so each container is resumed only after its response.
    const pauses = writers.map((writer) => ({ writer, isPaused: this.#pause(writer) }));
    const outcome = unlessAborted(Promise.all(pauses.map(({ isPaused }) => isPaused)), signal).then(() =>
      unlessAborted(work(signal), signal),
    );
    await outcome.catch(() => undefined);
    const resumes = await Promise.allSettled(
      pauses.map(async ({ writer, isPaused }) => {
        if (await isPaused.catch(() => true)) await this.#resume(writer);
      }),
    );
    onResumed(clock.monotonicMs() - startMs);
    const failures = resumes.flatMap((resume): unknown[] => (resume.status === 'rejected' ? [resume.reason] : []));
    // The other errors say that the app is running again.
    const stuck = failures.find((error) => error instanceof ShoalError && isLost(error));
    if (stuck !== undefined) throw stuck;
    const [failure] = failures;
    if (failure === undefined) await watchdog?.disarm();
    const result = await outcome;
    if (failure !== undefined) throw limit.signal.reason ?? failure;
    return result;
  }

  /** Returns false if the container has ended meanwhile. */
  async #pause(writer: VolumeUser): Promise<boolean> {
    const { briefPauses, engine } = this.#context;
    try {
      await briefPauses.pause(writer.engineId, NEVER);
      return true;
    } catch (error) {
      const state = (await engine.inspect(writer.engineId, NEVER))?.state ?? 'exited';
      if (['exited', 'dead', 'removing'].includes(state)) return false;
      throw error;
    }
  }

  /** Docker refuses this if the container is no longer paused, which proves that it may have written. */
  async #resume(writer: VolumeUser): Promise<void> {
    await this.#context.engine.unpause(writer.engineId, NEVER).catch((error: unknown) => {
      if (!(error instanceof ShoalError)) throw error;
      if (isLost(error)) throw new ShoalError(error.code, msg('volumes.not-resumed', { container: writer.name }));
      throw ['conflict', 'not-found'].includes(error.code) ? disturbedBy(writer) : error;
    });
  }
}

const disturbedBy = ({ name }: VolumeUser) =>
  new ShoalError('conflict', msg('volumes.pause-disturbed', { container: name }));

/** Rejects with the signal's reason as soon as it aborts. */
async function unlessAborted<T>(promise: Promise<T>, signal: AbortSignal): Promise<T> {
  const aborted = Promise.withResolvers<never>();
  const abort = () => aborted.reject(signal.reason);
  if (signal.aborted) abort();
  signal.addEventListener('abort', abort);
  try {
    return await Promise.race([aborted.promise, promise]);
  } finally {
    signal.removeEventListener('abort', abort);
  }
}
