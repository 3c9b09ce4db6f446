import { createHash, createPublicKey } from 'node:crypto';
import type { ParsedKey } from 'ssh2';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { idOfHash } from '../../foundation/access/core/token-actor.ts';

const KEY_LINE = /^((ssh-ed25519|ssh-rsa|ecdsa-sha2-nistp(?:256|384|521)) [A-Za-z0-9+/=]+)(?: (.*))?$/;
const RSA_BITS_MIN = 2_048;

/** Returns the id and the OpenSSH fingerprint of a key in wire format. */
export function identifyKey(blob: Buffer): { readonly id: string; readonly fingerprint: string } {
  const hash = createHash('sha256').update(blob).digest();
  return { id: idOfHash(hash.toString('hex')), fingerprint: `SHA256:${hash.toString('base64').replace('=', '')}` };
}

/** Validates the contents of a `.pub` file. The key is named after its comment. @throws ShoalError invalid-request */
export async function readPublicKey(text: string): Promise<{ id: string; fingerprint: string; name: string }> {
  const { default: ssh2 } = await import('ssh2');
  const [, line = '', type = '', comment = ''] = KEY_LINE.exec(text.trim()) ?? [];
  const key = ssh2.utils.parseKey(line);
  if (key instanceof Error || !isUsable(key)) {
    const detail = msg('ssh.key-invalid', { bits: RSA_BITS_MIN });
    throw new ShoalError('invalid-request', detail, { fieldErrors: [{ pointer: '/publicKey', detail }] });
  }
  return { ...identifyKey(key.getPublicSSH()), name: comment.slice(0, 100).replace(/\p{C}/gu, '').trim() || type };
}

function isUsable(key: ParsedKey): boolean {
  try {
    return (createPublicKey(key.getPublicPEM()).asymmetricKeyDetails?.modulusLength ?? RSA_BITS_MIN) >= RSA_BITS_MIN;
  } catch {
    return false;
  }
}
