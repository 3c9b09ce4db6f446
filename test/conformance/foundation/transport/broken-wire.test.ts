import { connect, createServer, type Server, type Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../../agent/foundation/lib/system-clock.ts';
import { eventually, lastLink, Mesh, ping, seqsFrom, type TestAgent } from './world.ts';
import { fastClock, Libp2pWorld } from './worlds.ts';

/** A TCP proxy that can be frozen: both ends still see an open connection, but no data passes. */
class Wire {
  readonly #server: Server;
  readonly #port: number;
  readonly #latencyMs: number;
  readonly sockets = new Set<Socket>();

  /** @param latencyMs the one-way latency */
  constructor(port: number, latencyMs = 0) {
    this.#port = port;
    this.#latencyMs = latencyMs;
    this.#server = createServer((near) => this.#carry(near));
  }

  async open(): Promise<string> {
    await new Promise<void>((resolve) => this.#server.listen(0, '127.0.0.1', resolve));
    const address = this.#server.address();
    return `/ip4/127.0.0.1/tcp/${typeof address === 'object' ? address?.port : ''}`;
  }

  /** New connections work normally again. */
  freeze(): void {
    for (const socket of this.sockets) socket.unpipe().pause();
  }

  close(): void {
    this.#server.close();
    for (const socket of this.sockets) socket.destroy();
  }

  #carry(near: Socket): void {
    const far = connect(this.#port, '127.0.0.1');
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      this.sockets.add(from);
      if (this.#latencyMs === 0) from.pipe(to);
      else from.on('data', (chunk) => void setTimeout(() => to.write(chunk), this.#latencyMs));
      from.on('error', () => {});
      from.on('close', () => {
        this.sockets.delete(from);
        to.destroy();
      });
    }
  }
}

// The clock runs 50 times faster, so 5 s of silence take 0.1 s.
const clock = fastClock(50);

/** Waits for the given time on the agents' clock. */
async function pass(ms: number): Promise<void> {
  const endMs = clock.monotonicMs() + ms;
  await eventually(() => clock.monotonicMs() > endMs, 'time passes');
}

describe('libp2p transport on an unreliable network', () => {
  let mesh: Mesh;
  let a: TestAgent;
  let b: TestAgent;
  let wire: Wire;
  beforeEach(async () => {
    mesh = new Mesh(new Libp2pWorld(clock));
    a = await mesh.member();
    b = await mesh.member();
    wire = new Wire(Number(b.transport.addresses()[0]?.split('/')[4]));
    mesh.relocate(b.hostId, [await wire.open()]);
    mesh.relocate(a.hostId, []);
  });
  afterEach(async () => {
    wire.close();
    await mesh.stopAll();
  });

  it('detects a half-open connection and reconnects', async () => {
    a.transport.keep([b.hostId]);
    await eventually(() => lastLink(a, b.hostId) === 'up' && lastLink(b, a.hostId) === 'up', 'the link is up');
    wire.freeze();
    a.transport.send(b.hostId, ping(1));
    await eventually(() => a.links.map(({ state }) => state).join() === 'up,down,up', 'the link is made again');
    a.transport.send(b.hostId, ping(2));
    await eventually(() => seqsFrom(b, a.hostId).includes(2), 'messages pass again');
  });

  it('keeps a link up when only one side sends messages', async () => {
    a.transport.keep([b.hostId]);
    for (let seq = 0; seq < 40; seq++) {
      a.transport.send(b.hostId, ping(seq));
      await eventually(() => seqsFrom(b, a.hostId).includes(seq), 'the message arrives');
      await pass(1_000);
    }
    expect(a.links.map(({ state }) => state)).toEqual(['up']);
  });

  it('keeps an unused persistent link up', async () => {
    a.transport.keep([b.hostId]);
    await eventually(() => lastLink(a, b.hostId) === 'up', 'the link is up');
    await pass(90_000);
    expect(a.links.map(({ state }) => state)).toEqual(['up']);
    expect(wire.sockets.size).toBe(2);
  });

  it('closes idle connections that are not persistent', async () => {
    b.transport.handle('echo', async (_, body) => body);
    await a.transport.call(b.hostId, 'echo', Uint8Array.of(1), { timeoutMs: 5_000 });
    a.transport.send(b.hostId, ping(1));
    await eventually(() => seqsFrom(b, a.hostId).length === 1, 'the link is used');
    expect(wire.sockets.size).toBe(2);
    await eventually(() => wire.sockets.size === 0, 'the connection is closed');
    await expect(a.transport.call(b.hostId, 'echo', Uint8Array.of(1), { timeoutMs: 5_000 })).resolves.toHaveLength(1);
  });

  it('tries the next address when the first is unreachable', async () => {
    const nowhere = new Wire(1);
    mesh.relocate(b.hostId, ['/ip4/127.0.0.1/tcp/1', 'no address', await nowhere.open(), ...b.transport.addresses()]);
    a.transport.keep([b.hostId]);
    await eventually(() => lastLink(a, b.hostId) === 'up', 'the link is up');
    nowhere.close();
  });
});

describe('libp2p transport on a congested network', () => {
  it('connects even if a round trip takes almost a second', async () => {
    const mesh = new Mesh(new Libp2pWorld());
    const [a, b] = [await mesh.member(), await mesh.member()];
    const wire = new Wire(Number(b.transport.addresses()[0]?.split('/')[4]), 400);
    mesh.relocate(b.hostId, [await wire.open()]);
    mesh.relocate(a.hostId, []);
    a.transport.keep([b.hostId]);
    await eventually(() => lastLink(a, b.hostId) === 'up', 'the link is up');
    wire.close();
    await mesh.stopAll();
  });
});

describe('a stopped libp2p transport', () => {
  it('leaves no socket, server or busy timer behind', async () => {
    const inUse = () => process.getActiveResourcesInfo().filter((name) => name.startsWith('TCP')).length;
    const before = inUse();
    const mesh = new Mesh(new Libp2pWorld());
    const [a, b, c] = [await mesh.member(), await mesh.member(), await mesh.member()];
    for (const agent of [a, b, c]) agent.transport.keep([a.hostId, b.hostId, c.hostId]);
    await eventually(() => [a, b, c].every((agent) => agent.links.length === 2), 'the mesh is complete');
    expect(inUse()).toBeGreaterThan(before);
    await mesh.stopAll();
    await eventually(() => inUse() <= before, 'everything is released');
  });
});

it('a host behind NAT dials a new connection before it gives up one that its router has dropped', async () => {
  const mesh = new Mesh(new Libp2pWorld(systemClock));
  const [home, server] = [await mesh.member(), await mesh.member()];
  const router = new Wire(Number(server.transport.addresses()[0]?.split('/')[4]));
  try {
    mesh.relocate(server.hostId, [await router.open()]);
    mesh.relocate(home.hostId, []);
    home.transport.nat.keep([server.hostId]);
    await eventually(() => lastLink(home, server.hostId) === 'up', 'the link is up');
    const socketsAtDown: number[] = [];
    home.transport.onLink((_peer, state) => void (state === 'down' && socketsAtDown.push(router.sockets.size)));
    router.freeze();
    home.transport.send(server.hostId, ping(1));
    await eventually(() => home.links.map(({ state }) => state).join() === 'up,down,up', 'the link is made again');
    expect(socketsAtDown).toEqual([4]);
    server.transport.send(home.hostId, ping(2));
    await eventually(() => seqsFrom(home, server.hostId).includes(2), 'the server reaches the host again');
  } finally {
    router.close();
    await mesh.stopAll();
  }
});
