import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream, existsSync } from 'node:fs';
import { lstat, mkdtempDisposable, readdir, readlink, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { constants, createGzip } from 'node:zlib';
import { type FileTree, memoryFile, type TreeEntry } from '../../protocol/build-context/file-tree.ts';
import { packContext, selectContext, sizeOfContext } from '../../protocol/build-context/pack-context.ts';
import { ShoalError } from '../../protocol/errors.ts';
import { limits } from '../../protocol/limits.ts';
import type { Build } from '../../protocol/schemas/build.ts';
import type { BuildUploadRequest } from '../../protocol/schemas/build-context.ts';
import { usageError } from './cli-error.ts';
import { readLocal, systemReason } from './local-file.ts';
import type { Session } from './session.ts';
import { formatBytes, printableLine } from './view/format.ts';

/** The name that a Dockerfile gets in the context if it is inline, or outside the directory. */
const ADDED_DOCKERFILE = '.uploaded.Dockerfile';

export interface DirectoryBuild extends Omit<BuildUploadRequest, 'ticket'> {
  readonly group: string;
  readonly directory: string;
  readonly dockerfileInline?: string | undefined;
}

/** Uploads a directory and queues its build. The recipe's Dockerfile may be outside the directory. @throws CliError */
export async function uploadBuild(session: Session, build: DirectoryBuild): Promise<Build> {
  const { group, directory, dockerfileInline: _, ...settings } = build;
  const api = await session.api();
  const { dockerfile, added } = locateDockerfile(build);
  // Packing first keeps an unreadable file from looking like a network failure.
  await using temporary = await mkdtempDisposable(join(tmpdir(), 'shoal-build-'));
  const archive = join(temporary.path, 'context.tar.gz');
  const hash = createHash('sha256');
  try {
    const entries = await selectContext(diskTree(directory, added), { dockerfile, maxBytes: limits.buildUploadBytes });
    session.info(printableLine(`uploading ${directory} (${formatBytes(sizeOfContext(entries))})`));
    const hashing = async function* (chunks: AsyncIterable<Uint8Array>) {
      for await (const chunk of chunks) {
        hash.update(chunk);
        yield chunk;
      }
    };
    const gzip = createGzip({ level: constants.Z_BEST_SPEED });
    await pipeline(packContext(entries), hashing, gzip, createWriteStream(archive), { signal: session.signal });
  } catch (error) {
    if (error instanceof ShoalError) throw usageError(`cannot build ${directory}: ${error.message}`);
    if (!(error instanceof Error && 'path' in error)) throw error;
    throw usageError(
      `cannot read ${error.path}: ${systemReason(error)}`,
      'make it readable, or exclude it with .dockerignore',
    );
  }
  const params = { group };
  const { ticket } = await api.upload('uploadBuildContext', () => createReadStream(archive), { params });
  const recipe = { ...settings.recipe, ...(dockerfile && { dockerfile }) };
  // Without the await, a refusal that arrives while the directory is being removed is an unhandled rejection.
  return await api.call('buildUpload', {
    params,
    body: { ...settings, recipe, ticket, contextHash: hash.digest('hex') },
  });
}

function locateDockerfile({ directory, recipe, dockerfileInline }: DirectoryBuild): {
  dockerfile?: string;
  added?: ReadonlyMap<string, TreeEntry>;
} {
  if (recipe.type !== 'dockerfile') return {};
  const path = resolve(directory, recipe.dockerfile ?? 'Dockerfile');
  const dockerfile = relative(directory, path);
  if (dockerfileInline === undefined && !dockerfile.startsWith('../')) return { dockerfile };
  const added = new Map([[ADDED_DOCKERFILE, memoryFile(dockerfileInline ?? readLocal(path, limits.fileBytes))]]);
  if (dockerfileInline === undefined && existsSync(`${path}.dockerignore`))
    added.set(`${ADDED_DOCKERFILE}.dockerignore`, memoryFile(readLocal(`${path}.dockerignore`, limits.fileBytes)));
  return { dockerfile: ADDED_DOCKERFILE, added };
}

function diskTree(root: string, added?: ReadonlyMap<string, TreeEntry>): FileTree {
  return {
    list: (directory) => readdir(join(root, directory)),
    async stat(name) {
      if (added?.has(name)) return added.get(name);
      const path = join(root, name);
      const stats = await (name === '.' ? stat : lstat)(path).catch((error: NodeJS.ErrnoException) =>
        error.code === 'ENOENT' ? undefined : Promise.reject(error),
      );
      if (stats === undefined) return undefined;
      const common = { mode: stats.mode & 0o7777, sizeBytes: stats.size, modifiedAt: stats.mtime };
      if (stats.isSymbolicLink()) return { ...memoryFile(await readlink(path)), ...common, type: 'symlink' };
      if (stats.isDirectory()) return { ...common, type: 'directory', read: () => [] };
      return stats.isFile() ? { ...common, type: 'file', read: () => createReadStream(path) } : undefined;
    },
  };
}
