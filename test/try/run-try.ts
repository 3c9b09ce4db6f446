import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { resolve } from 'node:path';

export const ROOT = resolve(import.meta.dirname, '../..');
export const TRY = `${ROOT}/scripts/try`;

/** How a program has ended. `output` has standard output and standard error, as a user sees them. */
export interface Outcome {
  readonly exitCode: number | null;
  readonly output: string;
}

/** Starts a program without a terminal, in a process group of its own, as a shell does. */
export function start(
  [program = '', ...args]: readonly string[],
  cwd = ROOT,
): { readonly child: ChildProcess; output(): string; readonly ended: Promise<Outcome> } {
  const child = spawn(program, args, { cwd, detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text) => {
      output += text;
    });
  // "close" also waits for the pipes, so a daemon that has inherited one makes the test hang, as it would a user's `| tee`.
  return { child, output: () => output, ended: once(child, 'close').then(([exitCode]) => ({ exitCode, output })) };
}

/** Runs a program, and returns its output. It throws that output if the program fails. */
export async function succeed(command: readonly string[], cwd = ROOT): Promise<string> {
  const { exitCode, output } = await start(command, cwd).ended;
  if (exitCode !== 0) throw new Error(`${command.join(' ')} ended with ${exitCode}:\n${output}`);
  return output;
}
