import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

export interface WrkTotals {
  readonly requests: number;
  /** Socket errors, timeouts, and responses with a status of 400 or more. */
  readonly failed: number;
  readonly seconds: number;
}

/** Starts wrk with one thread. `enter` are the arguments for `nsenter`. `stop` ends it before its duration is over. */
export function startWrk(enter: readonly string[], args: readonly string[]) {
  const script = join(import.meta.dirname, 'wrk.lua');
  const child = spawn('nsenter', [...enter, 'wrk', '--threads=1', '--timeout=30s', `--script=${script}`, ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const totals = text(child.stdout).then((output): WrkTotals => JSON.parse(output.slice(output.lastIndexOf('{'))));
  return { totals, stop: () => child.kill('SIGINT') };
}
