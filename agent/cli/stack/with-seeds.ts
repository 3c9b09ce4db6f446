import { createReadStream, createWriteStream, existsSync, lstatSync, readdirSync, readlinkSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, posix, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { notice } from '../../../protocol/compose/notices.ts';
import { messageOfError } from '../../../protocol/errors.ts';
import { msg, toDetail } from '../../../protocol/messages/message.ts';
import type { StackDocument, StackNotice } from '../../../protocol/schemas/stacks/stack-document.ts';
import { hashSeed, listingOf, packSeed, type SeedItem } from '../../../protocol/storage/seed-archive.ts';
import { ApiError, usageError } from '../cli-error.ts';
import type { Session } from '../session.ts';
import { printableLine } from '../view/format.ts';

/** Walks a directory, outermost entries first. Links are not followed. Sockets, pipes and devices hold no data, and are left out. */
function* itemsOf(directory: string): Generator<SeedItem> {
  const queue = ['.'];
  for (const path of queue) {
    const full = `${directory}/${path}`;
    const stats = lstatSync(full);
    const entry = { path, sizeBytes: 0, content: '', mode: stats.mode & 0o7777, uid: stats.uid, gid: stats.gid };
    const item = { body: [], modifiedAt: stats.mtime };
    if (stats.isFile())
      yield { ...item, entry: { ...entry, kind: 'file', sizeBytes: stats.size }, body: createReadStream(full) };
    else if (stats.isSymbolicLink())
      yield { ...item, entry: { ...entry, kind: 'symlink', mode: 0o777, content: readlinkSync(full) } };
    else if (stats.isDirectory()) {
      for (const name of readdirSync(full).sort()) queue.push(posix.join(path, name));
      yield { ...item, entry: { ...entry, kind: 'directory' } };
    }
  }
}

/** Adds what each mounted directory holds to a document. One that this checkout lacks, or has only a part of, is left as it is on the mesh. */
export async function listDirectories(project: string, given: StackDocument, partial: ReadonlySet<string>) {
  const document = structuredClone(given);
  const notices: StackNotice[] = [];
  const sources = (document.volumes ?? []).flatMap(({ source }) =>
    source && existsSync(resolve(project, source.path)) ? source : [],
  );
  for (const source of sources) {
    const { path } = source;
    if (partial.has(resolve(project, path))) {
      notices.push(notice('warning', msg('sources.directory-exported', { path })));
      continue;
    }
    try {
      source.listing = listingOf(await hashSeed(itemsOf(resolve(project, path))), sources.length);
    } catch (error) {
      notices.push({
        level: 'warning',
        ...toDetail(msg('stacks.directory-unreadable', { path, reason: messageOfError(error) }), 2_048),
      });
    }
  }
  return { document, notices };
}

/** Uploads the directory of each volume in `seeds`, and calls `deploy` with a document that names the uploads. */
export async function withSeeds<T>(
  session: Session,
  stack: { readonly name: string; readonly directory: string; readonly document: StackDocument },
  seeds: readonly string[],
  deploy: (document: StackDocument) => Promise<T>,
): Promise<T> {
  const document = structuredClone(stack.document);
  const stackName = stack.name;
  const imported: string[] = [];
  let isSent = false;
  try {
    for (const volume of document.volumes ?? []) {
      const { name, source, seed = source && { directory: source.path } } = volume;
      if (seed === undefined || !seeds.includes(name)) continue;
      const id = await importDirectory(session, resolve(stack.directory, seed.directory), {
        stack: stackName,
        volume: name,
      });
      volume.seed = { ...seed, id };
      imported.push(id);
    }
    isSent = true;
    return await deploy(document);
  } catch (error) {
    // A deploy whose outcome is unknown may be running, and then needs its uploads.
    if (isSent && !(error instanceof ApiError && error.problem.status < 500)) throw error;
    const api = await session.api();
    await Promise.allSettled(imported.map((id) => api.call('deleteSeed', { params: { stack: stackName, seed: id } })));
    throw error;
  }
}

async function importDirectory(
  session: Session,
  directory: string,
  params: { readonly stack: string; readonly volume: string },
): Promise<string> {
  session.info(printableLine(`copying ${directory} to volume ${params.volume}`));
  // An upload may be retried, and must not begin if a file cannot be read.
  await using temporary = await mkdtempDisposable(join(tmpdir(), 'shoal-seed-'));
  const archive = join(temporary.path, 'seed.tar.gz');
  await pipeline(packSeed(itemsOf(directory)), createGzip(), createWriteStream(archive)).catch((error: unknown) => {
    throw usageError(`cannot copy ${directory} to volume ${params.volume}: ${messageOfError(error)}`);
  });
  return (await (await session.api()).upload('uploadSeed', () => createReadStream(archive), { params })).id;
}
