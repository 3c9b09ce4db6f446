import { posix } from 'node:path';
import { pipeline, type Readable } from 'node:stream';
import { constants, createGzip } from 'node:zlib';
import { gunzip } from '../archives/decompress.ts';
import { packTar, type TarItem } from '../archives/pack-tar.ts';
import type { TarHeader } from '../archives/tar-entry.ts';
import { unpackTar } from '../archives/unpack-tar.ts';
import { ShoalError } from '../errors.ts';
import { limits } from '../limits.ts';
import { msg } from '../messages/message.ts';
import type { CopyResult } from '../schemas/inspection/container-files.ts';
import { type FileInfo, type FileTree, kindOf } from './file-tree.ts';

/** Leaves out setuid, setgid and sticky bits. */
const PERMISSIONS = 0o777;
/** A pipeline's error also destroys its last stream, whose reader reports it. */
const ignore = () => {};

/**
 * Packs a file or directory into a .tar.gz stream, under its base name. `path` itself may be a symbolic link. Links below it are
 * stored as links. Devices, sockets and pipes are skipped.
 */
export function packFiles(tree: FileTree, path: string): Readable {
  async function* itemsOf(source: string, name: string, info: FileInfo): AsyncGenerator<TarItem> {
    const type = kindOf(info);
    if (type === undefined) return;
    const linkname = type === 'symlink' ? await tree.readLink(source) : '';
    const size = type === 'file' ? info.sizeBytes : 0;
    const header = { name, type, mode: info.mode & PERMISSIONS, mtime: new Date(info.modifiedAtMs), linkname, size };
    yield { header, body: contentOf(tree, source, size) };
    if (type !== 'directory') return;
    for (const child of await tree.list(source))
      yield* itemsOf(`${source}/${child.name}`, `${name}/${child.name}`, child);
  }
  async function* allItems(): AsyncGenerator<TarItem> {
    const info = await tree.stat(path);
    if (info === undefined) throw new ShoalError('not-found', msg('files.not-found', { path }));
    yield* itemsOf(path, posix.basename(path).replace(/^\.\.$/, '') || '.', info);
  }
  return pipeline(packTar(allItems()), createGzip({ level: constants.Z_BEST_SPEED }), ignore);
}

/** Yields exactly the size that the header announced, even if the file has grown, as a log does. */
async function* contentOf(tree: FileTree, path: string, sizeBytes: number): AsyncGenerator<Uint8Array> {
  let leftBytes = sizeBytes;
  if (leftBytes === 0) return;
  for await (const chunk of tree.readFile(path)) {
    yield chunk.subarray(0, leftBytes);
    leftBytes -= chunk.length;
    if (leftBytes <= 0) return;
  }
  throw new ShoalError('conflict', msg('files.shrank', { path }));
}

/**
 * Unpacks an untrusted .tar.gz stream as `cp -r` would: into `destination` if that is a directory, and otherwise under that name.
 * No symbolic link below the destination is followed, so nothing is written outside it.
 */
export async function unpackFiles(
  tree: FileTree,
  destination: string,
  file: AsyncIterable<Uint8Array>,
): Promise<CopyResult> {
  const existing = await tree.stat(destination);
  const isInto = kindOf(existing) === 'directory';
  const unpacker = new Unpacker(tree, destination);
  const result = { files: 0, sizeBytes: 0 };
  let root: string | undefined;
  for await (const { header, body } of unpackTar(gunzip(file, limits.archiveBytes, msg('files.bad-archive')))) {
    const { name, type, size } = header;
    const [first = '', ...rest] = name.split('/');
    if (root === undefined && existing === undefined) await checkDirectory(tree, destination, type === 'directory');
    root ??= first;
    if (first === '' || [first, ...rest].includes('..')) throw unsupported(name);
    const parts = (isInto ? [first, ...rest] : rest).filter((part) => part !== '' && part !== '.');
    if (!isInto && first !== root)
      throw new ShoalError('conflict', msg('files.not-a-directory', { path: destination }));
    await unpacker.add(parts, header, body);
    if (type !== 'directory') result.files += 1;
    result.sizeBytes += size;
  }
  await unpacker.leave(0);
  return result;
}

/** Checks the directory in which a new destination is created. For a file, a final slash makes that the destination itself. */
async function checkDirectory(tree: FileTree, destination: string, isDirectory: boolean): Promise<void> {
  const path = destination.endsWith('/') && !isDirectory ? destination : posix.dirname(destination);
  if ((await tree.stat(path)) === undefined)
    throw new ShoalError('invalid-request', msg('files.no-directory', { path }));
}

class Unpacker {
  readonly #tree: FileTree;
  readonly #destination: string;
  /** The verified directories from the destination down to the last entry. New ones get their mode last, as it may be read-only. */
  readonly #parents: { readonly path: string; readonly mode: number | undefined }[] = [];

  constructor(tree: FileTree, destination: string) {
    this.#tree = tree;
    this.#destination = destination;
  }

  async add(parts: readonly string[], header: TarHeader, content: AsyncIterable<Uint8Array>): Promise<void> {
    const tree = this.#tree;
    const { type, name, linkname, mtime } = header;
    const mode = header.mode & PERMISSIONS;
    const pathAt = (depth: number) => [this.#destination, ...parts.slice(0, depth)].join('/');
    for (let depth = 0; depth < parts.length; depth++) await this.#enter(depth, pathAt(depth), 0o755);
    const path = pathAt(parts.length);
    if (type === 'directory') return this.#enter(parts.length, path, mode);
    // The destination itself is followed, so the archive must not turn it into a link.
    if (type !== 'file' && !(type === 'symlink' && linkname && parts.length > 0)) throw unsupported(name);
    const existing = parts.length > 0 ? await tree.lstat(path) : undefined;
    if (existing !== undefined && (type === 'symlink' || kindOf(existing) === 'symlink')) await tree.remove(path);
    if (type === 'symlink') return tree.symlink(path, linkname);
    await tree.writeFile(path, mode, content);
    // Only its owner can set the time of a file, but others may be allowed to overwrite it.
    await tree.touch(path, mtime.getTime()).catch(ignore);
  }

  async leave(depth: number): Promise<void> {
    for (const { path, mode } of this.#parents.splice(depth).reverse())
      if (mode !== undefined) await this.#tree.chmod(path, mode);
  }

  async #enter(depth: number, path: string, mode: number): Promise<void> {
    if (this.#parents[depth]?.path === path) return;
    await this.leave(depth);
    const existing = await (depth === 0 ? this.#tree.stat(path) : this.#tree.lstat(path));
    if (existing === undefined) await this.#tree.makeDirectory(path, mode | 0o700);
    else if (kindOf(existing) !== 'directory') throw new ShoalError('conflict', msg('files.not-a-directory', { path }));
    this.#parents.push({ path, mode: existing === undefined ? mode : undefined });
  }
}

const unsupported = (name: string) =>
  new ShoalError('invalid-request', msg('files.bad-entry', { name: name.slice(0, 200) }));
