import { posix } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { ShoalError } from '../errors.ts';
import { msg } from '../messages/message.ts';

const LINKS_MAX = 16;
/** PATH_MAX of Linux. */
export const LINK_BYTES_MAX = 4_096;

export interface TreeEntry {
  readonly type: 'file' | 'directory' | 'symlink';
  readonly mode: number;
  readonly sizeBytes: number;
  readonly modifiedAt: Date;
  /** The id of a git blob. Equal ids mean equal content. */
  readonly id?: string;
  /** Streams a file's content, or a link's target. Read one entry at a time, to its end. */
  read(): AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

/** A directory on disk or a git commit. Paths are relative to its root, which is `.`, and never lead through a link. */
export interface FileTree {
  list(directory: string): Promise<readonly string[]>;
  /** Returns undefined for what is missing, and for devices, pipes and sockets. */
  stat(path: string): Promise<TreeEntry | undefined>;
}

/** Reads a small entry as text. @throws ShoalError too-large */
export async function readText(path: string, entry: TreeEntry, maxBytes: number): Promise<string> {
  if (entry.sizeBytes > maxBytes)
    throw new ShoalError('too-large', msg('build-source.file-too-large', { path, maxBytes }));
  return (await buffer(ReadableStream.from(entry.read()))).toString();
}

/** Follows the links in a path. Returns undefined if it does not exist. @throws ShoalError invalid-request if it leaves the tree */
export async function resolvePath(
  tree: FileTree,
  given: string,
): Promise<{ path: string; entry: TreeEntry } | undefined> {
  const badLink = () => new ShoalError('invalid-request', msg('build-source.bad-link', { path: given }));
  const names = given.split('/');
  let path = '.';
  let links = 0;
  for (let name = names.shift(); name !== undefined; name = names.shift()) {
    const next = posix.join(path, name);
    if (next === '..') throw badLink();
    const entry = await tree.stat(next);
    if (entry === undefined) return undefined;
    if (entry.type === 'symlink') {
      const target = await readText(next, entry, LINK_BYTES_MAX);
      if (target.startsWith('/') || ++links > LINKS_MAX) throw badLink();
      names.unshift(...target.split('/'));
    } else if (names.length === 0) return { path: next, entry };
    else path = next;
  }
  return undefined;
}

/** Returns the entry of a file that is held in memory. */
export function memoryFile(content: string | Uint8Array): TreeEntry {
  const bytes = Buffer.from(content);
  return { type: 'file', mode: 0o644, sizeBytes: bytes.length, modifiedAt: new Date(0), read: () => [bytes] };
}
