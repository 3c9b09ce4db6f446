import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import dnsPacket from 'dns-packet';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { DnsClient } from '../../../../agent/traffic/dns/dns-client.ts';
import { observeDelegation } from '../../../../agent/traffic/dns/observe-delegation.ts';
import { udpDnsClient } from '../../../../agent/traffic/dns/udp-dns-client.ts';
import { startKnot } from '../../../framework/knot.ts';

// Each process has its own loopback address, so that the port is free.
const address = `127.54.${(process.pid >> 8) & 255}.${process.pid & 255}`;
const PORT = 15_354;
const resolved: Readonly<Record<string, readonly string[]>> = { 'example.com NS': ['knot'], 'knot A': [address] };
const client: DnsClient = {
  ...udpDnsClient(PORT),
  resolve: async (name, type) => resolved[`${name} ${type}`] ?? [],
};
let knot: Awaited<ReturnType<typeof startKnot>>;

beforeAll(async () => {
  const glue = ['ns1.apps A 203.0.113.1', 'ns1.apps AAAA 2001:db8:0:1:0:0:0:1'];
  knot = await startKnot(address, PORT, ['apps NS NS1.apps', ...glue, 'www A 203.0.113.9', 'shop CNAME example.com.']);
});
afterAll(() => knot?.stop());

const parentsOf = async (zone: string) => (await observeDelegation(client, zone, [], async () => false)).parents;

it('reads the referral of a real parent zone, with its glue', async () => {
  const records = [
    { name: 'apps.example.com', type: 'NS', value: 'ns1.apps.example.com' },
    { name: 'ns1.apps.example.com', type: 'A', value: '203.0.113.1' },
    { name: 'ns1.apps.example.com', type: 'AAAA', value: '2001:db8:0:1::1' },
  ];
  expect(await parentsOf('apps.example.com')).toEqual([{ name: 'knot', records }]);
});

it.each(['none', 'www', 'shop', 'a.b'])('finds no NS records for %s.example.com', async (label) => {
  expect(await parentsOf(`${label}.example.com`)).toEqual([{ name: 'knot', records: [] }]);
});

it('ignores malformed and forged responses', async () => {
  await using server = createSocket('udp4');
  server.on('message', (query, { port }) => {
    const { id = 0 } = dnsPacket.decode(query);
    const answer = (id: number, data: string) =>
      dnsPacket.encode({ type: 'response', id, answers: [{ type: 'NS', name: 'a.test', data }] });
    for (const packet of [Buffer.from('junk'), answer(id ^ 1, 'forged.test'), answer(id, 'Real\x1b.test')])
      server.send(packet, port, '127.0.0.1');
  });
  await once(server.bind(0, '127.0.0.1'), 'listening');
  const response = await udpDnsClient(server.address().port).askNs('127.0.0.1', 'a.test');
  expect(response).toMatchObject({ isAuthoritative: false, records: [{ value: 'real?.test' }] });
});
