import type { ConnectionEncrypter, ConnectionGater, MessageStream, PrivateKey } from '@libp2p/interface';
import { noise } from '@libp2p/noise';
import { tcp } from '@libp2p/tcp';
import { yamux } from '@libp2p/yamux';
import { createLibp2p, type Libp2p } from 'libp2p';
import { limits } from '../../../../protocol/limits.ts';
import { droppingLateFrames } from './late-frames.ts';
import { withSend } from './with-send.ts';

const MiB = 1024 * 1024;

/** The TCP connect timeout per address, so that one unresponsive address cannot use up the whole dial timeout. */
const CONNECT_MS = 2_000;
const dialOpts = { noDelay: true, timeout: CONNECT_MS };
/**
 * The timeout for setting up encryption and multiplexing on a connection, and for negotiating a stream's protocol. This
 * takes up to five round trips, and each can take over a second while image transfers saturate a slow link.
 */
export const HANDSHAKE_MS = 10_000;
/** The timeout for a dial across all addresses. */
export const DIAL_MS = 15_000;

/** More than calls and streams may open together, so that gossip always gets a stream. */
const muxedStreams = 3 * (limits.callsPerPeer + limits.streamsPerPeer);
const muxing = yamux({
  maxInboundStreams: muxedStreams,
  maxOutboundStreams: muxedStreams,
  // The window must fit in the read buffer, or the streams of a slow reader are reset.
  // A stalled reader holds up to two windows. One carries 10 MB/s at a round-trip time of 50 ms.
  streamOptions: { maxStreamWindowSize: MiB / 2, maxReadBufferLength: 8 * MiB },
  // A burst of calls can reach the peer before it has finished its handshake.
  maxEarlyStreams: limits.callsPerPeer,
});

/**
 * Creates a minimal libp2p node with TCP, Noise and yamux. It needs no identify service (addresses and protocols are
 * known), no discovery (Shoal has its own member list) and no connection monitor (SWIM and link keepalives detect
 * failures).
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
    connectionEncrypters: [(components) => writingWholeFrames(noise()(components))],
    streamMuxers: [() => droppingLateFrames(muxing())],
    connectionGater: gater,
    connectionMonitor: { enabled: false },
    connectionManager: {
      // Two members that dial each other at the same time have two connections.
      maxConnections: 2 * limits.members + limits.nonMemberConnections,
      maxParallelDials: 100,
      dialTimeout: DIAL_MS,
      addressDialTimeout: DIAL_MS,
      // Keep the given order, best first. By default libp2p tries public addresses first.
      addressSorter: () => 0,
      inboundUpgradeTimeout: HANDSHAKE_MS,
      inboundStreamProtocolNegotiationTimeout: HANDSHAKE_MS,
      outboundStreamProtocolNegotiationTimeout: HANDSHAKE_MS,
      // A whole mesh may reconnect at once from behind one IP address.
      inboundConnectionThreshold: 200,
      maxIncomingPendingConnections: 200,
    },
  });
}

/**
 * Makes an encrypter write each frame at once. Noise passes the length and the content as two buffers, which would be two system
 * calls and two TCP packets, and would wake the peer twice.
 */
function writingWholeFrames(encrypter: ConnectionEncrypter): ConnectionEncrypter {
  const joining = (connection: MessageStream) => withSend(connection, (frame) => connection.send(frame.subarray()));
  return {
    protocol: encrypter.protocol,
    secureInbound: (connection, options) => encrypter.secureInbound(joining(connection), options),
    secureOutbound: (connection, options) => encrypter.secureOutbound(joining(connection), options),
  };
}
