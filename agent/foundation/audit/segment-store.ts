import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { AuditEntry } from '../../../protocol/schemas/foundation/audit.ts';
import type { Inspection, Search } from '../../../protocol/schemas/foundation/audit-calls.ts';
import type { Folder } from '../lib/folder.ts';
import { Limiter } from '../lib/limiter.ts';
import { matches, newest } from './core/search.ts';
import { countedBytes, endOfDayMs, SEGMENT_BYTES_MAX, type Segment, segmentOf } from './core/segments.ts';
import { inspect, linesOf, parseLine, wholeLines } from './lines.ts';

/** A host accepts no more copies when its folder has this size, and none of surplus chains from half of it. */
const FOLDER_BYTES_MAX = 4 * 1024 ** 3;
const WAITING_MAX = 1_024;

/** The audit files on this host's disk: its own, and its copies of other hosts' files. */
export class SegmentStore {
  readonly #folder: Folder;
  readonly #segments = new Map<string, Segment>();
  /** The time of the newest entry in each segment that a search has read, so that later searches can skip it. */
  readonly #newestMs = new WeakMap<Segment, number>();
  readonly #lock = new Limiter(1, WAITING_MAX);

  constructor(folder: Folder) {
    this.#folder = folder;
  }

  /** The files, with the sizes that are synced to disk. */
  get segments(): Segment[] {
    return [...this.#segments.values()];
  }

  /** Reads the list of files from disk. */
  load(): Promise<void> {
    return this.#lock.run(async () => {
      const files = await this.#folder.list();
      this.#segments.clear();
      for (const { name, sizeBytes } of files) this.#index(name, sizeBytes);
    });
  }

  async read(name: string, offset = 0, maxBytes = 2 * SEGMENT_BYTES_MAX): Promise<Buffer> {
    const bytes = await this.#folder.read(name, offset, Math.min(maxBytes, 2 * SEGMENT_BYTES_MAX));
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** Appends to one of this host's own files, which has `offset` bytes. */
  append(name: string, offset: number, content: Buffer): Promise<void> {
    return this.#lock.run(async () => {
      // Unlike an append, `put` also syncs the directory.
      await (offset === 0 ? this.#folder.put(name, content) : this.#folder.append(name, content));
      this.#index(name, offset + content.length);
    });
  }

  /** Appends lines to a copy if they continue its hash chain. A finished line is never replaced. Returns the copy's size. */
  extendCopy(name: string, offset: number, content: Buffer): Promise<number> {
    return this.#lock.run(async () => {
      const stored = await this.read(name, 0, SEGMENT_BYTES_MAX);
      const kept = wholeLines(stored);
      const added = wholeLines(content);
      const sizeBytes = kept.length + added.length;
      if (offset !== kept.length || added.length === 0 || sizeBytes > SEGMENT_BYTES_MAX) return kept.length;
      const lastLine = kept.subarray(kept.lastIndexOf('\n', -2) + 1);
      if (inspect([...linesOf(lastLine), ...linesOf(added)]).isCorrupt) return kept.length;
      const folderBytes = countedBytes(this.segments);
      // An error would also hold back the sender's other files. `shoal audit verify` shows the lower number of copies.
      if (segmentOf({ name, sizeBytes })?.kind === 'surplus' && folderBytes > FOLDER_BYTES_MAX / 2) return kept.length;
      if (folderBytes > FOLDER_BYTES_MAX) throw new ShoalError('disk-full', msg('audit.copies-full'));
      if (offset > 0 && offset === stored.length) await this.#folder.append(name, added);
      else await this.#folder.put(name, Buffer.concat([kept, added]));
      this.#index(name, sizeBytes);
      return sizeBytes;
    });
  }

  remove(name: string): Promise<void> {
    return this.#lock.run(async () => {
      await this.#folder.remove(name);
      this.#segments.delete(name);
    });
  }

  /** Checks a file's hash chain, and that it starts with the entry that its name says. */
  async inspect(name: string): Promise<Inspection> {
    const lines = linesOf(await this.read(name));
    const [first] = lines;
    const isStartMissing = first !== undefined && parseLine(first)?.sequence !== Number(name.split('.')[2]);
    return isStartMissing ? { hashes: [], isCorrupt: true } : inspect(lines);
  }

  /** Returns the newest matching entries. Lines that do not match their hash are left out. */
  async search(search: Search, signal: AbortSignal): Promise<AuditEntry[]> {
    const { limit, cursor, untilMs = Number.POSITIVE_INFINITY } = search;
    const toMs = cursor === undefined ? untilMs : Number.parseInt(cursor, 10);
    let fromMs = search.sinceMs ?? 0;
    let found: AuditEntry[] = [];
    for (const segment of this.segments.sort((a, b) => b.startMs - a.startMs)) {
      if (segment.startMs > toMs || (this.#newestMs.get(segment) ?? endOfDayMs(segment.startMs)) < fromMs) continue;
      signal.throwIfAborted();
      const entries = linesOf(await this.read(segment.name)).flatMap((line) => parseLine(line) ?? []);
      this.#newestMs.set(segment, Math.max(...entries.map(({ at }) => Date.parse(at))));
      found = newest([...found, ...entries.filter((entry) => matches(entry, search))], limit);
      const last = found[limit - 1];
      if (last !== undefined) fromMs = Date.parse(last.at);
    }
    return found;
  }

  #index(name: string, sizeBytes: number): void {
    const segment = segmentOf({ name, sizeBytes });
    if (segment !== undefined) this.#segments.set(name, segment);
  }
}
