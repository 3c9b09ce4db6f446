import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { ShoalError } from '../../../../../protocol/errors.ts';
import { ByteReader } from '../../../../../protocol/foundation/byte-reader.ts';
import type { Archive } from '../../../../foundation/lib/archive-file.ts';
import type { ByteRange } from '../../../../images/blobs/private-blobs.ts';
import { digestOfFile, nameOfFile, typeOfFile } from '../../../../storage/archives/core/file-lists.ts';
import { corrupt } from '../../../../storage/archives/encryption.ts';
import type { ServedFiles } from './restic.ts';

const PATH = /^\/(?:(?<config>config)|(?<type>keys|data|index|snapshots|locks)\/(?<id>[0-9a-f]{64})?)$/;
const LIST_TYPE = 'application/vnd.x.restic.rest.v2';
/** Each chunk is one message to the thread of the blob store. */
const CHUNK_BYTES = 1024 ** 2;
const LOCK_BYTES_MAX = 4_096;
const LOCKS_MAX = 16;
const CONNECTIONS_MAX = 64;

/**
 * Serves one repository to one run of restic, on a Unix socket that only its container can reach. The protocol is restic's REST
 * backend, version 2: https://restic.readthedocs.io/en/stable/100_references.html#rest-backend
 *
 * @param onError gets the first error of `files`. Stop restic then, because it would retry for minutes.
 */
export async function serveRepository(
  socketPath: string,
  files: ServedFiles,
  onError: (error: unknown) => void,
): Promise<Disposable> {
  const closed = new AbortController();
  const handler = new RestHandler(files, closed.signal);
  const server = createServer({ requestTimeout: 0 }, (request, response) => {
    handler.handle(request, response).catch((error: unknown) => {
      // Any other error is that of a connection that restic has closed.
      if (error instanceof ShoalError && !closed.signal.aborted) onError(error);
      response.destroy();
    });
  });
  server.maxConnections = CONNECTIONS_MAX;
  // restic does not repeat an upload at once if its idle connection has just been closed.
  server.keepAliveTimeout = 0;
  await once(server.listen(socketPath), 'listening');
  return {
    [Symbol.dispose]() {
      closed.abort();
      server.close();
      server.closeAllConnections();
    },
  };
}

class RestHandler {
  readonly #files: ServedFiles;
  readonly #signal: AbortSignal;
  /** restic insists on them, but no other run shares this repository. */
  readonly #locks = new Map<string, Buffer>();

  constructor(files: ServedFiles, signal: AbortSignal) {
    this.#files = files;
    this.#signal = signal;
  }

  async handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, url = '' } = request;
    if (method === 'POST' && url === '/?create=true') return void response.end();
    const { config, type = config, id } = PATH.exec(url)?.groups ?? {};
    if (type === undefined) return void response.writeHead(404).end();
    if (id === undefined && config === undefined) return this.#list(type, response);
    const name = config ? [...this.#files.sizes.keys()].find((each) => typeOfFile(each) === config) : `${type}/${id}`;
    if (method === 'POST') return this.#save(type, name, request, response);
    const sizeBytes = name && (this.#locks.get(name)?.length ?? this.#files.sizes.get(name));
    if (name === undefined || typeof sizeBytes !== 'number') return void response.writeHead(404).end();
    if (method === 'HEAD') return void response.writeHead(200, { 'content-length': sizeBytes }).end();
    if (method !== 'DELETE') return this.#load(name, sizeBytes, request, response);
    this.#locks.delete(name);
    this.#files.sizes.delete(name);
    response.end();
  }

  #list(type: string, response: ServerResponse): void {
    const locks = [...this.#locks].map(([name, { length }]) => [name, length] as const);
    const entries = [...this.#files.sizes, ...locks]
      .filter(([name]) => typeOfFile(name) === type)
      .map(([name, size]) => ({ name: name.slice(type.length + 1), size }));
    response.writeHead(200, { 'content-type': LIST_TYPE }).end(JSON.stringify(entries));
  }

  async #save(type: string, name: string | undefined, request: IncomingMessage, response: ServerResponse) {
    const sizeBytes = Number(request.headers['content-length']);
    if (!Number.isSafeInteger(sizeBytes)) return void response.writeHead(411).end();
    if (type === 'locks' && name !== undefined) {
      if (sizeBytes > LOCK_BYTES_MAX || this.#locks.size >= LOCKS_MAX) return void response.writeHead(413).end();
      this.#locks.set(name, await buffer(request));
      return void response.end();
    }
    const stored = nameOfFile(type, await this.#files.write({ type, sizeBytes }, inChunks(request), this.#signal));
    if (stored !== (name ?? stored)) throw corrupt();
    this.#files.sizes.set(stored, sizeBytes);
    response.end();
  }

  async #load(name: string, storedBytes: number, request: IncomingMessage, response: ServerResponse) {
    const { start, end } = rangeOf(request.headers.range, storedBytes);
    if (start >= end) return void response.writeHead(416).end();
    const lock = this.#locks.get(name);
    const content = lock
      ? [lock.subarray(start, end)]
      : this.#files.read({ digest: digestOfFile(name), storedBytes }, { start, end }, this.#signal);
    response.setHeader('content-length', end - start);
    if (request.headers.range !== undefined)
      response.writeHead(206, { 'content-range': `bytes ${start}-${end - 1}/${storedBytes}` });
    await pipeline(content, response);
  }
}

function rangeOf(header: string | undefined, sizeBytes: number): ByteRange {
  const [, first = '0', last] = /^bytes=(\d+)-(\d+)?$/.exec(header ?? '') ?? [];
  return { start: Number(first), end: Math.min(sizeBytes, last === undefined ? Infinity : Number(last) + 1) };
}

async function* inChunks(content: Archive): Archive {
  const reader = new ByteReader(content);
  for (let chunk = await reader.read(CHUNK_BYTES); chunk.length > 0; chunk = await reader.read(CHUNK_BYTES))
    yield chunk;
}
