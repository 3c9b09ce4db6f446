import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream, existsSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { constants, createGzip } from 'node:zlib';
import { memoryFile, type TreeEntry } from '../../protocol/build-context/file-tree.ts';
import { packContext, selectContext, sizeOfContext } from '../../protocol/build-context/pack-context.ts';
import { limits } from '../../protocol/limits.ts';
import type { Build } from '../../protocol/schemas/stacks/build.ts';
import type { BuildUploadRequest } from '../../protocol/schemas/stacks/build-context.ts';
import { readLocal } from './local-file.ts';
import { detectDirectory, diskTree, needsDetection, readingDirectory, sourceTree } from './local-source.ts';
import type { Session } from './session.ts';
import { formatBytes, printableLine } from './view/format.ts';

/** The name that a Dockerfile gets in the context if it is inline, or outside the directory. */
const ADDED_DOCKERFILE = '.uploaded.Dockerfile';

export interface DirectoryBuild extends Omit<BuildUploadRequest, 'ticket'> {
  readonly stack: string;
  readonly directory: string;
  readonly dockerfileInline?: string | undefined;
  /** The absolute paths of the secrets' files. They are left out of the context, or `COPY . .` would put them in the image. */
  readonly secretPaths?: readonly string[];
}

/** Uploads a directory and queues its build. The recipe's Dockerfile may be outside the directory. @throws CliError */
export async function uploadBuild(session: Session, build: DirectoryBuild): Promise<Build> {
  const { stack, directory, dockerfileInline: _, secretPaths = [], ...settings } = build;
  const api = await session.api();
  const isGenerated = build.dockerfileInline === undefined && needsDetection(directory, build.recipe);
  if (isGenerated) {
    // The building host detects it again. This reports a problem before the upload.
    const { language } = await detectDirectory(directory, build.recipe);
    session.info(`generating a Dockerfile (${language}); .git, .env and installed packages are not uploaded`);
  }
  const { dockerfile, added } = isGenerated ? {} : locateDockerfile(build);
  // Packing first keeps an unreadable file from looking like a network failure.
  await using temporary = await mkdtempDisposable(join(tmpdir(), 'shoal-build-'));
  const archive = join(temporary.path, 'context.tar.gz');
  const hash = createHash('sha256');
  await readingDirectory(directory, async () => {
    const tree = isGenerated || 'dockerfileInline' in build.recipe ? sourceTree(directory) : diskTree(directory, added);
    const entries = new Map(await selectContext(tree, { dockerfile, maxBytes: limits.buildUploadBytes }));
    for (const path of secretPaths)
      if (entries.delete(relative(directory, path)))
        session.info(printableLine(`${path} is a secret, so it is left out of the context`));
    session.info(printableLine(`uploading ${directory} (${formatBytes(sizeOfContext(entries))})`));
    const hashing = async function* (chunks: AsyncIterable<Uint8Array>) {
      for await (const chunk of chunks) {
        hash.update(chunk);
        yield chunk;
      }
    };
    const gzip = createGzip({ level: constants.Z_BEST_SPEED });
    await pipeline(packContext(entries), hashing, gzip, createWriteStream(archive), { signal: session.signal });
  });
  const params = { stack };
  const { ticket } = await api.upload('uploadBuildContext', () => createReadStream(archive), { params });
  const recipe = { ...settings.recipe, ...(dockerfile && { dockerfile }) };
  if (isGenerated) delete recipe.dockerfile;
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
  if (recipe.type !== 'dockerfile' || recipe.dockerfileInline !== undefined) return {};
  const path = resolve(directory, recipe.dockerfile ?? 'Dockerfile');
  const dockerfile = relative(directory, path);
  if (dockerfileInline === undefined && !dockerfile.startsWith('../')) return { dockerfile };
  const added = new Map([[ADDED_DOCKERFILE, memoryFile(dockerfileInline ?? readLocal(path, limits.fileBytes))]]);
  if (dockerfileInline === undefined && existsSync(`${path}.dockerignore`))
    added.set(`${ADDED_DOCKERFILE}.dockerignore`, memoryFile(readLocal(`${path}.dockerignore`, limits.fileBytes)));
  return { dockerfile: ADDED_DOCKERFILE, added };
}
