import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { exitCodes } from '../../protocol/errors.ts';
import { releaseLimits } from '../../protocol/schemas/fleet/release.ts';
import { CliError, usageError } from './cli-error.ts';
import { readLocal } from './local-file.ts';

const AGENT_ARCHIVE_LINE = /^([0-9a-f]{64}) [ *](shoal-\d[^/\s]*-linux-\w+\.tar\.gz)$/gm;
const SUMS_BYTES_MAX = 65_536;

/** A release on this machine. */
export interface LocalRelease {
  readonly archives: readonly { readonly path: string; readonly sha256: string }[];
  readonly checksums: string;
  readonly signature: string | undefined;
}

/** Returns the agent archives of a release directory, or one archive, after checking them against SHA256SUMS. */
export function verifiedArchives(source: string): LocalRelease {
  const isArchive = source.endsWith('.tar.gz');
  const directory = isArchive ? dirname(source) : source;
  const sums = join(directory, 'SHA256SUMS');
  requireFiles(source, sums);
  const read = (path: string) => readLocal(path, SUMS_BYTES_MAX).toString();
  const checksums = read(sums);
  const archives = [...checksums.matchAll(AGENT_ARCHIVE_LINE)]
    .map(([, sha256 = '', name = '']) => ({ path: join(directory, name), sha256 }))
    .filter(({ path }) => (isArchive ? basename(path) === basename(source) : existsSync(path)));
  if (archives.length === 0) throw usageError(`found no agent archive at ${source} that ${sums} lists`);
  for (const { path, sha256 } of archives) {
    if (createHash('sha256').update(readLocal(path, releaseLimits.archiveBytes)).digest('hex') !== sha256)
      throw new CliError(exitCodes.failed, `${path} does not match its checksum in ${sums}`, {
        next: 'download or build the release again',
      });
  }
  return { archives, checksums, signature: existsSync(`${sums}.minisig`) ? read(`${sums}.minisig`) : undefined };
}

function requireFiles(source: string, sums: string): void {
  if (/^https?:\/\//i.test(source))
    throw usageError(
      'a release cannot be a URL: download the release first',
      'put its archives, SHA256SUMS and SHA256SUMS.minisig into one directory, and give that directory',
    );
  if (!existsSync(source)) throw usageError(`${source} does not exist`);
  if (!existsSync(sums))
    throw usageError(
      `a release needs its SHA256SUMS, even if it is unsigned, but ${sums} does not exist`,
      'download SHA256SUMS, and SHA256SUMS.minisig if the release is signed, into the directory of the archive',
    );
}
