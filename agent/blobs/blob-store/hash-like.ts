import { createHash } from 'node:crypto';
import { type Digest, digestParts } from '../../../protocol/digest.ts';

/** Computes the digest of `bytes` with the algorithm of `digest`, or with SHA-256 by default. */
export function hashLike(digest: Digest | undefined, bytes: Uint8Array): Digest {
  const algorithm = digest === undefined ? 'sha256' : digestParts(digest).algorithm;
  return `${algorithm}:${createHash(algorithm).update(bytes).digest('hex')}` as Digest;
}
