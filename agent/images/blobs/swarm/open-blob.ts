import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { BlobPieces } from '../blob-store/blob-store.ts';
import type { Blobs } from '../blobs.ts';
import type { Download } from './download.ts';

/** How long to wait for disk space that other blobs are using. It is shorter than the registry's timeout for the first byte. */
const SPACE_TIMEOUT_MS = 45_000;
const SPACE_POLL_MS = 500;

interface OpenBlobDeps {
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
export async function openBlob(download: Download, deps: OpenBlobDeps): Promise<BlobPieces> {
  const { clock } = deps;
  const untilMs = clock.monotonicMs() + SPACE_TIMEOUT_MS;
  for (;;) {
    try {
      return await open(download, deps);
    } catch (error) {
      const isTemporary = error instanceof ShoalError && error.code === 'not-ready';
      if (!isTemporary || clock.monotonicMs() >= untilMs) throw error;
    }
    const { promise, resolve } = Promise.withResolvers<void>();
    const cancel = clock.after(SPACE_POLL_MS, resolve);
    await Promise.race([promise, download.done.promise]).finally(cancel);
  }
}

/** Replaces a partial blob of a different size. A manifest may declare a wrong size, and its failed pull must not block correct ones. */
async function open(
  { blob: { digest, sizeBytes } }: Download,
  { blobs, heldBytes }: OpenBlobDeps,
): Promise<BlobPieces> {
  try {
    return await blobs.open(digest, sizeBytes);
  } catch (error) {
    const isOtherSize = error instanceof ShoalError && error.code === 'conflict';
    if (!isOtherSize || heldBytes(digest) !== undefined) throw error;
    await blobs.remove([digest]);
    return blobs.open(digest, sizeBytes);
  }
}
