import assert from 'node:assert';
import { execFile } from 'node:child_process';
import { request } from 'node:http';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Api } from '../../agent/cli/client/api.ts';
import { readToken } from '../../agent/cli/client/target.ts';
import { Transport } from '../../agent/cli/client/transport.ts';

/** The stack of the example. */
export const STACK = 'voting';
const POLL_MS = 250;
const API_TIMEOUT_MS = 60_000;

const setting = (name: string): string => process.env[name] ?? assert.fail(`scripts/try has not set ${name}`);

/** How the user calls scripts/try from their directory. */
export const tryCommand = setting('TRY_COMMAND');
/** The port of the load balancer, on the loopback interface. */
const balancerPort = Number(setting('TRY_PORT'));

/** Returns a client for the API of one host, which needs root, or else for whichever host the load balancer chooses. */
export function connect(host?: string): Api {
  const urls = [new URL(`http://127.0.0.1:${balancerPort}`)];
  const target = { urls, token: readToken(setting('TRY_TOKEN_FILE')), source: 'scripts/try' };
  const transport = new Transport(target, {
    socketPathOf: () => host && join(setting('TRY_DATA'), host, 'agent/api.sock'),
    requestTimeoutMs: API_TIMEOUT_MS,
    trace: () => {},
    warn: progress,
    signal: new AbortController().signal,
    listings: async () => [],
  });
  return new Api(transport);
}

/** Prints lines of the result. */
export function print(...lines: readonly string[]): void {
  for (const line of lines) process.stdout.write(`${line}\n`);
}

let lastProgress = '';

/** Says what a command is waiting for. The script shows the latest of these lines while the command runs. */
export function progress(line: string): void {
  if (line !== lastProgress) process.stderr.write(`${line}\n`);
  lastProgress = line;
}

/**
 * Waits until `missing` returns undefined. Otherwise it returns what is still missing, which is shown as progress.
 * An error counts as missing too, because hosts do not answer while they start.
 *
 * @throws an error with what is missing, after `timeoutMs`
 */
export async function waitUntil(timeoutMs: number, missing: () => Promise<string | undefined>): Promise<void> {
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    const reason = await missing().catch((error: Error) => error.message);
    if (reason === undefined) return;
    if (performance.now() > deadlineMs) throw new Error(`after ${seconds(timeoutMs)}, ${reason}`);
    progress(reason);
    await sleep(POLL_MS);
  }
}

/** Formats a duration, such as "6.2 s". */
export const seconds = (durationMs: number): string => `${Number((durationMs / 1_000).toFixed(1))} s`;

/** Returns the URL of the example's web app, as the mesh reports it. */
export async function appUrl(api: Api): Promise<URL> {
  const { item } = await api.find('getStack', { params: { stack: STACK } });
  const url = item?.apps.find(({ name }) => name === 'web')?.urls[0];
  if (url === undefined) throw new Error(`the app ${STACK}/web has no URL. Deploy it again with: sudo ${tryCommand}`);
  return new URL(url);
}

/** The outcome of a request: the HTTP status, or else why there is none. */
export interface Visit {
  readonly status: number | 'no response in time' | 'connection lost';
  readonly body: string;
  readonly durationMs: number;
}

/** Loads a page through the load balancer, as a browser would. It never retries, and never throws. */
export function visit(url: URL, timeoutMs: number): Promise<Visit> {
  const startedMs = performance.now();
  const signal = AbortSignal.timeout(timeoutMs);
  return new Promise((resolve) => {
    const end = (status: Visit['status'], body = '') =>
      resolve({ status, body, durationMs: performance.now() - startedMs });
    const fail = () => end(signal.aborted ? 'no response in time' : 'connection lost');
    // Only browsers know that names under .localhost are this machine.
    request(url, { hostname: '127.0.0.1', headers: { host: url.host }, signal, agent: false }, (response) => {
      response.toArray().then((chunks) => end(response.statusCode ?? 0, chunks.join('')), fail);
    })
      .on('error', fail)
      .end();
  });
}

/** Runs a command of scripts/cluster on the hosts of scripts/try, and returns its output. It needs root. */
export async function cluster(...args: readonly string[]): Promise<string> {
  const { stdout } = await promisify(execFile)(join(import.meta.dirname, '../cluster'), args);
  return stdout;
}
