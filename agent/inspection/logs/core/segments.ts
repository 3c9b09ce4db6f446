/** One file of a spool. Newer files have higher numbers. Lines are counted so that losses can be reported. */
export interface Segment {
  readonly number: number;
  sizeBytes: number;
  lines: number;
  /** Unknown for a segment from before a restart. */
  bytesByTeam?: Map<string, number>;
}

/** A new segment is started when the current one reaches this size. */
export const SEGMENT_BYTES = 1024 * 1024;

/** Tracks the segments of a spool, oldest first, and how much of the oldest one has been sent. */
export class Segments {
  readonly #maxBytes: number;
  #all: Segment[];
  /** The bytes and lines of the oldest segment that have been sent. */
  #sentBytes = 0;
  #sentLines = 0;
  /** A segment from before a restart may end with an incomplete line, so nothing is appended to it. */
  #canAppendToNewest = false;

  constructor(maxBytes: number, found: readonly Segment[]) {
    this.#maxBytes = maxBytes;
    this.#all = [...found].sort((a, b) => a.number - b.number);
  }

  get oldest(): Segment | undefined {
    return this.#all[0];
  }

  get sentBytes(): number {
    return this.#sentBytes;
  }

  /** The size of all unsent lines. */
  get waitingBytes(): number {
    return this.#all.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) - this.#sentBytes;
  }

  /** Returns the size of a team's lines in the segments that are not completely sent. */
  bytesOf(team: string): number {
    return this.#all.reduce((sum, { bytesByTeam }) => sum + (bytesByTeam?.get(team) ?? 0), 0);
  }

  /** Returns the segment to append to, and starts a new one if needed. */
  appendTarget(): Segment {
    const newest = this.#all.at(-1);
    if (newest !== undefined && this.#canAppendToNewest && newest.sizeBytes < SEGMENT_BYTES) return newest;
    this.#canAppendToNewest = true;
    const segment: Segment = { number: (newest?.number ?? 0) + 1, sizeBytes: 0, lines: 0 };
    this.#all.push(segment);
    return segment;
  }

  /** Removes the oldest segments until the spool is within its limit. Returns them with their numbers of unsent lines. */
  dropOverflow(): readonly { readonly number: number; readonly lostLines: number }[] {
    const dropped: { number: number; lostLines: number }[] = [];
    while (this.waitingBytes > this.#maxBytes && this.#all.length > 1) {
      const { number, lines } = this.#all.shift() ?? { number: 0, lines: 0 };
      dropped.push({ number, lostLines: Math.max(0, lines - this.#sentLines) });
      [this.#sentBytes, this.#sentLines] = [0, 0];
    }
    return dropped;
  }

  /** Records that more of a segment was sent. Returns its number if it is now completely sent and its file can be deleted. */
  markSent(number: number, bytes: number, lines: number): number | undefined {
    const oldest = this.#all[0];
    // The segment was dropped while its lines were being sent.
    if (oldest?.number !== number) return undefined;
    this.#sentBytes += bytes;
    this.#sentLines += lines;
    if (this.#sentBytes < oldest.sizeBytes) return undefined;
    this.#all.shift();
    [this.#sentBytes, this.#sentLines] = [0, 0];
    return number;
  }

  /** Restores the send position after a restart. */
  resume(number: number, bytes: number): void {
    if (this.#all[0]?.number === number) this.#sentBytes = Math.min(bytes, this.#all[0].sizeBytes);
  }
}
