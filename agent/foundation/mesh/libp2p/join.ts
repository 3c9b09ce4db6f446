import { setTimeout } from 'node:timers/promises';
import { privateKeyFromProtobuf } from '@libp2p/crypto/keys';
import { multiaddr } from '@multiformats/multiaddr';
import type { Libp2p } from 'libp2p';
import { isOutageOf, ShoalError } from '../../../../protocol/errors.ts';
import type { MeshId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { endpointInAddress } from '../core/host-in-address.ts';
import { makeCall } from './calls.ts';
import { createNode } from './node.ts';
import { protocolStrings } from './protocols.ts';

export interface DialJoinOptions {
  /** The joining host's key, in the format of `HostIdentity.privateKey`. It authenticates the host to the member. */
  readonly privateKey: Uint8Array;
  readonly meshId: MeshId;
  /** Multiaddrs of members, tried in order. Each ends in `/p2p/<host id>`, which pins the member's identity. */
  readonly addresses: readonly string[];
  readonly request: Uint8Array;
  /** The timeout for each address. */
  readonly timeoutMs: number;
  /** How long to keep retrying. A member accepts few non-members at once, so hosts that join together take turns. */
  readonly retryForMs: number;
  readonly signal?: AbortSignal;
}

const WAIT_MAX_MS = 4_000;

/**
 * Sends the join request to the first member that responds. It is the only call that a non-member may make.
 *
 * @throws ShoalError host-unreachable, timeout, cancelled, or the member's error (such as `token-invalid` or `evicted`)
 */
export async function dialJoin(options: DialJoinOptions): Promise<Uint8Array> {
  const { privateKey, signal } = options;
  const reached = new Set<string>();
  const node = await createNode(privateKeyFromProtobuf(privateKey), [], {
    denyOutboundEncryptedConnection: (_peer, { remoteAddr }) => {
      reached.add(endpointInAddress(remoteAddr.toString()));
      return false;
    },
  });
  await node.start();
  try {
    const untilMs = performance.now() + options.retryForMs;
    for (;;) {
      try {
        return await tryEachAddress(node, options);
      } catch (error) {
        if (performance.now() >= untilMs || !isOutageOf('host', error))
          throw explain(error, options.addresses, [...reached]);
        await setTimeout(WAIT_MAX_MS * Math.random(), undefined, { signal });
      }
    }
  } finally {
    await node.stop();
  }
}

async function tryEachAddress(node: Libp2p, options: DialJoinOptions): Promise<Uint8Array> {
  const { meshId, addresses, request, timeoutMs, signal } = options;
  let last: unknown = new ShoalError('invalid-request', msg('mesh.join-token-without-address'));
  for (const address of addresses) {
    try {
      return await makeCall(
        {
          open: (deadline) =>
            node.dialProtocol(trusted(address), protocolStrings(meshId, 'join'), { signal: deadline }),
        },
        { method: 'join', body: request, id: 'join' },
        { timeoutMs, ...(signal && { signal }) },
      );
    } catch (error) {
      last = error;
      if (!isOutageOf('host', error)) break;
    }
  }
  throw last;
}

/** Distinguishes a network problem from a refusal. A member without a valid token closes the connection after the handshake. */
function explain(cause: unknown, tried: readonly string[], reached: readonly string[]): unknown {
  if (!(cause instanceof ShoalError) || !isOutageOf('host', cause)) return cause;
  if (reached.length > 0 && cause.code !== 'host-unreachable') return cause;
  const message =
    reached.length > 0
      ? msg('recovery.join-refused', { addresses: reached })
      : msg('recovery.join-unreachable', { addresses: tried.map(endpointInAddress) });
  return new ShoalError('host-unreachable', message, { cause });
}

/** Requires a peer id in the address. Without it, any server at that address could receive the join secret. */
function trusted(address: string) {
  if (!/\/p2p\/[1-9A-HJ-NP-Za-km-z]+$/.test(address))
    throw new ShoalError('invalid-request', msg('mesh.join-address-without-id'));
  return multiaddr(address);
}
