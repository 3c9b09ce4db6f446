import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';

const HASHED = /^(?:[0-9a-f]{64}|[0-9a-f]{128})$/;

/** Lists the files in a folder recursively. */
async function filesIn(folder: string): Promise<readonly { readonly name: string; readonly path: string }[]> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true }).catch(() => []);
  return entries
    .filter((entry) => entry.isFile())
    .map(({ name, parentPath }) => ({ name, path: join(parentPath, name) }));
}

/** Returns the disk usage of all files in a folder. Files deleted during the scan are not counted. */
export async function bytesIn(folder: string): Promise<number> {
  const sizes = (await filesIn(folder)).map(({ path }) =>
    stat(path).then(
      ({ blocks }) => blocks * 512,
      () => 0,
    ),
  );
  return (await Promise.all(sizes)).reduce((sum, size) => sum + size, 0);
}

/** Hashes every complete blob directly on an agent's disk, and returns those whose name does not match their content. */
export async function wrongBlobs(folder: string): Promise<{ blobs: number; wrong: readonly string[] }> {
  const blobs = (await filesIn(join(folder, 'blobs'))).filter(({ name }) => HASHED.test(name));
  const wrong: string[] = [];
  for (const { name, path } of blobs)
    if ((await hashOf(path, name.length === 64 ? 'sha256' : 'sha512')) !== name) wrong.push(path);
  return { blobs: blobs.length, wrong };
}

async function hashOf(path: string, algorithm: string): Promise<string> {
  const hash = createHash(algorithm);
  for await (const chunk of createReadStream(path)) hash.update(chunk);
  return hash.digest('hex');
}
