import type { Duplex } from 'node:stream';
import { websocketDuplex } from '../../../protocol/websocket-duplex.ts';
import { readProblem } from './read-problem.ts';
import { BODY_MAX_BYTES, type Transport } from './transport.ts';

const HANDSHAKE_MS = 30_000;

/** Opens a byte stream over a WebSocket to the member that responded last. @throws ApiError if the member refuses */
export async function openTunnel(transport: Transport, path: string): Promise<Duplex> {
  // The built-in WebSocket cannot pause reading, and hides the response to a refused upgrade.
  const { WebSocket } = await import('ws');
  const socket = new WebSocket(transport.socketUrl(path), {
    headers: { authorization: `Bearer ${transport.target.token}` },
    handshakeTimeout: HANDSHAKE_MS,
    perMessageDeflate: false,
  });
  return new Promise((resolve, reject) => {
    socket.on('error', reject);
    socket.once('open', () => resolve(websocketDuplex(socket)));
    socket.once('unexpected-response', (request, response) => {
      void readProblem(response, BODY_MAX_BYTES)
        .then((problem) => reject(transport.errorOf(problem, path)), reject)
        .finally(() => request.destroy());
    });
  });
}
