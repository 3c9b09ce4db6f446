import type { Restriction } from '../../protocol/foundation/restriction.ts';
import { type CliError, usageError } from './cli-error.ts';
import { formatBytes } from './view/format.ts';

/** Standard output or standard error. */
export interface OutputStream {
  write(text: string | Uint8Array): void;
  /** Resolves when the stream's buffer has drained. Commands that stream output wait for it, to apply backpressure. */
  whenWritable?(): Promise<void>;
  readonly isTty: boolean;
  /** Returns the current width in characters. */
  columns(): number;
  /** Returns the current height in lines. */
  rows(): number;
}

/** Wraps stdout or stderr. A terminal that reports no size is assumed to be 80 by 24. */
export function outputStream(stream: NodeJS.WriteStream): OutputStream {
  // Concurrent writers share one listener, because Node.js prints a warning at more than 10.
  let drained: Promise<void> | undefined;
  return {
    write: (text) => {
      stream.write(text);
    },
    whenWritable: () => {
      if (!stream.writableNeedDrain) return Promise.resolve();
      drained ??= new Promise((resolve) =>
        stream.once('drain', () => {
          drained = undefined;
          resolve();
        }),
      );
      return drained;
    },
    isTty: stream.isTTY === true,
    columns: () => stream.columns || 80,
    rows: () => stream.rows || 24,
  };
}

/** What limits a command that runs for a coding agent. */
interface Confinement {
  readonly restriction: Restriction;
  /** The variables that choose the mesh and the login. The command's own `env` is empty, so that no Compose file can read them. */
  readonly env: Io['env'];
  /** Ends the command. */
  readonly signal: AbortSignal;
}

/** The process's environment, streams and signals. They are injected so that tests need no process. */
export interface Io {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly confinement?: Confinement;
  /** Receives data. */
  readonly out: OutputStream;
  /** Receives status messages, hints and errors. */
  readonly err: OutputStream;
  readonly in: NodeJS.ReadableStream & { readonly isTTY?: boolean; setRawMode?(isRaw: boolean): unknown };
  /** Calls back when the terminal is resized, until the returned function is called. */
  onResize?(callback: () => void): () => void;
  /** Calls back on Ctrl-C until the returned function is called. */
  onInterrupt(callback: () => void): () => void;
  /** Returns the text of /proc/meminfo, or an empty string on a system without it. */
  readMeminfo?(): Promise<string>;
}

export const tooLong = (what: string, maxBytes: number): CliError =>
  usageError(`${what} is larger than the limit of ${formatBytes(maxBytes)}`);

/** Reads all of standard input. Throws a `CliError` if it is larger than `maxBytes`. */
export async function readInputBytes(input: Io['in'], maxBytes: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of input) {
    const bytes = Buffer.from(chunk);
    size += bytes.length;
    if (size > maxBytes) throw tooLong('standard input', maxBytes);
    chunks.push(bytes);
  }
  return Buffer.concat(chunks);
}

/** Reads all of standard input as text. Throws like `readInputBytes`. */
export const readInput = async (input: Io['in'], maxBytes: number): Promise<string> =>
  (await readInputBytes(input, maxBytes)).toString('utf8');
