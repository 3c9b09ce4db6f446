import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from 'vitest';
import { httpScraper } from '../../../../agent/inspection/metrics/http-scraper.ts';

it('returns metrics, but follows no redirect and reads no oversized response', async () => {
  await using server = createServer(({ url }, response) => {
    if (url === '/redirect') response.writeHead(302, { location: '/metrics' });
    if (url === '/upgrade') response.writeHead(101, { connection: 'upgrade', upgrade: 'websocket' });
    response.end(url === '/large' ? Buffer.alloc(9 * 1024 ** 2) : 'up 1\n');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { address, port } = server.address() as AddressInfo;
  const get = (path: string) => httpScraper.get({ address, port, path }, new AbortController().signal);
  expect(Buffer.from(await get('/metrics')).toString()).toBe('up 1\n');
  await expect(get('/redirect')).rejects.toThrow('status 302');
  await expect(get('/large')).rejects.toThrow('larger than 8 MiB');
  await expect(get('/upgrade')).rejects.toThrow();
});
