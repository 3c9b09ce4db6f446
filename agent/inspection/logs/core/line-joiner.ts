import { limits } from '../../../../protocol/limits.ts';

/** A log message from Docker. Docker splits a long line into several messages. */
export interface EngineMessage {
  readonly stream: 'stdout' | 'stderr';
  readonly at: string;
  readonly bytes: Uint8Array;
  readonly isLineEnd: boolean;
}

/** A complete log line, decoded as text. */
export interface Line {
  readonly stream: 'stdout' | 'stderr';
  readonly at: string;
  readonly text: string;
  readonly isCut: boolean;
}

interface PartialLine {
  at: string;
  chunks: Uint8Array[];
  bytes: number;
  isCut: boolean;
}

const decoder = new TextDecoder();

/**
 * Joins Docker's log messages into lines. A line is truncated at `limits.logLineBytes`, and the rest is discarded as it arrives.
 * Invalid UTF-8 becomes U+FFFD.
 */
export class LineJoiner {
  readonly #open: { stdout?: PartialLine; stderr?: PartialLine } = {};
  /** The number and size of all messages so far, including discarded ones. */
  readonly consumed = { messages: 0, bytes: 0 };

  /** Adds a message. Returns the line that it completes, if any. */
  push({ stream, at, bytes, isLineEnd }: EngineMessage): Line | undefined {
    this.consumed.messages += 1;
    this.consumed.bytes += bytes.length;
    const open = this.#open[stream];
    if (open === undefined && isLineEnd && bytes.length <= limits.logLineBytes) {
      return { stream, at, text: decode(bytes), isCut: false };
    }
    const line = open ?? { at, chunks: [], bytes: 0, isCut: false };
    const freeBytes = limits.logLineBytes - line.bytes;
    if (bytes.length > freeBytes) line.isCut = true;
    const kept = bytes.subarray(0, freeBytes);
    // Copy the bytes, because a view would keep Docker's whole response chunk in memory.
    if (kept.length > 0) line.chunks.push(kept.slice());
    line.bytes += kept.length;
    this.#open[stream] = line;
    return isLineEnd ? this.#close(stream) : undefined;
  }

  /** Returns the unfinished lines. Call it at the end of the log. */
  flush(): Line[] {
    return (['stdout', 'stderr'] as const).flatMap((stream) => this.#close(stream) ?? []);
  }

  #close(stream: 'stdout' | 'stderr'): Line | undefined {
    const line = this.#open[stream];
    if (line === undefined) return undefined;
    delete this.#open[stream];
    const bytes = new Uint8Array(line.bytes);
    let at = 0;
    for (const chunk of line.chunks) {
      bytes.set(chunk, at);
      at += chunk.length;
    }
    return { stream, at: line.at, text: decode(bytes), isCut: line.isCut };
  }
}

const decode = (bytes: Uint8Array): string => decoder.decode(bytes).replace(/\r$/, '');
