import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { systemClock as clock } from '../../../../agent/foundation/lib/system-clock.ts';
import { FakeBlobStore } from '../../../../agent/images/blobs/blob-store/blob-store-fake.ts';
import { S3Buckets } from '../../../../agent/images/registry/bucket/s3-buckets.ts';
import { OutboundClient } from '../../../../agent/images/registry/outbound/outbound-client.ts';

// These are the responses that MinIO and Debian's registry, in test/cluster/images/bucket.test.ts, cannot be made to send.

const { signal } = new AbortController();
const login = { username: 'ann', password: 'secret' };

async function serve(respond: (request: IncomingMessage, response: ServerResponse) => void) {
  const requests: { line: string; authorization: string | undefined; sizeBytes: number }[] = [];
  const server = createServer(async (request, response) => {
    const sizeBytes = (await buffer(request)).length;
    requests.push({
      line: `${request.method} ${request.url}`,
      authorization: request.headers.authorization,
      sizeBytes,
    });
    respond(request, response);
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, requests };
}

async function clientWith(sizeBytes: number) {
  const store = new FakeBlobStore({ clock, quotaBytes: 2 ** 30 });
  const client = new OutboundClient({ clock, store });
  onTestFinished(() => client.close());
  return { client, blob: { digest: await store.write(Buffer.alloc(sizeBytes, 1)), sizeBytes } };
}

it('asks a token service for push access, and sends no login to the server of an upload', async () => {
  const { client, blob } = await clientWith(1_000_000);
  const storage = await serve((_, response) => response.writeHead(201).end());
  const registry = await serve(({ url, headers }, response) => {
    if (url?.startsWith('/token')) response.end('{"token":"t"}');
    else if (headers.authorization === 'Bearer t')
      response.writeHead(202, { location: `${storage.url}/u?s=a%20b` }).end();
    else response.writeHead(401, { 'www-authenticate': `Bearer realm="http://${headers.host}/token"` }).end();
  });
  await client.pushBlob({ access: { url: registry.url, login }, repository: 'web' }, blob, signal);
  expect(decodeURIComponent(registry.requests[1]?.line ?? '')).toContain('scope=repository:web:pull,push');
  const line = `PUT /u?s=a%20b&digest=${encodeURIComponent(blob.digest)}`;
  expect(storage.requests).toEqual([{ line, authorization: undefined, sizeBytes: 1_000_000 }]);
});

it("never connects to a private address for a team's target", async () => {
  const { client } = await clientWith(1);
  const registry = await serve((_, response) => response.end());
  for (const url of [registry.url, registry.url.replace('127.0.0.1', 'localhost')]) {
    const checked = client.checkTarget({ access: { url, login, isUntrusted: true }, repository: 'web' }, signal);
    await expect(checked).rejects.toMatchObject({ codedMessage: { code: 'storage.target-private' } });
  }
  expect(registry.requests).toEqual([]);
});

it('refuses a registry that rewrites a manifest', async () => {
  const { client, blob } = await clientWith(1);
  const headers = { 'docker-content-digest': `sha256:${'0'.repeat(64)}` };
  const { url } = await serve((_, response) => response.writeHead(201, headers).end());
  const manifest = { digest: blob.digest, mediaType: 'application/json', bytes: Buffer.alloc(1, 1) };
  const pushed = client.pushManifest({ access: { url, login }, repository: 'web' }, '1', manifest, signal);
  await expect(pushed).rejects.toThrow(/another digest/);
});

it('retries a part, and aborts a multipart upload that fails with the status 200', async () => {
  const { client, blob } = await clientWith(32 * 1_024 ** 2 + 5);
  const s3 = await serve(({ method, url }, response) => {
    if (url?.endsWith('?uploads=')) response.end('<UploadId>u</UploadId>');
    else if (method === 'POST') response.end('<Error><Code>InternalError</Code></Error>');
    else response.writeHead(s3.requests.length === 3 ? 503 : 200, { etag: '"e"' }).end();
  });
  const bucket = { endpoint: s3.url, name: 'images', accessKeyId: 'id', secretAccessKey: 'secret', meshId: 'm' };
  await expect(new S3Buckets(client).put(bucket, blob, signal)).rejects.toThrow(/InternalError/);
  expect(s3.requests.map(({ line }) => line.replace(/\/.*\?/, ''))).toEqual([
    'POST uploads=',
    'PUT partNumber=1&uploadId=u',
    'PUT partNumber=2&uploadId=u',
    'PUT partNumber=2&uploadId=u',
    'POST uploadId=u',
    'DELETE uploadId=u',
  ]);
});
