import type { MessageStream, StreamMuxerFactory } from '@libp2p/interface';
import { withSend } from './with-send.ts';

/** A frame starts with its version, type, flags, stream and length (https://github.com/hashicorp/yamux/blob/master/spec.md). */
const HEADER_BYTES = 12;
const STREAM_AT = 4;
const LENGTH_AT = 8;
/** The first four bytes of a window update without flags. One with flags opens or closes a stream. */
const PLAIN_UPDATE = 0x00_01_00_00;
/** A stream's window has at least 256 KiB, so the sender never waits for this much. */
const BATCH_BYTES = 16 * 1024;
const BATCH_STREAMS = 64;

/**
 * Makes a muxer return a stream's window in steps of 16 KiB. Yamux answers every data frame with a window update, which doubles the
 * packets and wake-ups that small messages cause. Its test runs the real yamux, and fails once that no longer does so.
 */
export function batchingWindowUpdates(muxing: StreamMuxerFactory): StreamMuxerFactory {
  return {
    protocol: muxing.protocol,
    createStreamMuxer(connection) {
      /** By stream, the sum of the updates that have not been sent. */
      const held = new Map<number, Buffer>();
      const send: MessageStream['send'] = (frame) => {
        const update = frame.byteLength === HEADER_BYTES && Buffer.alloc(HEADER_BYTES, frame.subarray());
        if (!update || update.readUInt32BE() !== PLAIN_UPDATE) return connection.send(frame);
        const stream = update.readUInt32BE(STREAM_AT);
        const bytes = update.readUInt32BE(LENGTH_AT) + (held.get(stream)?.readUInt32BE(LENGTH_AT) ?? 0);
        update.writeUInt32BE(bytes, LENGTH_AT);
        held.set(stream, update);
        // Streams that have ended leave their updates behind. The peer ignores those.
        if (bytes < BATCH_BYTES && held.size < BATCH_STREAMS) return true;
        const updates = Buffer.concat([...held.values()]);
        held.clear();
        return connection.send(updates);
      };
      return muxing.createStreamMuxer(withSend(connection, send));
    },
  };
}
