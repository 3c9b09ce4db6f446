import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import { ShoalError } from '../../protocol/errors.ts';

const ALGORITHM = 'aes-256-gcm';
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
export const MESH_KEY_BYTES = 32;

/**
 * Keeps secrets of the catalog unreadable outside the mesh: AES-256-GCM with a key that members hand on when a host joins and
 * that is in no record. Base64 of nonce, ciphertext and tag.
 */
export class SecretCipher {
  readonly #key: Uint8Array | undefined;

  /** @param key 32 bytes; undefined on a host that was given none */
  constructor(key: Uint8Array | undefined) {
    this.#key = key;
  }

  /** The key, for a host that joins. */
  get key(): Uint8Array | undefined {
    return this.#key;
  }

  /** @param purpose what the secret is for; it opens for nothing else */
  encrypt(secret: string, purpose: string): string {
    const nonce = randomBytes(NONCE_BYTES);
    const cipher = createCipheriv(ALGORITHM, this.#requireKey(), nonce).setAAD(Buffer.from(purpose));
    const encrypted = Buffer.concat([cipher.update(secret, 'utf8'), cipher.final()]);
    return Buffer.concat([nonce, encrypted, cipher.getAuthTag()]).toString('base64');
  }

  /** @throws ShoalError not-ready when it was encrypted by another key, or was changed */
  decrypt(encrypted: string, purpose: string): string {
    const bytes = Buffer.from(encrypted, 'base64');
    const key = this.#requireKey();
    try {
      const decipher = createDecipheriv(ALGORITHM, key, bytes.subarray(0, NONCE_BYTES)).setAAD(Buffer.from(purpose));
      decipher.setAuthTag(bytes.subarray(-TAG_BYTES));
      const plain = decipher.update(bytes.subarray(NONCE_BYTES, -TAG_BYTES));
      return Buffer.concat([plain, decipher.final()]).toString('utf8');
    } catch (cause) {
      throw new ShoalError('not-ready', `The login for ${purpose} can't be opened here. Set it again.`, { cause });
    }
  }

  #requireKey(): Uint8Array {
    if (this.#key !== undefined) return this.#key;
    throw new ShoalError('not-ready', 'This host has no mesh key (mesh.key). Make it leave, and join again.');
  }
}
