import { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';

const MESSAGE_BYTES_MAX = 64 * 1024;
/** Proxies typically close a connection that is idle for a minute. Writing also reveals a dead peer. */
const PING_MS = 20_000;

/** Carries a TCP connection over an open WebSocket. An empty message ends one direction, because WebSockets have no half-close. */
export function websocketDuplex(socket: WebSocket): Duplex {
  let hasPeerEnded = false;
  const pings = setInterval(() => socket.ping(), PING_MS);
  const stream = new Duplex({
    read: () => socket.resume(),
    write(chunk: Buffer, _encoding, done) {
      if (chunk.length === 0) done();
      for (let at = 0; at < chunk.length; at += MESSAGE_BYTES_MAX) {
        const end = at + MESSAGE_BYTES_MAX;
        socket.send(chunk.subarray(at, end), end >= chunk.length ? done : undefined);
      }
    },
    final: (done) => socket.send(Buffer.alloc(0), done),
    destroy(error, done) {
      clearInterval(pings);
      // A paused socket would not read the peer's close frame.
      socket.resume();
      socket.close();
      done(error);
    },
  });
  socket.on('message', (data: Buffer) => {
    if (hasPeerEnded || stream.destroyed) return;
    hasPeerEnded = data.length === 0;
    if (hasPeerEnded) stream.push(null);
    else if (!stream.push(data)) socket.pause();
  });
  socket.on('error', (error) => stream.destroy(error));
  socket.on('close', () => {
    if (hasPeerEnded && !stream.readableEnded) stream.once('end', () => stream.destroy());
    else stream.destroy();
  });
  return stream;
}
