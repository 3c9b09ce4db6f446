import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { pipeline } from 'node:stream/promises';
import { exitCodes } from '../../../protocol/errors.ts';
import { CliError } from '../cli-error.ts';
import { systemReason } from '../local-file.ts';
import type { Session } from '../session.ts';
import { printable } from '../view/format.ts';

const TAIL_CHARACTERS = 16_384;
const ERROR_LINES = 20;

interface ProgramOptions {
  /** The message and the next step of the error, if the program fails. */
  readonly failure: string;
  readonly next?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: string | AsyncIterable<string | Uint8Array> | undefined;
  /** Copies the output to stderr while the program runs, unless -q or --json is set. */
  readonly isVerbose?: boolean;
  /** Returns only standard output, and never shows it, because it may hold a secret. */
  readonly isOutputData?: boolean;
}

/** Runs a program on this machine, and returns the end of its output. @throws CliError if it is missing or fails */
export async function runProgram(
  session: Session,
  program: string,
  args: readonly string[],
  options: ProgramOptions,
): Promise<string> {
  const { io, signal } = session;
  const { failure, next = '' } = options;
  const isShown = options.isVerbose && !session.options.quiet && !session.options.json;
  const child = spawn(program, args, { env: { ...io.env, ...options.env }, signal });
  let tail = '';
  let data = '';
  const onText = (text: string) => {
    tail = (tail + text).slice(-TAIL_CHARACTERS);
    if (isShown) io.err.write(printable(text));
  };
  const onData = (text: string) => {
    data = (data + text).slice(-TAIL_CHARACTERS);
  };
  child.stdout.setEncoding('utf8').on('data', options.isOutputData ? onData : onText);
  child.stderr.setEncoding('utf8').on('data', onText);
  // If the program exits without reading its input, its exit code reports the failure.
  child.stdin.on('error', () => {});
  let inputError: unknown;
  if (typeof options.input !== 'object') child.stdin.end(options.input);
  else
    pipeline(options.input, child.stdin).catch((error: unknown) => {
      inputError = error;
    });
  const [code] = await once(child, 'close').catch((cause: unknown) => {
    if (signal.aborted) throw cause;
    throw new CliError(exitCodes.failed, `${failure}: cannot run ${program}: ${systemReason(cause)}`, {
      next: `install ${program} on this machine`,
      cause,
    });
  });
  if (code === 0) return options.isOutputData ? data : tail;
  const lines = isShown ? [] : printable(tail).trimEnd().split('\n').slice(-ERROR_LINES);
  if (inputError instanceof Error && 'path' in inputError)
    lines.push(`cannot read ${inputError.path}: ${systemReason(inputError)}`);
  throw new CliError(exitCodes.failed, failure, { lines, next });
}
