import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { packTar, type TarItem } from '../archives/pack-tar.ts';
import type { Bytes, TarHeader } from '../archives/tar-entry.ts';
import { unpackTar } from '../archives/unpack-tar.ts';
import { ShoalError } from '../errors.ts';
import { limits } from '../limits.ts';
import { msg } from '../messages/message.ts';
import type { SeedEntry, SeedListing } from '../schemas/storage/seed.ts';

/** An entry of a tar archive. A file's `content` is not set, and its body must be read before the next entry. */
export interface SeedItem {
  readonly entry: SeedEntry;
  readonly body: Bytes;
  readonly modifiedAt?: Date;
}

export async function sha256Of(chunks: Bytes): Promise<string> {
  const hash = createHash('sha256');
  for await (const chunk of chunks) hash.update(chunk);
  return hash.digest('hex');
}

/** Describes one of a stack's directories. The digest leaves out owners, which differ between checkouts. */
export function listingOf(entries: readonly SeedEntry[], directoryCount: number): SeedListing {
  const lines = entries.map(({ path, kind, content, mode }) => JSON.stringify([path, kind, content, mode]));
  const max = Math.floor(limits.listedSeedEntries / directoryCount);
  return {
    digest: createHash('sha256').update(lines.sort().join()).digest('hex'),
    entries: entries.slice(0, max),
    isComplete: entries.length <= max,
  };
}

/** Streams a tar archive. */
export function packSeed(items: AsyncIterable<SeedItem> | Iterable<SeedItem>): AsyncGenerator<Uint8Array> {
  async function* tarItems(): AsyncGenerator<TarItem> {
    for await (const { entry, body, modifiedAt: mtime = new Date() } of items) {
      const { path, kind: type, sizeBytes: size, content, mode, uid, gid } = entry;
      const name = path === '.' ? './' : `./${path}`;
      yield { header: { name, type, size, mode, uid, gid, mtime, linkname: type === 'symlink' ? content : '' }, body };
    }
  }
  return packTar(tarItems());
}

/** Reads an untrusted tar archive. @throws ShoalError too-large, or invalid-request unless each entry is in a folder that came before it */
export async function* unpackSeed(archive: Bytes): AsyncGenerator<SeedItem> {
  const kinds = new Map<string, SeedEntry['kind']>();
  for await (const { header, body } of unpackTar(archive, limits.seedEntries)) {
    const entry = entryOf(header);
    if (
      entry === undefined ||
      kinds.has(entry.path) ||
      (entry.path === '.' ? entry.kind : kinds.get(posix.dirname(entry.path))) !== 'directory'
    )
      throw new ShoalError('invalid-request', msg('files.bad-entry', { name: header.name.slice(0, 200) }));
    kinds.set(entry.path, entry.kind);
    yield { entry, body, modifiedAt: header.mtime };
  }
}

function entryOf({ name, type: kind, size, linkname, mode, uid, gid }: TarHeader): SeedEntry | undefined {
  const path = posix.join('.', name, '.');
  const content = kind === 'symlink' ? linkname : '';
  if (kind !== 'file' && kind !== 'directory' && kind !== 'symlink') return undefined;
  if (path.split('/').includes('..') || path.length + content.length > 1_024) return undefined;
  return { path, kind, sizeBytes: kind === 'file' ? size : 0, content, mode, uid, gid };
}

/** Returns the entries with the digests of their files. */
export const hashSeed = (items: AsyncIterable<SeedItem> | Iterable<SeedItem>): Promise<SeedEntry[]> =>
  Array.fromAsync(items, async ({ entry, body }) =>
    entry.kind === 'file' ? { ...entry, content: await sha256Of(body) } : entry,
  );

/** Turns texts, by normalized relative path, into the items of a directory. */
export function itemsOfTexts(texts: Readonly<Record<string, string>>, owner = { uid: 0, gid: 0 }): SeedItem[] {
  const folders = Object.keys(texts).flatMap((path) =>
    [...path.matchAll(/\//g)].map(({ index }) => path.slice(0, index)),
  );
  const item = (path: string, kind: SeedEntry['kind'], mode: number, ...body: Buffer[]): SeedItem => ({
    entry: { path, kind, mode, ...owner, content: '', sizeBytes: body[0]?.length ?? 0 },
    body,
  });
  return [
    ...[...new Set(['.', ...folders])].map((path) => item(path, 'directory', 0o755)),
    ...Object.entries(texts).map(([path, text]) => item(path, 'file', 0o644, Buffer.from(text))),
  ];
}
