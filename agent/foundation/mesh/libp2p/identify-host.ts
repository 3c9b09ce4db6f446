import { generateKeyPair } from '@libp2p/crypto/keys';
import { multiaddr } from '@multiformats/multiaddr';
import type { HostId } from '../../../../protocol/ids.ts';
import { hostIdOf } from './gate.ts';
import { createNode, HANDSHAKE_MS } from './node.ts';

/**
 * Returns the id of the agent that listens at a multiaddr, or undefined if none responds. The Noise handshake proves the id.
 * The probe uses a temporary key, so it does not disturb this host's connections and can identify a clone of this host.
 */
export async function identifyHost(address: string): Promise<HostId | undefined> {
  let hostId: HostId | undefined;
  const node = await createNode(await generateKeyPair('Ed25519'), [], {
    denyOutboundEncryptedConnection: (peer) => {
      hostId = hostIdOf(peer);
      return true;
    },
  });
  await node.start();
  try {
    await node.dial(multiaddr(address), { signal: AbortSignal.timeout(HANDSHAKE_MS) });
  } catch {
    // The dial always fails, because the gater ends it after the handshake.
  }
  await node.stop();
  return hostId;
}
