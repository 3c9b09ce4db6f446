import { createPrivateKey, createPublicKey, hash, sign } from 'node:crypto';

/** The PKCS #8 header of an Ed25519 seed (RFC 8410). */
const PKCS8 = Buffer.from('302e020100300506032b657004220420', 'hex');
const base64 = (...parts: (Buffer | string)[]) =>
  Buffer.concat(parts.map((part) => Buffer.from(part))).toString('base64');

/** Derives a key from a name, and signs in minisign's format without running the program. */
export function releaseSigner(name: string) {
  const key = createPrivateKey({
    key: Buffer.concat([PKCS8, hash('sha256', name, 'buffer')]),
    format: 'der',
    type: 'pkcs8',
  });
  const point = createPublicKey(key).export({ format: 'der', type: 'spki' }).subarray(-32);
  const id = point.subarray(0, 8);
  return {
    publicKey: base64('Ed', id, point),
    sign(text: string): string {
      const signature = sign(null, hash('blake2b512', text, 'buffer'), key);
      return `untrusted comment: \n${base64('ED', id, signature)}\ntrusted comment: \n${base64(sign(null, signature, key))}\n`;
    },
  };
}
