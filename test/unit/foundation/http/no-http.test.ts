import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { openApi } from '../../../framework/api-fixture.ts';

const rows: [name: string, bytes: string | Buffer, status: number][] = [
  ['garbage', Buffer.from(Array.from({ length: 4_096 }, (_, index) => (index * 7_919) % 256)), 400],
  ['a TLS handshake', Buffer.from('160301020001000001fc0303', 'hex'), 400],
  ['a NUL in the path', 'GET /v1/\0 HTTP/1.1\r\nhost: x\r\n\r\n', 400],
  ['a negative Content-Length', 'POST /v1 HTTP/1.1\r\nhost: x\r\ncontent-length: -5\r\n\r\n', 400],
  ['two lengths', 'POST /v1 HTTP/1.1\r\nhost: x\r\ncontent-length: 5\r\ntransfer-encoding: chunked\r\n\r\n', 400],
  ['17 KiB of headers', `GET /v1 HTTP/1.1\r\nhost: x\r\nx: ${'x'.repeat(17 * 1_024)}\r\n\r\n`, 413],
];

/** Invalid HTTP gets a problem document and a closed connection, and does not affect other clients. */
it.each(rows)('%s gets a problem document', async (_name, bytes, status) => {
  const { app } = await openApi();
  const { port } = new URL(await app.listen({ port: 0, host: '127.0.0.1' }));
  const socket = connect(Number(port), '127.0.0.1');
  socket.write(bytes);
  const [head = '', body = ''] = (await text(socket)).split('\r\n\r\n');
  expect(head).toMatch(new RegExp(`^HTTP/1.1 ${status} `));
  expect(head).toContain('content-type: application/problem+json');
  expect(JSON.parse(body)).toMatchObject({ status, code: expect.any(String) });
  expect((await app.inject({ url: '/livez' })).statusCode).toBe(200);
});
