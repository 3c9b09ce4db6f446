import { ShoalError } from '../../../../protocol/errors.ts';
import { timestampKey } from '../../../../protocol/inspection/log-position.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import type { LastOutput } from '../../../../protocol/schemas/inspection/logs.ts';
import { MAIN, selectContainer } from '../../../../protocol/workloads/extra-containers.ts';
import type { Engine, LogRange } from '../../../foundation/docker/engine.ts';
import type { HostsServices } from '../../../foundation/hosts/index.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { type Result, watch } from '../../../foundation/lib/controllers/controller.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import { type Line, LineJoiner } from '../core/line-joiner.ts';
import { later, resumeTimeOf } from '../core/log-keys.ts';
import type { HistoryWriter } from './history-writer.ts';
import type { LoggingContainer } from './log-sink.ts';
import type { SegmentStore } from './segment-store.ts';

/** The delay before the log of a running container is read again. */
const POLL_MS = 1_000;
/** The delay after an error, and while the history has no room. Docker keeps the newest lines meanwhile. */
const RETRY_MS = 4_000;
/**
 * A container that writes this much in a second is polled instead of followed. Docker skips whole files without notice when a follower
 * falls behind, whereas each poll shows whether it continues the last one.
 */
const FAST_BYTES = 1024 ** 2;
/** The longest time that the removal of a container waits for its last lines. */
const FINISH_TIMEOUT_MS = 3_000;
/** How many last lines are kept of a container that is over its rate. */
const FINISH_LINES = 1_000;
const WRITING_PHASES: readonly ContainerState['phase'][] = ['starting', 'running', 'paused', 'stopping'];

/** How the log of one container is being read. */
interface Reading {
  /** The state of the container when the last read began. */
  state?: string;
  isComplete?: boolean;
  isFinished?: boolean;
  isFast?: boolean;
  /** The last rate at which a fast container wrote. */
  linesPerMs?: number | undefined;
  /** Where the fast part of the last follow began: its first line, and the time before which all lines were read. */
  unverified?: { readonly firstAt: string; readonly from: string } | undefined;
  stop?: () => Promise<unknown>;
}

export interface HistoryCollectorDeps extends Pick<HostsServices, 'controllers' | 'hostChanges'> {
  readonly hostId: string;
  readonly writer: HistoryWriter;
  readonly files: Pick<SegmentStore, 'expiredMs'>;
  readonly engine: Pick<Engine, 'logs'>;
  readonly clock: Clock;
  readonly log: Log;
  readonly containers: () => readonly ContainerState[];
}

/** Lists the containers of replicas, each of which has its own log. */
export const loggingContainersOf = (replicas: readonly ContainerState[]): (ContainerState & LoggingContainer)[] =>
  replicas.flatMap((replica) => [
    replica,
    ...(replica.extras ?? []).map(({ name }) => ({ ...(selectContainer(replica, name) ?? replica), extra: name })),
  ]);

const stateOf = ({ engineId, phase, restarts, startedAt }: ContainerState): string =>
  `${engineId} ${phase} ${restarts} ${startedAt}`;

/** Copies the output of this host's containers from Docker to the history. A container that writes nothing costs one idle connection. */
export class HistoryCollector {
  readonly #deps: HistoryCollectorDeps;
  readonly #readings = new Map<string, Reading>();

  constructor(deps: HistoryCollectorDeps) {
    this.#deps = deps;
    const changed = () => {
      const states = new Map(loggingContainersOf(deps.containers()).map((each) => [each.name, stateOf(each)]));
      const names = [...new Set([...states.keys(), ...this.#readings.keys()])];
      return names.filter((name) => states.get(name) !== (this.#readings.get(name)?.state ?? ''));
    };
    deps.controllers.define({
      name: 'log-collection',
      watches: [watch(deps.hostChanges.record, ({ hostId }) => (hostId === deps.hostId ? changed() : []))],
      keys: () => loggingContainersOf(deps.containers()).map(({ name }) => name),
      // A run lasts as long as its container.
      concurrency: Infinity,
      reconcile: (name, signal) => this.#collect(name, signal),
    });
  }

  /** Saves the last lines of a container that is about to be removed. A failure does not block the removal. */
  async finish(container: LoggingContainer, engineId: string): Promise<void> {
    const { clock, writer, log } = this.#deps;
    const reading = this.#readingOf(container.name);
    reading.isFinished = true;
    const timeout = new AbortController();
    const cancel = clock.after(FINISH_TIMEOUT_MS, () => timeout.abort());
    try {
      await reading.stop?.();
      const read = (range: LogRange) => this.#read(container, engineId, range, reading, timeout.signal);
      if (!writer.hasRoom(container, 'output') || !(await read({ follow: false })))
        await read({ follow: false, tail: FINISH_LINES });
    } catch (error) {
      this.#skip(container, error);
    } finally {
      cancel();
    }
    await this.#recordRemoval(container).catch((error: unknown) => this.#skip(container, error));
    if (timeout.signal.aborted) log.warn({ container: container.id }, 'timed out saving the last lines of a container');
  }

  /** Records that the last lines of a replica are lost, because it was removed while the agent was down. */
  async recordLoss(replica: ContainerState): Promise<void> {
    const { writer } = this.#deps;
    for (const container of loggingContainersOf([replica])) {
      // The log of a container that had ended is complete.
      if (!WRITING_PHASES.includes(container.phase)) continue;
      try {
        const { stdout, stderr } = await writer.positions(container, 'output');
        const from = later(stdout, stderr) || timestampKey(replica.createdAt);
        writer.addGap(container, 'output', { from, to: writer.now(), isExact: false, isRemoved: true });
        await this.#recordRemoval(container);
      } catch (error) {
        this.#skip(container, error);
      }
    }
  }

  async #recordRemoval(container: LoggingContainer): Promise<void> {
    const { writer } = this.#deps;
    const { id: containerId, name, stack, app, appUid, replica, version, extra = MAIN } = container;
    const output = await writer.positions(container, 'output');
    const sources = await writer.positions(container, 'sources');
    if ((output.stdout ?? output.stderr ?? sources.sources) === undefined) return;
    const at = writer.now();
    const removed: LastOutput = { containerId, container: name, stack, app, appUid, replica, version, removedAt: at };
    const text = JSON.stringify(extra === MAIN ? removed : { ...removed, extra });
    writer.add(container, 'removed', [{ at, stream: 'stdout', text, isCut: false }]);
    for (const kind of ['output', 'sources', 'removed'] as const) await writer.snapshot(writer.keyOf(container, kind));
  }

  async #collect(name: string, outer: AbortSignal): Promise<Result> {
    const { containers, writer } = this.#deps;
    const container = loggingContainersOf(containers()).find((each) => each.name === name);
    if (container === undefined) return void this.#readings.delete(name);
    const reading = this.#readingOf(name);
    const { engineId, phase } = container;
    if (reading.state !== stateOf(container)) Object.assign(reading, { state: stateOf(container), isComplete: false });
    if (engineId === undefined || reading.isComplete || reading.isFinished) return;
    // The next phase or `finish` reads these lines. Only a fast container's could be rotated away by then.
    if ((phase === 'starting' || phase === 'removing') && !reading.isFast) return;
    if (!writer.hasRoom(container, 'output')) return { requeueAfterMs: RETRY_MS };
    const stopped = new AbortController();
    const signal = AbortSignal.any([outer, stopped.signal]);
    const read = this.#read(container, engineId, { follow: reading.isFast !== true }, reading, signal);
    reading.stop = () => {
      stopped.abort();
      return read.catch(() => {});
    };
    try {
      const isAtEnd = await read;
      reading.isComplete = isAtEnd && phase !== 'running' && phase !== 'stopping';
      if (!reading.isComplete) return { requeueAfterMs: POLL_MS };
    } catch (error) {
      this.#skip(container, error);
      if (phase === 'running' || !(error instanceof ShoalError && error.code === 'not-found'))
        return { requeueAfterMs: RETRY_MS };
    }
  }

  /** Adds the lines after the container's positions. Returns false if it stopped before the end of the log. */
  async #read(container: LoggingContainer, engineId: string, range: LogRange, reading: Reading, signal: AbortSignal) {
    const { engine, writer, files, clock } = this.#deps;
    const positions = await writer.positions(container, 'output');
    const last = later(positions.stdout, positions.stderr);
    const resumeAt = resumeTimeOf(positions) ?? new Date(files.expiredMs).toISOString();
    const { firstAt: knownAt, from } = reading.unverified ?? { firstAt: last, from: last };
    const since = knownAt !== '' && knownAt < resumeAt ? knownAt : resumeAt;
    const joiner = new LineJoiner();
    let recent = { sinceMs: -Infinity, firstAt: '', from: '', bytes: 0, lines: 0 };
    let readAt = last;
    let addedBytes = 0;
    for await (const messages of engine.logs(engineId, { ...range, since }, signal)) {
      const firstAt = messages[0]?.at;
      if (firstAt === undefined) continue;
      // Docker no longer has a line that was kept, so it may also have rotated away what followed.
      if (joiner.consumed.messages === 0 && knownAt !== '' && firstAt > knownAt) {
        const count = Math.round((reading.linesPerMs ?? 0) * (Date.parse(firstAt) - Date.parse(last)));
        const gap = { from, to: later(firstAt, last), ...(count > 0 && { count }), isExact: false };
        writer.addGap(container, 'output', gap);
      }
      reading.unverified = undefined;
      const lines: Line[] = [];
      for (const message of messages) {
        const line = joiner.push(message);
        if (line !== undefined && line.at > (positions[line.stream] ?? '')) lines.push(line);
      }
      if (clock.monotonicMs() - recent.sinceMs > POLL_MS)
        recent = { sinceMs: clock.monotonicMs(), firstAt, from: readAt || firstAt, bytes: 0, lines: 0 };
      readAt = later(readAt, messages.at(-1)?.at);
      // The parts of a line that never ends cost as much to read as whole lines.
      const bytes = messages.reduce((sum, { at, bytes }) => (at < last ? sum : sum + at.length + bytes.length), 0);
      [recent.bytes, recent.lines, addedBytes] = [
        recent.bytes + bytes,
        recent.lines + lines.length,
        addedBytes + bytes,
      ];
      if (lines.length > 0 && writer.add(container, 'output', lines))
        await writer.snapshot(writer.keyOf(container, 'output'));
      if (recent.bytes >= FAST_BYTES) {
        const spanMs = Date.parse(messages.at(-1)?.at ?? '') - Date.parse(recent.firstAt);
        Object.assign(reading, { isFast: true, linesPerMs: recent.lines / Math.max(1, spanMs) });
        if (range.follow) reading.unverified = recent;
        if (range.follow) return false;
      }
      if (signal.aborted || (range.tail === undefined && !writer.hasRoom(container, 'output'))) return false;
    }
    if (signal.aborted) return false;
    if (addedBytes < FAST_BYTES) Object.assign(reading, { isFast: false, linesPerMs: undefined });
    // A running container may still finish its line.
    const hasEnded = range.follow || reading.isFinished;
    const rest = joiner
      .flush()
      .filter(({ at, stream, isCut }) => (hasEnded || isCut) && at > (positions[stream] ?? ''));
    if (rest.length > 0) writer.add(container, 'output', rest);
    return true;
  }

  #readingOf(name: string): Reading {
    const reading = this.#readings.get(name) ?? {};
    this.#readings.set(name, reading);
    return reading;
  }

  /** Other controllers report an engine or a disk that fails. */
  #skip({ id }: LoggingContainer, error: unknown): void {
    if (!(error instanceof ShoalError)) throw error;
    this.#deps.log.debug({ container: id, code: error.code }, 'could not copy the log of a container');
  }
}
