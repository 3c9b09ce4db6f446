import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { pipeline, Readable, type Writable } from 'node:stream';
import { pipeline as transfer } from 'node:stream/promises';
import type { Header } from 'tar-stream';
import { ShoalError } from './errors.ts';
import { limits } from './limits.ts';
import { msg } from './messages/message.ts';
import type { SeedEntry, SeedListing } from './schemas/storage/seed.ts';

type Chunks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/** An entry of a tar archive. A file's `content` is not set, and its body must be read before the next entry. */
export interface SeedItem {
  readonly entry: SeedEntry;
  readonly body: Chunks;
  readonly modifiedAt?: Date;
}

export async function sha256Of(chunks: Chunks): Promise<string> {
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
export async function* packSeed(items: AsyncIterable<SeedItem> | Iterable<SeedItem>): AsyncGenerator<Uint8Array> {
  const archive = (await import('tar-stream')).default.pack();
  const write = async () => {
    for await (const { entry, body, modifiedAt: mtime = new Date() } of items) {
      const { path, kind: type, sizeBytes: size, content, mode, uid, gid } = entry;
      const header = {
        name: path === '.' ? './' : `./${path}`,
        type,
        size,
        mode,
        uid,
        gid,
        mtime,
        linkname: type === 'symlink' ? content : '',
      };
      await transfer(body, archive.entry(header) as unknown as Writable);
    }
    archive.finalize();
  };
  write().catch((error) => archive.destroy(error));
  yield* archive as AsyncIterable<Uint8Array>;
}

/** Reads an untrusted tar archive. @throws ShoalError invalid-request unless each entry is in a folder that came before it */
export async function* unpackSeed(archive: Chunks): AsyncGenerator<SeedItem> {
  const items = (await import('tar-stream')).default.extract();
  // An error also destroys `items`, whose reader reports it.
  pipeline(Readable.from(archive, { objectMode: false }), items as unknown as Writable, () => {});
  const kinds = new Map<string, SeedEntry['kind']>();
  for await (const item of items) {
    const entry = entryOf(item.header);
    if (
      entry === undefined ||
      kinds.has(entry.path) ||
      (entry.path === '.' ? entry.kind : kinds.get(posix.dirname(entry.path))) !== 'directory'
    )
      throw new ShoalError('invalid-request', msg('files.bad-entry', { name: item.header.name.slice(0, 200) }));
    if (kinds.set(entry.path, entry.kind).size > limits.seedEntries)
      throw new ShoalError('too-large', msg('archives.too-many-files', { max: limits.seedEntries }));
    yield {
      entry,
      body: entry.kind === 'file' ? (item as AsyncIterable<Uint8Array>) : [],
      modifiedAt: item.header.mtime,
    };
    item.resume();
  }
}

function entryOf({ name, type: kind, size, linkname, mode, uid, gid }: Header): SeedEntry | undefined {
  const path = posix.join('.', name, '.');
  const content = kind === 'symlink' ? (linkname ?? '') : '';
  if (kind !== 'file' && kind !== 'directory' && kind !== 'symlink') return undefined;
  if (path.split('/').includes('..') || path.includes('\0') || path.length + content.length > 1_024) return undefined;
  return { path, kind, sizeBytes: kind === 'file' ? size : 0, content, mode: mode & 0o7777, uid, gid };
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
