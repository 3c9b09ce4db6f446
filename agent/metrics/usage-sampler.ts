import { ShoalError } from '../../protocol/errors.ts';
import type { ContainerId } from '../../protocol/ids.ts';
import { msg } from '../../protocol/messages/message.ts';
import type { ContainerState } from '../../protocol/schemas/host.ts';
import { type UsageHistory, usageSpanMs } from '../../protocol/schemas/usage.ts';
import type { Engine } from '../docker/engine.ts';
import type { Clock } from '../lib/clock.ts';
import type { Log } from '../lib/log.ts';
import { History, type UsageSample, usageFields } from './core/history.ts';
import { sampleOf } from './core/rates.ts';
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
  readonly history: History;
  /** Identifies one run of a container. When it changes, `pid` (the container's main process) is looked up again. */
  run: string;
  pid: number | undefined;
  counters: UsageCounters | undefined;
  /** The monotonic time of the last reading. */
  readAtMs: number;
  latest: LatestSample | undefined;
}

export interface UsageSamplerDeps {
  readonly meter: UsageMeter;
  readonly engine: Pick<Engine, 'inspect'>;
  readonly clock: Clock;
  readonly log: Log;
  readonly containers: () => readonly ContainerState[];
  /** Receives the memory use of the running containers after each round. */
  readonly setMemoryUse: (usedBytes: ReadonlyMap<ContainerId, number>) => void;
}

/** Samples the resource usage of this host and its containers, and keeps one day of history in memory. */
export class UsageSampler {
  readonly #deps: UsageSamplerDeps;
  readonly #host = newTrack();
  readonly #containers = new Map<ContainerId, Track>();
  readonly #stopped = new AbortController();
  #stopTicking = () => {};
  #isSampling = false;

  constructor(deps: UsageSamplerDeps) {
    this.#deps = deps;
  }

  start(): void {
    this.#stopTicking = this.#deps.clock.every(SAMPLE_MS, () => void this.#sampleAll());
    void this.#sampleAll();
  }

  stop(): void {
    this.#stopTicking();
    this.#stopped.abort();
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

  /** Returns the history of a container, or of this host if `containerId` is undefined. @throws ShoalError not-found */
  history(containerId: ContainerId | undefined, sinceMs: number, stepMs?: number): UsageHistory {
    const track = containerId === undefined ? this.#host : this.#containers.get(containerId);
    if (track === undefined) throw new ShoalError('not-found', msg('metrics.no-usage'));
    const nowMs = this.#deps.clock.nowMs();
    const columns = track.history.columns(Math.max(sinceMs, nowMs - usageSpanMs), nowMs, stepMs);
    const named = usageFields.map((field, index) => [field, columns.values[index] ?? []] as const);
    return {
      stepMs: columns.stepMs,
      atMs: columns.atMs,
      ...(Object.fromEntries(named) as Omit<UsageHistory, 'stepMs' | 'atMs'>),
    };
  }

  /** Samples the host and all running containers. It is skipped if the previous round is still running. */
  async #sampleAll(): Promise<void> {
    if (this.#isSampling) return;
    this.#isSampling = true;
    const { meter, containers, clock, log } = this.#deps;
    try {
      this.#addReading(this.#host, await meter.host());
      for (const container of containers()) {
        if (this.#stopped.signal.aborted) return;
        if (['running', 'paused'].includes(container.phase) && container.engineId !== undefined)
          await this.#sampleContainer(container);
      }
      this.#deps.setMemoryUse(this.#memoryUse());
      for (const [id, { readAtMs }] of this.#containers) {
        if (clock.monotonicMs() - readAtMs > ENDED_RETENTION_MS) this.#containers.delete(id);
      }
    } catch (error) {
      log.debug({ error }, 'could not read resource usage');
    } finally {
      this.#isSampling = false;
    }
  }

  async #sampleContainer({ id, engineId = '', startedAt = '' }: ContainerState): Promise<void> {
    const { meter, engine, clock } = this.#deps;
    const track = this.#containers.get(id) ?? newTrack();
    this.#containers.set(id, track);
    track.readAtMs ||= clock.monotonicMs();
    const run = `${engineId} ${startedAt}`;
    if (track.run !== run || track.pid === undefined) {
      track.pid = (await engine.inspect(engineId, this.#stopped.signal).catch(() => undefined))?.pid;
      track.run = run;
    }
    const counters = track.pid === undefined ? undefined : await meter.container(track.pid);
    if (counters === undefined) track.pid = undefined;
    else this.#addReading(track, counters);
  }

  #memoryUse(): ReadonlyMap<ContainerId, number> {
    const running = this.#deps.containers().filter(({ phase }) => phase === 'running');
    return new Map(running.map(({ id }) => [id, this.#containers.get(id)?.counters?.memoryBytes ?? 0]));
  }

  #addReading(track: Track, counters: UsageCounters): void {
    const { clock } = this.#deps;
    const readAtMs = clock.monotonicMs();
    if (track.counters !== undefined) {
      const sample = sampleOf(track.counters, counters, readAtMs - track.readAtMs);
      track.latest = { atMs: clock.nowMs(), sample };
      track.history.add(clock.nowMs(), sample);
    }
    track.counters = counters;
    track.readAtMs = readAtMs;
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
