import type { Clock } from '../../../foundation/lib/clock.ts';
import { addTo } from '../../../foundation/lib/core/add-to.ts';
import { shareWithMinimum } from '../../../foundation/lib/core/share.ts';
import { tryJson } from '../../../foundation/lib/core/try-json.ts';
import type { Folder } from '../../../foundation/lib/folder.ts';
import { decodeJson, encodeJson } from '../../../foundation/mesh/codec/json.ts';
import type { Store } from '../../../foundation/mesh/store.ts';
import type { ForwardedLine } from '../core/forwarded-line.ts';
import { SEGMENT_BYTES, type Segment, Segments } from '../core/segments.ts';

/** The longest time that lines are buffered in memory before they are written to disk. */
const FLUSH_MS = 500;
const FLUSH_BYTES = 256 * 1024;
/** The most that is sent to the collector in one batch. */
const BATCH_BYTES = 256 * 1024;
const BATCH_LINES = 1_000;

/** The saved progress of a spool: the send position, and the timestamp of each container's last spooled line. */
interface Checkpoint {
  readonly segment: number;
  readonly bytes: number;
  readonly containers: Readonly<Record<string, string>>;
}

/** Lines to send, with their location in the spool. */
export interface Batch {
  readonly lines: readonly ForwardedLine[];
  readonly segment: number;
  readonly bytes: number;
  readonly count: number;
}

export interface SpoolDeps {
  readonly name: string;
  readonly folder: Folder;
  readonly store: Store;
  readonly clock: Clock;
  readonly maxBytes: number;
  readonly teamOf: (stack: string) => string | undefined;
  readonly teamCount: () => number;
  /** Called with the number of lines that were dropped because the spool was full or the disk failed. */
  readonly onLost: (lines: number) => void;
  /** Called when there are new lines to send. */
  readonly onLines: () => void;
}

/**
 * Queues this host's unsent lines for one collector on disk. When it is full, the oldest lines are dropped.
 * A team that has used up its share loses its new lines instead. After a crash, the lines of the last second may be sent twice.
 */
export class Spool {
  readonly #deps: SpoolDeps;
  readonly #written = new Map<string, string>();
  #segments: Segments;
  #text: string[] = [];
  #chars = 0;
  #bytesByTeam = new Map<string, number>();
  #positions = new Map<string, string>();
  #cancelFlush: (() => void) | undefined;
  #writing: Promise<void> = Promise.resolve();

  private constructor(deps: SpoolDeps, found: readonly Segment[]) {
    this.#deps = deps;
    this.#segments = new Segments(deps.maxBytes, found);
  }

  static async open(deps: SpoolDeps): Promise<Spool> {
    const { folder, store, name } = deps;
    const found: Segment[] = [];
    for (const file of await folder.list()) {
      const number = numberOf(name, file.name);
      if (number !== undefined)
        found.push({ number, sizeBytes: file.sizeBytes, lines: await countLines(folder, file.name) });
    }
    const spool = new Spool(deps, found);
    const checkpoint = readCheckpoint(await store.get(keyOf(name)));
    spool.#segments.resume(checkpoint.segment, checkpoint.bytes);
    for (const [id, at] of Object.entries(checkpoint.containers)) spool.#written.set(id, at);
    return spool;
  }

  /** Lists the names of the spools that have a file or a checkpoint on this host. */
  static async list({ folder, store }: Pick<SpoolDeps, 'folder' | 'store'>): Promise<Set<string>> {
    const ofCheckpoints = await Array.fromAsync(store.entries(keyOf('')), ([key]) => key.slice(keyOf('').length));
    return new Set([...ofCheckpoints, ...(await folder.list()).flatMap(({ name }) => name.split('.', 1))]);
  }

  /** Deletes the files and the checkpoint of a log forward that no longer exists. */
  static async remove({ name, folder, store }: Pick<SpoolDeps, 'name' | 'folder' | 'store'>): Promise<void> {
    for (const file of await folder.list()) if (numberOf(name, file.name) !== undefined) await folder.remove(file.name);
    await store.write([{ type: 'del', key: keyOf(name) }]);
  }

  get waitingBytes(): number {
    return this.#segments.waitingBytes + this.#chars;
  }

  /** Returns the timestamp of the last line of a container that was added to the spool. */
  position(containerId: string): string | undefined {
    return this.#positions.get(containerId) ?? this.#written.get(containerId);
  }

  /** Deletes the positions of all containers except the given ones. */
  retain(containerIds: ReadonlySet<string>): void {
    for (const id of this.#written.keys()) if (!containerIds.has(id)) this.#written.delete(id);
  }

  /** Adds lines of one app. Resolves when the spool can accept more. */
  async add(containerId: string, lines: readonly ForwardedLine[]): Promise<void> {
    const last = lines.at(-1);
    if (last === undefined) return;
    const team = this.#deps.teamOf(last.stack);
    const hasRoom = team === undefined || this.#hasRoomFor(team);
    if (!hasRoom) this.#deps.onLost(lines.length);
    for (const line of hasRoom ? lines : []) {
      const text = `${JSON.stringify(line)}\n`;
      this.#text.push(text);
      this.#chars += text.length;
      if (team !== undefined) addTo(this.#bytesByTeam, team, Buffer.byteLength(text));
    }
    this.#positions.set(containerId, last.at);
    if (this.#chars >= FLUSH_BYTES) await this.flush();
    else this.#cancelFlush ??= this.#deps.clock.after(FLUSH_MS, () => void this.flush());
  }

  #hasRoomFor(team: string): boolean {
    const used = this.#segments.bytesOf(team);
    if (used === 0) return true;
    const capacity = this.#deps.maxBytes;
    const teamCount = this.#deps.teamCount();
    const usedByOthers = Math.max(0, this.#segments.waitingBytes - used);
    return teamCount <= 1 || used < shareWithMinimum({ capacity, usedByOthers, holder: 'team', teamCount });
  }

  /** Returns the oldest unsent lines, or undefined if there are none. */
  async next(): Promise<Batch | undefined> {
    for (;;) {
      const oldest = this.#segments.oldest;
      if (oldest === undefined || this.#segments.waitingBytes === 0) return undefined;
      const { folder, name } = this.#deps;
      const bytes = await folder.read(fileOf(name, oldest.number), this.#segments.sentBytes, BATCH_BYTES);
      const batch = batchOf(oldest.number, bytes);
      if (batch.lines.length > 0) return batch;
      // The rest of the segment has no valid line, which happens after a crash. Skip it.
      await this.markSent({ ...batch, bytes: oldest.sizeBytes });
    }
  }

  /** It takes turns with the writes, because it could otherwise delete a segment while lines are appended to it. */
  markSent({ segment, bytes, count }: Batch): Promise<void> {
    const { folder, name } = this.#deps;
    const marked = this.#writing.then(async () => {
      const done = this.#segments.markSent(segment, bytes, count);
      if (done !== undefined) await folder.remove(fileOf(name, done));
      await this.#saveCheckpoint();
    });
    this.#writing = marked.catch(() => {});
    return marked;
  }

  /** Writes the buffered lines to disk. Writes run one at a time, in order. */
  flush(): Promise<void> {
    this.#cancelFlush?.();
    this.#cancelFlush = undefined;
    const text = this.#text.join('');
    const count = this.#text.length;
    const positions = this.#positions;
    const bytesByTeam = this.#bytesByTeam;
    [this.#text, this.#chars, this.#positions, this.#bytesByTeam] = [[], 0, new Map(), new Map()];
    this.#writing = this.#writing.then(() => this.#write(Buffer.from(text), count, positions, bytesByTeam));
    return this.#writing;
  }

  async #write(
    bytes: Buffer,
    count: number,
    positions: ReadonlyMap<string, string>,
    bytesByTeam: ReadonlyMap<string, number>,
  ): Promise<void> {
    for (const [id, at] of positions) this.#written.set(id, at);
    if (count === 0) return;
    const { folder, name, onLost, onLines } = this.#deps;
    try {
      const segment = this.#segments.appendTarget();
      await folder.append(fileOf(name, segment.number), bytes);
      segment.sizeBytes += bytes.length;
      segment.lines += count;
      segment.bytesByTeam ??= new Map();
      for (const [team, sizeBytes] of bytesByTeam) addTo(segment.bytesByTeam, team, sizeBytes);
      for (const { number, lostLines } of this.#segments.dropOverflow()) {
        onLost(lostLines);
        await folder.remove(fileOf(name, number));
      }
      await this.#saveCheckpoint();
    } catch {
      // The disk is full or has failed, so these lines are lost.
      onLost(count);
    }
    onLines();
  }

  async #saveCheckpoint(): Promise<void> {
    const checkpoint: Checkpoint = {
      segment: this.#segments.oldest?.number ?? 0,
      bytes: this.#segments.sentBytes,
      containers: Object.fromEntries(this.#written),
    };
    await this.#deps.store.write([{ type: 'put', key: keyOf(this.#deps.name), value: encodeJson(checkpoint) }]);
  }
}

const keyOf = (name: string): string => `forward/${name}`;
const fileOf = (name: string, number: number): string => `${name}.${String(number).padStart(9, '0')}.ndjson`;

function numberOf(name: string, file: string): number | undefined {
  const [owner, number, extension] = file.split('.');
  return owner === name && extension === 'ndjson' && /^\d{9}$/.test(number ?? '') ? Number(number) : undefined;
}

async function countLines(folder: Folder, file: string): Promise<number> {
  let lines = 0;
  for (let at = 0; ; at += SEGMENT_BYTES) {
    const bytes = await folder.read(file, at, SEGMENT_BYTES);
    for (const byte of bytes) if (byte === 10) lines += 1;
    if (bytes.length < SEGMENT_BYTES) return lines;
  }
}

/** Parses up to one batch of complete lines. Invalid lines are skipped. */
function batchOf(segment: number, bytes: Uint8Array): Batch {
  const lines: ForwardedLine[] = [];
  let at = 0;
  let count = 0;
  while (count < BATCH_LINES) {
    const end = bytes.indexOf(10, at);
    if (end < 0) break;
    const line = tryJson(Buffer.from(bytes.subarray(at, end)).toString()) as ForwardedLine | undefined;
    if (line !== undefined) lines.push(line);
    [at, count] = [end + 1, count + 1];
  }
  return { lines, segment, bytes: at, count };
}

function readCheckpoint(bytes: Uint8Array | undefined): Checkpoint {
  const none: Checkpoint = { segment: 0, bytes: 0, containers: {} };
  if (bytes === undefined) return none;
  try {
    return decodeJson<Checkpoint>(bytes, (value) => typeof value === 'object' && value !== null, 'spool checkpoint');
  } catch {
    return none;
  }
}
