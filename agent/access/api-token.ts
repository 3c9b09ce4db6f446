import { createHash, randomBytes } from 'node:crypto';

const SECRET_BYTES = 32;

/** Generates an API token with 256 random bits, and its SHA-256 in hex, which is all that the catalog stores. */
export function newApiToken(): { readonly token: string; readonly secretHash: string } {
  const token = `shoal_${randomBytes(SECRET_BYTES).toString('base64url')}`;
  return { token, secretHash: hashOf(token).toString('hex') };
}

export const hashOf = (token: string): Buffer => createHash('sha256').update(token).digest();
