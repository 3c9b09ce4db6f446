import { createGzip } from 'node:zlib';
import Type from 'typebox';
import { gunzip } from '../../../protocol/archives/decompress.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { DatabaseEngine } from '../../../protocol/schemas/data/database.ts';
import { ContainerIdSchema, HostIdSchema } from '../../../protocol/schemas/foundation/common.ts';
import type { ContainerState } from '../../../protocol/schemas/foundation/host.ts';
import { Tenant } from '../../../protocol/schemas/foundation/tenant.ts';
import type { Engine } from '../../foundation/docker/engine.ts';
import { SharedLimit } from '../../foundation/lib/shared-limit.ts';
import { type Bytes, exchangeBytes, ignore, receiveBytes, sendBytes } from '../../foundation/mesh/byte-streams.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { defineStream } from '../../foundation/mesh/define-call.ts';
import { through } from './byte-streams.ts';
import { LoadTarget, loadDump } from './import/load-dump.ts';
import { taskCommandOf } from './scripts.ts';

/** Concurrent dumps and loads on one host. */
const TASKS_MAX = 16;
/** One for each database on a host. */
const LASTING_MAX = 128;
const ERROR_TEXT_BYTES = 1_024;
const LOAD_OUTPUT_BYTES = 1_024 * 1_024;
const ZLIB_CHUNK_BYTES = 64 * 1_024;
/** After decompression. A dump is streamed to the database, so the disk of its volume usually ends it long before. */
const DUMP_BYTES_MAX = 16 * 1024 ** 4;

const TaskRequest = Type.Object({
  /** A list is a command, whose input and output pass unchanged. */
  task: Type.Union([Type.Literal('dump'), LoadTarget, Type.Array(Type.String(), { minItems: 1 })]),
  containerId: ContainerIdSchema,
  /** Absent for a command in a container that is no database server. */
  engine: Type.Optional(DatabaseEngine),
  tenant: Type.Optional(Tenant),
  /** True for a command that runs as long as its server. It takes no slot from dumps. */
  isLasting: Type.Optional(Type.Boolean()),
});
type TaskRequest = Type.Static<typeof TaskRequest>;
const taskStream = defineStream('databases.task', { request: TaskRequest, timeoutMs: 30_000, toWorkers: true });

/** A database server's container. */
export const Server = Type.Object({
  ...Type.Omit(TaskRequest, ['task']).properties,
  engine: DatabaseEngine,
  hostId: HostIdSchema,
});
export type Server = Type.Static<typeof Server>;

/** A container of any app. */
type AnyContainer = Omit<Server, 'engine'>;

export interface ContainerTasksDeps {
  readonly name: string;
  readonly calls: Calls;
  readonly engine: Pick<Engine, 'exec'>;
  readonly findLocalContainer: (containerId: string) => ContainerState | undefined;
}

/** Dumps and loads the data of a server on any host. Dumps travel as gzip, and are never stored. The caller checks permissions. */
export class ContainerTasks {
  readonly #deps: ContainerTasksDeps;
  readonly #limit = new SharedLimit('database-dumps', TASKS_MAX);
  readonly #lastingLimit = new SharedLimit('database-logs', LASTING_MAX);

  constructor(deps: ContainerTasksDeps) {
    this.#deps = deps;
    deps.calls.serveStream(taskStream, (request, { signal }) => (stream) => {
      void sendBytes(stream.on('error', ignore), this.#runLocal(request, receiveBytes(stream), signal));
    });
  }

  dump(server: Server, signal: AbortSignal): Bytes {
    return this.#run(server, 'dump', undefined, signal);
  }

  /** Resolves only if the whole dump has arrived and the server has accepted it. Returns the lines of the load's report. */
  async load(server: Server, target: LoadTarget, dump: Bytes, signal: AbortSignal): Promise<string[]> {
    let report = Buffer.alloc(0);
    for await (const bytes of this.#run(server, target, dump, signal))
      report = Buffer.concat([report, bytes]).subarray(-LOAD_OUTPUT_BYTES);
    return report.toString().split('\n');
  }

  /** Runs a command in a container, and yields its output. @throws ShoalError container-exited unless it exits with 0 */
  exec(server: AnyContainer, command: readonly string[], input: Bytes | undefined, signal: AbortSignal): Bytes {
    return this.#run(server, [...command], input, signal);
  }

  async *#run(
    { hostId, ...server }: AnyContainer,
    task: TaskRequest['task'],
    input: Bytes | undefined,
    signal: AbortSignal,
  ) {
    const { calls } = this.#deps;
    const request = { ...server, task };
    if (hostId === calls.hostId) yield* this.#runLocal(request, input, signal);
    else yield* exchangeBytes(await calls.open(hostId, taskStream, request, signal), input, signal);
  }

  async *#runLocal(request: TaskRequest, input: Bytes | undefined, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    signal.throwIfAborted();
    const done = new AbortController();
    const untilDone = AbortSignal.any([signal, done.signal]);
    // An abandoned generator never reaches `finally`.
    untilDone.addEventListener(
      'abort',
      (request.isLasting ? this.#lastingLimit : this.#limit).take(request.tenant).release,
    );
    try {
      if (Array.isArray(request.task)) return yield* this.#exec(request, request.task, input ?? [], untilDone);
      if (request.engine === undefined) throw new Error('a dump or a load needs an engine');
      const exec = (command: readonly string[], bytes: Bytes) => this.#exec(request, command, bytes, untilDone);
      if (request.task !== 'dump' && input) {
        const dump = gunzip(input, DUMP_BYTES_MAX, msg('databases.bad-gzip'));
        return yield* loadDump(exec, request.engine, request.task, dump);
      }
      const gzip = createGzip({ level: 1, chunkSize: ZLIB_CHUNK_BYTES });
      yield* through(this.#exec(request, taskCommandOf(request.engine, 'dump'), [], untilDone), gzip);
    } finally {
      done.abort();
    }
  }

  /** Yields the output of a script. @throws ShoalError if the script or its input fails */
  async *#exec(
    { containerId }: TaskRequest,
    command: readonly string[],
    input: Bytes | readonly Uint8Array[],
    signal: AbortSignal,
  ) {
    const { findLocalContainer, name: host } = this.#deps;
    const engineId = findLocalContainer(containerId)?.engineId;
    if (engineId === undefined)
      throw new ShoalError('not-found', msg('runtime.container-not-on-host', { host, container: containerId }));
    yield* this.execHere(engineId, command, input, signal);
  }

  /** Like `exec`, for any container of this host's engine. */
  async *execHere(
    engineId: string,
    command: readonly string[],
    input: Bytes | readonly Uint8Array[],
    signal: AbortSignal,
  ) {
    const exec = await this.#deps.engine.exec(engineId, { command, tty: false, cols: 0, rows: 0 }, signal);
    let isRunning = true;
    const kill = () => void (isRunning && exec.kill().catch(ignore));
    signal.addEventListener('abort', kill);
    let inputError: unknown;
    let isUnread = false;
    const feeding = (async () => {
      try {
        for await (const bytes of input) {
          isUnread =
            !isRunning ||
            (await exec.write(bytes).then(
              () => false,
              () => true,
            ));
          if (isUnread) return;
        }
      } catch (error) {
        inputError = error;
        kill();
      }
      exec.endInput();
    })();
    try {
      signal.throwIfAborted();
      let errors = Buffer.alloc(0);
      for await (const { stream, bytes } of exec.output) {
        if (stream === 'stdout') yield bytes;
        else errors = Buffer.concat([errors, bytes]).subarray(-ERROR_TEXT_BYTES);
      }
      isRunning = false;
      const exitCode = await exec.exitCode();
      if (exitCode === 0) await feeding;
      if (inputError !== undefined) throw inputError;
      signal.throwIfAborted();
      const output = errors.toString().trim();
      if (exitCode !== 0) throw new ShoalError('container-exited', msg('databases.task-failed', { exitCode, output }));
      if (isUnread) throw new ShoalError('container-exited', msg('databases.unread-dump'));
    } catch (error) {
      throw inputError ?? error;
    } finally {
      signal.removeEventListener('abort', kill);
      kill();
    }
  }
}
