import { createPublicKey, hash, verify } from 'node:crypto';

// The formats are those of https://jedisct1.github.io/minisign/. Keys and signatures start with an algorithm (2 bytes) and a key ID (8).
const HEADER_BYTES = 10;
const KEY_FILE = /^(?:untrusted comment: .*\r?\n)?(RW[Q-T][A-Za-z0-9+/]{53})$/;
const SIGNATURE_FILE =
  /^untrusted comment: .*\r?\n(R[UW][Q-T][A-Za-z0-9+/]{96}=)\r?\ntrusted comment: (.*)\r?\n([A-Za-z0-9+/]{86}==)\s*$/;

/** Returns the base64 line of a public key, given that line or the key's file. Anything else, such as a secret key, gives undefined. */
export const parsePublicKey = (text: string): string | undefined => KEY_FILE.exec(text.trim())?.[1];

/** Verifies a `.minisig` file, prehashed or legacy, including its trusted comment. */
export function checkSignature(
  publicKey: string,
  text: string,
  signatureFile: string,
): 'valid' | 'other-signer' | 'invalid' {
  const [, line, comment = '', commentLine = ''] = SIGNATURE_FILE.exec(signatureFile) ?? [];
  if (line === undefined) return 'invalid';
  const keyBytes = Buffer.from(publicKey, 'base64');
  const bytes = Buffer.from(line, 'base64');
  if (!bytes.subarray(2, HEADER_BYTES).equals(keyBytes.subarray(2, HEADER_BYTES))) return 'other-signer';
  const x = keyBytes.toString('base64url', HEADER_BYTES);
  const key = createPublicKey({ format: 'jwk', key: { kty: 'OKP', crv: 'Ed25519', x } });
  const signature = bytes.subarray(HEADER_BYTES);
  const signed = bytes.toString('latin1', 0, 2) === 'ED' ? hash('blake2b512', text, 'buffer') : Buffer.from(text);
  const isValid =
    verify(null, signed, key, signature) &&
    verify(null, Buffer.concat([signature, Buffer.from(comment)]), key, Buffer.from(commentLine, 'base64'));
  return isValid ? 'valid' : 'invalid';
}
