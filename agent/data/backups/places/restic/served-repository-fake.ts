import { createHash, randomBytes } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { deserialize, serialize } from 'node:v8';
import { digestOfFile, nameOfFile, typeOfFile } from '../../../../storage/archives/core/file-lists.ts';
import { decrypt, encrypt } from '../../../../storage/archives/encryption.ts';
import type { ResticSnapshot, ServedFiles } from './restic.ts';
import { resticError } from './restic-errors.ts';

export interface FakeSnapshot extends ResticSnapshot {
  /** A stream, or the files of a volume or host path. */
  readonly content: Uint8Array | ReadonlyMap<string, string>;
}

/** Content is deduplicated in chunks of this size. */
const CHUNK_BYTES = 16 * 1024;
const PACK_BYTES = 256 * 1024;
const SALT_BYTES = 8;

type Pack = Map<string, Uint8Array>;
/** The hashes of the chunks in each pack. */
type Index = Map<string, string[]>;
/** The chunks of each file. A stream is one file. */
type Tree = Omit<ResticSnapshot, 'id'> & { readonly isStream: boolean; readonly files: Map<string, string[]> };

/**
 * Imitates how restic uses the files of a repository: encrypted packs of chunks, an index that it trusts, and snapshots. So a
 * snapshot is unreadable here whenever it would be for restic. The format is its own.
 */
export class FakeServedRepository {
  readonly #files: ServedFiles;
  readonly #passphrase: string;
  readonly #signal: AbortSignal;

  constructor(files: ServedFiles, passphrase: string, signal: AbortSignal) {
    this.#files = files;
    this.#passphrase = passphrase;
    this.#signal = signal;
  }

  async init(): Promise<void> {
    await this.#save('keys', '');
    await this.#save('config', '');
  }

  /** @param beforePack is told how many packs the backup adds */
  async backUp({ content, ...head }: Omit<FakeSnapshot, 'id'>, beforePack: (count: number) => Promise<void>) {
    const index = await this.#index();
    const known = new Set([...index.values()].flat());
    const isStream = content instanceof Uint8Array;
    const packs: Pack[] = [new Map()];
    let addedBytes = 0;
    const files = new Map<string, string[]>();
    for (const [name, bytes] of isStream
      ? [['', content] as const]
      : [...content].map(([path, text]) => [path, Buffer.from(text)] as const)) {
      const chunks = chunksOf(bytes);
      files.set(
        name,
        chunks.map(([hash]) => hash),
      );
      for (const [hash, chunk] of chunks) {
        if (known.has(hash)) continue;
        known.add(hash);
        if (addedBytes >= packs.length * PACK_BYTES) packs.push(new Map());
        packs.at(-1)?.set(hash, chunk);
        addedBytes += chunk.length;
      }
    }
    const added: Index = new Map();
    for (const pack of packs) {
      await beforePack(packs.length);
      if (pack.size > 0) added.set(await this.#save('data', pack), [...pack.keys()]);
    }
    if (added.size > 0) await this.#save('index', added);
    const name = await this.#save('snapshots', { ...head, isStream, files } satisfies Tree);
    return { snapshotId: name.slice(name.indexOf('/') + 1), addedBytes };
  }

  async snapshot(id: string): Promise<FakeSnapshot> {
    const { files, isStream, ...head } = await this.#load<Tree>(`snapshots/${id}`);
    const wanted = new Set([...files.values()].flat());
    const chunks: Pack = new Map();
    for (const [name, hashes] of await this.#index())
      if (hashes.some((hash) => wanted.has(hash))) for (const each of await this.#load<Pack>(name)) chunks.set(...each);
    const bytesOf = (hashes: readonly string[] = []) =>
      Buffer.concat(hashes.map((hash) => chunks.get(hash) ?? damaged()));
    const texts = () => new Map([...files].map(([path, hashes]) => [path, bytesOf(hashes).toString()]));
    return { ...head, id, content: isStream ? bytesOf(files.get('')) : texts() };
  }

  /** Removes the packs that no snapshot uses. */
  async prune(): Promise<void> {
    const used = new Set<string>();
    for (const name of this.#named('snapshots'))
      for (const hash of [...(await this.#load<Tree>(name)).files.values()].flat()) used.add(hash);
    const index = new Map([...(await this.#index())].filter(([, hashes]) => hashes.some((hash) => used.has(hash))));
    const unused = this.#named('data').filter((name) => !index.has(name));
    if (unused.length > 0) await this.#replaceIndex(index);
    for (const name of unused) this.#files.sizes.delete(name);
  }

  async rebuildIndex(): Promise<void> {
    const index: Index = new Map();
    for (const name of this.#named('data')) index.set(name, [...(await this.#load<Pack>(name)).keys()]);
    await this.#replaceIndex(index);
  }

  async #replaceIndex(index: Index): Promise<void> {
    const old = this.#named('index');
    await this.#save('index', index);
    for (const name of old) this.#files.sizes.delete(name);
  }

  async #index(): Promise<Index> {
    for (const type of ['keys', 'config']) await this.#load(this.#named(type)[0] ?? damaged());
    const index: Index = new Map();
    for (const name of this.#named('index')) for (const each of await this.#load<Index>(name)) index.set(...each);
    return index;
  }

  #named(type: string): string[] {
    return [...this.#files.sizes.keys()].filter((name) => typeOfFile(name) === type);
  }

  async #save(type: string, value: unknown): Promise<string> {
    const salt = randomBytes(SALT_BYTES);
    const bytes = Buffer.concat([
      salt,
      await buffer(encrypt(ReadableStream.from([serialize(value)]), this.#keyOf(salt))),
    ]);
    const file = { type, sizeBytes: bytes.length };
    const name = nameOfFile(type, await this.#files.write(file, ReadableStream.from([bytes]), this.#signal));
    this.#files.sizes.set(name, bytes.length);
    return name;
  }

  async #load<T>(name: string): Promise<T> {
    const storedBytes = this.#files.sizes.get(name) ?? damaged();
    const blob = { digest: digestOfFile(name), storedBytes };
    const bytes = await buffer(this.#files.read(blob, { start: 0, end: storedBytes }, this.#signal));
    const frames = decrypt(
      ReadableStream.from([bytes.subarray(SALT_BYTES)]),
      this.#keyOf(bytes.subarray(0, SALT_BYTES)),
    );
    return deserialize(Buffer.concat(await Array.fromAsync(frames, ({ chunk }) => chunk)));
  }

  #keyOf(salt: Uint8Array): Uint8Array {
    return createHash('sha256').update(this.#passphrase).update(salt).digest();
  }
}

function chunksOf(bytes: Uint8Array): [hash: string, chunk: Uint8Array][] {
  return Array.from({ length: Math.ceil(bytes.length / CHUNK_BYTES) }, (_, at) => {
    const chunk = bytes.subarray(at * CHUNK_BYTES, (at + 1) * CHUNK_BYTES);
    return [createHash('sha256').update(chunk).digest('base64').slice(0, 12), chunk];
  });
}

function damaged(): never {
  throw resticError('mesh', 'not found in repository');
}
