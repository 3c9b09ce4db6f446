import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import { ShoalError } from '../../protocol/errors.ts';
import { msg } from '../../protocol/messages/message.ts';

const ALGORITHM = 'aes-256-gcm';
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
export const MESH_KEY_BYTES = 32;

/**
 * Encrypts the secrets in the catalog with AES-256-GCM. The mesh key is passed to a host when it joins, and is never stored in a
 * record. An encrypted secret is the base64 of nonce, ciphertext and tag.
 */
export class SecretCipher {
  readonly #key: Uint8Array | undefined;

  /** @param key the mesh key (32 bytes), or undefined on a host that did not receive one */
  constructor(key: Uint8Array | undefined) {
    this.#key = key;
  }

  /** The mesh key, to pass to a joining host. */
  get key(): Uint8Array | undefined {
    return this.#key;
  }

  /** Encrypts a secret. `purpose` is authenticated data: decryption succeeds only with the same value. */
  encrypt(secret: string, purpose: string): string {
    const nonce = randomBytes(NONCE_BYTES);
    const cipher = createCipheriv(ALGORITHM, this.#requireKey(), nonce).setAAD(Buffer.from(purpose));
    const encrypted = Buffer.concat([cipher.update(secret, 'utf8'), cipher.final()]);
    return Buffer.concat([nonce, encrypted, cipher.getAuthTag()]).toString('base64');
  }

  /** Decrypts a secret. @throws ShoalError not-ready if it was encrypted with another key or purpose, or was modified */
  decrypt(encrypted: string, purpose: string): string {
    const bytes = Buffer.from(encrypted, 'base64');
    const key = this.#requireKey();
    try {
      const decipher = createDecipheriv(ALGORITHM, key, bytes.subarray(0, NONCE_BYTES)).setAAD(Buffer.from(purpose));
      decipher.setAuthTag(bytes.subarray(-TAG_BYTES));
      const plain = decipher.update(bytes.subarray(NONCE_BYTES, -TAG_BYTES));
      return Buffer.concat([plain, decipher.final()]).toString('utf8');
    } catch (cause) {
      throw new ShoalError('not-ready', msg('catalog.decrypt-failed', { purpose }), { cause });
    }
  }

  #requireKey(): Uint8Array {
    if (this.#key !== undefined) return this.#key;
    throw new ShoalError('not-ready', msg('catalog.no-mesh-key'));
  }
}
