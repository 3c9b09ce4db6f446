import { spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import type { Log } from '../foundation/lib/log.ts';

/** An event loop that is blocked for this long is considered hung. The service manager restarts the agent after it is killed. */
const HUNG_MS = 30_000;
const CHECKS = 5;
/** The repository root is two folders above both a bundle chunk and this source file. */
const PROGRAM = join(import.meta.dirname, '../../bin/shoal-watchdog');

/**
 * Starts a watchdog that kills this process if its event loop hangs. Containers are not affected. Returns a function that stops it.
 * The watchdog is a shell script, because a thread would take ten times the memory.
 *
 * @param signFile the file that it creates first, so that the next process can tell its kill from any other
 */
export function startWatchdog(log: Log, signFile: string, hungMs: number = HUNG_MS): () => void {
  const periodMs = hungMs / CHECKS;
  const args = [process.pid, periodMs / 1_000, CHECKS, signFile].map(String);
  const child = spawn(PROGRAM, args, { stdio: ['pipe', 'ignore', 'inherit'], env: {} });
  const timer = setInterval(() => child.stdin.write('\n'), periodMs * 0.8).unref();
  const onEnd = (reason: unknown) => {
    clearInterval(timer);
    if (!child.killed)
      log.warn({ reason }, 'the watchdog is not running. Check that bash is installed, and restart the agent');
  };
  child.on('error', onEnd).on('exit', onEnd).unref();
  // The exit is reported instead.
  (child.stdin as Socket).on('error', () => {}).unref();
  return () => void child.kill();
}
