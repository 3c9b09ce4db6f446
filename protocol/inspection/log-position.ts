/** The longest time by which a line can arrive after a newer line. */
const OVERLAP_MS = 30_000;

/** Tracks how far a client has read a followed log, so that it can resume after a broken connection without gaps or duplicates. */
export class LogPosition {
  /**
   * The timestamp of the newest line of each container's stdout and stderr, and of each container's first line. The two streams
   * are tracked separately because lines with the same timestamp can arrive in any order.
   */
  readonly #newestOf = new Map<string, string>();
  /** A copy of `#newestOf` from when the connection broke. */
  #shownOf: ReadonlyMap<string, string> = new Map();
  /** When the last line arrived, or when it was written if that is earlier. The lines of a long log arrive late. */
  #readMs: number | undefined;

  /** Records a line. Returns false if an earlier connection already delivered it, or if it is older than the requested range. */
  take(
    { container, stream, at, source }: Record<'container' | 'stream' | 'at', string> & { source?: string },
    nowMs: number,
  ): boolean {
    const output = `${container} ${source ?? stream}`;
    const key = timestampKey(at);
    if (key <= (this.#shownOf.get(output) ?? this.#shownOf.get(container) ?? '')) return false;
    if (!this.#newestOf.has(container)) this.#newestOf.set(container, key);
    if (key > (this.#newestOf.get(output) ?? '')) this.#newestOf.set(output, key);
    this.#readMs = Math.min(nowMs, Date.parse(at));
    return true;
  }

  /**
   * Prepares for a new connection and returns its `since` parameter, or undefined if no line has arrived yet. The result is a
   * duration, not a timestamp, because each host applies it to its own clock.
   */
  resume(nowMs: number): string | undefined {
    this.#shownOf = new Map(this.#newestOf);
    if (this.#readMs === undefined) return undefined;
    // The clock may have been set back.
    const agoMs = Math.max(0, nowMs - this.#readMs) + OVERLAP_MS;
    return `${Math.ceil(agoMs / 1_000)}s`;
  }
}

/** Pads the fraction of an RFC 3339 timestamp to nine digits, so that timestamps sort correctly as strings. */
export function timestampKey(at: string): string {
  const [whole = '', fraction = ''] = at.replace(/Z$/, '').split('.');
  return `${whole}.${fraction.padEnd(9, '0')}Z`;
}
