/**
 * Attacks an agent from inside a cluster host: `node intruder.ts '{"mode": ..., ...}'`. It prints one line of JSON and exits when
 * the agent has reacted. A flood runs until standard input closes.
 */
import { randomBytes } from 'node:crypto';
import { connect, type Socket } from 'node:net';
import { privateKeyFromProtobuf } from '@libp2p/crypto/keys';
import { multiaddr } from '@multiformats/multiaddr';
import { decodeFrame, encodeFrame } from '../../../agent/foundation/mesh/codec/gossip.ts';
import type { Identity } from '../../../agent/foundation/mesh/identity.ts';
import { FrameReader, withLength } from '../../../agent/foundation/mesh/libp2p/framing.ts';
import { loadIdentity, newIdentity } from '../../../agent/foundation/mesh/libp2p/identity.ts';
import { createNode } from '../../../agent/foundation/mesh/libp2p/node.ts';
import type { HostId, MeshId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { protocolString } from '../../../protocol/version.ts';
import { type BadMessage, messageOf } from './bad-messages.ts';

/** The attack to run. */
export interface Attack {
  readonly mode: 'raw' | 'non-member' | 'member' | 'flood';
  readonly ip: string;
  /** The id of the agent at that address. */
  readonly hostId: HostId;
  readonly meshId: MeshId;
  /** The path of a member's private key. */
  readonly keyPath?: string;
  readonly badMessage?: BadMessage;
}

/** The result: how many connections the agent closed, and whether it replied to our ping. */
export interface AttackResult {
  readonly ended: number;
  readonly didReply: boolean;
}

const MESH_PORT = 7421;
const FLOOD_SOCKETS = 300;
/** Identifies the reply to our ping among the agent's other messages. */
const PING_SEQ = 4_711;
const MULTISTREAM = Buffer.from('\x13/multistream/1.0.0\n');
const NOISE = Buffer.from('\x07/noise\n');

/** Invalid or incomplete handshakes. */
const badHandshakes = (): readonly Buffer[] => [
  Buffer.alloc(0),
  randomBytes(64),
  randomBytes(64 * 1024),
  Buffer.from('GET / HTTP/1.1\r\nHost: h1\r\n\r\n'),
  MULTISTREAM.subarray(0, 5),
  MULTISTREAM,
  Buffer.concat([MULTISTREAM, NOISE]),
  Buffer.concat([MULTISTREAM, NOISE, Buffer.from([0, 32]), randomBytes(16)]),
  Buffer.concat([MULTISTREAM, NOISE, Buffer.from([0, 32]), randomBytes(32)]),
];

function begin(ip: string, bytes: Buffer): Socket {
  const socket = connect(MESH_PORT, ip);
  socket.on('error', () => undefined);
  socket.resume();
  socket.write(bytes);
  return socket;
}

async function sendRaw({ ip }: Attack): Promise<AttackResult> {
  const sockets = badHandshakes().map((bytes) => begin(ip, bytes));
  await Promise.all(sockets.map((socket) => new Promise((resolve) => socket.once('close', resolve))));
  return { ended: sockets.length, didReply: false };
}

/** Keeps `FLOOD_SOCKETS` connections open, reconnecting whenever one is closed. */
async function flood({ ip }: Attack): Promise<AttackResult> {
  const kinds = badHandshakes();
  const open = (index: number): void => {
    const socket = begin(ip, kinds[index % kinds.length] ?? Buffer.alloc(0));
    socket.once('close', () => setTimeout(() => open(index + 1), 10));
  };
  for (let index = 0; index < FLOOD_SOCKETS; index++) open(index);
  await new Promise((resolve) => process.stdin.resume().once('end', resolve));
  process.exit();
}

/** Connects with a correct libp2p handshake, but as a non-member or with an invalid message. */
async function sendLibp2p({ ip, hostId, meshId, keyPath, badMessage }: Attack): Promise<AttackResult> {
  const identity = keyPath === undefined ? await newIdentity() : await loadIdentity(keyPath);
  const node = await createNode(privateKeyFromProtobuf(identity.privateKey), [], {});
  const gossip = protocolString(meshId, 'gossip');
  const replied = Promise.withResolvers<boolean>();
  node.addEventListener('connection:close', () => replied.resolve(false));
  // The agent replies on a new stream.
  await node.handle(gossip, (stream) => {
    const reader = new FrameReader(limits.gossipFrameBytes);
    stream.addEventListener('message', ({ data }) => {
      const messages = reader.push(data.subarray()).flatMap((frame) => decodeFrame(frame).messages);
      if (messages.some((message) => message.type === 'ack' && message.seq === PING_SEQ)) replied.resolve(true);
    });
  });
  await node.start();
  try {
    const stream = await node.dialProtocol(multiaddr(`/ip4/${ip}/tcp/${MESH_PORT}/p2p/${hostId}`), gossip);
    stream.send(withLength(await frameOf(badMessage, identity, hostId)));
    const didReply = await replied.promise;
    return { didReply, ended: didReply ? 0 : 1 };
  } catch {
    return { didReply: false, ended: 1 };
  } finally {
    await node.stop();
  }
}

/** Builds a frame with the invalid message and a ping. A reply to the ping shows that the agent kept the connection. */
async function frameOf(badMessage: BadMessage | undefined, attacker: Identity, victim: HostId): Promise<Uint8Array> {
  if (badMessage === 'random-frame') return randomBytes(512);
  if (badMessage === 'oversized-frame') return new Uint8Array(limits.gossipFrameBytes + 1);
  const message = badMessage === undefined ? [] : [await messageOf(badMessage, attacker, victim)];
  return encodeFrame([...message, { type: 'ping', seq: PING_SEQ, incarnation: 1 }]);
}

function perform(attack: Attack): Promise<AttackResult> {
  switch (attack.mode) {
    case 'raw':
      return sendRaw(attack);
    case 'flood':
      return flood(attack);
    case 'non-member':
    case 'member':
      return sendLibp2p(attack);
  }
}

console.log(JSON.stringify(await perform(JSON.parse(process.argv[2] ?? '{}'))));
