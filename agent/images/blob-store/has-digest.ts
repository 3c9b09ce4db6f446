import { createHash } from 'node:crypto';
import { type Digest, digestParts } from '../../../protocol/digest.ts';

/** Whether bytes are what a digest names. */
export function hasDigest(bytes: Uint8Array, digest: Digest): boolean {
  const { algorithm, hex } = digestParts(digest);
  return createHash(algorithm).update(bytes).digest('hex') === hex;
}
