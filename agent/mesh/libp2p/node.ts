import type { ConnectionGater, PrivateKey } from '@libp2p/interface';
import { noise } from '@libp2p/noise';
import { tcp } from '@libp2p/tcp';
import { yamux } from '@libp2p/yamux';
import { createLibp2p, type Libp2p } from 'libp2p';
import { limits } from '../../../protocol/limits.ts';
import { droppingLateFrames } from './late-frames.ts';

const MiB = 1024 * 1024;

/** Until an address answers: a black hole among several must not use up the whole dial. Milliseconds. */
const CONNECT_MS = 2_000;
const dialOpts = { noDelay: true, timeout: CONNECT_MS };
/**
 * Encryption and multiplexing of a new connection, and the choice of a protocol on a new stream. These are up to five round trips, each
 * of a second or more while layers fill a slow cable. Milliseconds.
 */
export const HANDSHAKE_MS = 10_000;
/** A dial, all addresses included. Milliseconds. */
export const DIAL_MS = 15_000;

const muxing = yamux({
  // A window larger than the read buffer would get the streams of a slow reader reset.
  streamOptions: { maxStreamWindowSize: 4 * MiB, maxReadBufferLength: 8 * MiB },
  // A burst of calls reaches the other side before its handshake is quite done.
  maxEarlyStreams: 4 * limits.callsPerPeer,
});

/**
 * A libp2p node with nothing but connections: TCP, noise, yamux. No identify (addresses and protocols are known), no
 * discovery (the member list is ours), no monitor (liveness is decided by the core, silence by the links).
 */
export async function createNode(
  privateKey: PrivateKey,
  listen: readonly string[],
  gater: ConnectionGater,
): Promise<Libp2p> {
  return createLibp2p({
    privateKey,
    start: false,
    addresses: { listen: [...listen] },
    transports: [tcp({ dialOpts })],
    connectionEncrypters: [noise()],
    streamMuxers: [droppingLateFrames(muxing)],
    connectionGater: gater,
    connectionMonitor: { enabled: false },
    connectionManager: {
      // Two for each member while both dial each other.
      maxConnections: 2 * limits.members + limits.nonMemberConnections,
      maxParallelDials: 100,
      dialTimeout: DIAL_MS,
      addressDialTimeout: DIAL_MS,
      // Addresses come best first; libp2p would put public ones in front.
      addressSorter: () => 0,
      inboundUpgradeTimeout: HANDSHAKE_MS,
      inboundStreamProtocolNegotiationTimeout: HANDSHAKE_MS,
      outboundStreamProtocolNegotiationTimeout: HANDSHAKE_MS,
      // A whole mesh may come back at once, behind one address.
      inboundConnectionThreshold: 200,
      maxIncomingPendingConnections: 200,
    },
  });
}
