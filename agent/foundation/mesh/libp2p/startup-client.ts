import { privateKeyFromProtobuf } from '@libp2p/crypto/keys';
import { multiaddr } from '@multiformats/multiaddr';
import type { MeshId } from '../../../../protocol/ids.ts';
import type { CallDefinition } from '../define-call.ts';
import type { PeerAddresses } from '../transport.ts';
import { makeCall } from './calls.ts';
import { createNode } from './node.ts';
import { protocolStrings } from './protocols.ts';

/** Calls other members before this agent starts, without listening or taking part in the mesh. */
export interface StartupClient extends AsyncDisposable {
  /** @throws ShoalError host-unreachable, timeout, or the peer's error */
  call<Q, R>(peer: PeerAddresses, call: CallDefinition<Q, R>, request: Q): Promise<R>;
}

/** Creates a client that authenticates with the host's key, in the format of `HostIdentity.privateKey`. */
export async function createStartupClient(privateKey: Uint8Array, meshId: MeshId): Promise<StartupClient> {
  const node = await createNode(privateKeyFromProtobuf(privateKey), [], {});
  // A member closes a connection that refuses its gossip stream, so the stream is accepted and discarded.
  await node.handle(protocolStrings(meshId, 'gossip'), (stream) => stream.addEventListener('message', () => {}));
  await node.start();
  const closed = new AbortController();
  return {
    async call({ hostId, addresses }, { method, request, response, timeoutMs }, value) {
      const open = (signal: AbortSignal) => {
        const pinned = addresses.map((address) => multiaddr(`${address}/p2p/${hostId}`));
        return node.dialProtocol(pinned, protocolStrings(meshId, 'call'), { signal });
      };
      const sent = { method, body: request.encode(value), id: 'startup' };
      return response.decode(await makeCall({ open }, sent, { timeoutMs, signal: closed.signal }));
    },
    async [Symbol.asyncDispose]() {
      closed.abort();
      await node.stop();
    },
  };
}
