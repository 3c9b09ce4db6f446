import { createCipheriv, createDecipheriv, createHash, hkdfSync, randomBytes } from 'node:crypto';
import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { Emitter } from '../lib/emitter.ts';
import { type Unreadable, UnreadableRecordError } from './core/reading.ts';

const ALGORITHM = 'aes-256-gcm';
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
export const MESH_KEY_BYTES = 32;
/** AES Key Wrap and its default initial value (RFC 3394). */
const WRAP_ALGORITHM = 'id-aes256-wrap';
const WRAP_IV = Buffer.alloc(8, 0xa6);
/** A marker, the id of a mesh key, and the wrapped data key. It is valid base64 of a fixed length. */
const HEADER = 'enc1([0-9a-f]{16})([0-9a-f]{80})';
const headerAtStart = new RegExp(`^${HEADER}`);
const headersInJson = new RegExp(`"${HEADER}`, 'g');

/** The schema of an encrypted value. Plain text does not pass it. */
export const Encrypted = Type.String({ pattern: headerAtStart.source });

export const isEncrypted = (value: unknown): boolean => typeof value === 'string' && headerAtStart.test(value);

/** Returns the public id of a mesh key. */
export const keyIdOf = (key: Uint8Array): string => createHash('sha256').update(key).digest('hex').slice(0, 16);

/** Checks whether two JSON texts have encrypted values, and are equal apart from the mesh keys that protect them. */
export function isSameButForKeys(a: string, b: string): boolean {
  const rest = a.replace(headersInJson, '"');
  return rest !== a && rest === b.replace(headersInJson, '"');
}

/**
 * Encrypts the secrets in the catalog with envelope encryption: each value has its own AES-256-GCM data key, which a mesh key
 * wraps. Mesh keys are never stored in a record. An encrypted value is a header, then the base64 of nonce, ciphertext and tag.
 * Store it at the start of any JSON string, and key rotation will find it.
 */
export class SecretCipher {
  readonly keyAdded = new Emitter();
  /** The key with which the mesh was created. Evicted hosts know it, so use it only for hashes that must never change. */
  readonly firstKey: Uint8Array | undefined;
  /** The key for new values. While this host lacks it, encryption fails instead of using an older key. */
  currentId: string;
  /** While the record of a key is unreadable, that key may be the current one, so nothing is encrypted or derived. */
  unreadableKey: Unreadable | undefined;
  readonly #keys = new Map<string, Uint8Array>();

  /** @param firstKey 32 bytes, or undefined on a host that did not receive a key */
  constructor(firstKey: Uint8Array | undefined) {
    this.firstKey = firstKey;
    this.currentId = firstKey === undefined ? '' : keyIdOf(firstKey);
    if (firstKey !== undefined) this.add(firstKey);
  }

  add(key: Uint8Array): void {
    this.#keys.set(keyIdOf(key), key);
    this.keyAdded.emit();
  }

  /** Checks whether a value needs a mesh key that has not reached this host. */
  lacksKeyFor(encrypted: string): boolean {
    const id = headerAtStart.exec(encrypted)?.[1];
    return id !== undefined && !this.#keys.has(id);
  }

  /** Encrypts a secret. `purpose` is authenticated data: decryption succeeds only with the same value. */
  encrypt(secret: string, purpose: string): string {
    const dataKey = randomBytes(MESH_KEY_BYTES);
    const nonce = randomBytes(NONCE_BYTES);
    const cipher = createCipheriv(ALGORITHM, dataKey, nonce).setAAD(Buffer.from(purpose));
    const encrypted = Buffer.concat([cipher.update(secret, 'utf8'), cipher.final()]);
    return this.#wrap(dataKey) + Buffer.concat([nonce, encrypted, cipher.getAuthTag()]).toString('base64');
  }

  /** Decrypts a secret. @throws ShoalError not-ready if it was encrypted with an unknown key or another purpose, or was modified */
  decrypt(encrypted: string, purpose: string): string {
    const [header, id = '', wrapped = ''] = headerAtStart.exec(encrypted) ?? [];
    if (header === undefined) throw new ShoalError('not-ready', msg('catalog.decrypt-failed', { purpose }));
    const meshKey = this.#requireKey(id);
    const bytes = Buffer.from(encrypted.slice(header.length), 'base64');
    try {
      const key = unwrap(meshKey, wrapped);
      const decipher = createDecipheriv(ALGORITHM, key, bytes.subarray(0, NONCE_BYTES), { authTagLength: TAG_BYTES });
      decipher.setAAD(Buffer.from(purpose)).setAuthTag(bytes.subarray(-TAG_BYTES));
      const plain = decipher.update(bytes.subarray(NONCE_BYTES, -TAG_BYTES));
      return Buffer.concat([plain, decipher.final()]).toString('utf8');
    } catch (cause) {
      throw new ShoalError('not-ready', msg('catalog.decrypt-failed', { purpose }), { cause });
    }
  }

  /** Derives a key in hex from the current mesh key, so a rotation changes it. Undefined while this host lacks that key. */
  derive(purpose: string): string | undefined {
    const key = this.unreadableKey ? undefined : this.#keys.get(this.currentId);
    return key && Buffer.from(hkdfSync('sha256', key, '', purpose, MESH_KEY_BYTES)).toString('hex');
  }

  /** Moves the encrypted values in a JSON text to the current key. The length of the text does not change. */
  rewrap(json: string): string {
    return json.replace(headersInJson, (unchanged, id: string, wrapped: string) => {
      const key = this.#keys.get(id);
      if (id === this.currentId || key === undefined) return unchanged;
      try {
        return `"${this.#wrap(unwrap(key, wrapped))}`;
      } catch {
        // A user's text only looks like a header, or the current key has not arrived yet.
        return unchanged;
      }
    });
  }

  #wrap(dataKey: Uint8Array): string {
    if (this.unreadableKey !== undefined) throw new UnreadableRecordError(this.unreadableKey);
    const cipher = createCipheriv(WRAP_ALGORITHM, this.#requireKey(this.currentId), WRAP_IV);
    return `enc1${this.currentId}${Buffer.concat([cipher.update(dataKey), cipher.final()]).toString('hex')}`;
  }

  #requireKey(id: string): Uint8Array {
    const key = this.#keys.get(id);
    if (key !== undefined) return key;
    throw new ShoalError('not-ready', msg(this.firstKey === undefined ? 'catalog.no-mesh-key' : 'trust.key-missing'));
  }
}

function unwrap(meshKey: Uint8Array, wrapped: string): Buffer {
  const decipher = createDecipheriv(WRAP_ALGORITHM, meshKey, WRAP_IV);
  return Buffer.concat([decipher.update(wrapped, 'hex'), decipher.final()]);
}
