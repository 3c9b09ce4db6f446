import type { AddressInfo, Server } from 'node:net';
import { createServer, connect as tcpConnect } from 'node:net';
import { connect, createServer as createTlsServer, type TLSSocket } from 'node:tls';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { waitFor } from '../../../framework/wait.ts';
import { ask, type Blob, type Host, introduce, randomBlob, World } from './world.ts';

const MiB = 1_048_576;
const never = new AbortController().signal;

let world: World;
const servers: Server[] = [];
beforeEach(() => {
  world = new World();
});
afterEach(async () => {
  await world.close();
  await Promise.all(servers.splice(0).map((server) => new Promise((resolve) => server.close(resolve))));
});

const portOf = (server: Server): number => (server.address() as AddressInfo).port;

/** Sends text on a raw TLS connection and returns everything received until it closes. */
function talk(port: number, sends: string, as?: Host): Promise<string> {
  const credentials = as === undefined ? {} : { cert: as.certificate.cert, key: as.certificate.key };
  const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false, ...credentials });
  let heard = '';
  socket.on('data', (chunk) => {
    heard += chunk.toString('latin1');
  });
  socket.on('error', () => {});
  socket.write(sends);
  return new Promise((resolve) => socket.once('close', () => resolve(heard)));
}

const get = (blob: Blob, piece = 0, more = '') =>
  `GET /blobs/${blob.digest}/pieces/${piece} HTTP/1.1\r\nHost: x\r\n${more}\r\n`;

async function senderOf(blob: Blob) {
  const pair = await world.pair();
  pair.sender.store.fill(blob.digest, blob.bytes);
  pair.receiver.store.open(blob.digest, blob.bytes.length);
  return pair;
}

describe('the piece server', () => {
  it('sends nothing to a non-member with a valid certificate', async () => {
    const blob = randomBlob(1_000);
    const { sender } = await senderOf(blob);
    const outsider = await world.host();
    expect(await talk(sender.port, get(blob), outsider)).toBe('');
    outsider.client.setMembers([sender.identity.hostId]);
    outsider.store.open(blob.digest, blob.bytes.length);
    expect(await outsider.client.fetchPiece(ask(sender, blob, 0), never)).toEqual({ ok: false, reason: 'unreachable' });
    expect(sender.server.stats.uploadedBytes).toBe(0);
  });

  it('sends nothing to a client without a certificate', async () => {
    const blob = randomBlob(1_000);
    const { sender } = await senderOf(blob);
    expect(await talk(sender.port, get(blob))).toBe('');
  });

  it('sends nothing useful to a client that does not use TLS', async () => {
    const blob = randomBlob(1_000);
    const { sender, receiver } = await senderOf(blob);
    const socket = tcpConnect(sender.port, '127.0.0.1');
    socket.on('error', () => {});
    socket.end(get(blob));
    await new Promise((resolve) => socket.once('close', resolve));
    expect(await receiver.client.fetchPiece(ask(sender, blob, 0), never)).toMatchObject({ ok: true });
  });

  it('still accepts members while non-members hold connections open', async () => {
    const blob = randomBlob(1_000);
    const { sender, receiver } = await senderOf(blob);
    const { port } = sender;
    const idle = Array.from({ length: 100 }, (_, index) =>
      tcpConnect({ port, host: '127.0.0.1', localAddress: `127.0.0.${1 + (index % 4)}` }),
    );
    for (const socket of idle) socket.on('error', () => {});
    await Promise.all(idle.map((socket) => new Promise((resolve) => socket.once('connect', resolve))));
    expect(await receiver.client.fetchPiece(ask(sender, blob, 0), never)).toMatchObject({ ok: true });
    for (const socket of idle) socket.destroy();
  });

  it('disconnects a member that is evicted during a transfer', async () => {
    const blob = randomBlob(1 * MiB);
    const { sender, receiver } = await senderOf(blob);
    sender.caps.upload.setRate(1_024);
    const got = receiver.client.fetchPiece(ask(sender, blob, 0), never);
    await waitFor('the first bytes', () => sender.server.stats.uploadedBytes > 0);
    sender.server.setMembers([sender.identity.hostId]);
    expect(await got).toEqual({ ok: false, reason: 'unreachable' });
    await waitFor('the upload to end', () => sender.server.stats.uploadsOpen === 0);
    expect(sender.caps.upload.waiting).toBe(0);
    sender.caps.upload.setRate(undefined);
    expect(await receiver.client.fetchPiece(ask(sender, blob, 0), never)).toEqual({ ok: false, reason: 'unreachable' });
  });

  it.each([
    { name: 'another method', sends: (blob: Blob) => get(blob).replace('GET', 'DELETE'), status: 405 },
    { name: 'a body', sends: (blob: Blob) => get(blob, 0, 'Content-Length: 5\r\nConnection: close\r\n'), status: 400 },
    { name: 'an out-of-range piece', sends: (blob: Blob) => get(blob, 99_999, 'Connection: close\r\n'), status: 404 },
    {
      name: 'a non-numeric piece',
      sends: (blob: Blob) => get(blob).replace('/0 ', '/-1 ').replace('\r\n\r\n', '\r\nConnection: close\r\n\r\n'),
      status: 404,
    },
    {
      name: 'a path traversal',
      sends: () => 'GET /blobs/../../etc/passwd HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n',
      status: 404,
    },
  ])('returns $status for a request with $name', async ({ sends, status }) => {
    const blob = randomBlob(1_000);
    const { sender, receiver } = await senderOf(blob);
    const heard = await talk(sender.port, sends(blob), receiver);
    expect(heard.split('\r\n')[0]).toContain(` ${status} `);
  });

  it('disconnects a member that sends garbage or endless headers', async () => {
    const blob = randomBlob(1_000);
    const { sender, receiver } = await senderOf(blob);
    expect(await talk(sender.port, '\0\0\0\0garbage\r\n\r\n', receiver)).toBe('');
    expect(await talk(sender.port, get(blob, 0, `X: ${'y'.repeat(100_000)}\r\n`), receiver)).toBe('');
    expect(await receiver.client.fetchPiece(ask(sender, blob, 0), never)).toMatchObject({ ok: true });
  });

  it('limits the connections of one member', async () => {
    const blob = randomBlob(1_000);
    const { sender, receiver } = await senderOf(blob);
    const responses = Array.from({ length: 30 }, () => {
      const { cert, key } = receiver.certificate;
      const socket = connect({ host: '127.0.0.1', port: sender.port, rejectUnauthorized: false, cert, key });
      socket.on('error', () => {});
      socket.write(get(blob));
      return new Promise<boolean>((resolve) => {
        socket.once('data', () => resolve(true));
        socket.once('close', () => resolve(false));
      });
    });
    const hasResponse = await Promise.all(responses);
    expect(hasResponse.filter(Boolean).length).toBe(16);
  });
});

describe('the piece client', () => {
  /** Starts a member that handles every request with `respond`. */
  async function rogue(blob: Blob, respond: (socket: TLSSocket) => void, clock?: FakeClock) {
    const { sender, receiver } = await world.pair(clock);
    receiver.store.open(blob.digest, blob.bytes.length);
    const { cert, key } = sender.certificate;
    const server = createTlsServer({ cert, key, minVersion: 'TLSv1.3', requestCert: true, rejectUnauthorized: false });
    server.on('secureConnection', (socket) => {
      socket.on('error', () => {});
      socket.once('data', () => respond(socket));
    });
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return { receiver, request: ask(sender, blob, 0, portOf(server)) };
  }

  const head = (length: number) => `HTTP/1.1 200 OK\r\nContent-Length: ${length}\r\n\r\n`;
  const flipped = (bytes: Buffer) => Buffer.from(bytes).fill((bytes[500] ?? 0) ^ 1, 500, 501);

  it.each([
    { name: 'one wrong bit', reason: 'corrupt', sends: (b: Buffer) => [head(b.length), flipped(b)] },
    { name: 'a longer length', reason: 'corrupt', sends: (b: Buffer) => [head(b.length + 1), b, 'x'] },
    { name: 'a shorter length', reason: 'corrupt', sends: (b: Buffer) => [head(b.length - 1), b.subarray(1)] },
    { name: 'no length', reason: 'corrupt', sends: () => ['HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n'] },
    {
      name: 'a redirect',
      reason: 'absent',
      sends: () => ['HTTP/1.1 302 Found\r\nLocation: http://127.0.0.1/\r\nContent-Length: 0\r\n\r\n'],
    },
    { name: 'status 503', reason: 'stalled', sends: () => ['HTTP/1.1 503 x\r\nContent-Length: 0\r\n\r\n'] },
    { name: 'garbage', reason: 'unreachable', sends: () => ['\x01\x02garbage\r\n\r\n'] },
    { name: 'endless headers', reason: 'unreachable', sends: () => [`HTTP/1.1 200 OK\r\nX: ${'y'.repeat(100_000)}`] },
    {
      name: 'more data than its Content-Length',
      reason: 'unreachable',
      sends: (b: Buffer) => [Buffer.concat([Buffer.from(head(b.length)), b, Buffer.from('x')])],
    },
    {
      name: 'a close halfway through',
      reason: 'unreachable',
      sends: (b: Buffer) => [head(b.length), b.subarray(0, 400), null],
    },
    { name: 'an immediate close', reason: 'unreachable', sends: () => [null] },
  ])('reports $reason when a member responds with $name', async ({ sends, reason }) => {
    const blob = randomBlob(1_000);
    const { receiver, request } = await rogue(blob, (socket) => {
      for (const part of sends(blob.bytes)) {
        if (part === null) socket.destroySoon();
        else socket.write(part);
      }
    });
    expect(await receiver.client.fetchPiece(request, never)).toEqual({ ok: false, reason });
    expect(receiver.store.pieces(blob.digest)).toEqual([]);
  });

  it('accepts a response that arrives in tiny fragments', async () => {
    const blob = randomBlob(1_000);
    const { receiver, request } = await rogue(blob, async (socket) => {
      const respond = Buffer.concat([Buffer.from(head(blob.bytes.length)), blob.bytes]);
      for (let at = 0; at < respond.length; at += 7) {
        await new Promise((resolve) => socket.write(respond.subarray(at, at + 7), resolve));
      }
    });
    expect(await receiver.client.fetchPiece(request, never)).toEqual({ ok: true, bytes: 1_000 });
  });

  it('closes the connection when a member sends unrequested data', async () => {
    const blob = randomBlob(1_000);
    let rest: TLSSocket | undefined;
    const { receiver, request } = await rogue(blob, (socket) => {
      socket.write(Buffer.concat([Buffer.from(head(blob.bytes.length)), blob.bytes]));
      rest = socket;
    });
    expect(await receiver.client.fetchPiece(request, never)).toMatchObject({ ok: true });
    expect(rest?.destroyed).toBe(false);
    rest?.write(head(0));
    await waitFor('the end of the connection', () => rest?.destroyed);
  });

  it('reports stalled when a member stops sending halfway', async () => {
    const clock = new FakeClock();
    const blob = randomBlob(1_000);
    let hasBegun = false;
    const begin = (socket: TLSSocket) => {
      socket.write(head(blob.bytes.length));
      socket.write(blob.bytes.subarray(0, 400));
      hasBegun = true;
    };
    const { receiver, request } = await rogue(blob, begin, clock);
    const got = receiver.client.fetchPiece(request, never);
    await waitFor('the response to start', () => hasBegun);
    const end = await waitFor('the fetch to end', async () => {
      await clock.advance(1_000);
      return Promise.race([got, undefined]);
    });
    expect(end).toEqual({ ok: false, reason: 'stalled' });
    // The 400 bytes may or may not have arrived before the clock advanced.
    expect(receiver.client.stats.wastedBytes).toBe(receiver.client.stats.downloadedBytes);
  });

  it('reports unreachable when a member never finishes the handshake', async () => {
    const clock = new FakeClock();
    const blob = randomBlob(1_000);
    const { sender, receiver } = await world.pair(clock);
    const server = createServer((socket) => socket.on('error', () => {}).resume());
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const got = receiver.client.fetchPiece(ask(sender, blob, 0, portOf(server)), never);
    const end = await waitFor('the fetch to end', async () => {
      await clock.advance(1_000);
      return Promise.race([got, undefined]);
    });
    expect(end).toEqual({ ok: false, reason: 'unreachable' });
  });

  it('sends no request when a different member is at the address', async () => {
    const blob = randomBlob(1_000);
    const { sender, receiver } = await world.pair();
    const impostor = await world.host();
    impostor.store.fill(blob.digest, blob.bytes);
    introduce(sender, receiver, impostor);
    const got = await receiver.client.fetchPiece(ask(sender, blob, 0, impostor.port), never);
    expect(got).toEqual({ ok: false, reason: 'unreachable' });
    expect(impostor.server.stats.uploadedBytes).toBe(0);
  });

  it('fetches nothing from a removed member, even on an existing connection', async () => {
    const blob = randomBlob(1 * MiB);
    const { sender, receiver } = await senderOf(blob);
    expect(await receiver.client.fetchPiece(ask(sender, blob, 0), never)).toMatchObject({ ok: true });
    sender.caps.upload.setRate(1_024);
    const got = receiver.client.fetchPiece(ask(sender, blob, 1), never);
    await waitFor('the upload to begin', () => sender.server.stats.uploadsOpen === 1);
    receiver.client.setMembers([receiver.identity.hostId]);
    expect(await got).toEqual({ ok: false, reason: 'unreachable' });
    expect(await receiver.client.fetchPiece(ask(sender, blob, 2), never)).toEqual({ ok: false, reason: 'unreachable' });
  });
});
