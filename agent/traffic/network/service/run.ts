import { execFile, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';

const TIMEOUT_MS = 20_000;
const OUTPUT_BYTES_MAX = 16 * 2 ** 20;
const REASON_LENGTH_MAX = 300;

/** Describes the failure of a program by its error output, or else by how it ended. */
export function failure(program: string, error: Error | undefined, stderr: string): ShoalError {
  const isMissing = error !== undefined && 'code' in error && error.code === 'ENOENT';
  const hasTimedOut = error !== undefined && 'killed' in error && error.killed === true;
  const reason = hasTimedOut
    ? msg('dataplane.program-timed-out', { seconds: TIMEOUT_MS / 1_000 })
    : (stderr.trim() || (error?.message ?? '')).trim().replaceAll(/\s+/g, ' ').slice(0, REASON_LENGTH_MAX);
  return new ShoalError(
    'not-ready',
    isMissing ? msg('dataplane.program-missing', { program }) : msg('dataplane.program-failed', { program, reason }),
    { cause: error },
  );
}

/**
 * Runs a program and returns its output.
 *
 * @throws ShoalError not-ready if it is missing, fails or hangs
 */
export const run = (program: string, args: readonly string[], input = ''): Promise<string> =>
  execute(program, [program, ...args], input);

/** Node.js gives its children a socket as their input, which cannot be opened as `/dev/stdin`. This prefix adds a pipe. */
const THROUGH_PIPE = ['sh', '-c', 'cat | "$@"', 'sh'] as const;

/** Like `run`, for a program that opens `/dev/stdin`. */
export const runWithPipe = (program: string, args: readonly string[], input: string): Promise<string> =>
  execute(program, [...THROUGH_PIPE, program, ...args], input);

function execute(program: string, [file, ...args]: readonly [string, ...string[]], input: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const options = { timeout: TIMEOUT_MS, killSignal: 'SIGKILL', maxBuffer: OUTPUT_BYTES_MAX } as const;
    const child = execFile(file, args, options, (error, stdout, stderr) =>
      error === null ? resolve(stdout) : reject(failure(program, error, stderr)),
    );
    // A program that exits without reading its input is reported by its exit code.
    child.stdin?.on('error', () => undefined).end(input);
  });
}

/** Passes each line of a program's output to `onLine`. Resolves to its exit code, and to the error for a caller that did not expect it. */
function stream(
  name: string,
  command: readonly string[],
  signal: AbortSignal,
  onLine: (line: string) => void,
  input = '',
) {
  // setpriv makes the kernel end the program if this process is killed.
  const child = spawn('setpriv', ['--pdeathsig', 'KILL', ...command], { signal, killSignal: 'SIGKILL' });
  child.stdin.on('error', () => undefined).end(input);
  let stderr = '';
  createInterface(child.stdout).on('line', onLine);
  child.stderr.on('data', (chunk) => {
    stderr = `${stderr}${chunk}`.slice(-REASON_LENGTH_MAX);
  });
  return new Promise<{ code: number | null; error: ShoalError }>((resolve) => {
    child.on('error', (error) => resolve({ code: null, error: failure(signal.aborted ? name : 'setpriv', error, '') }));
    child.on('close', (code, killedBy) =>
      resolve({ code, error: failure(name, new Error(killedBy ?? `exit code ${code}`), stderr) }),
    );
  });
}

/** Like `run`, for output that may be too large to hold. Passes each line to `onLine`. */
export async function readLines(
  program: string,
  args: readonly string[],
  onLine: (line: string) => void,
  input = '',
): Promise<void> {
  const command = [...(input === '' ? [] : THROUGH_PIPE), program, ...args];
  const { code, error } = await stream(program, command, deadlineAfter(TIMEOUT_MS), onLine, input);
  if (code !== 0) throw error;
}

/** Runs a program that is not meant to end. Resolves to the reason if it does, and to undefined once the signal aborts. */
export async function followLines(
  program: string,
  args: readonly string[],
  signal: AbortSignal,
  onLine: (line: string) => void,
): Promise<ShoalError | undefined> {
  const command = [program, ...args];
  const { error } = await stream(command.join(' '), command, signal, onLine);
  return signal.aborted ? undefined : error;
}
