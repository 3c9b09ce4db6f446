import { randomBytes } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import dnsPacket from 'dns-packet';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import type { NetworkState } from '../../../../agent/traffic/network/core/network-state.ts';
import { encodeQuery, frame, readFrames } from '../../../../agent/traffic/network/service/dns-message.ts';
import { DnsServer, dnsLimits, probeDns } from '../../../../agent/traffic/network/service/dns-server.ts';
import { containerAt, networkAppOf, stateOf } from '../../../unit/traffic/network/dns-fixture.ts';

// All addresses are on the loopback interface. Connections to them come from 127.0.0.1 unless a test chooses a source.
const GATEWAY = '127.53.1.1';
const WEB = '127.53.1.2';
const WORKER = '127.53.1.3';
const NO_SERVER = '127.53.9.9';
const manyAddresses = Array.from({ length: 100 }, (_, index) => `10.0.2.${index + 2}`);
const replicasOf = (appKey: string) =>
  manyAddresses.map((address, replica) => containerAt(address, appKey, { replica }));
const never = new AbortController().signal;

const state = stateOf('127.53.1.0/24', {
  containers: [containerAt(WEB, 'shop/web'), containerAt(WORKER, 'shop/worker'), ...replicasOf('shop/db')],
  apps: [networkAppOf('shop/db', manyAddresses, { address: '10.1.0.1' })],
});

async function startServer(initial: NetworkState, ...upstreams: string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'shoal-dns-'));
  const resolvConfPath = join(folder, 'resolv.conf');
  const useUpstreams = (...servers: string[]) =>
    writeFileSync(resolvConfPath, servers.map((server) => `nameserver ${server}\n`).join(''));
  useUpstreams(...upstreams);
  const server = new DnsServer({ log: silentLog, resolvConfPath });
  onTestFinished(async () => {
    await server.stop();
    rmSync(folder, { recursive: true });
  });
  await server.update(initial);
  return { server, useUpstreams };
}

/** Starts a second server, which takes forwarded queries for its own host's and so resolves `www.outside.internal`. */
async function startUpstream(): Promise<string> {
  const apps = [networkAppOf('outside/www', manyAddresses, { address: '192.0.2.1' })];
  await startServer(stateOf('127.0.0.0/24', { apps, containers: replicasOf('outside/www') }), NO_SERVER);
  return '127.0.0.1';
}

function resolverAt(source: string, server = GATEWAY): Resolver {
  const resolver = new Resolver({ tries: 1, timeout: 20_000 });
  resolver.setServers([server]);
  resolver.setLocalAddress(source);
  return resolver;
}

async function udpSocketAt(address: string, port = 0) {
  const socket = createSocket('udp4').bind(port, address);
  onTestFinished(() => void socket.close());
  await once(socket, 'listening');
  return socket;
}

describe('DnsServer', () => {
  it('resolves an app, and gives an empty response for its IPv6 address', async () => {
    await startServer(state, NO_SERVER);
    expect(await resolverAt(WEB).resolve4('Db.sHop', { ttl: true })).toEqual([{ address: '10.1.0.1', ttl: 10 }]);
    await expect(resolverAt(WEB).resolve6('db.shop')).rejects.toMatchObject({ code: 'ENODATA' });
    await expect(resolverAt(WEB).resolve4('700.db')).rejects.toMatchObject({ code: 'ENOTFOUND' });
  });

  it('gives a Compose service its own address first, and resolves an address back to a name', async () => {
    const containers = [...replicasOf('shop/web'), containerAt(WEB, 'shop/web', { replica: 100 })];
    await startServer({ ...state, containers, apps: [networkAppOf('shop/web', [], { isCompose: true })] }, NO_SERVER);
    expect(await resolverAt(WEB).resolve4('web')).toMatchObject({ 0: WEB, length: 101 });
    expect(await resolverAt(WEB).resolvePtr('3.2.0.10.in-addr.arpa')).toEqual(['shop-web-2']);
  });

  it('holds the queries of one client until it is released', async () => {
    const { server } = await startServer(state, NO_SERVER);
    server.hold(WEB);
    const socket = await udpSocketAt(WEB);
    let isReleased = false;
    const wasReleased = once(socket, 'message').then(() => isReleased);
    await new Promise((sent) => socket.send(encodeQuery('db'), 53, GATEWAY, sent));
    await resolverAt(GATEWAY).resolve4('db.shop.internal');
    isReleased = true;
    server.release(WEB);
    expect(await wasReleased).toBe(true);
  });

  it('fills a truncated UDP response, and serves the full list over TCP', async () => {
    await startServer(state, NO_SERVER);
    const socket = await udpSocketAt(WEB);
    socket.send(encodeQuery('tasks.db'), 53, GATEWAY);
    const [bytes] = await once(socket, 'message');
    expect(bytes.length).toBeLessThanOrEqual(512);
    expect(dnsPacket.decode(bytes)).toMatchObject({ flag_tc: true, answers: { length: 20 } });
    expect((await resolverAt(WEB).resolve4('tasks.db')).sort()).toEqual(manyAddresses.toSorted());
  });

  it('responds to pipelined queries after the client has closed its side', async () => {
    await startServer(state, NO_SERVER);
    const socket = connect({ host: GATEWAY, port: 53, localAddress: WEB });
    socket.end(Buffer.concat(['db', 'example.org', 'db.shop'].map((name) => frame(encodeQuery(name)))));
    const responses = await Array.fromAsync(readFrames(socket), (bytes) => dnsPacket.decode(bytes));
    expect(responses).toMatchObject([{ rcode: 'NOERROR' }, { rcode: 'SERVFAIL' }, { rcode: 'NOERROR' }]);
  });

  it('forwards other names over UDP and TCP, skips dead servers and follows changes of resolv.conf', async () => {
    const upstream = await startUpstream();
    const { useUpstreams } = await startServer(state, GATEWAY, NO_SERVER);
    const lookUp = () => resolverAt(WEB).resolve4('www.outside.internal');
    await expect(lookUp()).rejects.toMatchObject({ code: 'ESERVFAIL' });
    useUpstreams(NO_SERVER, upstream);
    await expect.poll(lookUp, { timeout: 20_000 }).toEqual(['192.0.2.1']);
    expect(await resolverAt(WEB).resolve4('tasks.www.outside.internal')).toHaveLength(100);
  });

  it('limits the forwarded queries of one container and of one team without affecting others', async () => {
    const upstream = await udpSocketAt('127.53.2.1', 53);
    const reds = [10, 11, 12, 13].map((host) => `127.53.1.${host}`);
    const containers = [...state.containers, ...reds.map((address) => containerAt(address, 'red/app'))];
    const dnsTeams = { ...Object.fromEntries(reds.map((address) => [address, 'red'])), [WORKER]: 'blue' };
    await startServer({ ...state, containers, dnsTeams }, '127.53.2.1');
    // On a slow machine, the first queries would time out and free their places.
    const ended = new AbortController();
    const timeout = vi.spyOn(AbortSignal, 'timeout').mockImplementation(() => AbortSignal.any([ended.signal]));
    onTestFinished(() => {
      timeout.mockRestore();
      ended.abort();
    });
    const [web, worker] = [await udpSocketAt(WEB), await udpSocketAt(WORKER)];
    const isForwarded = (socket: typeof web) => {
      const settled = new AbortController();
      socket.send(encodeQuery('example.org'), 53, GATEWAY);
      return Promise.race([
        once(upstream, 'message', settled).then(() => true),
        once(socket, 'message', settled).then(() => false),
      ]).finally(() => settled.abort());
    };
    for (let sent = 0; sent < dnsLimits.forwards.perClient; sent++) expect(await isForwarded(web)).toBe(true);
    expect(await isForwarded(web)).toBe(false);
    let forwarded = 0;
    for (const address of reds) {
      const socket = await udpSocketAt(address);
      while (await isForwarded(socket)) forwarded++;
    }
    expect(forwarded).toBeLessThan(reds.length * dnsLimits.forwards.perClient);
    expect(await isForwarded(worker)).toBe(true);
  });

  it('refuses other addresses, but responds to their probes', async () => {
    await startServer(state, NO_SERVER);
    await expect(resolverAt('127.53.2.2').resolve4('example.org')).rejects.toMatchObject({ code: 'EREFUSED' });
    await once(connect({ host: GATEWAY, port: 53 }).resume(), 'close');
    expect(await probeDns(GATEWAY, never)).toBe(true);
    expect(await probeDns(NO_SERVER, never)).toBe(false);
  });

  it('survives malformed packets', async () => {
    await startServer(state, NO_SERVER);
    const socket = await udpSocketAt(WEB);
    const valid = encodeQuery('tasks.db.shop');
    for (let length = 0; length < valid.length; length++) {
      socket.send(valid.subarray(0, length), 53, GATEWAY);
      socket.send(Buffer.concat([valid.subarray(0, length), randomBytes(40)]), 53, GATEWAY);
    }
    await once(connect({ host: GATEWAY, port: 53, localAddress: WEB }).end(randomBytes(99)).resume(), 'close');
    expect(await resolverAt(WEB).resolve4('db.shop')).toEqual(['10.1.0.1']);
  });

  it('moves to a new gateway, and tries again if the port was taken', async () => {
    const { server } = await startServer(state, NO_SERVER);
    const moved = stateOf('127.53.3.0/24', {});
    const { server: rival } = await startServer(moved, NO_SERVER);
    await expect(server.update(moved)).rejects.toMatchObject({ code: 'EADDRINUSE' });
    await rival.stop();
    await server.update(moved);
    expect([await probeDns(GATEWAY, never), await probeDns('127.53.3.1', never)]).toEqual([false, true]);
  });
});
