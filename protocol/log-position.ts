import type { LogLine } from './schemas/logs.ts';

/** A line may come later than one that is newer, by this at most. Milliseconds. */
const OVERLAP_MS = 30_000;

/** How far a followed log was read, so that it goes on after a broken connection without a gap and shows no line twice. */
export class LogPosition {
  /** Newest line of each output of a container, and the first one of the container. Lines of one moment may come in any order. */
  readonly #newestOf = new Map<string, string>();
  /** The same when the connection broke. */
  #shownOf: ReadonlyMap<string, string> = new Map();
  /** When the last line came, or was written if that was earlier: a long log comes late. */
  #readMs: number | undefined;

  /** @returns false for a line that an earlier connection brought, or was not asked for */
  take({ containerId, stream, at }: LogLine, nowMs: number): boolean {
    const output = `${containerId} ${stream}`;
    const moment = timestampKey(at);
    if (moment <= (this.#shownOf.get(output) ?? this.#shownOf.get(containerId) ?? '')) return false;
    if (!this.#newestOf.has(containerId)) this.#newestOf.set(containerId, moment);
    if (moment > (this.#newestOf.get(output) ?? '')) this.#newestOf.set(output, moment);
    this.#readMs = Math.min(nowMs, Date.parse(at));
    return true;
  }

  /**
   * For another connection. It is a duration because clocks differ: each host counts it by its own.
   *
   * @returns since when the log is to be asked for; undefined when no line has come yet
   */
  resume(nowMs: number): string | undefined {
    this.#shownOf = new Map(this.#newestOf);
    if (this.#readMs === undefined) return undefined;
    // A clock may have been set back.
    const agoMs = Math.max(0, nowMs - this.#readMs) + OVERLAP_MS;
    return `${Math.ceil(agoMs / 1_000)}s`;
  }
}

/** An RFC 3339 moment so that text order is time order: fractions of a second have up to nine digits, or none. */
export function timestampKey(at: string): string {
  const [whole = '', fraction = ''] = at.replace(/Z$/, '').split('.');
  return `${whole}.${fraction.padEnd(9, '0')}Z`;
}
