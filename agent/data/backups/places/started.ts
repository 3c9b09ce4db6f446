import { once } from 'node:events';
import { Readable } from 'node:stream';
import type { Archive } from '../../../foundation/lib/archive-file.ts';

/** Waits for the first chunk, so that a place that is down fails before the response begins. */
export async function started(chunks: Archive, signal: AbortSignal): Promise<Archive> {
  const stream = Readable.from(chunks, { objectMode: false, signal }).on('error', () => undefined);
  await Promise.race([once(stream, 'readable'), once(stream, 'end')]);
  return stream;
}
