import type { HostId } from '../../../protocol/ids.ts';
import type { Clock } from '../lib/clock.ts';
import type { Log } from '../lib/log.ts';
import type { Attempt } from './core/attempt.ts';
import { FIRST_HASH } from './core/compare-copies.ts';
import { type ChainKind, chainsOf, endOfDayMs, SEGMENT_BYTES_MAX, segmentName } from './core/segments.ts';
import { linesOf, parseLine, toLine } from './lines.ts';
import type { SegmentStore } from './segment-store.ts';

/** This many entries wait in memory while the disk fails. Further ones are only counted. */
const PENDING_MAX = 10_000;
const RETRY_MS = 5_000;

export interface ChainWriterDeps {
  readonly hostId: HostId;
  readonly name: string;
  readonly segments: SegmentStore;
  readonly clock: Clock;
  readonly log: Log;
  readonly onWritten: () => void;
}

/** The last entry of the chain. */
interface Head {
  readonly sequence: number;
  readonly hash: string;
}

/**
 * Appends entries to one of this host's chains. After a restart or a failed write it starts a new file, so it never has to
 * repair an unfinished line.
 */
export class ChainWriter {
  /** The number of entries that were lost because too many were waiting. */
  dropped = 0;
  readonly #deps: ChainWriterDeps;
  readonly #kind: ChainKind;
  readonly #pending: { readonly atMs: number; readonly attempt: Attempt; readonly owner: string }[] = [];
  #head: Head | undefined;
  #file: { readonly name: string; readonly startMs: number; readonly sizeBytes: number } | undefined;
  #lastWrite: Promise<void> = Promise.resolve();
  #isWriteQueued = false;
  #cancelRetry: (() => void) | undefined;

  constructor(kind: ChainKind, deps: ChainWriterDeps) {
    this.#kind = kind;
    this.#deps = deps;
  }

  /** Checks that an owner leaves as many places in the queue as it takes. */
  hasRoomFor(owner: string): boolean {
    const free = PENDING_MAX - this.#pending.length;
    return this.#pending.length < free || this.#pending.filter((each) => each.owner === owner).length < free;
  }

  add(attempt: Attempt, owner: string): void {
    if (this.#pending.length >= PENDING_MAX) this.dropped += 1;
    else this.#pending.push({ atMs: Math.floor(this.#deps.clock.nowMs()), attempt, owner });
    if (this.#cancelRetry === undefined) void this.flush();
  }

  /** Resolves when the entries added so far are on disk, or the write has failed. */
  flush(): Promise<void> {
    if (!this.#isWriteQueued) this.#lastWrite = this.#lastWrite.then(() => this.#writePending());
    this.#isWriteQueued = true;
    return this.#lastWrite;
  }

  async stop(): Promise<void> {
    await this.flush();
    this.#cancelRetry?.();
  }

  async #writePending(): Promise<void> {
    const { clock, log } = this.#deps;
    this.#isWriteQueued = false;
    this.#cancelRetry?.();
    this.#cancelRetry = undefined;
    try {
      for (let left = this.#pending.length; left > 0;) left -= await this.#writeBatch();
    } catch (error) {
      log.warn({ error, waiting: this.#pending.length, dropped: this.dropped }, 'cannot write the audit log');
      // Part of the batch may be on disk. Those entries are written twice, but the chain stays valid.
      this.#head = undefined;
      this.#file = undefined;
      this.#cancelRetry = clock.after(RETRY_MS, () => void this.flush());
    }
  }

  /** Writes the pending entries that belong in the current file, and returns their number. */
  async #writeBatch(): Promise<number> {
    const { hostId, name: hostName, segments, onWritten } = this.#deps;
    let head = this.#head ?? (await this.#readHead());
    const startMs = this.#pending[0]?.atMs ?? 0;
    const file = this.#file ?? {
      name: segmentName(hostId, this.#kind, head.sequence + 1, startMs),
      startMs,
      sizeBytes: 0,
    };
    this.#file = undefined;
    let { sizeBytes } = file;
    // If another program changed the file's size, its copies could not follow any more.
    if (sizeBytes > 0 && (await segments.read(file.name, sizeBytes - 1, 2)).length !== 1) return 0;
    const lines: Buffer[] = [];
    for (const { atMs, attempt } of this.#pending) {
      const sequence = head.sequence + 1;
      const at = new Date(atMs).toISOString();
      const { line, hash } = toLine({ at, hostId, hostName, ...attempt, sequence, previousHash: head.hash });
      if (atMs < file.startMs || atMs >= endOfDayMs(file.startMs) || sizeBytes + line.length > SEGMENT_BYTES_MAX) break;
      lines.push(line);
      sizeBytes += line.length;
      head = { sequence, hash };
    }
    if (lines.length === 0) return 0;
    await segments.append(file.name, file.sizeBytes, Buffer.concat(lines));
    this.#pending.splice(0, lines.length);
    this.#head = head;
    this.#file = { ...file, sizeBytes };
    onWritten();
    return lines.length;
  }

  async #readHead(): Promise<Head> {
    const { segments, hostId } = this.#deps;
    await segments.load();
    const [chain = []] = chainsOf(
      segments.segments.filter(({ origin, kind }) => origin === hostId && kind === this.#kind),
    );
    for (const { name } of chain.toReversed()) {
      const last = linesOf(await segments.read(name))
        .flatMap((line) => parseLine(line) ?? [])
        .at(-1);
      if (last !== undefined) return last;
    }
    return { sequence: 0, hash: FIRST_HASH };
  }
}
