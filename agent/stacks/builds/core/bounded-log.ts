/** In characters. Even with JSON escapes, a whole log fits into one call between members. */
const HEAD_LENGTH = 500_000;
const TAIL_LENGTH = 100_000;
export const LOG_LENGTH_MAX = HEAD_LENGTH + TAIL_LENGTH + 1_000;

/** Keeps the start of a log, and its end, where the error usually is. `text` only grows, so offsets into it stay valid. */
export class BoundedLog {
  #text = '';
  #tail = '';
  #excessLength = 0;

  get text(): string {
    return this.#text;
  }

  append(text: string): void {
    const free = Math.max(0, HEAD_LENGTH - this.#text.length);
    this.#text += text.slice(0, free);
    if (text.length <= free) return;
    if (this.#excessLength === 0)
      this.#text += '\n[The log is too long. Its end will follow when the build finishes.]\n';
    this.#excessLength += text.length - free;
    this.#tail += text.slice(free);
    // Trimming copies the tail, so it is done seldom.
    if (this.#tail.length > 2 * TAIL_LENGTH) this.#tail = this.#tail.slice(-TAIL_LENGTH);
  }

  /** Returns the final text. */
  complete(): string {
    const omitted = this.#excessLength - TAIL_LENGTH;
    return `${this.#text}${omitted > 0 ? `[${omitted} characters omitted]\n` : ''}${this.#tail.slice(-TAIL_LENGTH)}`;
  }
}
