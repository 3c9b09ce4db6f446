import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { privateKeyFromProtobuf } from '@libp2p/crypto/keys';
import type { Stream } from '@libp2p/interface';
import { multiaddr } from '@multiformats/multiaddr';
import type { Libp2p } from 'libp2p';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { newIdentity } from '../../../../agent/foundation/mesh/libp2p/identity.ts';
import { createNode } from '../../../../agent/foundation/mesh/libp2p/node.ts';
import { eventually } from './world.ts';

const PROTOCOL = '/wire-test/1';
const FRAME_BYTES = 1_000;

/** Writes the first byte alone, and the rest after the receiver has had time to read it. */
async function split(chunk: Buffer, to: Socket): Promise<void> {
  to.setNoDelay().write(chunk.subarray(0, 1));
  await setImmediate();
  await setImmediate();
  to.write(chunk.subarray(1));
}

/** Two nodes connected through a TCP proxy that counts bytes. */
describe('a stream over TCP', () => {
  const nodes: Libp2p[] = [];
  let wire: Server;
  let returnedBytes = 0;
  let receivedBytes = 0;
  let isSplitting = false;
  let sender: Stream;

  beforeEach(async () => {
    receivedBytes = 0;
    returnedBytes = 0;
    isSplitting = false;
    const receiver = await node(['/ip4/127.0.0.1/tcp/0']);
    await receiver.handle(PROTOCOL, (stream) => {
      stream.addEventListener('message', ({ data }) => {
        receivedBytes += data.byteLength;
      });
    });
    const port = Number(receiver.getMultiaddrs()[0]?.toString().split('/')[4]);
    wire = createServer((near) => {
      const far = connect(port, '127.0.0.1');
      near.on('error', () => far.destroy()).on('end', () => far.end());
      near.on('data', (chunk: Buffer) => (isSplitting ? void split(chunk, far) : far.write(chunk)));
      far.on('error', () => near.destroy()).pipe(near);
      far.on('data', (chunk: Buffer) => {
        returnedBytes += chunk.length;
      });
    }).listen(0, '127.0.0.1');
    await once(wire, 'listening');
    const address = `/ip4/127.0.0.1/tcp/${(wire.address() as AddressInfo).port}/p2p/${receiver.peerId}`;
    sender = await (await node([])).dialProtocol(multiaddr(address), PROTOCOL);
    await send(1);
  });
  afterEach(async () => {
    await Promise.all(nodes.splice(0).map((each) => each.stop()));
    wire.close();
  });

  async function node(listen: readonly string[]): Promise<Libp2p> {
    const made = await createNode(privateKeyFromProtobuf((await newIdentity()).privateKey), listen, {});
    await made.start();
    nodes.push(made);
    return made;
  }

  /** Sends frames one at a time, each after the previous one has arrived. */
  async function send(frames: number): Promise<void> {
    for (let frame = 0; frame < frames; frame++) {
      const wanted = receivedBytes + FRAME_BYTES;
      sender.send(new Uint8Array(FRAME_BYTES));
      await eventually(() => receivedBytes === wanted, 'the frame arrives');
    }
  }

  it('is decoded correctly when a packet is split inside its length prefix', async () => {
    isSplitting = true;
    await send(3);
    expect(receivedBytes).toBe(4 * FRAME_BYTES);
  });

  it('receives window updates, so it can carry much more than one window', async () => {
    const before = returnedBytes;
    const wanted = receivedBytes + 4 * 1024 * 1024;
    for (let sent = 0; sent < 4; sent++) {
      if (!sender.send(new Uint8Array(1024 * 1024))) await sender.onDrain();
    }
    await eventually(() => receivedBytes === wanted, 'all of it arrives');
    expect(returnedBytes).toBeGreaterThan(before);
  });
});
