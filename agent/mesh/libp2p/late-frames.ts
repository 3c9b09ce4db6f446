import type { StreamMuxerFactory } from '@libp2p/interface';

interface Sending {
  send(frame: unknown): boolean;
}

const isSending = (muxer: object): muxer is Sending => 'send' in muxer;

/**
 * Yamux writes where nobody can catch an error: the first frame of a stream in a microtask, its farewell in a listener. On a connection
 * that has ended a moment before, that would end the process, and a peer can bring it about. With this such a frame is lost, like one
 * that left a moment earlier; its stream ends with the connection.
 */
export function droppingLateFrames(muxing: () => StreamMuxerFactory): () => StreamMuxerFactory {
  return () => {
    const factory = muxing();
    return {
      protocol: factory.protocol,
      createStreamMuxer: (connection) => {
        const muxer = factory.createStreamMuxer(connection);
        if (!isSending(muxer)) throw new Error('this yamux writes its frames in another way');
        const send = muxer.send.bind(muxer);
        muxer.send = (frame) => {
          try {
            return send(frame);
          } catch (cause) {
            connection.abort(new Error('the connection takes no more', { cause }));
            return false;
          }
        };
        return muxer;
      },
    };
  };
}
