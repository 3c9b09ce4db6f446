import { setTimeout } from 'node:timers/promises';
import { privateKeyFromProtobuf } from '@libp2p/crypto/keys';
import { multiaddr } from '@multiformats/multiaddr';
import type { Libp2p } from 'libp2p';
import { type ErrorCode, ShoalError } from '../../../protocol/errors.ts';
import type { MeshId } from '../../../protocol/ids.ts';
import { makeCall } from './calls.ts';
import { createNode } from './node.ts';
import { protocolStrings } from './protocols.ts';

export interface DialJoinOptions {
  /** The joining host's own key; the member on the other side sees its id proved. As `HostIdentity.privateKey`. */
  readonly privateKey: Uint8Array;
  readonly meshId: MeshId;
  /** Multiaddrs of members, each with `/p2p/<host id>`: the token names whom to trust. Tried in order. */
  readonly addresses: readonly string[];
  readonly request: Uint8Array;
  /** For each address. Milliseconds. */
  readonly timeoutMs: number;
  /** For this long it asks again: a member lets few strangers in at once, and hosts that join together take turns. Milliseconds. */
  readonly patienceMs: number;
  readonly signal?: AbortSignal;
}

const WAIT_MAX_MS = 4_000;

/** Another member, or a later try, may do better. */
const passing: readonly string[] = ['host-unreachable', 'timeout', 'not-ready'] satisfies ErrorCode[];

/**
 * Makes the one call that a stranger may make, to the first address that answers it.
 *
 * @throws ShoalError host-unreachable, timeout or cancelled, or what the member answered (`token-invalid`, `evicted` ...)
 */
export async function dialJoin(options: DialJoinOptions): Promise<Uint8Array> {
  const { privateKey, signal } = options;
  const node = await createNode(privateKeyFromProtobuf(privateKey), [], {});
  await node.start();
  try {
    const untilMs = performance.now() + options.patienceMs;
    for (;;) {
      try {
        return await askEach(node, options);
      } catch (error) {
        if (performance.now() >= untilMs || !isPassing(error)) throw error;
        await setTimeout(WAIT_MAX_MS * Math.random(), undefined, { signal });
      }
    }
  } finally {
    await node.stop();
  }
}

async function askEach(node: Libp2p, options: DialJoinOptions): Promise<Uint8Array> {
  const { meshId, addresses, request, timeoutMs, signal } = options;
  let last: unknown = new ShoalError('invalid-request', 'The token has no address.');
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
      if (!isPassing(error)) break;
    }
  }
  throw last;
}

const isPassing = (error: unknown): boolean => error instanceof ShoalError && passing.includes(error.code);

/** Without a peer id anybody at that address could take the secret. */
function trusted(address: string) {
  if (!/\/p2p\/[1-9A-HJ-NP-Za-km-z]+$/.test(address))
    throw new ShoalError('invalid-request', 'A join address names its host.');
  return multiaddr(address);
}
