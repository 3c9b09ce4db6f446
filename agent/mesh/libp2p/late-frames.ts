import type { StreamMuxerFactory } from '@libp2p/interface';

interface Sending {
  send(frame: unknown): boolean;
}

const isSending = (muxer: object): muxer is Sending => 'send' in muxer;

/**
 * Wraps the muxer so that writing to a closed connection drops the frame instead of throwing. Yamux writes a stream's
 * first frame in a microtask and its last frame in an event listener, where errors cannot be caught. Without this
 * wrapper, a peer could crash the agent by closing the connection at the right moment.
 */
export function droppingLateFrames(muxing: () => StreamMuxerFactory): () => StreamMuxerFactory {
  return () => {
    const factory = muxing();
    return {
      protocol: factory.protocol,
      createStreamMuxer: (connection) => {
        const muxer = factory.createStreamMuxer(connection);
        if (!isSending(muxer)) throw new Error('unsupported yamux version: the muxer has no send method');
        const send = muxer.send.bind(muxer);
        muxer.send = (frame) => {
          try {
            return send(frame);
          } catch (cause) {
            connection.abort(new Error('cannot write to the connection', { cause }));
            return false;
          }
        };
        return muxer;
      },
    };
  };
}
