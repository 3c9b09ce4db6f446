import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import type { Clock } from '../../lib/clock.ts';
import type { BlobPieces } from '../blob-store/blob-store.ts';
import type { Blobs } from '../blobs.ts';
import type { Want } from './want.ts';

/** One waits so long for room that others take, less than the registry waits for its first byte. */
const ROOM_MS = 45_000;
const ROOM_LOOK_MS = 500;

interface OpeningParts {
  readonly blobs: Pick<Blobs, 'open' | 'remove'>;
  readonly clock: Clock;
  /** Size of a blob that this host holds whole. */
  readonly heldBytes: (digest: Digest) => number | undefined;
}

/**
 * Makes a blob's place in the store. Layers that an engine asks for at once may not fit together: one waits until others have been read.
 *
 * @throws ShoalError not-stored; not-ready when others took the room all the time; what the want ends with meanwhile
 */
export async function openInTurn(want: Want, parts: OpeningParts): Promise<BlobPieces> {
  const { clock } = parts;
  const untilMs = clock.monotonicMs() + ROOM_MS;
  for (;;) {
    try {
      return await open(want, parts);
    } catch (error) {
      const isToCome = error instanceof ShoalError && error.code === 'not-ready';
      if (!isToCome || clock.monotonicMs() >= untilMs) throw error;
    }
    const { promise, resolve } = Promise.withResolvers<void>();
    const cancel = clock.after(ROOM_LOOK_MS, resolve);
    await Promise.race([promise, want.done.promise]).finally(cancel);
  }
}

/** An image may lie about the size of a layer: what is left of its pull must not stand in the way of others. */
async function open({ blob: { digest, sizeBytes } }: Want, { blobs, heldBytes }: OpeningParts): Promise<BlobPieces> {
  try {
    return await blobs.open(digest, sizeBytes);
  } catch (error) {
    const isOtherSize = error instanceof ShoalError && error.code === 'conflict';
    if (!isOtherSize || heldBytes(digest) !== undefined) throw error;
    await blobs.remove([digest]);
    return blobs.open(digest, sizeBytes);
  }
}
