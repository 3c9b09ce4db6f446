import { createHash } from 'node:crypto';
import type { HostId } from '../../../protocol/ids.ts';
import type { Identity } from './identity.ts';

/**
 * A fake identity for tests. The same name always gives the same host id, and a signature is a single hash. Signatures
 * can be forged from the host id, so tests can show only that they are checked, not that they are secure.
 */
export class FakeIdentity implements Identity {
  readonly hostId: HostId;

  constructor(name: string) {
    // Base58 has no digit zero.
    this.hostId = `12D3Koo${sha256(name).toString('hex').replaceAll('0', 'z').slice(0, 45)}` as HostId;
  }

  async sign(bytes: Uint8Array): Promise<Uint8Array> {
    return fakeSignature(this.hostId, bytes);
  }

  async verify(hostId: HostId, bytes: Uint8Array, signature: Uint8Array): Promise<boolean> {
    return fakeSignature(hostId, bytes).equals(signature);
  }
}

const sha256 = (text: string): Buffer => createHash('sha256').update(text).digest();

const fakeSignature = (hostId: HostId, bytes: Uint8Array): Buffer =>
  createHash('sha256').update(hostId).update(bytes).digest();
