import { readFile } from 'node:fs/promises';

const LENGTH_MAX = 300;

/** Returns the error output that bin/watch-start.sh has saved in this file, as one line, or undefined if the service's last start worked. */
export async function readStartError(path: string): Promise<string | undefined> {
  const text = await readFile(path, 'utf8').catch(() => '');
  return text.trim().replaceAll(/\s+/g, ' ').slice(0, LENGTH_MAX) || undefined;
}
