import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import type { Clock } from '../../lib/clock.ts';
import type { BlobPieces } from '../blob-store/blob-store.ts';
import type { Blobs } from '../blobs.ts';
import type { Want } from './want.ts';

/** How long to wait for disk space that other blobs are using. It is shorter than the registry's timeout for the first byte. */
const ROOM_MS = 45_000;
const ROOM_LOOK_MS = 500;

interface OpeningParts {
  readonly blobs: Pick<Blobs, 'open' | 'remove'>;
  readonly clock: Clock;
  /** Returns the size of a blob if this host has all of it. */
  readonly heldBytes: (digest: Digest) => number | undefined;
}

/**
 * Opens a blob in the store for downloading. Layers that Docker requests together may not all fit, so this waits until others have been read.
 *
 * @throws ShoalError not-stored; not-ready if no space became free in time; or the error that ended the download in the meantime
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

/** Replaces a partial blob of a different size. A manifest may declare a wrong size, and its failed pull must not block correct ones. */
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
