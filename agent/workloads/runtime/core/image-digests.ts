import type { Digest } from '../../../../protocol/digest.ts';
import { parseImageReference, parseResolvedImage } from '../../../../protocol/images/image-reference.ts';

/** The image of an app version or a container. */
export interface ImageUse {
  /** The reference that the user gave. */
  readonly image: string;
  /** The `repository@digest` that the reference was resolved to. */
  readonly resolvedImage?: string | undefined;
}

/** Returns the digests of the given images. Images that are known only by a tag are skipped. */
export function digestsOf(uses: Iterable<ImageUse>): ReadonlySet<Digest> {
  const digests = new Set<Digest>();
  for (const { image, resolvedImage } of uses) {
    const written = parseImageReference(image)?.digest;
    const resolved = parseResolvedImage(resolvedImage ?? '')?.digest;
    if (resolved !== undefined) digests.add(resolved);
    if (written !== undefined) digests.add(written);
  }
  return digests;
}
