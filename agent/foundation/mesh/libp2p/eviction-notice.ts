import type { Connection } from '@libp2p/interface';
import type { Clock } from '../../lib/clock.ts';
import { endConnection } from './connections.ts';
import { withLength } from './framing.ts';
import { HANDSHAKE_MS } from './node.ts';

/** How long the connection stays open so that the notice can arrive. */
const LINGER_MS = 1_000;

/**
 * Sends an eviction notice to a host and closes its connection. No member talks to an evicted host, so without the
 * notice it would consider all other hosts dead and start their containers itself.
 *
 * @param protocols the protocol names of the gossip stream that carries the frame
 */
export async function sendEvictionNotice(
  connection: Connection,
  protocols: readonly string[],
  frame: Uint8Array,
  clock: Clock,
): Promise<void> {
  try {
    const stream = await connection.newStream([...protocols], { signal: AbortSignal.timeout(HANDSHAKE_MS) });
    stream.send(withLength(frame));
    clock.after(LINGER_MS, () => endConnection(connection, 'evicted'));
  } catch {
    // The host will reconnect and get the notice then.
    endConnection(connection, 'evicted');
  }
}
