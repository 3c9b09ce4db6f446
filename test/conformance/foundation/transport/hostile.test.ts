import { connect } from 'node:net';
import { privateKeyFromProtobuf } from '@libp2p/crypto/keys';
import { multiaddr } from '@multiformats/multiaddr';
import type { Libp2p } from 'libp2p';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Clock } from '../../../../agent/foundation/lib/clock.ts';
import { systemClock } from '../../../../agent/foundation/lib/system-clock.ts';
import { encodeFrame, encodeMessage, joinFrame } from '../../../../agent/foundation/mesh/codec/gossip.ts';
import { withLength } from '../../../../agent/foundation/mesh/libp2p/framing.ts';
import { createNode } from '../../../../agent/foundation/mesh/libp2p/node.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { type ProtocolName, protocolString } from '../../../../protocol/version.ts';
import { eventually, Mesh, ping, seqsFrom, type TestAgent } from './world.ts';
import { Libp2pWorld, meshId } from './worlds.ts';

describe('libp2p transport against hostile peers', () => {
  let world: Libp2pWorld;
  let mesh: Mesh;
  let agent: TestAgent;
  const nodes: Libp2p[] = [];
  beforeEach(async () => {
    world = new Libp2pWorld();
    mesh = new Mesh(world);
    agent = await mesh.member();
  });
  afterEach(async () => {
    await Promise.all(nodes.splice(0).map((node) => node.stop()));
    await mesh.stopAll();
  });

  const target = () => multiaddr(`${agent.transport.addresses()[0]}/p2p/${agent.hostId}`);

  /** Creates a bare libp2p node that the test controls. */
  async function peer(hostId: HostId): Promise<Libp2p> {
    const node = await createNode(privateKeyFromProtobuf(world.keyOf(hostId)), [], {});
    await node.start();
    nodes.push(node);
    return node;
  }

  async function stream(node: Libp2p, name: ProtocolName) {
    return node.dialProtocol(target(), protocolString(meshId, name));
  }

  /** Creates a member whose raw frames the test controls. */
  async function member(): Promise<{ readonly hostId: HostId; readonly node: Libp2p }> {
    const hostId = await mesh.absent();
    return { hostId, node: await peer(hostId) };
  }

  const worksFor = async (other: TestAgent, seq: number) => {
    other.transport.send(agent.hostId, ping(seq));
    await eventually(() => seqsFrom(agent, other.hostId).includes(seq), 'a member is still heard');
  };

  it('survives garbage on its port', async () => {
    const port = Number(target().toString().split('/')[4]);
    const socket = connect(port, '127.0.0.1');
    socket.on('error', () => {});
    socket.write(Buffer.alloc(4_096, 0xa5));
    const closed = new Promise((resolve) => socket.on('close', resolve));
    await worksFor(await mesh.member(), 1);
    await closed;
  });

  it('disconnects a member that announces an oversized frame', async () => {
    const { node } = await member();
    const gossip = await stream(node, 'gossip');
    gossip.send(Uint8Array.of(0x81, 0x80, 0x80, 0x01, 0x00));
    await eventually(() => node.getConnections().length === 0, 'the connection ends');
    expect(agent.transport.stats().rejectedFrames).toBe(1);
    await worksFor(await mesh.member(), 1);
  });

  it('disconnects a member that sends a malformed frame', async () => {
    const { node } = await member();
    const gossip = await stream(node, 'gossip');
    gossip.send(withLength(Uint8Array.of(0xff, 0xff)));
    await eventually(() => node.getConnections().length === 0, 'the connection ends');
    expect(agent.transport.stats().rejectedFrames).toBe(1);
  });

  it('drops a malformed message, skips one from a newer version, and reads the rest', async () => {
    const { hostId, node } = await member();
    const gossip = await stream(node, 'gossip');
    const broken = encodeMessage({ type: 'ping-req', seq: 1, target: 'not/an/id' as HostId });
    // Field 999 of Message, a message of two bytes.
    const unknown = Uint8Array.of(0xba, 0x3e, 0x02, 0x08, 0x01);
    gossip.send(withLength(joinFrame([encodeMessage(ping(1)), broken, unknown, encodeMessage(ping(2))])));
    await eventually(() => seqsFrom(agent, hostId).length === 2, 'the good messages arrive');
    expect(seqsFrom(agent, hostId)).toEqual([1, 2]);
    expect(agent.received).toHaveLength(2);
    expect(agent.transport.stats().rejectedFrames).toBe(1);
  });

  it.each(['gossip', 'call'] as const)('disconnects a joining non-member that opens a %s stream', async (name) => {
    mesh.isJoinOpen = true;
    const node = await peer(await world.newHost());
    // The connection may close before protocol negotiation completes.
    const spoken = await stream(node, name).catch(() => undefined);
    if (spoken?.status === 'open') spoken.send(withLength(encodeFrame([ping(1)])));
    await eventually(() => node.getConnections().length === 0, 'the connection ends');
    expect(agent.transport.stats().rejectedPeers).toBe(1);
    expect(agent.received).toEqual([]);
  });

  // An uncaught error would crash an agent. Here it fails the test run.
  it('survives an evicted host that opens a gossip stream and a call in one packet', async () => {
    const hostId = await world.newHost();
    mesh.evictionNotices.set(hostId, ping(1));
    const node = await peer(hostId);
    for (let round = 0; round < 10; round++) {
      const connection = await node.dial(target());
      // Once this is rejected, both sides have finished the handshake.
      await expect(connection.newStream('/unknown/1')).rejects.toThrow();
      await Promise.allSettled(
        (['gossip', 'call'] as const).map((name) => connection.newStream(protocolString(meshId, name))),
      );
      await eventually(() => node.getConnections().length === 0, 'the connection ends');
    }
    await worksFor(await mesh.member(), 1);
  });

  it('survives a linked member that violates the yamux protocol', async () => {
    const { node } = await member();
    const linked = Promise.withResolvers<unknown>();
    await node.handle(protocolString(meshId, 'gossip'), (back) => back.addEventListener('message', linked.resolve));
    const gossip = await stream(node, 'gossip');
    await linked.promise;
    // A yamux ping that is neither a request nor a response.
    Reflect.get(gossip, 'sendFrame')({ type: 2, flag: 0, streamID: 0, length: 0 });
    await eventually(() => node.getConnections().length === 0, 'the connection ends');
    await worksFor(await mesh.member(), 1);
  });

  it('rejects a non-member during the handshake while joining is closed', async () => {
    const node = await peer(await world.newHost());
    await node.dial(target()).catch(() => {});
    await eventually(() => node.getConnections().length === 0, 'no connection stays');
    expect(agent.transport.stats().rejectedPeers).toBe(1);
  });

  it('limits the number and the duration of non-member connections', async () => {
    const leaving: (() => void)[] = [];
    const after: Clock['after'] = (delayMs, callback) => {
      if (delayMs !== limits.nonMemberTimeoutMs) return systemClock.after(delayMs, callback);
      leaving.push(callback);
      return () => {};
    };
    const slow = new Libp2pWorld({ ...systemClock, after });
    const open = new Mesh(slow);
    open.isJoinOpen = true;
    const host = await open.member();
    const address = multiaddr(`${host.transport.addresses()[0]}/p2p/${host.hostId}`);
    const nonMembers = await Promise.all(
      Array.from({ length: limits.nonMemberConnections + 3 }, async () => {
        const node = await createNode(privateKeyFromProtobuf(slow.keyOf(await slow.newHost())), [], {});
        await node.start();
        nodes.push(node);
        await node.dial(address).catch(() => {});
        return node;
      }),
    );
    await eventually(() => host.transport.stats().rejectedPeers === 3, 'those beyond the bound are refused');
    for (const leave of leaving) leave();
    await eventually(() => nonMembers.every((node) => node.getConnections().length === 0), 'all are sent away');
    await open.stopAll();
  });

  it('closes a call stream whose request is incomplete, and keeps serving calls', async () => {
    const { node } = await member();
    const silent = await stream(node, 'call');
    silent.send(Uint8Array.of(0x05, 0x01));
    await silent.close();
    await eventually(() => silent.status !== 'open', 'the stream ends');
    const other = await mesh.member();
    agent.transport.handle('echo', async (_, body) => body);
    await expect(
      other.transport.call(agent.hostId, 'echo', Uint8Array.of(1), { timeoutMs: 5_000 }),
    ).resolves.toHaveLength(1);
  });

  it('accepts gossip from a host that has just joined', async () => {
    mesh.isJoinOpen = true;
    agent.transport.handleJoin(async (from) => {
      mesh.members.add(from);
      return new Uint8Array();
    });
    const hostId = await world.newHost();
    const node = await peer(hostId);
    const join = await stream(node, 'join');
    join.send(withLength(Uint8Array.of(0x0a, 0x01, 0x6a, 0x18, 0x64)));
    await eventually(() => mesh.members.has(hostId), 'the join is served');
    const gossip = await stream(node, 'gossip');
    gossip.send(withLength(encodeFrame([ping(5)])));
    await eventually(() => seqsFrom(agent, hostId).includes(5), 'the new member is heard');
  });
});
