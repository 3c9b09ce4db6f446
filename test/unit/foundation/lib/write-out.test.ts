import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { expect, it } from 'vitest';
import { writeOut } from '../../../../agent/foundation/lib/write-out.ts';

/** More bytes than the kernel buffers for a client that does not read. */
const LOTS = new Uint8Array(64 * 1_048_576);

it('rejects with the abort reason, not a socket error, when the client disconnects', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('no port');
  const reader = connect(address.port, '127.0.0.1').pause();
  const [socket]: Socket[] = await once(server, 'connection');
  if (socket === undefined) throw new Error('no connection');
  const gone = new AbortController();
  socket.on('error', () => {}).once('close', () => gone.abort(new Error('gone')));
  const written = writeOut(socket, LOTS, gone.signal);
  reader.resetAndDestroy();
  await expect(written).rejects.toThrow('gone');
  server.close();
});
