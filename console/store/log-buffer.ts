import type { LogEntry } from '../../protocol/schemas/inspection/logs.ts';

/** A row of the log view. `seq` is a sequence number that identifies the row. */
export type LogRow =
  | { readonly seq: number; readonly entry: LogEntry }
  /** A marker for lines that were skipped because they arrived too fast to display. */
  | { readonly seq: number; readonly skipped: number };

/** The oldest rows are evicted when the buffer exceeds either of these limits. */
export const LOG_ROWS_MAX = 10_000;
const CHARS_MAX = 16 * 1024 * 1024;

const charsOf = (row: LogRow): number =>
  ('entry' in row && row.entry.type === 'line' ? row.entry.text.length : 0) + 200;

/** A size-limited buffer of the newest rows of a log. */
export class LogBuffer {
  rows: LogRow[] = [];
  /** The total number of skipped lines. */
  skipped = 0;
  #nextSeq = 0;
  #chars = 0;

  /** The number of rows ever added. */
  get total(): number {
    return this.#nextSeq;
  }

  /** The number of rows that were evicted. */
  get evicted(): number {
    return this.#nextSeq - this.rows.length;
  }

  push(entries: readonly LogEntry[], skipped: number): void {
    if (skipped > 0) this.#addSkipped(skipped);
    for (const entry of entries) this.#add({ seq: this.#nextSeq, entry });
    let drop = 0;
    for (const row of this.rows) {
      if (this.rows.length - drop <= LOG_ROWS_MAX && this.#chars <= CHARS_MAX) break;
      this.#chars -= charsOf(row);
      drop += 1;
    }
    if (drop > 0) this.rows = this.rows.slice(drop);
  }

  #addSkipped(count: number): void {
    this.skipped += count;
    const last = this.rows.at(-1);
    if (last !== undefined && 'skipped' in last)
      this.rows[this.rows.length - 1] = { ...last, skipped: last.skipped + count };
    else this.#add({ seq: this.#nextSeq, skipped: count });
  }

  #add(row: LogRow): void {
    this.rows.push(row);
    this.#nextSeq += 1;
    this.#chars += charsOf(row);
  }
}

/**
 * A size-limited queue of unparsed log messages. When it overflows, it drops the oldest messages and counts them, so the view is
 * never more than one queue behind.
 */
export class LogQueue {
  #messages: string[] = [];
  #chars = 0;
  #skipped = 0;

  push(messages: readonly string[]): void {
    for (const message of messages) {
      this.#messages.push(message);
      this.#chars += message.length;
    }
    let drop = 0;
    while (this.#messages.length - drop > LOG_ROWS_MAX || this.#chars > CHARS_MAX) {
      this.#chars -= this.#messages[drop]?.length ?? 0;
      drop += 1;
    }
    if (drop === 0) return;
    this.#messages = this.#messages.slice(drop);
    this.#skipped += drop;
  }

  get isEmpty(): boolean {
    return this.#messages.length === 0;
  }

  /** Removes up to `max` of the oldest messages, and returns them with the number that were dropped before them. */
  take(max: number): { readonly messages: readonly string[]; readonly skipped: number } {
    const messages = this.#messages.splice(0, max);
    for (const { length } of messages) this.#chars -= length;
    const skipped = this.#skipped;
    this.#skipped = 0;
    return { messages, skipped };
  }
}
