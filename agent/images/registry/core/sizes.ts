import type { Digest } from '../../../../protocol/digest.ts';
import type { Descriptor, ManifestRecord } from '../../../../protocol/schemas/images/image.ts';

/** The digest and size of a blob. */
export type SizedBlob = Pick<Descriptor, 'digest' | 'sizeBytes'>;

/** Returns a manifest and the blobs that it references directly. For an index, the blobs of its child images are not included. */
export const blobsOf = (
  manifest: Pick<ManifestRecord, 'digest' | 'sizeBytes' | 'config' | 'layers'>,
): readonly SizedBlob[] => [manifest, ...(manifest.config === undefined ? [] : [manifest.config]), ...manifest.layers];

/** Returns the total size of the blobs, counting each digest once. It skips those in `counted`, and adds the others to it. */
export function uniqueSizeBytes(blobs: Iterable<SizedBlob>, counted = new Set<Digest>()): number {
  let sumBytes = 0;
  for (const { digest, sizeBytes } of blobs) {
    if (!counted.has(digest)) sumBytes += sizeBytes;
    counted.add(digest);
  }
  return sumBytes;
}

/**
 * Returns a manifest followed by all manifests that it lists, directly or through nested indexes. Each appears once.
 *
 * @param find returns undefined for a manifest that the mesh does not have
 */
export function reachedFrom<M extends Pick<ManifestRecord, 'digest' | 'manifests'>>(
  root: M,
  find: (digest: Digest) => M | undefined,
): readonly M[] {
  const found = new Map<Digest, M>([[root.digest, root]]);
  for (const manifest of found.values()) {
    for (const { digest } of manifest.manifests) {
      const child = found.has(digest) ? undefined : find(digest);
      if (child !== undefined) found.set(digest, child);
    }
  }
  return [...found.values()];
}

/** Returns the last 52 bits of a digest. An array of these takes a tenth of the memory of the digests. */
export const fingerprintOf = (digest: Digest): number => Number.parseInt(digest.slice(-13), 16);
