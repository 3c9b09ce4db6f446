import { existsSync } from 'node:fs';
import { link } from 'node:fs/promises';
import { join } from 'node:path';
import { readIfPresent } from '../../lib/local-files.ts';

/** Returns the path of the file that marks a database as incomplete. A user deletes it to accept the loss. */
export const lostWritesMarker = (directory: string): string => join(directory, 'LOST-WRITES');

/**
 * Checks whether a database that was just opened has lost writes, and marks it for later starts. LevelDB discards corrupt parts of its
 * write-ahead log, and reports that only once, in its `LOG` file. It does not report a last write that a crash truncated.
 */
export async function detectLostWrites(directory: string): Promise<boolean> {
  const report = join(directory, 'LOG');
  const marker = lostWritesMarker(directory);
  if (existsSync(marker)) return true;
  if (!/: dropping \d+ bytes; /.test((await readIfPresent(report))?.toString() ?? '')) return false;
  await link(report, marker);
  return true;
}
