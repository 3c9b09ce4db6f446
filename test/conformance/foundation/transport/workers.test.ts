import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { limits } from '../../../../protocol/limits.ts';
import { eventually, Mesh, ping, type TestAgent } from './world.ts';
import { FakeWorld, Libp2pWorld } from './worlds.ts';

const options = { timeoutMs: 10_000 };
const EMPTY = new Uint8Array();

describe.each([
  ['memory', () => new FakeWorld()],
  ['libp2p', () => new Libp2pWorld()],
] as const)('workers over %s', (_, newWorld) => {
  let mesh: Mesh;
  let member: TestAgent;
  let worker: TestAgent;
  const call = (method: string, body = EMPTY) => worker.transport.call(member.hostId, method, body, options);
  const open = (method: string) => worker.transport.openStream(member.hostId, method, EMPTY, options);
  beforeEach(async () => {
    mesh = new Mesh(newWorld());
    [member, worker] = [await mesh.member(), await mesh.worker()];
    for (const { transport } of [member, worker])
      for (const method of ['uplink.test', 'command']) {
        transport.handle(method, async () => Uint8Array.of(1));
        transport.handleStream(method, async () => (stream) => void stream.resume());
      }
  });
  afterEach(() => mesh.stopAll());

  it('serves only uplink methods, and reports all other attempts', async () => {
    expect([...(await call('uplink.test'))]).toEqual([1]);
    await expect(call('command')).rejects.toMatchObject({ code: 'forbidden' });
    await expect(open('command')).rejects.toMatchObject({ code: 'forbidden' });
    worker.transport.send(member.hostId, ping(1));
    await eventually(() => mesh.refused.includes('gossip'), 'the gossip is refused');
    expect(mesh.refused.slice(0, 3)).toEqual(['command', 'command', 'gossip']);
    expect([member.received, member.links]).toEqual([[], []]);
  });

  it('calls a worker only over the connection that it has opened, and sends it no gossip', async () => {
    const callBack = () => member.transport.call(worker.hostId, 'uplink.test', EMPTY, options);
    await expect(callBack()).rejects.toMatchObject({ code: 'host-unreachable' });
    await call('uplink.test');
    member.transport.send(worker.hostId, ping(1));
    expect([...(await callBack())]).toEqual([1]);
    expect(worker.received).toEqual([]);
  });

  it('limits the size of calls and the number of streams', async () => {
    await expect(call('uplink.test', new Uint8Array(2 * limits.workerCallBytes))).rejects.toThrow();
    const streams = await Promise.all(Array.from({ length: limits.workerStreams }, () => open('uplink.test')));
    await expect(open('uplink.test')).rejects.toThrow();
    for (const stream of streams) stream.destroy();
    await expect.poll(() => open('uplink.test').then(Boolean, () => false), { timeout: 10_000 }).toBe(true);
  });

  it('tells an evicted worker so, and serves it nothing', async () => {
    await call('uplink.test');
    mesh.workers.set(worker.hostId, 'evicted');
    mesh.evictionNotices.set(worker.hostId, ping(7));
    await expect(call('uplink.test')).rejects.toMatchObject({ code: 'evicted' });
    worker.transport.drop(member.hostId);
    await expect(call('uplink.test')).rejects.toMatchObject({ code: 'evicted' });
  });
});
