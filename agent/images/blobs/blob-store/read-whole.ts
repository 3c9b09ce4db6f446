import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { BlobStore } from './blob-store.ts';
import { hasDigest } from './digests.ts';

/** Reads a complete blob into memory for `Blobs.readAll`, and removes it if it is damaged. @throws ShoalError not-found, too-large */
export async function readWhole(
  store: Pick<BlobStore, 'stat' | 'read' | 'verify'>,
  digest: Digest,
  maxBytes: number,
): Promise<Uint8Array> {
  const stored = store.stat(digest);
  if (stored?.isComplete !== true) throw new ShoalError('not-found', msg('registry.blob-not-found'));
  const { sizeBytes } = stored;
  if (sizeBytes > maxBytes) throw new ShoalError('too-large', msg('registry.blob-too-large', { maxBytes }));
  const { signal } = new AbortController();
  const bytes = new Uint8Array(sizeBytes);
  let at = 0;
  for await (const chunk of store.read(digest, { start: 0, end: sizeBytes }, signal)) {
    bytes.set(chunk, at);
    at += chunk.length;
  }
  if (!hasDigest(bytes, digest)) {
    await store.verify(digest, signal);
    throw new ShoalError('not-found', msg('registry.blob-damaged'));
  }
  return bytes;
}
