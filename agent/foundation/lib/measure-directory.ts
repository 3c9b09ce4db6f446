import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { opendir } from 'node:fs/promises';
import { createInterface } from 'node:readline';

const REASON_LENGTH_MAX = 300;
const BLOCK_BYTES = 512;

/** Measures a directory tree. Unlike a walk by path, `find` does not follow a symlink that replaces a directory meanwhile. */
export async function measureDirectory(
  path: string,
  signal: AbortSignal,
): Promise<{ sizeBytes: number; isEmpty: boolean; writtenAtMs?: number }> {
  if (!(await hasEntries(path))) return { sizeBytes: 0, isEmpty: true };
  const find = spawn('find', [path, '-xdev', '-ignore_readdir_race', '-printf', '%y %b %n %T@\\n'], {
    stdio: ['ignore', 'pipe', 'pipe'],
    signal,
  });
  let stderr = '';
  find.stderr.on('data', (chunk) => {
    stderr ||= String(chunk).slice(0, REASON_LENGTH_MAX);
  });
  let blocks = 0;
  let isEmpty = true;
  let writtenAtMs = 0;
  createInterface(find.stdout).on('line', (line) => {
    const [type, size, links, seconds] = line.split(' ');
    writtenAtMs = Math.max(writtenAtMs, Math.floor(Number(seconds) * 1_000));
    isEmpty &&= type === 'd';
    // Hard links share their blocks.
    blocks += Number(size) / (type === 'd' ? 1 : Math.max(1, Number(links)));
  });
  const [status] = await once(find, 'close');
  // An incomplete walk gives a usable size, but does not prove that there are no files.
  if (status !== 0 && isEmpty) throw new Error(`find exited with status ${status}: ${stderr.trim()}`);
  return { sizeBytes: Math.round(blocks) * BLOCK_BYTES, isEmpty, ...(isEmpty ? {} : { writtenAtMs }) };
}

async function hasEntries(path: string): Promise<boolean> {
  for await (const _ of await opendir(path)) return true;
  return false;
}
