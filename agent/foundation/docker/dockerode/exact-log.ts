// Readers continue a log after the time of the last message that they have of each stream. Docker breaks that in two ways:
//
// - When it rotates a followed log, Docker 20.10 opens the new file twice, and sends its first messages again.
// - With a coarse clock, consecutive lines have the same time.
//
// A message is never dropped only because of its time, since the clock may have been set back.

import { crc32 } from 'node:zlib';
import type { LogMessage } from '../engine.ts';

/** Messages are remembered for at least this long by their own times, unless there are more than `REMEMBERED_MIN`. */
const REMEMBERED_MS = 30_000;
const REMEMBERED_MIN = 2 ** 16;
/** Each question costs a pass over the log. After so many real twins, all later ones are taken to be real. */
const TWINS_ASKED_MAX = 8;

type Stream = LogMessage['stream'];

export const fingerprintOf = ({ at, stream, bytes, isLineEnd }: LogMessage): number =>
  crc32(bytes, crc32(`${at}${stream}${isLineEnd}`));

export function nextNanosecond(at: string): string {
  const nanos = Number(at.slice(23, 29)) + 1;
  const time = new Date(Date.parse(`${at.slice(0, 23)}Z`) + Math.floor(nanos / 1e6)).toISOString();
  return time.replace('Z', `${String(nanos % 1e6).padStart(6, '0')}Z`);
}

/** Removes the messages that Docker sends again while a log is followed. */
export class ReplayFilter {
  readonly #countInLog: (message: LogMessage) => Promise<number>;
  readonly #sent: number[] = [];
  readonly #lastAt: Record<Stream, string> = { stdout: '', stderr: '' };
  /** The index in `#sent` of the message that a running replay sends next. */
  #replayIndex = Infinity;
  /** The messages before this index are the next to be forgotten. */
  #mark = { index: 0, atMs: 0 };
  /** Long lines often have equal parts, which must not use up the questions about whole lines. */
  readonly #twins = { ends: 0, parts: 0 };

  /** @param countInLog returns how many messages in Docker's log have the same time, stream and content */
  constructor(countInLog: (message: LogMessage) => Promise<number>) {
    this.#countInLog = countInLog;
  }

  async filter(messages: readonly LogMessage[]): Promise<LogMessage[]> {
    const fresh: LogMessage[] = [];
    for (const message of messages) {
      const fingerprint = fingerprintOf(message);
      if (this.#sent[this.#replayIndex] === fingerprint) {
        this.#replayIndex = this.#indexAfter(this.#replayIndex);
        continue;
      }
      const lastAt = this.#lastAt[message.stream];
      const index = message.at > lastAt ? -1 : this.#sent.lastIndexOf(fingerprint);
      const isReplay = index >= 0 && (message.at < lastAt || !(await this.#isTwin(message, fingerprint)));
      this.#replayIndex = isReplay ? this.#indexAfter(index) : Infinity;
      if (isReplay) continue;
      this.#sent.push(fingerprint);
      this.#lastAt[message.stream] = message.at;
      fresh.push(message);
    }
    const newest = fresh.at(-1);
    if (newest !== undefined && this.#replayIndex === Infinity) this.#forgetOld(Date.parse(newest.at));
    return fresh;
  }

  #indexAfter(index: number): number {
    return index + 1 < this.#sent.length ? index + 1 : Infinity;
  }

  /** Only the log itself shows whether the container has written the same twice at one time. */
  async #isTwin(message: LogMessage, fingerprint: number): Promise<boolean> {
    const kind = message.isLineEnd ? 'ends' : 'parts';
    if (this.#twins[kind] >= TWINS_ASKED_MAX) return true;
    const isTwin = (await this.#countInLog(message)) > this.#sent.filter((each) => each === fingerprint).length;
    if (isTwin) this.#twins[kind] += 1;
    return isTwin;
  }

  #forgetOld(atMs: number): void {
    const { index, atMs: markedMs } = this.#mark;
    if (Math.abs(atMs - markedMs) < REMEMBERED_MS && this.#sent.length - index < REMEMBERED_MIN) return;
    this.#sent.splice(0, index);
    this.#mark = { index: this.#sent.length, atMs };
  }
}

/**
 * Gives each line of a stream a time of its own, by adding nanoseconds to equal ones. The parts of a long line share its time.
 * Every read that begins before the first of the equal lines gives them the same times.
 */
export class UniqueTimes {
  readonly #last: Partial<Record<Stream, { readonly dockerAt: string; readonly message: LogMessage }>> = {};

  assign(original: LogMessage): LogMessage {
    const last = this.#last[original.stream];
    let message = original;
    if (last !== undefined && original.at >= last.dockerAt && original.at <= last.message.at) {
      const { at, isLineEnd } = last.message;
      message = { ...original, at: isLineEnd ? nextNanosecond(at) : at };
    }
    this.#last[original.stream] = { dockerAt: original.at, message };
    return message;
  }
}
