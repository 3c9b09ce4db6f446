import type { HostId } from '../../../protocol/ids.ts';

/** Signs with this host's Ed25519 key and verifies other hosts' signatures. A host id contains its public key. */
export interface Identity {
  readonly hostId: HostId;
  sign(bytes: Uint8Array): Promise<Uint8Array>;
  verify(hostId: HostId, bytes: Uint8Array, signature: Uint8Array): Promise<boolean>;
}
