import { Readable } from 'node:stream';
import type { Io, OutputStream } from '../../../agent/cli/io.ts';
import { run } from '../../../agent/cli/run.ts';

export interface FakeIo extends Io {
  readonly stdout: () => string;
  readonly stderr: () => string;
  /** Presses Ctrl-C. */
  readonly interrupt: () => void;
}

interface Options {
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: string;
  readonly isTty?: boolean;
  /** The text of /proc/meminfo. By default the machine has no such file. */
  readonly meminfo?: string;
  /** Called with everything written to standard output so far. */
  readonly onOutput?: (text: string, io: FakeIo) => void;
}

/** Creates in-memory streams and an environment without the real home directory. */
export function fakeIo(options: Options = {}): FakeIo {
  let stdout = '';
  let stderr = '';
  const callbacks = new Set<() => void>();
  const stream = (write: (text: string) => void): OutputStream => ({
    write,
    isTty: options.isTty ?? false,
    columns: () => 100,
    rows: () => 24,
  });
  const io: FakeIo = {
    env: { HOME: '/nonexistent', ...options.env },
    out: stream((text) => {
      stdout += text;
      options.onOutput?.(stdout, io);
    }),
    err: stream((text) => {
      stderr += text;
    }),
    in: Object.assign(Readable.from([options.input ?? '']), { isTTY: options.isTty ?? false }),
    onInterrupt: (callback) => {
      callbacks.add(callback);
      return () => callbacks.delete(callback);
    },
    readMeminfo: async () => options.meminfo ?? '',
    stdout: () => stdout,
    stderr: () => stderr,
    interrupt: () => {
      for (const callback of callbacks) callback();
    },
  };
  return io;
}

/** Runs a command line against the given API addresses, and returns its exit code and output. */
export async function shoal(api: string, args: readonly string[], options: Options = {}) {
  const io = fakeIo({ ...options, env: { SHOAL_API: api, ...options.env } });
  const exitCode = await run(args, io);
  return { exitCode, stdout: io.stdout(), stderr: io.stderr() };
}
