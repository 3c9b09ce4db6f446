import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { Message } from '../../../../protocol/messages/message.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { Controller, Controllers, Result } from '../../../foundation/lib/controllers/controller.ts';
import { KeyedQueue } from '../../../foundation/lib/keyed-queue.ts';
import type { Line } from '../core/line-joiner.ts';
import { historyKeyOf, isKind, type LogKind } from '../core/log-keys.ts';
import { RateBudget } from '../core/rate-budget.ts';
import { teamPartOf } from '../core/segment-files.ts';
import { type BatchHeader, encodeBatch, encodeLine, headerOf, splitBatches } from './batches.ts';
import type { LoggingContainer, LogSink, SourceLine } from './log-sink.ts';
import type { SegmentStore } from './segment-store.ts';

/** How long lines wait for the disk. Docker keeps its own lines safe meanwhile, and readers do not wait for this. */
const FLUSH_MS: Record<LogKind, number> = { output: 10_000, sources: 1_000, removed: 1_000 };
const RETRY_MS = 5_000;
const BATCH_CHARS = 64 * 1024;
/** A log with this much queued is written at once. It is also the size of one write. */
const WRITE_CHARS = 256 * 1024;
/** The most that is queued for one log. */
const QUEUE_CHARS_MAX = 2 * 1024 ** 2;
/** What a line costs besides its text. */
const LINE_COST_BYTES = 64;
const TIDY_DELAY_MS = 2_000;

type Positions = Readonly<Record<string, string>>;
type Gap = NonNullable<BatchHeader['gap']>;

interface QueuedBatch {
  readonly container: LoggingContainer;
  readonly source: string | undefined;
  readonly positions: Record<string, string>;
  lines: string;
  gap?: Gap;
}

interface OpenLog {
  readonly queue: QueuedBatch[];
  queuedChars: number;
  /** By container name: the positions after what is on the disk. Undefined until they have been read back. */
  positions?: Map<string, Positions>;
  failure?: Message | undefined;
  followers: number;
  owner?: string | undefined;
}

export interface HistoryWriterDeps {
  readonly files: SegmentStore;
  readonly controllers: Controllers;
  readonly clock: Clock;
  readonly teamOf: (stack: string) => string | undefined;
  readonly stackIdOf: (stack: string) => string;
  /** Identifies the team of an app, or returns undefined if the app was deleted. */
  readonly ownerOfApp: (container: LoggingContainer) => string | undefined;
  readonly containerNames: () => ReadonlySet<string>;
}

/** Writes the lines of this host's containers to its history, together with the positions from which their sources continue. */
export class HistoryWriter implements LogSink {
  readonly #deps: HistoryWriterDeps;
  readonly #logs = new Map<string, OpenLog>();
  readonly #turns = new KeyedQueue(Infinity);
  readonly #budget = new RateBudget();
  readonly #flusher: Controller;
  readonly #tidier: Controller;
  #stamp = { ms: 0, count: 0 };

  constructor(deps: HistoryWriterDeps) {
    this.#deps = deps;
    const { controllers, files } = deps;
    this.#flusher = controllers.define({ name: 'log-history', keys: () => [], reconcile: (key) => this.#flush(key) });
    this.#tidier = controllers.define({
      name: 'log-retention',
      debounceMs: TIDY_DELAY_MS,
      reconcile: async (): Promise<Result> => {
        for (const [key, { queue, followers }] of this.#logs)
          if (queue.length + followers === 0 && files.find(key) === undefined) this.#logs.delete(key);
        if (await files.tidy((_, { segments }) => teamPartOf(segments.at(-1)?.owner ?? '')))
          return { requeueAfterMs: 0 };
      },
    });
  }

  async stop(): Promise<void> {
    for (const [key, { queue }] of this.#logs) if (queue.length > 0) await this.#flush(key);
  }

  append(container: LoggingContainer, source: string, lines: readonly SourceLine[], position?: string): void {
    const stamped = lines.map(({ text, stream = 'stdout', isCut = false }) => ({
      at: this.now(),
      stream,
      text: text.slice(0, limits.logLineBytes).replaceAll('\n', ' '),
      isCut: isCut || text.length > limits.logLineBytes,
    }));
    const last = stamped.at(-1);
    if (this.#hasRoom(container, 'sources')) this.add(container, 'sources', stamped, source);
    else this.#drop(container, 'sources', stamped, source);
    const { queue } = this.#logOf(this.keyOf(container, 'sources'));
    const batch = queue.findLast(isOf(container, source)) ?? this.#batchOf(container, 'sources', source);
    if (position !== undefined) batch.positions[`:${source}`] = position;
    if (last !== undefined) batch.positions.sources = last.at;
  }

  hasRoom(container: LoggingContainer, kind: LogKind = 'sources'): boolean {
    return this.#hasRoom(container, kind) && this.#logs.get(this.keyOf(container, kind))?.failure === undefined;
  }

  async position(container: LoggingContainer, source: string): Promise<string | undefined> {
    return (await this.positions(container, 'sources'))[`:${source}`];
  }

  /** Returns the positions of a container, after the lines that are queued. @throws ShoalError not-stored */
  positions(container: LoggingContainer, kind: LogKind): Promise<Positions> {
    const key = this.keyOf(container, kind);
    return this.#turns.run(key, async () => {
      const written = (await this.#writtenPositions(key)).get(container.name);
      const queued = this.#logOf(key).queue.filter((batch) => batch.container.name === container.name);
      return Object.assign({}, written, ...queued.map(({ positions }) => positions));
    });
  }

  /** Queues lines whatever the rate. Returns true if the caller should wait for `snapshot` before it adds more. */
  add(container: LoggingContainer, kind: LogKind, lines: readonly Line[], source?: string): boolean {
    const { teamOf, clock } = this.#deps;
    const key = this.keyOf(container, kind);
    const log = this.#logOf(key);
    if (log.failure !== undefined && log.queuedChars >= QUEUE_CHARS_MAX) {
      this.#drop(container, kind, lines, source);
      return false;
    }
    let batch = this.#batchOf(container, kind, source);
    let chars = 0;
    for (const line of lines) {
      if (batch.lines.length >= BATCH_CHARS) batch = this.#batchOf(container, kind, source);
      const encoded = encodeLine(line);
      batch.lines += encoded;
      chars += encoded.length;
      if (kind === 'output') batch.positions[line.stream] = line.at;
    }
    log.queuedChars += chars;
    const costBytes = chars + lines.length * LINE_COST_BYTES;
    this.#budget.spend(container.name, teamOf(container.stack) ?? '', costBytes, clock.monotonicMs());
    if (log.queuedChars < WRITE_CHARS) return false;
    if (log.failure === undefined) this.#flusher.wake(key, 0);
    return true;
  }

  /** Records that lines were not kept. Consecutive counts are added up. */
  addGap(container: LoggingContainer, kind: LogKind, gap: Gap, source?: string): void {
    const key = this.keyOf(container, kind);
    const { queue } = this.#logOf(key);
    const last = queue.findLast(isOf(container, source));
    if (last?.gap?.isExact && gap.isExact)
      last.gap = { ...last.gap, to: gap.to, count: (last.gap.count ?? 0) + (gap.count ?? 0) };
    else queue.push({ container, source, positions: {}, lines: '', gap });
    this.#flusher.wake(key, FLUSH_MS[kind]);
  }

  /** Writes what is queued for a log, and returns its files with the positions at their end. @throws ShoalError not-stored */
  snapshot(key: string) {
    return this.#turns.run(key, async () => {
      const positions = await this.#writtenPositions(key);
      const log = this.#logOf(key);
      await this.#write(key, log, positions);
      return { segments: this.#deps.files.after(key), positions: new Map(positions), failure: log.failure };
    });
  }

  /** Lists the logs, including those that have no file yet. */
  async keys(): Promise<readonly string[]> {
    await this.#deps.files.load();
    return [...new Set([...this.#deps.files.keys, ...this.#logs.keys()])];
  }

  /** Writes the lines of a log without delay until the result is disposed. */
  follow(key: string): Disposable {
    const log = this.#logOf(key);
    log.followers += 1;
    return { [Symbol.dispose]: () => void log.followers-- };
  }

  /** Returns the time with nanoseconds. It increases with each call, so that a reader can continue after any line. */
  now(): string {
    const ms = Math.floor(this.#deps.clock.nowMs());
    this.#stamp = { ms, count: ms === this.#stamp.ms ? (this.#stamp.count + 1) % 1e6 : 0 };
    return new Date(ms).toISOString().replace('Z', `${String(this.#stamp.count).padStart(6, '0')}Z`);
  }

  #drop(container: LoggingContainer, kind: LogKind, lines: readonly Line[], source: string | undefined): void {
    const from = lines[0]?.at;
    const to = lines.at(-1)?.at;
    if (from !== undefined && to !== undefined && kind !== 'removed')
      this.addGap(container, kind, { from, to, count: lines.length, isExact: true }, source);
  }

  #hasRoom(container: LoggingContainer, kind: LogKind): boolean {
    const queuedChars = this.#logs.get(this.keyOf(container, kind))?.queuedChars ?? 0;
    return queuedChars < QUEUE_CHARS_MAX && this.#budget.hasRoom(container.name, this.#deps.clock.monotonicMs());
  }

  /** Returns the queued batch that takes the next lines. */
  #batchOf(container: LoggingContainer, kind: LogKind, source: string | undefined): QueuedBatch {
    const key = this.keyOf(container, kind);
    const { queue, followers, failure } = this.#logOf(key);
    this.#flusher.wake(key, followers > 0 && failure === undefined ? 0 : FLUSH_MS[kind]);
    const last = queue.findLast(isOf(container, source));
    if (last !== undefined && last.gap === undefined && last.lines.length < BATCH_CHARS) return last;
    const batch = { container, source, positions: {}, lines: '' };
    this.#ownerOf(container, key);
    queue.push(batch);
    return batch;
  }

  async #flush(key: string): Promise<Result> {
    const { failure } = await this.snapshot(key).catch((error: unknown) => ({ failure: reasonOf(error) }));
    if (failure !== undefined) return { requeueAfterMs: RETRY_MS };
  }

  /** Lines that the disk does not take stay in the queue. */
  async #write(key: string, log: OpenLog, positions: Map<string, Positions>): Promise<void> {
    const { files, containerNames } = this.#deps;
    const checkpoint = () => {
      const names = containerNames();
      for (const [name, each] of positions) {
        if (names.has(name))
          positions.set(name, Object.fromEntries(Object.entries(each).filter(([, at]) => at !== '')));
        else positions.delete(name);
      }
      return encodeBatch({ positions: Object.fromEntries(positions) });
    };
    for (let left = log.queue.length; left > 0;) {
      let count = 0;
      let chars = 0;
      while (count < log.queue.length && chars < WRITE_CHARS) chars += log.queue[count++]?.lines.length ?? 0;
      const batches = log.queue.splice(0, count);
      if (batches[0] === undefined) return;
      const owner = this.#ownerOf(batches[0].container, key);
      try {
        const bytes = Buffer.concat(batches.map(encodeQueued));
        if (await files.append(key, bytes, owner, checkpoint)) this.#tidier.wake();
      } catch (error) {
        log.queue.unshift(...batches);
        log.failure = reasonOf(error);
        return this.#tidier.wake();
      }
      for (const { container, positions: added } of batches)
        positions.set(container.name, { ...positions.get(container.name), ...added });
      [log.failure, log.queuedChars, left] = [undefined, log.queuedChars - chars, left - batches.length];
    }
  }

  /** Returns the key of one of an app's logs. */
  keyOf({ stack, app, appUid }: Pick<LoggingContainer, 'stack' | 'app' | 'appUid'>, kind: LogKind): string {
    return historyKeyOf({ stack: this.#deps.stackIdOf(stack), app, appUid }, kind);
  }

  /** Remembers the team of an app. Its containers can outlive it, and its name can belong to another team by then. */
  #ownerOf(container: LoggingContainer, key: string): string {
    const { files, ownerOfApp } = this.#deps;
    const known = (each: string) => this.#logs.get(each)?.owner ?? files.find(each)?.segments.at(-1)?.owner;
    const log = this.#logOf(key);
    log.owner =
      ownerOfApp(container) ?? known(this.keyOf(container, 'output')) ?? known(this.keyOf(container, 'sources'));
    return log.owner ?? '';
  }

  /** Reads the positions from the last file. The one before it is needed if the checkpoint at its start is damaged. */
  async #writtenPositions(key: string): Promise<Map<string, Positions>> {
    const { files } = this.#deps;
    const log = this.#logOf(key);
    if (log.positions !== undefined) return log.positions;
    await files.load();
    const positions = new Map<string, Positions>();
    for (const segment of isKind(key, 'removed') ? [] : files.after(key).slice(-2)) {
      const bytes = await files.read(key, segment);
      for (const batch of splitBatches(bytes).batches)
        for (const [name, added] of Object.entries(headerOf(bytes, batch).positions ?? {}))
          positions.set(name, { ...positions.get(name), ...added });
    }
    log.positions = positions;
    return positions;
  }

  #logOf(key: string): OpenLog {
    const log = this.#logs.get(key) ?? { queue: [], queuedChars: 0, followers: 0 };
    this.#logs.set(key, log);
    return log;
  }
}

const isOf = (container: LoggingContainer, source: string | undefined) => (batch: QueuedBatch) =>
  batch.container.name === container.name && batch.source === source;

function encodeQueued({
  container: { id, name, replica, version, extra },
  source,
  positions,
  lines,
  gap,
}: QueuedBatch) {
  const container = { id, name, replica, version, ...(extra && { extra }) };
  return encodeBatch(
    { ...(gap && { gap }), container, ...(source && { source }), positions: { [name]: positions } },
    lines,
  );
}

function reasonOf(error: unknown): Message {
  if (error instanceof ShoalError) return error.codedMessage;
  throw error;
}
