import type { Duplex } from 'node:stream';
import type { WebSocket } from '@fastify/websocket';
import { ShoalError } from '../../../protocol/errors.ts';
import { problemOfError } from '../../../protocol/foundation/problem.ts';
import { decodeShellFrame, encodeShellFrame } from '../../../protocol/inspection/shell-frames.ts';
import { limits } from '../../../protocol/limits.ts';
import { admitProblem, parseLimited } from '../../foundation/mesh/worker/input-gate.ts';

/** The ping interval. Proxies typically close a connection that is idle for a minute. */
const PING_MS = 20_000;
/** The session's stream is paused when the socket has more than this buffered. */
const UNSENT_BYTES_MAX = limits.shellWindowBytes;
const FRAME_BYTES_MAX = 64 * 1024;
const PREFIX_BYTES = 4;
const HEARTBEAT = encodeShellFrame({ type: 'output', bytes: new Uint8Array(0) });

const problemFrame = (error: ShoalError) =>
  encodeShellFrame({ type: 'problem', text: JSON.stringify(problemOfError(error)) });

/** The session may be on a worker. All other frames are bytes and numbers. */
const admitFrame = (frame: Uint8Array): Uint8Array =>
  decodeShellFrame(frame)?.type === 'problem' ? problemFrame(admitProblem(parseLimited(frame.subarray(1)))) : frame;

/**
 * Relays frames between a client's WebSocket and a session's stream, one frame per message, with backpressure in both directions.
 * A client that does not respond to a ping is disconnected.
 */
export function bridgeSocket(socket: WebSocket, stream: Duplex): void {
  let isAlive = true;
  let rest: Buffer = Buffer.alloc(0);
  // After its first heartbeat, the client treats silence as a dead connection.
  socket.send(HEARTBEAT);
  const pings = setInterval(() => {
    if (!isAlive) socket.terminate();
    isAlive = false;
    socket.ping();
    // Browsers do not expose pings to scripts, so send a heartbeat frame too.
    socket.send(HEARTBEAT);
  }, PING_MS);
  const end = () => {
    clearInterval(pings);
    stream.destroy();
    // A paused socket would not read the client's close frame, which would delay closing by 30 s.
    socket.resume();
    socket.close(1000);
  };
  socket.on('pong', () => {
    isAlive = true;
  });
  socket.on('message', (data: Buffer, isBinary: boolean) => {
    if (!isBinary || data.length === 0) {
      socket.close(1003, 'binary messages only');
      return;
    }
    if (!stream.writable) return;
    const prefix = Buffer.allocUnsafe(PREFIX_BYTES);
    prefix.writeUInt32BE(data.length);
    stream.write(prefix);
    if (stream.write(data) || !stream.writable) return;
    socket.pause();
    stream.once('drain', () => socket.resume());
  });
  socket.on('error', end);
  socket.on('close', end);
  stream.on('error', (error) => {
    if (error instanceof ShoalError && socket.readyState === socket.OPEN) {
      socket.send(problemFrame(error));
    }
    end();
  });
  stream.on('close', end);
  stream.on('end', end);
  stream.on('data', (chunk: Buffer) => {
    rest = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    while (rest.length >= PREFIX_BYTES) {
      const frameEnd = PREFIX_BYTES + rest.readUInt32BE();
      if (rest.length < frameEnd) break;
      socket.send(admitFrame(rest.subarray(PREFIX_BYTES, frameEnd)), () => {
        if (stream.isPaused() && socket.bufferedAmount < UNSENT_BYTES_MAX / 2) stream.resume();
      });
      rest = rest.subarray(frameEnd);
    }
    if (rest.length > 4 * FRAME_BYTES_MAX) end();
    else if (socket.bufferedAmount > UNSENT_BYTES_MAX) stream.pause();
  });
}
