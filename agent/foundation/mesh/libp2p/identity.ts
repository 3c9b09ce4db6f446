import { createPrivateKey, createPublicKey, type KeyObject, sign, verify } from 'node:crypto';
import { generateKeyPair, privateKeyFromProtobuf, privateKeyToProtobuf } from '@libp2p/crypto/keys';
import type { PrivateKey } from '@libp2p/interface';
import { peerIdFromPrivateKey, peerIdFromString } from '@libp2p/peer-id';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { readIfPresent, writePrivateFile } from '../../lib/local-files.ts';
import type { Identity } from '../identity.ts';

const KEY_BYTES = 32;
/** The fixed fields of an Ed25519 JSON Web Key (RFC 8037). */
const jwk = { kty: 'OKP', crv: 'Ed25519' };

const base64url = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64url');

/** A host's identity, including the private key that the transport needs. */
export interface HostIdentity extends Identity {
  /** The private key in libp2p's protobuf format. */
  readonly privateKey: Uint8Array;
}

/**
 * Reads the host's Ed25519 key from `path`. If the file does not exist, generates a key and stores it there (mode 0600,
 * synced to disk).
 *
 * @throws ShoalError invalid-request if the file does not contain a valid key
 */
export async function loadIdentity(path: string): Promise<HostIdentity> {
  const stored = await readIfPresent(path);
  if (stored !== undefined) return storedIdentity(stored, path);
  const key = privateKeyToProtobuf(await generateKeyPair('Ed25519'));
  await writePrivateFile(path, key);
  return identityOf(key);
}

function storedIdentity(bytes: Uint8Array, path: string): HostIdentity {
  try {
    return identityOf(bytes);
  } catch (cause) {
    throw new ShoalError('invalid-request', msg('mesh.key-corrupt', { path }), { cause });
  }
}

/** Generates an identity without storing it. */
export async function newIdentity(): Promise<HostIdentity> {
  return identityOf(privateKeyToProtobuf(await generateKeyPair('Ed25519')));
}

/** @param privateKey in the format of `HostIdentity.privateKey` */
function identityOf(privateKey: Uint8Array): HostIdentity {
  const key = privateKeyFromProtobuf(privateKey);
  // The first half of the raw key is the secret, the second the public key.
  const d = base64url(key.raw.subarray(0, KEY_BYTES));
  const secret = createPrivateKey({ format: 'jwk', key: { ...jwk, d, x: base64url(key.publicKey.raw) } });
  return {
    privateKey,
    hostId: hostIdOfKey(key),
    sign: async (bytes) => sign(null, bytes, secret),
    verify: async (hostId, bytes, signature) => {
      const publicKey = publicKeyOf(hostId);
      return publicKey !== undefined && verify(null, bytes, publicKey, signature);
    },
  };
}

/** Derives the host id from a private key. */
export const hostIdOfKey = (key: PrivateKey): HostId => peerIdFromPrivateKey(key).toString() as HostId;

/** Caches parsed public keys, because parsing a key takes longer than verifying a signature. */
const publicKeys = new Map<HostId, KeyObject>();

function publicKeyOf(hostId: HostId): KeyObject | undefined {
  const known = publicKeys.get(hostId);
  if (known !== undefined) return known;
  const prepared = preparePublicKey(hostId);
  if (prepared === undefined) return undefined;
  if (publicKeys.size >= limits.members) publicKeys.clear();
  publicKeys.set(hostId, prepared);
  return prepared;
}

/** Extracts the public key that an Ed25519 peer id contains. Returns undefined for an invalid id. */
function preparePublicKey(hostId: HostId): KeyObject | undefined {
  try {
    const peer = peerIdFromString(hostId);
    if (peer.type !== 'Ed25519') return undefined;
    return createPublicKey({ format: 'jwk', key: { ...jwk, x: base64url(peer.publicKey.raw) } });
  } catch {
    return undefined;
  }
}
