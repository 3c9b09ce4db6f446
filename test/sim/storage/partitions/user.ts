import assert from 'node:assert';
import { gzipSync } from 'node:zlib';
import {
  type ApiItem,
  type ApiRequest,
  type ApiResponse,
  buildRequest,
  type CallRoute,
  type ListRoute,
  type RouteName,
  type UntypedRequest,
} from '../../../../protocol/api-client.ts';
import { isSequential, type Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { SimulatedWorld } from '../../../mixed/simulated/simulated-world.ts';

export const STACK = 'shop';
/** The name of the app or database that has the data. */
export const APP = 'store';
const POLL_MS = 500;
/** How long a user waits for a command, and then goes on. */
const PATIENCE_MS = 60_000;

/** `open`: the operation still runs. `unknown`: the response does not say whether the command took effect. */
export type Outcome = 'done' | 'open' | 'unknown' | 'failed' | 'refused';

/** Adds a line to the story that a failed run prints. */
export type Say = (line: string) => void;

/** Waits until `read` returns something. Returns undefined at the deadline. */
export async function poll<T>(
  world: SimulatedWorld,
  deadlineMs: number,
  read: () => Promise<T | undefined | false>,
): Promise<T | undefined> {
  const endMs = world.nowMs() + deadlineMs;
  for (;;) {
    const value = await read();
    if (value) return value;
    if (world.nowMs() >= endMs) return undefined;
    await world.sleep(POLL_MS);
  }
}

/** A mesh admin who uses the HTTP API of one member. */
export class User {
  readonly world: SimulatedWorld;
  readonly host: string;
  readonly say: Say;

  constructor(world: SimulatedWorld, host: string, say: Say) {
    this.world = world;
    this.host = host;
    this.say = (line) => say(`${host}: ${line}`);
  }

  /** Returns the response of a request, or undefined if it has failed. */
  async get<N extends CallRoute>(name: N, request: ApiRequest<N>): Promise<ApiResponse<N> | undefined> {
    const { status, body } = await this.#send(name, request);
    return status < 300 ? body : undefined;
  }

  async list<N extends ListRoute>(name: N, request: ApiRequest<N>): Promise<ApiItem<N>[]> {
    const { status, body } = await this.#send(name, request);
    assert.equal(status, 200, `${name} on ${this.host}: ${body?.detail}`);
    return body.items;
  }

  /** Returns a volume of a backup as a .tar.gz file, or why that has failed. */
  async download(request: ApiRequest<'downloadBackupFile'>): Promise<Uint8Array | string> {
    const { status, body, file } = await this.#send('downloadBackupFile', request);
    return file ?? `${status} ${body?.detail}`;
  }

  /** Sends a command, and waits for its operation if it starts one. */
  async run<N extends RouteName>(name: N, request: ApiRequest<N>, patienceMs = PATIENCE_MS): Promise<Outcome> {
    const started = await this.#start(name, request);
    return typeof started === 'string' ? started : this.#follow(name, started.id, patienceMs);
  }

  /** Runs a command that must succeed. */
  async require<N extends RouteName>(name: N, request: ApiRequest<N>): Promise<void> {
    assert.equal(await this.run(name, request), 'done', `${name} on ${this.host}`);
  }

  /** Imports a dump into the database. A user whose import does not ask for the file cancels it. */
  async importDump(dump: string): Promise<Outcome> {
    const database = { stack: STACK, database: APP };
    const started = await this.#start('importDatabase', { params: database, body: {} });
    if (typeof started === 'string') return started;
    const params = { operation: started.id };
    const asking = await poll(this.world, PATIENCE_MS, async () => {
      const operation = await this.get('getOperation', { params });
      return operation && (operation.state !== 'running' || asksForDump(operation)) && operation;
    });
    if (asking === undefined) await this.#send('cancelOperation', { params });
    else if (asksForDump(asking))
      await this.#send('uploadDatabaseDump', { params: { ...database, ...params } }, gzipSync(dump));
    return this.#follow('importDatabase', started.id, PATIENCE_MS);
  }

  /** Returns the operation that a command has started, or else its outcome. */
  async #start(name: RouteName, request: UntypedRequest): Promise<Outcome | { readonly id: string }> {
    const { status, body } = await this.#send(name, request);
    if (status === 202) return body;
    const outcome = status < 300 ? 'done' : status < 500 ? 'refused' : 'unknown';
    this.say(`${name}: ${outcome}${status < 300 ? '' : ` (${status} ${body?.detail})`}`);
    return outcome;
  }

  async #follow(name: RouteName, operation: string, patienceMs: number): Promise<Outcome> {
    const ended = await poll(this.world, patienceMs, async () => {
      const current = await this.get('getOperation', { params: { operation } });
      return current?.state !== 'running' && current;
    });
    const outcome = ended === undefined ? 'open' : ended.state === 'succeeded' ? 'done' : 'failed';
    this.say(`${name}: ${outcome}${ended?.problem ? ` (${ended.problem.detail})` : ''}`);
    return outcome;
  }

  async #send(name: RouteName, request: UntypedRequest, upload?: Uint8Array) {
    const { method, path, body: json } = buildRequest(name, request);
    const body = upload ?? json;
    const headers = {
      authorization: `Bearer ${this.world.adminToken}`,
      ...(body !== undefined && { 'content-type': upload ? 'application/gzip' : 'application/json' }),
    };
    const { status = 504, text = '', file } = (await this.world.send(this.host, { method, path, headers, body })) ?? {};
    return { status, file, body: text === '' ? undefined : JSON.parse(text) };
  }
}

const asksForDump = (operation: Operation): boolean =>
  operation.state === 'running' &&
  isSequential(operation) &&
  operation.waiting?.codedDetail?.code === 'databases.waiting-for-dump';
