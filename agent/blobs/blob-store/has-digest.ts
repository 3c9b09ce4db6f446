import { createHash } from 'node:crypto';
import { type Digest, digestParts } from '../../../protocol/digest.ts';

/** Returns whether the data matches the digest. */
export function hasDigest(bytes: Uint8Array, digest: Digest): boolean {
  const { algorithm, hex } = digestParts(digest);
  return createHash(algorithm).update(bytes).digest('hex') === hex;
}
