import type { MessageStream, StreamMuxerFactory } from '@libp2p/interface';
import { withSend } from './with-send.ts';

/**
 * Gives the muxer a connection that drops a frame instead of throwing once it has closed. Yamux writes a stream's
 * first frame in a microtask and its last frame in an event listener, where errors cannot be caught. Without this
 * wrapper, a peer could crash the agent by closing the connection at the right moment.
 */
export function droppingLateFrames(muxing: StreamMuxerFactory): StreamMuxerFactory {
  return {
    protocol: muxing.protocol,
    createStreamMuxer(connection) {
      const send: MessageStream['send'] = (frame) => {
        try {
          return connection.send(frame);
        } catch (cause) {
          connection.abort(new Error('cannot write to the connection', { cause }));
          return false;
        }
      };
      return muxing.createStreamMuxer(withSend(connection, send));
    },
  };
}
