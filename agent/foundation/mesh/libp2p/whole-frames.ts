import type { ConnectionEncrypter, MessageStream } from '@libp2p/interface';
import { withSend } from './with-send.ts';

/**
 * Makes an encrypter write each frame at once. Noise passes the length and the content as two buffers, which would be two system
 * calls and two TCP packets, and would wake the peer twice.
 */
export function writingWholeFrames(encrypter: ConnectionEncrypter): ConnectionEncrypter {
  const joining = (connection: MessageStream) => withSend(connection, (frame) => connection.send(frame.subarray()));
  return {
    protocol: encrypter.protocol,
    secureInbound: (connection, options) => encrypter.secureInbound(joining(connection), options),
    secureOutbound: (connection, options) => encrypter.secureOutbound(joining(connection), options),
  };
}
