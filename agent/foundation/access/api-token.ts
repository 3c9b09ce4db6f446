import { createHash, randomBytes } from 'node:crypto';

const SECRET_BYTES = 32;

/** Generates an API token with 256 random bits, and its SHA-256 in hex, which is all that the catalog stores. */
export function newApiToken(): { readonly token: string; readonly secretHash: string } {
  const token = `shoal_${randomBytes(SECRET_BYTES).toString('base64url')}`;
  return { token, secretHash: hashOf(token).toString('hex') };
}

export const hashOf = (token: string): Buffer => createHash('sha256').update(token).digest();

/** Works like `newApiToken`, and appends the time, by which a member recognizes a token that it may not have received yet. */
export function newAccessToken(nowMs: number): ReturnType<typeof newApiToken> {
  const token = `${newApiToken().token}.${Math.floor(nowMs).toString(36)}`;
  return { token, secretHash: hashOf(token).toString('hex') };
}

/** Returns the unverified time at which a token was issued, or NaN. */
export const unverifiedIssueTimeMs = (token: string): number => Number.parseInt(token.split('.')[1] ?? '', 36);
