import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { readText, type TreeEntry } from '../../../../../protocol/build-context/file-tree.ts';
import { ShoalError } from '../../../../../protocol/errors.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import { failureCodeOf } from '../../../../foundation/access/http-client.ts';
import { FILES, type Origin } from '../origin.ts';
import { findServer, requestLinks } from './lfs-api.ts';
import { invalidResponse, LfsHttp } from './lfs-http.ts';

/** From docs/spec.md of Git LFS. */
const POINTER_BYTES = 1_024;
const POINTER = /^\s*version https:\/\/(git-lfs|hawser)\.github\.com\/spec\/v1\r?\n/;
const OBJECT = /\/v1\s+oid sha256:([0-9a-f]{64})\s+size (\d{1,15})\s*$/;
const BATCH_SIZE = 100;
const PARALLEL_DOWNLOADS = 4;
const RETRY_DELAYS_MS = [250, 2_000];

interface LfsObject {
  /** One of the files that have this content, for error messages. */
  readonly path: string;
  /** Empty if the pointer is damaged or needs an extension. */
  readonly oid: string;
  readonly size: number;
  readonly file: string;
  isStored: boolean;
}

/** The Git LFS files of one commit. Each is downloaded to the workspace and verified when it is first needed. */
export class LfsStore {
  readonly #origin: Origin;
  readonly #commit: string;
  /** By the id of their entries. */
  readonly #objects = new Map<string | undefined, LfsObject>();
  #downloads = Promise.resolve();

  constructor(origin: Origin, commit: string) {
    this.#origin = origin;
    this.#commit = commit;
  }

  /** Yields an entry for each pointer that `.gitattributes` assigns to Git LFS. `prefix` is the path of a submodule. */
  async *findFiles(entries: ReadonlyMap<string, TreeEntry>, prefix: string): AsyncGenerator<[string, TreeEntry]> {
    const { workspace } = this.#origin;
    const small = [...entries].filter(([, { type, sizeBytes }]) => type === 'file' && sizeBytes < POINTER_BYTES);
    await workspace.run(FILES, ['read-tree', this.#commit]);
    const input = small.map(([path]) => `${path}\0`).join('');
    const output = await workspace.run(FILES, ['check-attr', '--cached', '--stdin', '-z', 'filter'], undefined, {
      input,
    });
    // Each path gives three fields: itself, the attribute and its value.
    const fields = output.split('\0');
    for (const [path, entry] of small.filter((_, index) => fields[3 * index + 2] === 'lfs')) {
      const text = await readText(path, entry, POINTER_BYTES);
      if (!POINTER.test(text)) continue;
      const [, oid = '', size = '0'] = OBJECT.exec(text) ?? [];
      const id = `lfs-${entry.id}`;
      const file = join(workspace.directory, `${id}-${this.#commit}`);
      const object = this.#objects.get(id) ?? { path: prefix + path, oid, size: Number(size), file, isStored: false };
      this.#objects.set(id, object);
      yield [prefix + path, { ...entry, id, sizeBytes: object.size, read: () => this.#read(object) }];
    }
  }

  /** Downloads the LFS files among some entries, with fewer requests than reading them one by one. @throws ShoalError */
  prefetch(entries: Iterable<TreeEntry>): Promise<void> {
    return this.#store([...new Set([...entries].flatMap(({ id }) => this.#objects.get(id) ?? []))]);
  }

  async *#read(object: LfsObject): AsyncGenerator<Uint8Array> {
    await this.#store([object]);
    yield* createReadStream(object.file);
  }

  #store(objects: readonly LfsObject[]): Promise<void> {
    const stored = this.#downloads.then(async () => {
      const { workspace, options } = this.#origin;
      const missing = objects.filter(({ isStored }) => !isStored);
      if (missing.length === 0) return;
      const damaged = missing.find(({ oid }) => oid === '');
      if (damaged) throw new ShoalError('invalid-request', msg('build-source.lfs-pointer', { path: damaged.path }));
      await workspace.checkRoom(missing.reduce((sum, { size }) => sum + size, 0));
      using http = new LfsHttp(options, workspace.signal);
      while (missing.length > 0) await this.#storeBatch(http, missing.splice(0, BATCH_SIZE));
    });
    this.#downloads = stored.catch(() => {});
    return stored;
  }

  async #storeBatch(http: LfsHttp, queue: LfsObject[]): Promise<void> {
    const { server, links } = await this.#attempt(queue[0]?.path ?? '', async () => {
      // For each batch, because a login from SSH expires.
      const server = await findServer(this.#origin, this.#commit);
      return {
        server,
        links: await requestLinks(
          http,
          server,
          queue.map(({ oid, size }) => ({ oid, size })),
        ),
      };
    });
    const failures: unknown[] = [];
    const download = async (object: LfsObject) => {
      const link = links.get(object.oid);
      if (link === undefined) throw new ShoalError('not-found', msg('build-source.lfs-missing'));
      const { body } = await http.send(link, server.href);
      await pipeline(verified(body, object), createWriteStream(object.file));
      object.isStored = true;
    };
    const objects = queue.values();
    const work = async () => {
      for (const object of objects)
        if (failures.length === 0)
          await this.#attempt(object.path, () => download(object)).catch((error) => failures.push(error));
    };
    await Promise.all(Array.from({ length: PARALLEL_DOWNLOADS }, work));
    if (failures.length > 0) throw failures[0];
  }

  /** Repeats a step while the server is unavailable, and names the file in its error. */
  async #attempt<T>(path: string, step: () => Promise<T>, [delayMs, ...laterMs] = RETRY_DELAYS_MS): Promise<T> {
    try {
      return await step();
    } catch (cause) {
      this.#origin.workspace.signal.throwIfAborted();
      const { code, codedMessage: reason } = explain(cause);
      if (code !== 'git-unavailable' || delayMs === undefined)
        throw new ShoalError(code, msg('build-source.lfs-failed', { path, reason }));
      await sleep(delayMs);
      return this.#attempt(path, step, laterMs);
    }
  }
}

/** Keeps only the code of a system error. Its message can contain a signed URL or a header. */
function explain(error: unknown): ShoalError {
  if (error instanceof ShoalError) return error;
  const code = failureCodeOf(error);
  if (['INVALID_LINK', 'TOO_MANY_REDIRECTS', 'RESPONSE_TOO_LARGE'].includes(code)) return invalidResponse();
  return new ShoalError('git-unavailable', msg('build-source.lfs-connection', { code }));
}

async function* verified(chunks: AsyncIterable<Uint8Array>, { oid, size }: LfsObject): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256');
  let sizeBytes = 0;
  for await (const chunk of chunks) {
    sizeBytes += chunk.length;
    if (sizeBytes > size) break;
    hash.update(chunk);
    yield chunk;
  }
  if (sizeBytes !== size || hash.digest('hex') !== oid)
    throw new ShoalError('conflict', msg('build-source.lfs-corrupt'));
}
