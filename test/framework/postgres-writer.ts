import { createInterface } from 'node:readline';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { labelKeys } from '../../agent/workloads/runtime/labels.ts';
import type { RealHost } from './real-host.ts';
import { waitFor } from './wait.ts';

/** An app, as `STACK/APP`, that runs `test/postgres:1` or `postgres:15` on one of these hosts. */
export interface PostgresApp {
  readonly hosts: readonly RealHost[];
  readonly app: string;
  /** Set it if the app is only a client: the variable that has the connection string. */
  readonly variable?: string;
}

/** Uses the variables of the official image, if the container has them. */
const LOGIN = `export PGUSER="\${POSTGRES_USER:-postgres}"; export PGDATABASE="\${POSTGRES_DB:-$PGUSER}"; exec "$@"`;
const PSQL = ['psql', '-qAtX', '-v', 'ON_ERROR_STOP=1'];
const RECONNECT_MS = 500;
/** The second index gets its entries in random order, so that a torn copy breaks it. */
const CREATE = 'CREATE TABLE IF NOT EXISTS written (n int PRIMARY KEY, hash text UNIQUE, filler text)';

/** Inserts numbered rows, one per transaction, until it is stopped. It reconnects when the container is replaced or moves. */
export class PostgresWriter implements AsyncDisposable {
  readonly #commits: { readonly row: number; readonly atMs: number }[] = [];
  readonly #stopped = new AbortController();
  readonly #done: Promise<void>;
  #nextRow: number;

  private constructor(target: PostgresApp, intervalMs: number, firstRow: number) {
    this.#nextRow = firstRow;
    this.#done = this.#run(target, intervalMs);
  }

  /** Waits for the database, and resolves when the first rows are committed. */
  static async start(target: PostgresApp, intervalMs = 10, firstRow = 1): Promise<PostgresWriter> {
    await waitFor(`${target.app} to accept connections`, () => queryPostgres(target, CREATE), 120_000);
    const writer = new PostgresWriter(target, intervalMs, firstRow);
    await writer.waitForRows(20);
    return writer;
  }

  /** Lists the rows whose commit was acknowledged before a time of `Date.now()`. */
  committedBefore(atMs = Number.POSITIVE_INFINITY): number[] {
    return this.#commits.flatMap((commit) => (commit.atMs < atMs ? commit.row : []));
  }

  /** Returns the longest time without a commit, from a time of `Date.now()` until now. */
  longestGapSince(sinceMs: number): number {
    const times = [sinceMs, ...this.#commits.flatMap(({ atMs }) => (atMs > sinceMs ? atMs : [])), Date.now()];
    return times.reduce((longest, atMs, index) => Math.max(longest, atMs - (times[index - 1] ?? atMs)), 0);
  }

  /** Waits until this many more rows are committed. */
  async waitForRows(count: number): Promise<void> {
    const total = this.#commits.length + count;
    await waitFor(`${count} more rows`, () => this.#commits.length >= total, 120_000);
  }

  /** Waits for a restored database. @throws Error unless it passes `pg_amcheck` and has every row that was committed before `atMs` */
  async verify(copy: PostgresApp, atMs: number): Promise<void> {
    const expected = this.committedBefore(atMs);
    if (expected.length === 0) throw new Error('no row was committed before that time');
    await waitFor(`${copy.app} to accept connections`, () => queryPostgres(copy, 'SELECT 1'), 120_000);
    await run(copy, ['pg_amcheck', '--install-missing', '--heapallindexed', '--parent-check']);
    const found = new Set((await queryPostgres(copy, 'SELECT n FROM written')).split('\n').map(Number));
    const missing = expected.filter((row) => !found.has(row));
    if (missing.length > 0)
      throw new Error(`${copy.app} lacks ${missing.length} of ${expected.length} rows, from row ${missing[0]}`);
  }

  /** Stop the writer before you restore over its own database. `verify` still works afterwards. */
  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#done;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #run(target: PostgresApp, intervalMs: number): Promise<void> {
    while (!this.#stopped.signal.aborted) {
      // Tests stop containers and hosts on purpose. `waitForRows` notices a database that does not come back.
      await this.#insert(target, intervalMs).catch(() => undefined);
      if (!this.#stopped.signal.aborted) await delay(RECONNECT_MS);
    }
  }

  async #insert(target: PostgresApp, intervalMs: number): Promise<void> {
    const { signal } = this.#stopped;
    const { stream, stdout, stderr } = await start(target, PSQL);
    stderr.resume();
    const send = () => {
      const row = this.#nextRow++;
      stream.write(`INSERT INTO written VALUES (${row}, md5('${row}'), repeat('x', 500)) RETURNING n;\n`);
    };
    try {
      send();
      for await (const line of createInterface({ input: stdout, signal })) {
        this.#commits.push({ row: Number(line), atMs: Date.now() });
        await delay(intervalMs, undefined, { signal });
        send();
      }
    } finally {
      stream.destroy();
    }
  }
}

/** Runs SQL in the app's container, and returns the rows without headers. */
export const queryPostgres = (target: PostgresApp, sql: string): Promise<string> => run(target, [...PSQL, '-c', sql]);

async function run(target: PostgresApp, command: readonly string[]): Promise<string> {
  const { exec, stdout, stderr } = await start(target, command);
  const [out, err] = await Promise.all([text(stdout), text(stderr)]);
  const ended = await waitFor(`${command[0]} to exit`, () => exec.inspect().then((state) => !state.Running && state));
  if (ended.ExitCode !== 0) throw new Error(`${command[0]} failed in ${target.app}: ${out}${err}`);
  return out.trim();
}

async function start({ hosts, app: path, variable }: PostgresApp, command: readonly string[]) {
  const [stack, app] = path.split('/');
  const filters = { label: [`${labelKeys.stack}=${stack}`, `${labelKeys.app}=${app}`], status: ['running'] };
  for (const { docker } of hosts) {
    const running = await docker.listContainers({ filters }).catch(() => []);
    const main = running.find(({ Labels }) => !Labels[labelKeys.extra]);
    if (main === undefined) continue;
    const attach = { AttachStdin: true, AttachStdout: true, AttachStderr: true };
    const exec = await docker.getContainer(main.Id).exec({
      Cmd: ['sh', '-c', variable ? `PGCONNECT_TIMEOUT=5 exec "$@" --dbname "$${variable}"` : LOGIN, 'sh', ...command],
      ...attach,
    });
    const stream = await exec.start({ hijack: true, stdin: true });
    const [stdout, stderr] = [new PassThrough(), new PassThrough()];
    docker.modem.demuxStream(stream, stdout, stderr);
    const end = () => {
      for (const output of [stdout, stderr]) output.end();
    };
    stream.on('error', end).on('end', end).on('close', end);
    return { exec, stream, stdout, stderr };
  }
  throw new Error(`${path} has no running container`);
}
