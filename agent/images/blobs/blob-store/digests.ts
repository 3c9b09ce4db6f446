import { createHash } from 'node:crypto';
import { type Digest, digestParts, isDigest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';

/** Computes the digest of `bytes` with the algorithm of `digest`, or with SHA-256 by default. */
export function hashLike(digest: Digest | undefined, bytes: Uint8Array): Digest {
  const algorithm = digest === undefined ? 'sha256' : digestParts(digest).algorithm;
  return `${algorithm}:${createHash(algorithm).update(bytes).digest('hex')}` as Digest;
}

/** Returns whether the data matches the digest. */
export function hasDigest(bytes: Uint8Array, digest: Digest): boolean {
  const { algorithm, hex } = digestParts(digest);
  return createHash(algorithm).update(bytes).digest('hex') === hex;
}

/** Digests are used as file names, so anything else must be rejected first. */
export function checkedDigest(text: string): Digest {
  if (!isDigest(text)) throw new ShoalError('invalid-request', msg('registry.invalid-digest'));
  return text;
}
