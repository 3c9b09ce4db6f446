import { execFile, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';

const TIMEOUT_MS = 20_000;
const OUTPUT_BYTES_MAX = 16 * 2 ** 20;
const REASON_LENGTH_MAX = 300;

function failure(program: string, error: Error | undefined, stderr: string): ShoalError {
  const isMissing = error !== undefined && 'code' in error && error.code === 'ENOENT';
  const reason = (stderr.trim() || (error?.message ?? '')).slice(0, REASON_LENGTH_MAX);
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

/** Like `run`, for a program that opens `/dev/stdin`. Node.js gives its children a socket, which cannot be opened, so `sh` adds a pipe. */
export const runWithPipe = (program: string, args: readonly string[], input: string): Promise<string> =>
  execute(program, ['sh', '-c', 'cat | "$@"', 'sh', program, ...args], input);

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

/** Like `run`, for output that may be too large to hold. Returns the number of lines that meet a condition. */
export function countLines(program: string, args: readonly string[], isCounted: (line: string) => boolean) {
  return new Promise<number>((resolve, reject) => {
    const child = spawn(program, args, { timeout: TIMEOUT_MS, killSignal: 'SIGKILL' });
    let count = 0;
    let stderr = '';
    createInterface(child.stdout).on('line', (line) => {
      if (isCounted(line)) count += 1;
    });
    child.stderr.on('data', (chunk) => {
      stderr ||= String(chunk);
    });
    child.on('error', (error) => reject(failure(program, error, '')));
    child.on('close', (code) => (code === 0 ? resolve(count) : reject(failure(program, undefined, stderr))));
  });
}
