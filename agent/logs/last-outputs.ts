import { Compile } from 'typebox/compile';
import { ShoalError } from '../../protocol/errors.ts';
import { containerKey } from '../../protocol/extra-containers.ts';
import { limits } from '../../protocol/limits.ts';
import { msg } from '../../protocol/messages/message.ts';
import { LastOutput, LogRecord, type LogRequest } from '../../protocol/schemas/logs.ts';
import type { Engine } from '../docker/engine.ts';
import type { Clock } from '../lib/clock.ts';
import type { Controller, Controllers, Result } from '../lib/controllers/controller.ts';
import { fairEvictions } from '../lib/core/fair-evictions.ts';
import { tryJson } from '../lib/core/try-json.ts';
import { elapsedMs } from '../lib/elapsed.ts';
import type { Folder } from '../lib/folder.ts';
import type { Log } from '../lib/log.ts';
import { LineJoiner } from './core/line-joiner.ts';
import { TailBuffer } from './core/tail-buffer.ts';
import { hasText } from './has-text.ts';

/** The longest time that the removal of a container waits for its last output to be saved. */
const SAVE_TIMEOUT_MS = 3_000;
const KEPT_LINES = 10_000;
const HEAD_BYTES_MAX = 4_096;
/** The largest file, allowing for the overhead of JSON and its escape sequences. */
const FILE_BYTES_MAX = 8 * limits.lastOutputBytes;
const PRUNE_MS = 60_000;
const BATCH_LINES = 512;
type Source = Pick<LogRequest, 'containerId' | 'extra'>;
const fileOf = ({ containerId, extra }: Source): string => `${containerKey(containerId, extra)}.ndjson`;
const [head, logRecord] = [Compile(LastOutput), Compile(LogRecord)];

export interface LastOutputsDeps {
  readonly folder: Folder;
  readonly teamOf: (group: string) => string | undefined;
  readonly engine: Pick<Engine, 'logs'>;
  readonly controllers: Controllers;
  readonly clock: Clock;
  readonly log: Log;
}

/** Stores the last output of this host's removed containers for one hour, within the size limits in `protocol/limits.ts`. */
export class LastOutputs {
  readonly #deps: LastOutputsDeps;
  readonly #entries = new Map<string, { readonly metadata: LastOutput; readonly sizeBytes: number }>();
  #loading: Promise<void> | undefined;
  readonly #pruner: Controller;

  constructor(deps: LastOutputsDeps) {
    this.#deps = deps;
    this.#pruner = deps.controllers.define({ name: 'last-outputs', reconcile: () => this.#prune() });
  }

  /** Saves the output of a container that is about to be removed. A failure is logged and does not block the removal. */
  async save(metadata: Omit<LastOutput, 'removedAt'>, engineId: string): Promise<void> {
    const { clock, folder, log } = this.#deps;
    const timeout = new AbortController();
    const cancel = clock.after(SAVE_TIMEOUT_MS, () => timeout.abort());
    try {
      await this.#load();
      const records = await this.#read(engineId, timeout.signal);
      if (records.length === 0) return;
      const removed: LastOutput = { ...metadata, removedAt: new Date(clock.nowMs()).toISOString() };
      const content = Buffer.from([removed, ...records].map((value) => `${JSON.stringify(value)}\n`).join(''));
      await folder.put(fileOf(metadata), content);
      this.#entries.set(fileOf(metadata), { metadata: removed, sizeBytes: content.length });
      this.#pruner.wake();
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      log.debug({ container: metadata.containerId, code: error.code }, 'could not save the last output of a container');
    } finally {
      cancel();
    }
  }

  /** Lists the matching containers in the order in which they were removed. */
  async list(matches: (metadata: LastOutput) => boolean): Promise<readonly LastOutput[]> {
    await this.#load();
    return [...this.#entries.values()]
      .map(({ metadata }) => metadata)
      .filter((metadata) => matches(metadata) && !this.#isExpired(metadata))
      .sort((a, b) => (a.removedAt < b.removedAt ? -1 : 1));
  }

  /** Yields the saved lines of a container that match the request. @throws ShoalError not-found */
  async *records(request: LogRequest): AsyncGenerator<readonly LogRecord[]> {
    await this.#load();
    const { since = '', until, tail = KEPT_LINES, grep, stream } = request;
    if (!this.#entries.has(fileOf(request))) throw new ShoalError('not-found', msg('logs.last-output-expired'));
    const text = Buffer.from(await this.#deps.folder.read(fileOf(request), 0, FILE_BYTES_MAX)).toString();
    const wanted = text
      .split('\n')
      .slice(1)
      .flatMap((line) => parse(line, (value) => logRecord.Check(value)) ?? [])
      .filter(
        (record: LogRecord) =>
          (stream === undefined || record.stream === stream) &&
          (grep === undefined || hasText(record.text ?? '', grep)) &&
          (record.at ?? '') >= since &&
          (until === undefined || (record.at ?? '') <= until),
      );
    const selected = tail === 0 ? [] : wanted.slice(-tail);
    for (let at = 0; at < selected.length; at += BATCH_LINES) yield selected.slice(at, at + BATCH_LINES);
  }

  async #read(engineId: string, signal: AbortSignal): Promise<readonly LogRecord[]> {
    const buffer = new TailBuffer<LogRecord>(KEPT_LINES, limits.lastOutputBytes, ({ text = '' }) => text.length);
    const joiner = new LineJoiner();
    for await (const messages of this.#deps.engine.logs(engineId, { follow: false, tail: KEPT_LINES }, signal)) {
      for (const message of messages) {
        const line = joiner.push(message);
        if (line !== undefined) buffer.add(line);
      }
    }
    for (const line of joiner.flush()) buffer.add(line);
    return buffer.items;
  }

  #isExpired({ removedAt }: LastOutput): boolean {
    return elapsedMs(this.#deps.clock, removedAt) > limits.lastOutputMs;
  }

  #load(): Promise<void> {
    this.#loading ??= this.#readAll().catch((error: unknown) => {
      this.#loading = undefined;
      throw error;
    });
    return this.#loading;
  }

  async #readAll(): Promise<void> {
    const { folder } = this.#deps;
    for (const { name, sizeBytes } of await folder.list()) {
      const [first = ''] = Buffer.from(await folder.read(name, 0, HEAD_BYTES_MAX))
        .toString()
        .split('\n');
      const metadata = parse<LastOutput>(first, (value) => head.Check(value));
      if (metadata === undefined || fileOf(metadata) !== name) await folder.remove(name).catch(() => {});
      else this.#entries.set(fileOf(metadata), { metadata, sizeBytes });
    }
  }

  async #prune(): Promise<Result> {
    await this.#load();
    const oldestFirst = [...this.#entries.values()].sort((a, b) =>
      a.metadata.removedAt < b.metadata.removedAt ? -1 : 1,
    );
    const { expired = [], kept = [] } = Object.groupBy(oldestFirst, ({ metadata }) =>
      this.#isExpired(metadata) ? 'expired' : 'kept',
    );
    const excessBytes = kept.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) - limits.lastOutputsBytes;
    const evicted = fairEvictions(
      kept,
      excessBytes,
      ({ metadata }) => this.#deps.teamOf(metadata.group),
      ({ sizeBytes }) => sizeBytes,
    );
    for (const { metadata } of [...expired, ...evicted]) {
      this.#entries.delete(fileOf(metadata));
      await this.#deps.folder.remove(fileOf(metadata)).catch(() => {});
    }
    if (kept.length > 0) return { requeueAfterMs: PRUNE_MS };
  }
}

function parse<T>(line: string, check: (value: unknown) => boolean): T | undefined {
  const value = tryJson(line);
  return check(value) ? (value as T) : undefined;
}
