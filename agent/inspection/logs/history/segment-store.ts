import type { Clock } from '../../../foundation/lib/clock.ts';
import { elapsedMs } from '../../../foundation/lib/elapsed.ts';
import type { Folder } from '../../../foundation/lib/folder.ts';
import { chooseVictim } from '../core/choose-victim.ts';
import { diskBytesOf, fileOf, parseFile, type StoredSegment, sizeLimitOf } from '../core/segment-files.ts';
import { SEGMENT_BYTES } from '../core/segments.ts';
import { compressSegment, decompressSegment, type Zstd } from './compression.ts';

/** A file takes lines for this part of the retention, so lines stay on the disk at most that much longer. */
const FILE_AGE_SHARE = 1 / 7;
/** How many files one call of `tidy` compresses. */
const COMPRESSED_PER_RUN = 32;

/** How much history a host keeps, and what it needs from the machine for that. */
export interface LogStorage {
  readonly maxBytes: number;
  readonly retentionMs: number;
  readonly freeDiskBytes: () => Promise<number | undefined>;
  readonly zstd: Zstd;
}

export interface SegmentStoreDeps extends LogStorage {
  readonly folder: Folder;
  readonly clock: Clock;
  /** Returns the time of the oldest line in whole appends. Without it, readers cannot skip files that are too new. */
  readonly oldestMsOf?: (bytes: Buffer) => number;
}

/** The files of one log on this host. */
export interface StoredLog {
  /** Oldest first. */
  readonly segments: StoredSegment[];
  nextSequence: number;
  /** After a restart or a failed write, the newest file may end with a torn line. Nothing is appended to it then. */
  canAppend: boolean;
  /** The lines that were dropped since the last successful write. */
  unwrittenLines: number;
  /** Lines until this time may have been deleted. */
  deletedUntilMs: number;
}

/** A position in the content of a log. `segment` is the `startedMs` of a file. */
export interface SegmentCursor {
  readonly segment: number;
  readonly offset: number;
}

/** Keeps logs in compressed files, within an age and a total size. Calls of `append` for one log, and of `tidy`, must not overlap. */
export class SegmentStore {
  readonly #deps: SegmentStoreDeps;
  readonly #logs = new Map<string, StoredLog>();
  readonly #waiting = new Map<() => void, string>();
  /** The logs that are being appended to. `tidy` leaves their newest file alone. */
  readonly #appending = new Set<string>();
  #loading: Promise<void> | undefined;

  constructor(deps: SegmentStoreDeps) {
    this.#deps = deps;
  }

  get keys(): readonly string[] {
    return [...this.#logs.keys()];
  }

  /** The time before which lines are expired. */
  get expiredMs(): number {
    return Math.max(0, this.#deps.clock.nowMs() - this.#deps.retentionMs);
  }

  /** Finds the existing files, once. @throws ShoalError not-stored */
  load(): Promise<void> {
    this.#loading ??= this.#list().catch((error: unknown) => {
      this.#loading = undefined;
      throw error;
    });
    return this.#loading;
  }

  find(key: string): Readonly<StoredLog> | undefined {
    return this.#logs.get(key);
  }

  /** Returns copies of the segments that have content after a position. */
  after(key: string, { segment, offset }: SegmentCursor = { segment: 0, offset: 0 }): StoredSegment[] {
    return (this.#logs.get(key)?.segments ?? [])
      .filter(({ startedMs, sizeBytes }) => (startedMs === segment ? sizeBytes > offset : startedMs > segment))
      .map((found) => ({ ...found }));
  }

  /**
   * Appends whole lines. Returns whether that started a new file.
   *
   * @param preamble returns what a new file starts with
   * @throws ShoalError not-stored
   */
  async append(key: string, lines: Buffer, owner = '', preamble?: () => Buffer): Promise<boolean> {
    await this.load();
    const { folder, clock, oldestMsOf } = this.#deps;
    const log = this.#logOf(key);
    const newest = log.segments.at(-1);
    const nowMs = Math.ceil(clock.nowMs());
    const startedMs = Math.max(nowMs, (newest?.startedMs ?? 0) + 1);
    const segment =
      newest?.owner === owner && this.#isOpen(log, newest)
        ? newest
        : { startedMs, sequence: log.nextSequence, owner, sizeBytes: 0, oldestMs: nowMs, newestMs: nowMs };
    const bytes = segment === newest || preamble === undefined ? lines : Buffer.concat([preamble(), lines]);
    log.canAppend = false;
    this.#appending.add(key);
    try {
      await folder.append(fileOf(key, segment), bytes);
    } catch (error) {
      if (segment !== newest) await folder.remove(fileOf(key, segment)).catch(() => {});
      throw error;
    } finally {
      this.#appending.delete(key);
    }
    if (segment !== newest) log.segments.push(segment);
    segment.sizeBytes += bytes.length;
    segment.oldestMs = Math.min(segment.oldestMs, oldestMsOf?.(lines) ?? 0);
    segment.newestMs = Math.max(segment.newestMs, nowMs);
    Object.assign(log, { nextSequence: segment.sequence + 1, canAppend: true, unwrittenLines: 0 });
    this.#wake(key);
    return segment !== newest;
  }

  /** Counts lines that could not be written, so that readers learn of them while the disk fails. */
  addUnwritten(key: string, count: number): void {
    this.#logOf(key).unwrittenLines += count;
    this.#wake(key);
  }

  /**
   * Reads the content of a segment. Returns no bytes if it was deleted.
   *
   * @param scratch may be used for the result. A new buffer for each file would double the time of a search.
   * @throws ShoalError not-stored
   */
  async read(key: string, wanted: StoredSegment, offset = 0, maxBytes = Infinity, scratch?: Buffer): Promise<Buffer> {
    const { folder, zstd } = this.#deps;
    const current = () => this.#logs.get(key)?.segments.findLast(({ startedMs }) => startedMs === wanted.startedMs);
    const segment = current();
    const end = Math.min(wanted.sizeBytes, offset + maxBytes);
    if (segment === undefined || end <= offset) return Buffer.alloc(0);
    const { compressedBytes } = segment;
    const [from, length] = compressedBytes === undefined ? [offset, end - offset] : [0, compressedBytes];
    const read = await folder.read(fileOf(key, segment), from, length);
    // The file was compressed or deleted in the meantime.
    if (current() !== segment) return this.read(key, wanted, offset, maxBytes, scratch);
    const bytes = Buffer.from(read.buffer, read.byteOffset, read.length);
    if (compressedBytes === undefined) return bytes;
    const fits = scratch !== undefined && scratch.length >= end - offset;
    return decompressSegment(
      zstd,
      bytes,
      offset,
      fits ? scratch.subarray(0, end - offset) : Buffer.alloc(end - offset),
    );
  }

  /** Resolves after the next attempt to write to a log, or when the signal aborts. */
  changed(key: string, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const wake = () => {
        this.#waiting.delete(wake);
        signal.removeEventListener('abort', wake);
        resolve();
      };
      this.#waiting.set(wake, key);
      signal.addEventListener('abort', wake);
      if (signal.aborted) wake();
    });
  }

  /**
   * Compresses finished files, deletes expired ones, and then old ones until the rest fits. Returns whether more is to be compressed.
   *
   * @param teamOf returns whose share a log uses, or undefined to delete the log
   * @throws ShoalError not-stored
   */
  async tidy(teamOf: (key: string, log: StoredLog) => string | undefined): Promise<boolean> {
    await this.load();
    const { clock, retentionMs } = this.#deps;
    const isExpired = (atMs: number) => elapsedMs(clock, atMs) > retentionMs;
    for (const [key, log] of this.#logs) {
      const isKept = teamOf(key, log) !== undefined;
      while (log.segments[0] !== undefined && (!isKept || isExpired(log.segments[0].newestMs)))
        if ((await this.#removeOldest(key, log)) === 0) break;
      const isForgotten = !isKept || (log.unwrittenLines === 0 && isExpired(log.deletedUntilMs));
      if (log.segments.length === 0 && isForgotten && !this.#appending.has(key)) this.#logs.delete(key);
    }
    try {
      return await this.#compressFinished();
    } finally {
      await this.#trim(teamOf);
    }
  }

  async #compressFinished(): Promise<boolean> {
    const { folder, zstd, clock, oldestMsOf } = this.#deps;
    let count = 0;
    for (const [key, log] of this.#logs) {
      for (const [index, plain] of log.segments.entries()) {
        const next = log.segments[index + 1];
        if (plain.compressedBytes !== undefined) continue;
        if (next === undefined && (this.#appending.has(key) || this.#isOpen(log, plain))) continue;
        if (count++ === COMPRESSED_PER_RUN) return true;
        if (next === undefined) log.canAppend = false;
        const content = await this.read(key, plain);
        const file = await compressSegment(zstd, content);
        const newestMs = Number.isFinite(plain.newestMs)
          ? plain.newestMs
          : (next?.startedMs ?? Math.ceil(clock.nowMs()));
        const oldestMs = Math.min(newestMs, plain.oldestMs || (oldestMsOf?.(content) ?? 0));
        const compressed = { ...plain, oldestMs, newestMs, compressedBytes: file.length };
        await folder.put(fileOf(key, compressed), file);
        log.segments[index] = compressed;
        await folder.remove(fileOf(key, plain));
      }
    }
    return false;
  }

  async #trim(teamOf: (key: string, log: StoredLog) => string | undefined): Promise<void> {
    const usage = [...this.#logs].map(([key, log]) => {
      const sizeBytes = log.segments.reduce((sum, segment) => sum + diskBytesOf(segment), 0);
      return { key, log, team: teamOf(key, log) ?? '', sizeBytes };
    });
    const usedBytes = usage.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
    if (usedBytes === 0) return;
    const maxBytes = sizeLimitOf(this.#deps.maxBytes, usedBytes, await this.#deps.freeDiskBytes());
    for (let victim = chooseVictim(usage, maxBytes); victim !== undefined; victim = chooseVictim(usage, maxBytes))
      victim.sizeBytes -= (await this.#removeOldest(victim.key, victim.log)) || victim.sizeBytes;
  }

  /** Returns the disk space that was freed. */
  async #removeOldest(key: string, log: StoredLog): Promise<number> {
    const [oldest, next] = log.segments;
    if (oldest === undefined || (next === undefined && this.#appending.has(key))) return 0;
    if (next === undefined) log.canAppend = false;
    await this.#deps.folder.remove(fileOf(key, oldest));
    log.segments.shift();
    log.deletedUntilMs = Math.min(oldest.newestMs, next?.startedMs ?? this.#deps.clock.nowMs());
    return diskBytesOf(oldest);
  }

  #isOpen({ canAppend }: StoredLog, { sizeBytes, startedMs }: StoredSegment): boolean {
    const { clock, retentionMs } = this.#deps;
    return canAppend && sizeBytes < SEGMENT_BYTES && clock.nowMs() - startedMs < retentionMs * FILE_AGE_SHARE;
  }

  async #list(): Promise<void> {
    for (const { name, sizeBytes } of await this.#deps.folder.list()) {
      const { key, segment } = parseFile(name, sizeBytes) ?? {};
      if (key === undefined || segment === undefined) continue;
      const log = this.#logOf(key);
      // A crash came between the compression of a file and its removal. The compressed file sorts first.
      if (log.segments.at(-1)?.startedMs === segment.startedMs) {
        await this.#deps.folder.remove(name).catch(() => {});
        continue;
      }
      if (log.segments.length === 0 && segment.sequence > 0) log.deletedUntilMs = segment.startedMs;
      log.segments.push(segment);
      log.nextSequence = segment.sequence + 1;
    }
  }

  #logOf(key: string): StoredLog {
    const empty = { segments: [], nextSequence: 0, canAppend: false, unwrittenLines: 0, deletedUntilMs: 0 };
    const log = this.#logs.get(key) ?? empty;
    this.#logs.set(key, log);
    return log;
  }

  #wake(key: string): void {
    for (const [wake, wanted] of this.#waiting) if (wanted === key) wake();
  }
}
