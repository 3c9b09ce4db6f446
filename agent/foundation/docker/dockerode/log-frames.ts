import type { LogMessage } from '../engine.ts';

const HEADER_BYTES = 8;
/** A sanity limit on frame size. Docker splits lines at 16 KiB. */
const FRAME_BYTES_MAX = 1024 * 1024;
const NEWLINE = 10;
const CARRIAGE_RETURN = 13;
const SPACE = 32;
const STDERR = 2;
/** The stream of Docker's own errors. */
const SYSTEM_ERROR = 3;
/** An error starts with `Error`, where a message has its time. */
const ERROR_START = 'E'.charCodeAt(0);
/** `2026-01-31T12:00:00.123456789Z` */
const TIME_CHARS = 30;
/** A timestamp, a space and the longest part of a line. */
const MESSAGE_BYTES_MAX = TIME_CHARS + 1 + 16 * 1024;

/** Splits a multiplexed stdout/stderr stream into frames (Docker Engine API, "Stream format"). */
export class StreamFrames {
  #rest: Buffer = Buffer.alloc(0);

  /** @throws RangeError if the stream is not multiplexed */
  push(chunk: Buffer): { readonly stream: 'stdout' | 'stderr'; readonly bytes: Buffer }[] {
    const bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    const frames: { stream: 'stdout' | 'stderr'; bytes: Buffer }[] = [];
    let at = 0;
    while (at + HEADER_BYTES <= bytes.length) {
      const length = bytes.readUInt32BE(at + 4);
      if ((bytes[at] ?? 255) > SYSTEM_ERROR || bytes.readUIntBE(at + 1, 3) !== 0 || length > FRAME_BYTES_MAX) {
        throw new RangeError('Docker sent a stream with an invalid frame header');
      }
      const end = at + HEADER_BYTES + length;
      if (end > bytes.length) break;
      frames.push({
        stream: bytes[at] === STDERR ? 'stderr' : 'stdout',
        bytes: bytes.subarray(at + HEADER_BYTES, end),
      });
      at = end;
    }
    this.#rest = bytes.subarray(at);
    return frames;
  }
}

/** Splits a log response that was requested with timestamps into messages. */
export class LogFrameReader {
  /** Whether Docker has sent an error in place of a message. */
  hasFailed = false;
  readonly #frames = new StreamFrames();
  /** The log of a container with a TTY has no frames, and starts with a timestamp or an error. */
  #isTerminal: boolean | undefined;
  #rest: Buffer = Buffer.alloc(0);

  /** @throws RangeError if a frame is invalid */
  push(chunk: Buffer): LogMessage[] {
    if (chunk.length === 0) return [];
    this.#isTerminal ??= /^[\dE]/.test(chunk.toString('latin1', 0, 1));
    if (!this.#isTerminal)
      return this.#frames
        .push(chunk)
        .filter(({ bytes }) => !this.#fails(bytes))
        .map(({ stream, bytes }) => messageOf(stream, bytes));
    this.#rest = Buffer.concat([this.#rest, chunk]);
    const messages: LogMessage[] = [];
    for (;;) {
      const length = this.#rest.subarray(0, MESSAGE_BYTES_MAX).indexOf(NEWLINE) + 1 || MESSAGE_BYTES_MAX;
      if (length > this.#rest.length || this.#fails(this.#rest)) return messages;
      const message = messageOf('stdout', this.#rest.subarray(0, length));
      const hasReturn = message.isLineEnd && message.bytes.at(-1) === CARRIAGE_RETURN;
      messages.push(hasReturn ? { ...message, bytes: message.bytes.subarray(0, -1) } : message);
      this.#rest = this.#rest.subarray(length);
    }
  }

  #fails(frame: Buffer): boolean {
    this.hasFailed ||= frame[0] === ERROR_START;
    return this.hasFailed;
  }

  /** Returns the last output of a container with a TTY, if it did not end in a newline. */
  end(): LogMessage[] {
    return this.#rest.length === 0 ? [] : [messageOf('stdout', this.#rest)];
  }
}

function messageOf(stream: LogMessage['stream'], frame: Buffer): LogMessage {
  const split = frame.indexOf(SPACE);
  const isLineEnd = frame.at(-1) === NEWLINE;
  const time = frame.toString('latin1', 0, split);
  return {
    stream,
    at: time.length === TIME_CHARS ? time : inNanoseconds(time),
    bytes: frame.subarray(split + 1, isLineEnd ? -1 : undefined),
    isLineEnd,
  };
}

/** Pads the fraction to nine digits, because some log drivers omit trailing zeros. */
function inNanoseconds(time: string): string {
  const [seconds = '', fraction = ''] = time.replace(/Z$/, '').split('.');
  return `${seconds}.${fraction.slice(0, 9).padEnd(9, '0')}Z`;
}

/** Converts an RFC 3339 time to the format of Docker's `since` and `until`: Unix seconds with nine fractional digits. */
export function engineTime(moment: string): string {
  const [, fraction = ''] = /\.(\d+)Z$/.exec(moment) ?? [];
  return `${Math.floor(Date.parse(moment) / 1_000)}.${fraction.slice(0, 9).padEnd(9, '0')}`;
}

/**
 * Decodes a complete log response as text. Each frame is `[stream, 0, 0, 0, length as 4 bytes big-endian]` and then the payload
 * (Docker Engine API, "Stream format"). The log of a container with a TTY has no frames.
 */
export function textOfLog(bytes: Buffer): string {
  const parts: Buffer[] = [];
  for (let at = 0; at < bytes.length;) {
    const isFramed = at + HEADER_BYTES <= bytes.length && (bytes[at] ?? 255) <= 2 && bytes.readUIntBE(at + 1, 3) === 0;
    if (!isFramed) return bytes.toString('utf8');
    const end = at + HEADER_BYTES + bytes.readUInt32BE(at + 4);
    parts.push(bytes.subarray(at + HEADER_BYTES, end));
    at = end;
  }
  return Buffer.concat(parts).toString('utf8');
}

/** Removes escape sequences and control characters, except newlines and tabs. */
export const printable = (text: string): string =>
  text
    // biome-ignore lint/suspicious/noControlCharactersInRegex: these are what is to be removed
    .replace(/\u001b\[[0-?]*[ -/]*[@-~]|\u001b\][^\u0007\u001b]*(?:\u0007|\u001b\\)/g, '')
    // biome-ignore lint/suspicious/noControlCharactersInRegex: these are what is to be removed
    .replace(/[\u0000-\u0008\u000b-\u001f\u007f-\u009f]/g, '');
