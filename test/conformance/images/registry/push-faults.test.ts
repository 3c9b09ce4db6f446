import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import { waitFor } from '../../../framework/wait.ts';
import { digestOf, errorCode, newImage, randomBlob, responseTo, withDigest } from './client.ts';
import { type MemoryWorld, memoryWorld } from './world.ts';

const IDLE_MS = 60_000;

let world: MemoryWorld;
beforeEach(async () => {
  world = await memoryWorld();
});
afterEach(() => world.dispose());

const rangeOf = async (location: string) => (await world.client.ask('GET', location)).headers.range;

/** Starts a PATCH, sends these bytes and leaves the request open. */
async function half(location: string, bytes: Uint8Array) {
  const request = world.client.open('PATCH', location, { 'Transfer-Encoding': 'chunked' });
  await new Promise<void>((resolve) => request.write(bytes, () => resolve()));
  return request;
}

describe('an upload', () => {
  it('resumes after its client disconnected', async () => {
    const bytes = randomBlob(3_000_000);
    const location = await world.client.startUpload('team/app');
    const request = await half(location, bytes.subarray(0, 2_000_000));
    request.destroy();
    const resumed = await waitFor('the upload to be free again', async () => {
      const offset = world.store.upload(location.split('/').at(-1) ?? '')?.offsetBytes ?? 0;
      const headers = { 'Content-Range': `${offset}-${bytes.length - 1}` };
      const reply = await world.client.ask('PATCH', location, { headers, body: bytes.subarray(offset) });
      return reply.status === 202 ? reply : undefined;
    });
    expect(resumed.headers.range).toBe('0-2999999');
    const put = await world.client.ask('PUT', withDigest(location, digestOf(bytes)), { body: '' });
    expect(put.status).toBe(201);
    expect(world.errors).toEqual([]);
  });

  it('whose body stalls loses its connection but keeps its data', async () => {
    const location = await world.client.startUpload('team/app');
    const request = await half(location, randomBlob(10));
    let isCut = false;
    request.on('close', () => {
      isCut = true;
    });
    await waitFor('the cut', async () => {
      await world.clock.advance(IDLE_MS / 4);
      return isCut;
    });
    await waitFor('the bytes', async () => (await rangeOf(location)) === '0-9');
  });

  it('rechecks the quota every minute, however slow it is', async () => {
    const location = await world.client.startUpload('team/app');
    const request = await half(location, randomBlob(10));
    const asked = () => world.backend.calls.filter(({ method }) => method === 'admitUpload').length;
    const atFirst = await waitFor('the first bytes', async () => asked() > 1 && asked());
    await waitFor('three questions more', async () => {
      await world.clock.advance(IDLE_MS / 4);
      await new Promise<void>((resolve) => request.write(randomBlob(10), () => resolve()));
      return asked() >= atFirst + 3;
    });
    request.destroy();
  });

  it('accepts one request at a time', async () => {
    const location = await world.client.startUpload('team/app');
    const request = await half(location, randomBlob(10));
    const second = await waitFor('the first to be under way', async () => {
      const reply = await world.client.ask('PATCH', location, { body: '' });
      return reply.status === 202 ? undefined : reply;
    });
    expect([second.status, errorCode(second)]).toEqual([409, 'BLOB_UPLOAD_INVALID']);
    const responded = responseTo(request);
    request.end();
    expect((await responded).headers.range).toBe('0-9');
  });

  it.each([
    { name: 'longer', range: '0-9', bytes: 11 },
    { name: 'shorter', range: '0-9', bytes: 9 },
  ])('is discarded if its body is $name than its Content-Range', async ({ range, bytes }) => {
    const location = await world.client.startUpload('team/app');
    const chunk = { headers: { 'Content-Range': range }, body: [randomBlob(bytes)] };
    const reply = await world.client.ask('PATCH', location, chunk);
    expect([reply.status, errorCode(reply)]).toEqual([400, 'SIZE_INVALID']);
    expect((await world.client.ask('GET', location)).status).toBe(404);
  });

  it('is unchanged by an invalid Content-Range', async () => {
    const location = await world.client.startUpload('team/app');
    for (const range of ['x', '5', '9-0', '-1-5', '0-1e3', `0-${'9'.repeat(40)}`, 'bytes 0-9/5/5', '']) {
      const chunk = { headers: { 'Content-Range': range }, body: randomBlob(10) };
      const reply = await world.client.ask('PATCH', location, chunk);
      expect([reply.status, errorCode(reply)], range).toEqual([400, 'BLOB_UPLOAD_INVALID']);
    }
    expect(await rangeOf(location)).toBe('0-0');
  });

  it('that is too large is rejected before its body is sent', async () => {
    const location = await world.client.startUpload('team/app');
    const request = world.client.open('PATCH', location, { 'Content-Length': limits.blobBytes + 1 });
    request.flushHeaders();
    const reply = await responseTo(request);
    expect([reply.status, errorCode(reply)]).toEqual([413, 'SIZE_INVALID']);
    request.destroy();
  });

  it('over the concurrency limit gets a retryable error', { tags: 'long' }, async () => {
    const refused = await waitFor('a refusal', async () => {
      const reply = await world.client.ask('POST', '/v2/team/app/blobs/uploads/');
      return reply.status === 202 ? undefined : reply;
    });
    expect([refused.status, errorCode(refused)]).toEqual([503, 'UNKNOWN']);
  });
});

describe('a push', () => {
  it('over the quota is denied at the start, or at the end if its size was unknown', async () => {
    world.backend.quotaBytes = 100;
    const path = '/v2/team/app/blobs/uploads/';
    const whole = await world.client.ask('POST', `${path}?digest=${digestOf('x')}`, { body: randomBlob(101) });
    expect([whole.status, errorCode(whole)]).toEqual([403, 'DENIED']);
    const bytes = randomBlob(101);
    const location = await world.client.startUpload('team/app');
    await world.client.ask('PATCH', location, { body: [bytes] });
    const put = await world.client.ask('PUT', withDigest(location, digestOf(bytes)), { body: '' });
    expect([put.status, errorCode(put)]).toEqual([403, 'DENIED']);
    expect(world.store.list()).toEqual([]);
    expect((await world.client.ask('GET', location)).status).toBe(404);
  });

  it('to a full namespace is denied before its first byte, unless it adds no data', async () => {
    const image = await newImage(world.client, 'team/app');
    const digest = await world.client.pushBlob('team/app', randomBlob());
    world.backend.quotaBytes = 0;
    const path = '/v2/team/app/blobs/uploads/';
    const begun = await world.client.ask('POST', path);
    expect([begun.status, errorCode(begun)]).toEqual([403, 'DENIED']);
    expect((await world.client.ask('POST', `${path}?mount=${digest}&from=team/app`)).status).toBe(201);
    expect((await world.client.pushManifest('team/app', 'v1', image)).status).toBe(201);
  });

  it('to an upstream repository is denied', async () => {
    const reply = await world.client.ask('POST', '/v2/docker.io/library/app/blobs/uploads/');
    expect([reply.status, errorCode(reply)]).toEqual([403, 'DENIED']);
    const image = await newImage(world.client, 'team/app');
    const put = await world.client.pushManifest('ghcr.io/team/app', 'v1', image);
    expect([put.status, errorCode(put)]).toEqual([403, 'DENIED']);
  });

  it('succeeds only after the blob is replicated', async () => {
    world.backend.failAt('uploaded', new ShoalError('not-replicated', verbatim('No second host has it.')));
    const bytes = randomBlob();
    const path = `/v2/team/app/blobs/uploads/?digest=${digestOf(bytes)}`;
    const reply = await world.client.ask('POST', path, { body: bytes });
    expect([reply.status, errorCode(reply)]).toEqual([503, 'UNKNOWN']);
    world.backend.failAt('uploaded', undefined);
    expect((await world.client.ask('POST', path, { body: bytes })).status).toBe(201);
  });

  it('that was rejected can read the error after sending its whole body', async () => {
    world.backend.quotaBytes = 100;
    const length = 30_000_000;
    const head = `POST /v2/a/blobs/uploads/?digest=${digestOf('x')} HTTP/1.1\r\nHost: localhost\r\nConnection: close`;
    const { text, wasReset } = await world.client.raw(
      `${head}\r\nContent-Length: ${length}\r\n\r\n${'x'.repeat(length)}`,
    );
    expect(text).toMatch(/^HTTP\/1\.1 403 [\s\S]*"DENIED"/);
    expect(wasReset).toBe(false);
  });

  it('that was rejected leaves the connection usable', async () => {
    world.backend.quotaBytes = 100;
    const { port } = new URL(world.baseUrl);
    const body = 'x'.repeat(200);
    const post = `POST /v2/a/blobs/uploads/?digest=${digestOf('x')} HTTP/1.1\r\nHost: localhost:${port}\r\nContent-Length: 200\r\n\r\n`;
    const get = 'GET /v2/ HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n';
    const { text } = await world.client.raw(`${post}${body}${get}`);
    expect(text.match(/HTTP\/1\.1 \d+/g)).toEqual(['HTTP/1.1 403', 'HTTP/1.1 200']);
  });
});
