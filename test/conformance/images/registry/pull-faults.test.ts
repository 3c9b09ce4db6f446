import { createHash } from 'node:crypto';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { pieceCountOf, pieceRange } from '../../../../agent/images/blobs/core/pieces.ts';
import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import { waitFor } from '../../../framework/wait.ts';
import { digestOf, errorCode, jsonOf, randomBlob } from './client.ts';
import { type MemoryWorld, memoryWorld } from './world.ts';

const MiB = 1024 * 1024;
const STALL_MS = 60_000;

let world: MemoryWorld;
beforeEach(async () => {
  world = await memoryWorld();
});
afterEach(() => world.dispose());

const pathOf = (digest: Digest): string => `/v2/docker.io/library/app/blobs/${digest}`;

/** Creates a blob that has no pieces yet, with a function to deliver them. */
async function arriving(sizeBytes: number) {
  const bytes = randomBlob(sizeBytes);
  const digest = digestOf(bytes);
  await world.store.open(digest, sizeBytes);
  const put = async (piece: number): Promise<void> => {
    const { start, end } = pieceRange(sizeBytes, piece);
    const slice = bytes.subarray(start, end);
    await world.store.putPiece(digest, piece, slice, createHash('sha256').update(slice).digest('hex'));
    if (piece === pieceCountOf(sizeBytes) - 1) await world.store.complete(digest);
  };
  return { bytes, digest, put };
}

/** Starts a GET and tracks the bytes received and whether the connection was closed early. */
async function begun(path: string, headers = {}) {
  const request = world.client.open('GET', path, headers).end();
  const [response]: [IncomingMessage] = await (once(request, 'response') as Promise<[IncomingMessage]>);
  const got = { bytes: Buffer.alloc(0), isCut: false, isWhole: false, response, request };
  response.on('data', (chunk: Buffer) => {
    got.bytes = Buffer.concat([got.bytes, chunk]);
  });
  response.on('end', () => {
    got.isWhole = response.complete;
  });
  response.on('error', () => {
    got.isCut = true;
  });
  return got;
}

describe('a blob that is still arriving', () => {
  it('is streamed with its size as soon as its first bytes arrive, however slow the rest is', async () => {
    const { bytes, digest, put } = await arriving(700_000);
    await put(0);
    const got = await begun(pathOf(digest));
    expect(got.response.headers).toMatchObject({ 'content-length': '700000', 'docker-content-digest': digest });
    for (const piece of [1, 2]) {
      await world.clock.advance(STALL_MS - 10_000);
      await put(piece);
      const { end } = pieceRange(700_000, piece);
      await waitFor('the piece', () => got.bytes.length === end);
    }
    await waitFor('the end', () => got.isWhole);
    expect(got.bytes.equals(bytes)).toBe(true);
  });

  it('does not time out while other pieces arrive, even if a middle piece is late', async () => {
    const { bytes, digest, put } = await arriving(1_200_000);
    await put(0);
    const got = await begun(pathOf(digest));
    await waitFor('the first piece', () => got.bytes.length === 262_144);
    for (const piece of [2, 3]) {
      await world.clock.advance(STALL_MS - 10_000);
      await put(piece);
    }
    await world.clock.advance(STALL_MS - 10_000);
    await put(1);
    await put(4);
    await waitFor('the end', () => got.isWhole || got.isCut);
    expect(got.bytes.equals(bytes)).toBe(true);
  });

  it('does not time out for minutes, because first pieces can be slow on shared links', async () => {
    const { bytes, digest, put } = await arriving(700_000);
    await put(0);
    const got = await begun(pathOf(digest));
    await waitFor('the first piece', () => got.bytes.length === 262_144);
    await world.clock.advance(4 * STALL_MS);
    for (const piece of [1, 2]) await put(piece);
    await waitFor('the end', () => got.isWhole);
    expect(got.bytes.equals(bytes)).toBe(true);
  });

  it.each(['docker/29.5.0 containerd-client/2.3.0', 'containerd/v2.10.1'])(
    'sends headers to %s within its 30 s timeout, however late the first piece is',
    async (agent) => {
      const { bytes, digest, put } = await arriving(700_000);
      const asked = begun(pathOf(digest), { 'User-Agent': agent });
      await waitFor('the wantBlob call', () => world.backend.wanted === 1);
      await world.clock.advance(25_000);
      const got = await asked;
      expect([got.response.statusCode, got.response.headers['content-length']]).toEqual([200, '700000']);
      await world.clock.advance(4 * STALL_MS);
      for (const piece of [0, 1, 2]) await put(piece);
      await waitFor('the end', () => got.isWhole);
      expect(got.bytes.equals(bytes)).toBe(true);
    },
  );

  it('closes the connection when data stops arriving, and the client can resume', async () => {
    const { bytes, digest, put } = await arriving(700_000);
    await put(0);
    const got = await begun(pathOf(digest));
    await waitFor('the first piece', () => got.bytes.length === 262_144);
    await waitFor('the cut', async () => {
      await world.clock.advance(STALL_MS / 4);
      return got.isCut;
    });
    await waitFor('the wantBlob call to end', () => world.backend.wanted === 0);
    const rest = begun(pathOf(digest), { Range: 'bytes=262144-' });
    await put(1);
    await put(2);
    const resumed = await rest;
    await waitFor('the rest', () => resumed.isWhole);
    expect(resumed.response.statusCode).toBe(206);
    expect(Buffer.concat([got.bytes, resumed.bytes]).equals(bytes)).toBe(true);
    expect(world.errors).toEqual([]);
    expect(world.warnings).toEqual(['Aborted a stalled registry request']);
  });

  it('closes the connection when the blob cannot be fetched', async () => {
    const { digest, put } = await arriving(700_000);
    await put(0);
    const got = await begun(pathOf(digest));
    await waitFor('the first piece', () => got.bytes.length === 262_144);
    world.store.fail(digest, new ShoalError('upstream-unavailable', verbatim('The origin is gone.')));
    await waitFor('the cut', () => got.isCut);
    expect(got.isWhole).toBe(false);
  });
});

describe('a blob that never arrives', () => {
  it.each([
    { error: 'upstream-denied', status: 403 },
    { error: 'image-not-found', status: 422 },
    { error: 'upstream-unavailable', status: 503 },
    { error: 'not-stored', status: 409 },
  ] as const)('is reported with the reason: $error', async ({ error, status }) => {
    const { digest } = await arriving(700_000);
    const headers = { 'User-Agent': 'docker/28.5.2 containerd-client/2.1.9' };
    const asked = world.client.ask('GET', pathOf(digest), { headers });
    await waitFor('the wantBlob call', () => world.backend.wanted === 1);
    await world.clock.advance(STALL_MS);
    world.store.fail(digest, new ShoalError(error, verbatim('The origin \u2014 is gone.')));
    const reply = await asked;
    expect(reply.status).toBe(status);
    expect(jsonOf(reply)).toMatchObject({
      errors: [{ message: expect.stringContaining('The origin \u2014 is gone.') }],
    });
    expect(reply.reason).toMatch(/^The origin is gone\./);
  });
});

describe('a client', () => {
  it('that disconnects cancels its download', async () => {
    const { digest, put } = await arriving(700_000);
    await put(0);
    const got = await begun(pathOf(digest));
    expect(world.backend.wanted).toBe(1);
    got.request.destroy();
    await waitFor('the wantBlob call to end', () => world.backend.wanted === 0);
    expect(world.errors).toEqual([]);
  });

  it('that stops reading is disconnected', async () => {
    const digest = await world.store.write(randomBlob(64 * MiB));
    const request = world.client.open('GET', pathOf(digest)).end();
    await once(request, 'response');
    await waitFor('the cut', async () => {
      await world.clock.advance(STALL_MS / 4);
      return world.backend.wanted === 0;
    });
    request.destroy();
  });

  it('eventually gets an error if the backend never responds', async () => {
    for (const method of ['wantBlob', 'resolve'] as const) world.backend.hangAt(method);
    for (const path of [pathOf(digestOf('x')), '/v2/app/manifests/latest']) {
      const asked = world.client.ask('GET', path);
      let reply: Awaited<typeof asked> | undefined;
      void asked.then((given) => {
        reply = given;
      });
      const late = await waitFor('a response', async () => {
        await world.clock.advance(STALL_MS / 4);
        return reply;
      });
      expect([late.status, errorCode(late)]).toEqual([503, 'UNKNOWN']);
    }
    expect(world.errors).toEqual([]);
  });
});

describe('a backend error', () => {
  const manifest = { method: 'resolve', path: '/v2/app/manifests/latest' } as const;
  const blob = { method: 'wantBlob', path: pathOf(digestOf('x')) } as const;
  const tags = { method: 'tags', path: '/v2/app/tags/list' } as const;

  it.each([
    { ...manifest, error: 'not-found', status: 404, code: 'MANIFEST_UNKNOWN' },
    { ...manifest, error: 'forbidden', status: 403, code: 'DENIED' },
    { ...manifest, error: 'upstream-unavailable', status: 503, code: 'UNKNOWN' },
    { ...manifest, error: 'timeout', status: 503, code: 'UNKNOWN' },
    { ...blob, error: 'not-found', status: 404, code: 'BLOB_UNKNOWN' },
    { ...blob, error: 'not-ready', status: 503, code: 'UNKNOWN' },
    { ...blob, error: 'not-stored', status: 409, code: 'UNSUPPORTED' },
    { ...blob, error: 'rate-limited', status: 503, code: 'UNKNOWN' },
    { ...tags, error: 'not-found', status: 404, code: 'NAME_UNKNOWN' },
  ] as const)('$error is $status $code at $path', async ({ method, path, error, status, code }) => {
    world.backend.failAt(method, new ShoalError(error, verbatim('What went wrong.')));
    const reply = await world.client.ask('GET', path);
    expect([reply.status, errorCode(reply)]).toEqual([status, code]);
    expect(jsonOf(reply)).toMatchObject({ errors: [{ message: 'What went wrong.' }] });
    expect(world.errors).toEqual([]);
    expect(world.warnings).toHaveLength(status === 503 ? 1 : 0);
  });

  it('from an upstream that requires a login explains how to add one', async () => {
    world.backend.failAt('resolve', new ShoalError('upstream-denied', verbatim('It returned 401.')));
    const reply = await world.client.ask('GET', manifest.path);
    expect([reply.status, errorCode(reply)]).toEqual([403, 'DENIED']);
    expect(reply.body.toString()).toMatch(/It returned 401\. .*shoal image upstream set/);
    // containerd sends only HEAD, so the advice must be in the status line too.
    expect((await world.client.ask('HEAD', manifest.path)).reason).toMatch(
      /It returned 401\. .*shoal image upstream set/,
    );
  });

  it('that is unexpected is logged but not sent to the client', async () => {
    world.backend.failAt('resolve', new TypeError('secret'));
    const reply = await world.client.ask('GET', manifest.path);
    expect([reply.status, errorCode(reply)]).toEqual([500, 'UNKNOWN']);
    expect(reply.body.toString()).not.toContain('secret');
    expect(world.errors).toHaveLength(1);
  });
});

describe('close', () => {
  it('closes listeners and connections, and aborts pending requests', async () => {
    const { digest, put } = await arriving(700_000);
    await put(0);
    const got = await begun(pathOf(digest));
    await world.dispose();
    await waitFor('the cut', () => got.isCut && world.backend.wanted === 0);
    await expect(world.client.ask('GET', '/v2/')).rejects.toMatchObject({ code: 'ECONNREFUSED' });
  });
});

describe('a blob that is damaged on disk', () => {
  it('is not sent again to a client that rejected it', async () => {
    const bytes = randomBlob(600_000);
    const digest = digestOf(bytes);
    await world.client.pushBlob('team/app', bytes);
    world.store.damage(digest, 500_000);
    const path = `/v2/team/app/blobs/${digest}`;
    expect((await world.client.ask('GET', path)).body.equals(bytes)).toBe(false);
    expect((await world.client.ask('GET', path)).status).toBe(404);
    await world.client.pushBlob('team/app', bytes);
    for (let time = 0; time < 3; time++) expect((await world.client.ask('GET', path)).body.equals(bytes)).toBe(true);
  });

  it('is verified for no longer than the client waits, however large it is', async () => {
    const bytes = randomBlob();
    const path = pathOf(await world.store.write(bytes));
    await world.client.ask('GET', path);
    let isChecking = false;
    world.store.verify = () => {
      isChecking = true;
      return new Promise(() => {});
    };
    const again = world.client.ask('GET', path);
    await waitFor('the check', () => isChecking);
    await world.clock.advance(STALL_MS / 2);
    expect((await again).body.equals(bytes)).toBe(true);
  });
});
