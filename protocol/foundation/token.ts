import { ShoalError } from '../errors.ts';
import { shoal } from '../generated/wire.js';
import type { MeshId } from '../ids.ts';
import { type Message, msg } from '../messages/message.ts';
import { DATA_FORMAT } from '../version.ts';

const PREFIX = 'shoal1.';
const TEXT_MAX = 8_192;
const ADDRESSES_MAX = 64;
const TOKEN_SECRET_BYTES = 32;

/** The contents of a join token: the mesh, the addresses of its members, and the secret that a member checks. */
export interface JoinToken {
  readonly meshId: MeshId;
  readonly tokenId: string;
  /** 32 bytes. */
  readonly secret: Uint8Array;
  /** Multiaddrs that end with `/p2p/<host id>`, so that the secret is sent only to an authenticated member. */
  readonly addresses: readonly string[];
  /** Milliseconds since the Unix epoch. */
  readonly expiresAtMs: number;
  /** The range of the container network, so that a host can check its routes before it uses the token. */
  readonly networkRange: string;
}

/** Encodes a token as the string that users copy: `shoal1.` followed by base64url. `role` is a hint for install.sh. */
export function encodeJoinToken(token: JoinToken, role?: 'worker'): string {
  const bytes = shoal.join.JoinToken.encode({
    ...token,
    addresses: [...token.addresses],
    dataFormat: DATA_FORMAT,
    ...(role && { role }),
  }).finish();
  return PREFIX + Buffer.from(bytes).toString('base64url');
}

/**
 * Parses an untrusted token, ignoring surrounding whitespace. It does not check whether the mesh will accept the token.
 *
 * @throws ShoalError token-invalid, or unsupported-format if the mesh has another data format
 */
export function parseJoinToken(text: string): JoinToken {
  const trimmed = text.trim();
  if (!trimmed.startsWith(PREFIX)) throw invalid(msg('common.join-token-prefix', { prefix: PREFIX }));
  const encoded = trimmed.slice(PREFIX.length);
  if (encoded.length > TEXT_MAX || !/^[\w-]+$/.test(encoded)) throw invalid(msg('common.join-token-characters'));
  const token = decode(Buffer.from(encoded, 'base64url'));
  const { meshId, tokenId, secret, addresses, expiresAtMs, networkRange } = token;
  const isComplete =
    /^[\w-]{1,64}$/.test(meshId) &&
    /^tk_[0-9A-HJKMNP-TV-Z]{26}$/.test(tokenId) &&
    secret.length === TOKEN_SECRET_BYTES &&
    addresses.length > 0 &&
    addresses.length <= ADDRESSES_MAX &&
    addresses.every((address) => /^\/[\x21-\x7e]{1,255}\/p2p\/[1-9A-HJ-NP-Za-km-z]{20,80}$/.test(address)) &&
    Number.isSafeInteger(expiresAtMs) &&
    /^\d{1,3}(\.\d{1,3}){3}\/\d{1,2}$/.test(networkRange);
  if (!isComplete) throw invalid(msg('common.join-token-incomplete'));
  if (token.dataFormat !== DATA_FORMAT) throw new ShoalError('unsupported-format', msg('common.join-token-format'));
  return {
    meshId: meshId as MeshId,
    tokenId,
    secret: new Uint8Array(secret),
    addresses: [...addresses],
    expiresAtMs,
    networkRange,
  };
}

function decode(bytes: Uint8Array) {
  try {
    return shoal.join.JoinToken.decode(bytes);
  } catch (cause) {
    throw invalid(msg('common.join-token-corrupt'), cause);
  }
}

const invalid = (message: Message, cause?: unknown): ShoalError => new ShoalError('token-invalid', message, { cause });
