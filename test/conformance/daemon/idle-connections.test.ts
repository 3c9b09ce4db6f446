import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { connect } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { listenHttps } from '../../../agent/foundation/http/https-listener.ts';
import { silentLog } from '../../../agent/foundation/lib/log.ts';
import { createHttpServer } from '../../../agent/images/registry/server/http-server.ts';
import { listen } from '../../../agent/images/registry/thread/listen.ts';
import { TLS_OPTIONS } from '../../../agent/storage/volumes/rsync/ticket.ts';
import { TransferServer } from '../../../agent/storage/volumes/rsync/transfer-server.ts';
import { x509Signer } from '../../../agent/traffic/certificates/x509-signer.ts';
import { limits } from '../../../protocol/limits.ts';
import { openApi } from '../../framework/api-fixture.ts';
import { waitFor } from '../../framework/wait.ts';

const address = '127.0.0.1';

/** Opens more silent connections than the limit, and waits until the server has closed the surplus. */
async function flood(port: number, limit: number): Promise<Disposable> {
  const sockets = new DisposableStack();
  const surplus = 20;
  let closed = 0;
  for (let count = 0; count < limit + surplus; count++) {
    const socket = sockets.adopt(connect(port, address), (each) => each.destroy());
    socket.on('error', () => {}).on('close', () => closed++);
    await once(socket.resume(), 'connect');
  }
  await waitFor('the surplus to be closed', () => closed >= surplus);
  return sockets;
}

it('idle connections do not block the API', async () => {
  const { app } = await openApi();
  const url = await app.listen({ port: 0, host: address });
  using _idle = await flood(Number(new URL(url).port), limits.apiConnections);
  expect((await fetch(`${url}/livez`)).status).toBe(200);
});

it('idle connections neither block the registry nor interrupt a download', async () => {
  const responses: ServerResponse[] = [];
  const begin = (_request: unknown, response: ServerResponse) => {
    responses.push(response);
    response.write('first ');
  };
  const server = createHttpServer(undefined, begin, silentLog);
  using listener = await listen(
    'registry',
    { address, port: 0 },
    (socket) => server.accept(socket.resume()),
    silentLog,
  );
  onTestFinished(server.close);
  const url = `http://${address}:${listener.at.port}/v2/`;
  const before = await fetch(url);
  using _idle = await flood(listener.at.port, 512);
  const after = await fetch(url);
  for (const response of responses) response.end('last');
  expect([await before.text(), await after.text()]).toEqual(['first last', 'first last']);
});

it('idle connections neither block nor interrupt a volume transfer', async () => {
  using ticket = await new TransferServer({ address, port: 0 }).admit((socket) => socket.pipe(socket));
  const pskCallback = () => ({ psk: ticket.key, identity: ticket.id });
  const open = () => {
    const options = { ...TLS_OPTIONS, ALPNProtocols: ['data'], pskCallback, checkServerIdentity: () => undefined };
    const socket = connectTls(ticket.port, address, options).on('error', () => {});
    onTestFinished(() => void socket.destroy());
    return async (text: string) => {
      socket.write(text);
      return String(await once(socket, 'data'));
    };
  };
  const echo = open();
  await echo('started');
  using _idle = await flood(ticket.port, 256);
  expect([await echo('old'), await open()('new')]).toEqual(['old', 'new']);
});

it('unfinished TLS handshakes do not displace that of another address', async () => {
  const validity = { notBeforeMs: Date.now(), notAfterMs: Date.now() + 3_600_000 };
  const { certPem: cert, keyPem: key } = await x509Signer.createAuthority('mesh', validity);
  const source = { certificates: async () => ({ host: { cert, key } }) };
  using https = await listenHttps((await openApi()).app.server, { address, port: 0 }, source, silentLog);
  const socket = connect({ port: https.port, host: address, localAddress: '127.0.0.2' });
  await once(socket, 'connect');
  using _idle = await flood(https.port, limits.apiConnections + 256);
  const secure = connectTls({ socket, rejectUnauthorized: false });
  secure.write(`GET /livez HTTP/1.1\r\nHost: ${address}\r\n\r\n`);
  expect(String(await once(secure, 'data'))).toContain('200 OK');
  secure.destroy();
});
