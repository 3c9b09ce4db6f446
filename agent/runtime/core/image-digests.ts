import type { Digest } from '../../../protocol/digest.ts';
import { parseImageReference, parseResolvedImage } from '../../../protocol/image-reference.ts';

/** What an app version or a container runs. */
export interface ImageUse {
  /** As people wrote it. */
  readonly image: string;
  /** What that stood for. */
  readonly resolvedImage?: string | undefined;
}

/** The images that are run, as far as they are known by a digest. */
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
