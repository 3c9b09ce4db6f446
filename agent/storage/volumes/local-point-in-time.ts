import type { CopyFacts } from '../../../protocol/schemas/storage/volume.ts';
import { pause } from '../../foundation/lib/pause.ts';
import type { VolumesContext } from './context.ts';
import { type Barrier, CopyBarriers } from './copy-barriers.ts';
import { readVolume } from './core/copies.ts';
import type { LocalCopies } from './local-copies.ts';
import type {
  Captured,
  FrozenVolume,
  PointInTime,
  PointInTimeCopy,
  TakeOptions,
  Together,
  VolumeRef,
  Witness,
} from './point-in-time.ts';
import type { StagedTransfer, VolumeClone } from './volume-files.ts';
import { type Paused, WriterPauses } from './writer-pauses.ts';

/** Passes are repeated while the app runs, until one is this short, is hardly shorter than the last, or the limit is reached. */
const SHORT_PASS_MS = 500;
const SHRINK_FACTOR = 0.75;
const LIVE_PASSES_MAX = 5;
const PROGRESS_MS = 2_000;
/** Measuring the progress takes at most one part in this many of the time. */
const PROGRESS_SHARE = 10;
/** How long a host waits for the others: to copy their volumes, to get their turn, and to stop their containers. */
const COPY_MS = 12 * 3_600_000;
const TURN_MS = 3 * 60_000;
const STOP_MS = 15 * 60_000;

/** The passes over all volumes of one copy. */
interface Passes {
  live(): Promise<void>;
  final(signal: AbortSignal): Promise<void>;
}

/** Copies volumes to temporary Docker volumes while their apps run, and pauses the writers for a last pass over what has changed. */
export class LocalPointInTime implements PointInTime {
  readonly #context: VolumesContext;
  readonly #copies: LocalCopies;
  readonly #pauses: WriterPauses;
  readonly #barriers: CopyBarriers;

  constructor(context: VolumesContext, copies: LocalCopies) {
    this.#context = context;
    this.#copies = copies;
    this.#pauses = new WriterPauses(context, copies);
    this.#barriers = new CopyBarriers(context);
  }

  async capture(
    refs: readonly VolumeRef[],
    transfers: readonly StagedTransfer[],
    signal: AbortSignal,
  ): Promise<Captured> {
    const { clock } = this.#context;
    const sources = await this.#currentCopies(refs, signal);
    const stage = async (isFinal: boolean, passSignal: AbortSignal) =>
      void (await Promise.all(transfers.map((transfer) => transfer.stage(isFinal, passSignal))));
    const live = () => stage(false, signal);
    await this.#converge({ live });
    // Each volume is confirmed from before this instant until after it, so they also match each other.
    const atMs = clock.monotonicMs();
    if ((await Promise.all(transfers.map((transfer) => transfer.confirm()))).every(Boolean))
      return { atMs, pausedMs: 0 };
    const { result, pausedMs } = await this.#pauses.run(
      sources,
      {
        before: async (waitedMs) => (waitedMs > SHORT_PASS_MS ? live() : undefined),
        async during(limited) {
          const startMs = clock.monotonicMs();
          await stage(true, limited);
          return startMs;
        },
      },
      signal,
    );
    return { atMs: result, pausedMs };
  }

  async take(refs: readonly VolumeRef[], options: TakeOptions, signal: AbortSignal): Promise<PointInTimeCopy> {
    const { volumeFiles } = this.#context;
    await using stack = new AsyncDisposableStack();
    using barrier = this.#barriers.join(options.together);
    const sources = await this.#currentCopies(refs, signal);
    const pairs: { source: CopyFacts; clone: VolumeClone }[] = [];
    for (const source of sources)
      pairs.push({ source, clone: stack.use(await volumeFiles.clone(source.dockerName, signal)) });
    const clones = pairs.map(({ clone }) => clone);
    const passes: Passes = {
      async live() {
        for (const clone of clones) await clone.update(false, signal);
      },
      final: async (limited) => void (await Promise.all(clones.map((clone) => clone.update(true, limited)))),
    };
    await this.#reporting(clones, options.onProgress, () => this.#converge(passes));
    await this.#awaitOthers(barrier, passes, signal);
    const { pausedAtMs, pausedMs } = await (options.stop
      ? this.#finishStopped(sources, barrier, passes, signal)
      : this.#finishPaused(sources, barrier, passes, signal));
    const volumes: FrozenVolume[] = [];
    for (const { source, clone } of pairs) volumes.push(await this.#describe(source, clone.dockerName, signal));
    options.onProgress?.(volumes.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0));
    const resources = stack.move();
    const takenAt = new Date(pausedAtMs).toISOString();
    return { takenAt, pausedMs, volumes, [Symbol.asyncDispose]: () => resources.disposeAsync() };
  }

  witness(together: Together, id: string): Witness {
    return this.#barriers.witness(together, id, COPY_MS);
  }

  async readInPlace(
    refs: readonly VolumeRef[],
    { stop }: Pick<TakeOptions, 'stop'>,
    read: (volumes: readonly FrozenVolume[]) => Promise<void>,
    signal: AbortSignal,
  ): Promise<void> {
    const sources = await this.#currentCopies(refs, signal);
    const work = async () =>
      read(await Promise.all(sources.map((each) => this.#describe(each, each.dockerName, signal))));
    await (stop ? this.#copies.whileStoppedUntilReady(sources, signal, work) : work());
  }

  async #describe(source: CopyFacts, dockerName: string, signal: AbortSignal): Promise<FrozenVolume> {
    const { volumeFiles, records } = this.#context;
    const { stack, volume: name, id: copyId } = source;
    const dataSince = source.dataSince ?? readVolume(records, stack, name)?.createdAt;
    return { stack, name, copyId, dockerName, ...(await volumeFiles.measure(dockerName, signal)), dataSince };
  }

  async #currentCopies(refs: readonly VolumeRef[], signal: AbortSignal): Promise<CopyFacts[]> {
    const copies: CopyFacts[] = [];
    for (const { stack, name } of refs) copies.push(await this.#copies.current(stack, name, signal));
    return copies;
  }

  async #converge(passes: Pick<Passes, 'live'>): Promise<void> {
    const { clock } = this.#context;
    let lastMs = Number.POSITIVE_INFINITY;
    for (let count = 0; count < LIVE_PASSES_MAX; count++) {
      const startMs = clock.monotonicMs();
      await passes.live();
      const tookMs = clock.monotonicMs() - startMs;
      if (tookMs <= SHORT_PASS_MS || tookMs > lastMs * SHRINK_FACTOR) return;
      lastMs = tookMs;
    }
  }

  async #reporting(clones: readonly VolumeClone[], onProgress: TakeOptions['onProgress'], work: () => Promise<void>) {
    const { clock, volumeFiles } = this.#context;
    const ended = new AbortController();
    const report = async () => {
      for (let delayMs = PROGRESS_MS; await pause(clock, delayMs, ended.signal); ) {
        const startMs = clock.monotonicMs();
        let bytes = 0;
        for (const { dockerName } of clones) bytes += (await volumeFiles.measure(dockerName, ended.signal)).sizeBytes;
        if (!ended.signal.aborted) onProgress?.(bytes);
        delayMs = Math.max(PROGRESS_MS, PROGRESS_SHARE * (clock.monotonicMs() - startMs));
      }
    };
    // The passes report whatever makes a measurement fail.
    if (onProgress !== undefined) report().catch(() => undefined);
    await work().finally(() => ended.abort());
  }

  /** Waits without any lock until all hosts have copied their volumes, then catches up with the writes of that time. */
  async #awaitOthers(barrier: Barrier, passes: Passes, signal: AbortSignal): Promise<void> {
    const { clock } = this.#context;
    const startMs = clock.monotonicMs();
    barrier.reach('copied');
    await barrier.waitFor('all', 'copied', COPY_MS, signal);
    if (clock.monotonicMs() - startMs > SHORT_PASS_MS) await this.#converge(passes);
  }

  async #finishPaused(sources: readonly CopyFacts[], barrier: Barrier, passes: Passes, signal: AbortSignal) {
    // Hosts take their turns in the order of their ids, so two overlapping copies cannot each hold what the other needs.
    await barrier.waitFor('earlier', 'first', TURN_MS, signal);
    return this.#pauses.run(
      sources,
      {
        async before(waitedMs) {
          barrier.reach('first');
          if (waitedMs > SHORT_PASS_MS) await passes.live();
        },
        async whenReady() {
          barrier.reach('ready');
          await barrier.waitFor('all', 'ready', TURN_MS, signal);
        },
        during: (limited) => finishTogether(barrier, passes, TURN_MS, limited),
      },
      signal,
    );
  }

  async #finishStopped(
    sources: readonly CopyFacts[],
    barrier: Barrier,
    passes: Passes,
    signal: AbortSignal,
  ): Promise<Omit<Paused<void>, 'result'>> {
    const { clock } = this.#context;
    const startMs = clock.monotonicMs();
    const pausedAtMs = await this.#copies.whileStoppedUntilReady(sources, signal, async () => {
      const stoppedAtMs = clock.nowMs();
      this.#copies.requireCurrent(sources);
      await finishTogether(barrier, passes, STOP_MS, signal);
      return stoppedAtMs;
    });
    return { pausedAtMs, pausedMs: Math.round(clock.monotonicMs() - startMs) };
  }
}

async function finishTogether(barrier: Barrier, passes: Passes, timeoutMs: number, signal: AbortSignal): Promise<void> {
  barrier.reach('paused');
  const others = barrier.waitFor('all', 'paused', timeoutMs, signal).then(() => barrier.pass());
  await Promise.all([others, passes.final(signal)]);
}
