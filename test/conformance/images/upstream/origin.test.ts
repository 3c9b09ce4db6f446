import { randomBytes } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { afterEach, describe, expect, it } from 'vitest';
import type { Clock } from '../../../../agent/foundation/lib/clock.ts';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { systemClock } from '../../../../agent/foundation/lib/system-clock.ts';
import { TokenBucket } from '../../../../agent/foundation/lib/token-bucket.ts';
import type { FetchOrigin } from '../../../../agent/images/blobs/blobs.ts';
import { pieceCountOf, pieceRange } from '../../../../agent/images/blobs/core/pieces.ts';
import { OriginFetcher } from '../../../../agent/images/registry/upstream/origin-fetcher.ts';
import { UpstreamClient } from '../../../../agent/images/registry/upstream/upstream-client.ts';
import { FakePieceStore } from '../../../framework/piece-store-fake.ts';
import { waitFor } from '../../../framework/wait.ts';
import { digestOf, ScriptedRegistry, sendBlob } from './scripted-registry.ts';

const KiB = 1_024;
const PIECE = 256 * KiB;
const never = new AbortController().signal;
const LOGIN = { username: 'mila', password: 'a very secret word' };

const ends: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

async function registry(respond: (request: IncomingMessage, response: ServerResponse) => void) {
  const started = await ScriptedRegistry.start(respond);
  ends.push(() => started.stop());
  return started;
}

/** Creates a host that fetches a blob of this size from an upstream. */
function fetcherOf(sizeBytes: number, clock: Clock = systemClock) {
  const bytes = randomBytes(sizeBytes);
  const digest = digestOf(bytes);
  const upstream = new UpstreamClient({ clock });
  const store = new FakePieceStore();
  store.open(digest, sizeBytes);
  const origin = new TokenBucket(clock, undefined);
  const fetcher = new OriginFetcher({ upstream, store, origin, clock });
  ends.push(() => upstream.close());
  const got = new Map<number, string>();
  const fetch = (from: ScriptedRegistry, pieces?: readonly number[], signal = never) => {
    const request: FetchOrigin = {
      digest,
      sizeBytes,
      access: { url: from.url, login: LOGIN },
      repository: 'library/nginx',
      pieces: pieces ?? Array.from({ length: pieceCountOf(sizeBytes) }, (_, n) => n),
    };
    return fetcher.fetchOrigin(request, (piece, sha256) => got.set(piece, sha256), signal);
  };
  const piece = (n: number) => bytes.subarray(pieceRange(sizeBytes, n).start, pieceRange(sizeBytes, n).end);
  return { bytes, digest, store, origin, fetcher, got, fetch, piece };
}

/** Advances the clock until the promise settles. */
async function inTime<T>(clock: FakeClock, promise: Promise<T>, stepMs = 1_000): Promise<T | Error> {
  let end: { value: T | Error } | undefined;
  promise.then(
    (value) => {
      end = { value };
    },
    (error: Error) => {
      end = { value: error };
    },
  );
  const step = async () => {
    await clock.advance(stepMs);
    return end;
  };
  return (await waitFor('the end', step)).value;
}

describe('an upstream blob', () => {
  it('is fetched with one plain request and stored piece by piece with its hashes', async () => {
    const to = fetcherOf(3 * PIECE + 1_000);
    const hub = await registry((request, response) => sendBlob(request, response, to.bytes));
    await to.fetch(hub);
    expect(to.store.bytes(to.digest).equals(to.bytes)).toBe(true);
    expect([...to.got]).toEqual([0, 1, 2, 3].map((n) => [n, digestOf(to.piece(n)).slice('sha256:'.length)]));
    expect(hub.asked.map(({ method, path, range }) => ({ method, path, range }))).toEqual([
      { method: 'GET', path: `/v2/library/nginx/blobs/${to.digest}`, range: undefined },
    ]);
    expect(to.fetcher.stats.originBytes).toBe(to.bytes.length);
  });

  it('is fetched with one range request per run of consecutive pieces, and no extra bytes', async () => {
    const to = fetcherOf(6 * PIECE + 1);
    const hub = await registry((request, response) => sendBlob(request, response, to.bytes));
    await to.fetch(hub, [4, 5, 6, 1, 2]);
    expect(hub.ranges).toEqual([`bytes=${4 * PIECE}-${6 * PIECE}`, `bytes=${PIECE}-${3 * PIECE - 1}`]);
    expect(to.store.pieces(to.digest)).toEqual([1, 2, 4, 5, 6]);
    expect(to.fetcher.stats.originBytes).toBe(4 * PIECE + 1);
  });

  it('is not requested if it is empty', async () => {
    const to = fetcherOf(0);
    const hub = await registry((request, response) => sendBlob(request, response, to.bytes));
    await to.fetch(hub);
    expect([...to.got.keys()]).toEqual([0]);
    expect(hub.asked).toEqual([]);
  });

  it('resumes at the next missing piece after every interruption', async () => {
    const clock = new FakeClock();
    const to = fetcherOf(10 * PIECE, clock);
    const cutAfter = PIECE + 10_000;
    const hub = await registry((request, response) => sendBlob(request, response, to.bytes, { cutAfter }));
    expect(await inTime(clock, to.fetch(hub))).toBeUndefined();
    expect(to.store.bytes(to.digest).equals(to.bytes)).toBe(true);
    expect(hub.ranges).toEqual([
      undefined,
      ...[1, 2, 3, 4, 5, 6, 7, 8, 9].map((n) => `bytes=${n * PIECE}-${10 * PIECE - 1}`),
    ]);
    expect(to.got.size).toBe(10);
  });

  it('fails after six attempts without progress', async () => {
    const clock = new FakeClock();
    const to = fetcherOf(2 * PIECE, clock);
    const hub = await registry((request, response) => sendBlob(request, response, to.bytes, { cutAfter: 1_000 }));
    expect(await inTime(clock, to.fetch(hub))).toMatchObject({ code: 'upstream-unavailable' });
    expect(hub.asked.length).toBe(6);
    expect(clock.pending).toBe(0);
  });

  it('fails within three minutes if the registry does not respond', async () => {
    const clock = new FakeClock();
    const to = fetcherOf(PIECE, clock);
    const hub = await registry(() => {});
    const startedMs = clock.monotonicMs();
    expect(await inTime(clock, to.fetch(hub), 4_000)).toMatchObject({ code: 'timeout' });
    expect(clock.monotonicMs() - startedMs).toBeLessThan(180_000);
    expect(hub.asked.length).toBeGreaterThan(1);
  });

  it('is not retried while the registry is known to be down, and is retried again afterwards', async () => {
    const clock = new FakeClock();
    const to = fetcherOf(PIECE, clock);
    let isDown = true;
    const hub = await registry((request, response) => {
      if (isDown) response.writeHead(500).end();
      else sendBlob(request, response, to.bytes);
    });
    const askedBy = async () => {
      const before = hub.asked.length;
      expect(await inTime(clock, to.fetch(hub))).toMatchObject({ code: 'upstream-unavailable' });
      return hub.asked.length - before;
    };
    expect([await askedBy(), await askedBy()]).toEqual([6, 1]);
    await clock.advance(60_000);
    expect(await askedBy()).toBe(6);
    isDown = false;
    await inTime(clock, to.fetch(hub));
    expect(to.got.size).toBe(1);
  });

  it('is fetched from a registry that does not support ranges', async () => {
    const to = fetcherOf(5 * PIECE);
    const hub = await registry((request, response) => sendBlob(request, response, to.bytes, { knowsRange: false }));
    await to.fetch(hub, [2, 3]);
    expect(to.store.pieces(to.digest)).toEqual([2, 3]);
    expect(Buffer.concat([to.piece(2), to.piece(3)]).equals(to.store.bytes(to.digest))).toBe(true);
  });

  it.each([429, 500, 503])('is retried after status %i', async (status) => {
    const clock = new FakeClock();
    const to = fetcherOf(2 * PIECE, clock);
    const hub = await registry((request, response) => {
      if (hub.asked.length <= 2) response.writeHead(status).end();
      else sendBlob(request, response, to.bytes);
    });
    expect(await inTime(clock, to.fetch(hub))).toBeUndefined();
    expect(to.got.size).toBe(2);
    expect(hub.asked.length).toBe(3);
  });

  it.each([
    { status: 404, code: 'not-found' },
    { status: 403, code: 'upstream-denied' },
  ])('is not retried after status $status', async ({ status, code }) => {
    const to = fetcherOf(PIECE);
    const hub = await registry((_request, response) => response.writeHead(status).end());
    await expect(to.fetch(hub)).rejects.toMatchObject({ code });
    expect(hub.ranges.length).toBe(1);
  });

  it.each([
    { name: 'another size', head: { 'content-length': 10 }, status: 200 },
    { name: 'another range', head: { 'content-range': `bytes 0-9/${PIECE}`, 'content-length': 10 }, status: 206 },
    { name: 'a range of another blob', head: { 'content-range': `bytes ${PIECE}-${PIECE + 9}/99999999` }, status: 206 },
    { name: 'a compressed body', head: { 'content-encoding': 'gzip' }, status: 200 },
  ])('is rejected if the response has $name', async ({ head, status }) => {
    const clock = new FakeClock();
    const to = fetcherOf(2 * PIECE, clock);
    const hub = await registry((_request, response) => response.writeHead(status, head).end('0123456789'));
    expect(await inTime(clock, to.fetch(hub, [1]))).toMatchObject({ code: 'upstream-unavailable' });
    expect(to.got.size).toBe(0);
  });

  it('is fetched from a redirect target without sending credentials', async () => {
    const to = fetcherOf(2 * PIECE);
    const cdn = await registry((request, response) => sendBlob(request, response, to.bytes));
    const hub = await registry((request, response) => {
      if (request.headers.authorization === undefined) response.writeHead(401, { 'www-authenticate': 'Basic' }).end();
      else response.writeHead(307, { location: `${cdn.url}/blobs/signed?x=1` }).end();
    });
    await to.fetch(hub);
    expect(to.got.size).toBe(2);
    expect(hub.asked.at(-1)?.authorization).toMatch(/^Basic /);
    expect(cdn.asked).toEqual([
      { method: 'GET', path: '/blobs/signed?x=1', range: undefined, authorization: undefined },
    ]);
  });

  it.each([
    { name: 'in a circle', location: (hub: string) => `${hub}/again` },
    { name: 'to a file', location: () => 'file:///etc/passwd' },
    { name: 'to an invalid URL', location: () => 'http://' },
  ])('fails if the registry redirects $name', async ({ location }) => {
    const clock = new FakeClock();
    const to = fetcherOf(PIECE, clock);
    const hub: ScriptedRegistry = await registry((_request, response) =>
      response.writeHead(302, { location: location(hub.url) }).end(),
    );
    expect(await inTime(clock, to.fetch(hub))).toMatchObject({ code: 'upstream-unavailable' });
    expect(hub.asked.length).toBeLessThanOrEqual(66);
  });

  it('resumes if the download stalls or is too slow', async () => {
    const clock = new FakeClock();
    const to = fetcherOf(3 * PIECE, clock);
    const hub = await registry((request, response) => {
      if (request.headers.range !== undefined) return sendBlob(request, response, to.bytes);
      response.writeHead(200, { 'content-length': to.bytes.length }).write(to.bytes.subarray(0, PIECE + 1_000));
      let at = PIECE + 1_000;
      const stop = clock.every(2_000, () => response.write(to.bytes.subarray(at, ++at)));
      response.once('close', stop);
    });
    const got = to.fetch(hub);
    await waitFor('the first piece', () => to.got.size === 1);
    expect(await inTime(clock, got)).toBeUndefined();
    expect(hub.ranges).toEqual([undefined, `bytes=${PIECE}-${3 * PIECE - 1}`]);
    expect(to.store.bytes(to.digest).equals(to.bytes)).toBe(true);
  });

  it('respects the bandwidth limit, and waiting for it is not a stall', async () => {
    const clock = new FakeClock();
    const to = fetcherOf(4 * PIECE, clock);
    const hub = await registry((request, response) => sendBlob(request, response, to.bytes));
    to.origin.setRate(1_024);
    const got = to.fetch(hub);
    await waitFor('the fetch to wait for its turn', () => to.origin.waiting === 1);
    const before = to.fetcher.stats.originBytes;
    await clock.advance(10_000);
    // One chunk holds all that the socket and the client have buffered.
    expect(to.fetcher.stats.originBytes - before).toBeLessThanOrEqual(10 * 1_024 + 4 * 65_536);
    await clock.advance(100_000);
    to.origin.setRate(undefined);
    await got;
    expect(hub.asked.length).toBe(1);
  });

  it('is cancelled immediately, even between two attempts', async () => {
    const clock = new FakeClock();
    const to = fetcherOf(2 * PIECE, clock);
    const cut = await registry((request, response) => sendBlob(request, response, to.bytes, { cutAfter: PIECE + 1 }));
    const cancel = new AbortController();
    const got = to.fetch(cut, undefined, cancel.signal).catch((error: unknown) => error);
    await waitFor('the first piece', () => to.got.size === 1);
    await waitFor('the pause', () => clock.pending === 1);
    cancel.abort();
    expect(await got).toMatchObject({ code: 'interrupted' });
    const hung = await registry((_request, response) => {
      response.writeHead(200, { 'content-length': to.bytes.length }).write('x');
    });
    const again = new AbortController();
    const second = to.fetch(hung, undefined, again.signal).catch((error: unknown) => error);
    await waitFor('the request', () => hung.asked.length === 1);
    again.abort();
    expect(await second).toMatchObject({ code: 'interrupted' });
    expect(clock.pending).toBe(0);
  });

  it('fails if the local store is full', async () => {
    const to = fetcherOf(2 * PIECE);
    const hub = await registry((request, response) => sendBlob(request, response, to.bytes));
    to.store.isFull = true;
    await expect(to.fetch(hub)).rejects.toMatchObject({ code: 'not-stored' });
    expect(hub.asked.length).toBe(1);
  });
});

it('a tag lookup succeeds while the host downloads its maximum number of blobs from the same registry', async () => {
  const [bytes, digest] = [randomBytes(PIECE), digestOf(randomBytes(1))];
  const hub = await registry((request, response) => {
    if (request.method === 'HEAD') response.writeHead(200, { 'docker-content-digest': digest }).end();
    else response.writeHead(200, { 'content-length': bytes.length }).write(bytes.subarray(1));
  });
  const upstream = new UpstreamClient({ clock: systemClock });
  ends.push(() => upstream.close());
  const access = { url: hub.url, login: undefined };
  const blob = { digest: digestOf(bytes), sizeBytes: bytes.length, start: 0, end: bytes.length };
  await Promise.all(Array.from({ length: 24 }, () => upstream.openBlob(access, 'library/nginx', blob, never)));
  expect(await upstream.resolve(access, 'library/nginx', '1', never)).toBe(digest);
});
