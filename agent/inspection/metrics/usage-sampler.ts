import type { ContainerId } from '../../../protocol/ids.ts';
import type { ContainerState } from '../../../protocol/schemas/foundation/host.ts';
import { containerSpanMs, type UsageHistory } from '../../../protocol/schemas/inspection/usage.ts';
import { containerKey, containerNamesOf, selectContainer } from '../../../protocol/workloads/extra-containers.ts';
import type { Engine } from '../../foundation/docker/engine.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Controllers } from '../../foundation/lib/controllers/controller.ts';
import { usageFormat } from './core/formats.ts';
import { History, namedColumns, type UsageSample } from './core/history.ts';
import { sampleOf, sumOf } from './core/rates.ts';
import { usageValueOf } from './core/usage-history.ts';
import type { HistoryStore } from './history-store.ts';
import type { UsageCounters, UsageMeter } from './usage-meter.ts';

/** The sampling interval, which is also the finest resolution of a history. */
const SAMPLE_MS = 5_000;
/** How long the history of a stopped or removed container is kept, so that users can investigate why it ended. */
const ENDED_RETENTION_MS = 30 * 60_000;

/** The most recent sample of a host or container. */
export interface LatestSample {
  readonly atMs: number;
  readonly sample: UsageSample;
}

interface Track {
  /** Absent for the host, whose history is on disk. */
  readonly history: History | undefined;
  /** Identifies one run of a container. When it changes, `pid` (the container's main process) is looked up again. */
  run: string;
  pid: number | undefined;
  /** The last run that reached its process limit. */
  limitedRun?: string;
  counters: UsageCounters | undefined;
  /** The monotonic time of the last reading. */
  readAtMs: number;
  latest: LatestSample | undefined;
}

export interface UsageSamplerDeps {
  readonly meter: UsageMeter;
  readonly store: Pick<HistoryStore, 'add'>;
  readonly engine: Pick<Engine, 'inspect'>;
  readonly clock: Clock;
  readonly controllers: Controllers;
  readonly containers: () => readonly ContainerState[];
  /** Called once for each run of a container in which it reaches its process limit. */
  readonly onPidsLimit: (container: ContainerState, max: number) => void;
  /** Receives the memory use of the running containers after each round. */
  readonly setMemoryUse: (usedBytes: ReadonlyMap<ContainerId, number>) => void;
}

/** Samples the resource usage of this host and its containers. It keeps a day of each container's history in memory. */
export class UsageSampler {
  readonly #deps: UsageSamplerDeps;
  readonly #host: Track = { ...newTrack(), history: undefined };
  readonly #containers = new Map<ContainerId, Track>();
  /** For replicas with extra containers, the usage of each container by `containerKey`. `#containers` has their sum. */
  readonly #parts = new Map<string, Track>();

  constructor(deps: UsageSamplerDeps) {
    this.#deps = deps;
    const { clock, controllers } = deps;
    let dueMs: number | undefined;
    controllers.define({
      name: 'usage-samples',
      retry: { firstMs: SAMPLE_MS, maxMs: SAMPLE_MS },
      reconcile: async (_key, signal) => {
        // A history needs one sample in each step, so neither a slow round nor a resync may shift the next one.
        dueMs ??= clock.monotonicMs();
        if (dueMs <= clock.monotonicMs()) {
          await this.#sampleAll(signal);
          dueMs += SAMPLE_MS * (1 + Math.floor((clock.monotonicMs() - dueMs) / SAMPLE_MS));
        }
        return { requeueAfterMs: dueMs - clock.monotonicMs() };
      },
    });
  }

  get host(): LatestSample | undefined {
    return this.#host.latest;
  }

  /** The latest sample of each running container. */
  get containers(): ReadonlyMap<ContainerId, LatestSample> {
    const { clock } = this.#deps;
    const found = new Map<ContainerId, LatestSample>();
    for (const [id, { latest, readAtMs }] of this.#containers) {
      if (latest !== undefined && clock.monotonicMs() - readAtMs < 3 * SAMPLE_MS) found.set(id, latest);
    }
    return found;
  }

  /**
   * Returns the history of a replica. It is empty if nothing was sampled.
   *
   * @param name selects one container of a replica that has extra containers
   */
  history(containerId: ContainerId, sinceMs: number, stepMs?: number, name?: string): UsageHistory {
    const track =
      name === undefined ? this.#containers.get(containerId) : this.#parts.get(containerKey(containerId, name));
    const nowMs = this.#deps.clock.nowMs();
    const history = track?.history ?? new History();
    return namedColumns(history.columns(Math.max(sinceMs, nowMs - containerSpanMs), nowMs, stepMs));
  }

  /** Samples the host and all running containers. */
  async #sampleAll(signal: AbortSignal): Promise<void> {
    const { meter, containers, clock } = this.#deps;
    this.#addReading(this.#host, await meter.host());
    for (const container of containers()) {
      if (signal.aborted) return;
      if (container.extras !== undefined) await this.#sampleReplica(container, signal);
      else await this.#sampleContainer(container, this.#containers, container.id, signal);
    }
    this.#storeRound();
    this.#deps.setMemoryUse(this.#memoryUse());
    for (const tracks of [this.#containers, this.#parts] as Map<string, Track>[]) {
      for (const [key, { readAtMs }] of tracks)
        if (clock.monotonicMs() - readAtMs > ENDED_RETENTION_MS) tracks.delete(key);
    }
  }

  /** Adds the host's sample and the total of each app to the history on disk. */
  #storeRound(): void {
    const { store, containers, clock } = this.#deps;
    const latest = this.containers;
    const nowMs = clock.nowMs();
    if (this.host !== undefined) store.add(usageFormat, {}, usageValueOf([this.host.sample]), nowMs);
    for (const [appUid, own] of Map.groupBy(containers(), ({ appUid }) => appUid)) {
      const samples = own.map(({ id }) => latest.get(id)?.sample).filter((sample) => sample !== undefined);
      if (samples.length > 0) store.add(usageFormat, { appUid }, usageValueOf(samples), nowMs);
    }
  }

  async #sampleReplica(replica: ContainerState, signal: AbortSignal): Promise<void> {
    const samples: UsageSample[] = [];
    for (const name of containerNamesOf(replica)) {
      const container = selectContainer(replica, name);
      const sample =
        container && (await this.#sampleContainer(container, this.#parts, containerKey(replica.id, name), signal));
      if (sample !== undefined) samples.push(sample);
    }
    if (samples.length === 0) return;
    const track = this.#containers.get(replica.id) ?? newTrack();
    this.#containers.set(replica.id, track);
    this.#addSample(track, sumOf(samples));
  }

  /** Returns the new sample, or undefined if the container is not running or this is its first reading. */
  async #sampleContainer(
    container: ContainerState,
    tracks: Map<string, Track>,
    key: string,
    signal: AbortSignal,
  ): Promise<UsageSample | undefined> {
    const { phase, engineId, startedAt = '', restarts } = container;
    if (!['running', 'paused'].includes(phase) || engineId === undefined) return undefined;
    const { meter, engine, clock } = this.#deps;
    const track = tracks.get(key) ?? newTrack();
    tracks.set(key, track);
    track.readAtMs ||= clock.monotonicMs();
    const run = `${engineId} ${startedAt} ${restarts}`;
    if (track.run !== run || track.pid === undefined) {
      track.pid = (await engine.inspect(engineId, signal).catch(() => undefined))?.pid;
      track.run = run;
    }
    const counters = track.pid === undefined ? undefined : await meter.container(track.pid);
    if (counters?.reachedPidsLimit && track.limitedRun !== run) {
      track.limitedRun = run;
      this.#deps.onPidsLimit(container, counters.reachedPidsLimit);
    }
    if (counters === undefined) track.pid = undefined;
    else this.#addReading(track, counters);
    return counters && track.latest?.sample;
  }

  #memoryUse(): ReadonlyMap<ContainerId, number> {
    const running = this.#deps.containers().filter(({ phase }) => phase === 'running');
    const usedBy = ({ id, extras }: ContainerState): number => {
      const track = this.#containers.get(id);
      return (extras === undefined ? track?.counters?.memoryUsedBytes : track?.latest?.sample[1]) ?? 0;
    };
    return new Map(running.map((container) => [container.id, usedBy(container)]));
  }

  #addReading(track: Track, counters: UsageCounters): void {
    const { clock } = this.#deps;
    const readAtMs = clock.monotonicMs();
    if (track.counters !== undefined)
      this.#addSample(track, sampleOf(track.counters, counters, readAtMs - track.readAtMs));
    track.counters = counters;
    track.readAtMs = readAtMs;
  }

  #addSample(track: Track, sample: UsageSample): void {
    const { clock } = this.#deps;
    track.latest = { atMs: clock.nowMs(), sample };
    track.history?.add(clock.nowMs(), sample);
    track.readAtMs = clock.monotonicMs();
  }
}

const newTrack = (): Track => ({
  history: new History(),
  run: '',
  pid: undefined,
  counters: undefined,
  readAtMs: 0,
  latest: undefined,
});
