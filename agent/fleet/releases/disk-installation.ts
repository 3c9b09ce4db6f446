import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { createReadStream, existsSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import { Check } from 'typebox/value';
import { ReleaseManifest } from '../../../protocol/schemas/fleet/release.ts';
import { makePrivateDirectory, readIfPresent, writePrivateFile } from '../../foundation/lib/local-files.ts';
import type { Chunks, Installation } from './installation.ts';

/**
 * Opens the release that this agent runs from. bin/shoal-upgrade describes the files in `folder`.
 *
 * @param root the release's directory, which has Node.js at node/bin/node
 */
export async function openInstallation(
  folder: string,
  root = join(process.execPath, '../../..'),
): Promise<Installation> {
  const ownArchive = join(root, 'release.tar.gz');
  const read = async (name: string) => (await readIfPresent(join(folder, name)))?.toString().split('\n') ?? [];
  // Only the installer creates this link.
  const isInstalled = existsSync(join(root, '../current'));
  let measured: Awaited<ReturnType<typeof measure>> | undefined;
  return {
    release: isInstalled ? parseManifest(String(await readIfPresent(join(root, 'release.json')))) : undefined,
    async archive() {
      if (!existsSync(ownArchive)) return undefined;
      measured ??= await measure(createReadStream(ownArchive));
      return measured;
    },
    async *openArchive() {
      yield* createReadStream(ownArchive);
    },
    inspect,
    async stage(archive) {
      const path = join(folder, 'release.tar.gz');
      await makePrivateDirectory(folder);
      try {
        await writeFile(path, archive, { mode: 0o600, flush: true });
      } catch (error) {
        await rm(path, { force: true });
        throw error;
      }
    },
    requestSwitch: ({ attempt, release, sha256, hasPeers }) =>
      writePrivateFile(join(folder, 'request'), `${attempt}\n${release}\n${sha256}\n${hasPeers}\n`),
    confirm: () => writePrivateFile(join(folder, 'healthy'), ''),
    async pending() {
      const [attempt, release = '', sha256 = '', hasPeers] = await read('request');
      return attempt === undefined ? undefined : { attempt, release, sha256, hasPeers: hasPeers === 'true' };
    },
    async failureOf(attempt) {
      const [failed, reason] = await read('failure');
      return failed === attempt ? reason : undefined;
    },
  };
}

async function measure(chunks: Chunks) {
  const hash = createHash('sha256');
  let sizeBytes = 0;
  for await (const chunk of chunks) {
    hash.update(chunk);
    sizeBytes += chunk.length;
  }
  return { sha256: hash.digest('hex'), sizeBytes };
}

async function inspect(archive: Chunks): Promise<ReleaseManifest | undefined> {
  const args = ['-xzOf', '-', '--wildcards', '--no-wildcards-match-slash', '*/release.json'];
  const tar = promisify(execFile)('tar', args, { timeout: 120_000, maxBuffer: 65_536 });
  const [result] = await Promise.allSettled([tar, tar.child.stdin && pipeline(archive, tar.child.stdin)]);
  return result.status === 'fulfilled' ? parseManifest(result.value.stdout) : undefined;
}

function parseManifest(text: string): ReleaseManifest | undefined {
  try {
    const { id, version, platform, features } = JSON.parse(text);
    const manifest: unknown = { id, version, platform, features };
    return Check(ReleaseManifest, manifest) ? manifest : undefined;
  } catch {
    return undefined;
  }
}
