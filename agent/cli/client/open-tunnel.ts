import type { Duplex } from 'node:stream';
import { websocketDuplex } from '../../../protocol/websocket-duplex.ts';
import { readProblem } from './read-problem.ts';
import { BODY_MAX_BYTES, type Transport } from './transport.ts';

const HANDSHAKE_MS = 30_000;

/** Opens a byte stream over a WebSocket to the member that responded last. @throws ApiError if the member refuses */
export async function openTunnel(transport: Transport, path: string): Promise<Duplex> {
  const open = await transport.webSockets();
  const socket = open(path, {
    headers: { authorization: `Bearer ${transport.target.token}` },
    handshakeTimeout: HANDSHAKE_MS,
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
