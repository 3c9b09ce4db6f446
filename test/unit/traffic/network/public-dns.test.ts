import dnsPacket, { type Packet, type RecordType } from 'dns-packet';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  afterProbe,
  hostsInAnswers,
  type IngressHealth,
  JOINING,
  UNKNOWN,
} from '../../../../agent/traffic/network/core/ingress-health.ts';
import { PublicNames } from '../../../../agent/traffic/network/core/public-names.ts';
import {
  networkOfClient,
  ResponseLimiter,
  responseRate,
} from '../../../../agent/traffic/network/core/response-limiter.ts';
import { type Channel, respond } from '../../../../agent/traffic/network/service/public-dns/respond.ts';
import type { HostId } from '../../../../protocol/ids.ts';

const ZONE = 'apps.example.com';
const manyTexts = Array.from({ length: 30 }, (_, index) => ({
  name: `_acme-challenge.many.${ZONE}`,
  value: `${index}`.padStart(43, 'x'),
}));
const names = new PublicNames([
  {
    name: ZONE,
    nameServers: [
      { name: `ns1.${ZONE}`, addresses: ['192.0.2.53', '2001:db8::53'] },
      { name: `ns2.${ZONE}`, addresses: [] },
    ],
    names: [ZONE, `ns1.${ZONE}`, `ns2.${ZONE}`, `shop.eu.${ZONE}`, `*.dev.${ZONE}`],
    texts: [{ name: `_acme-challenge.web.dev.${ZONE}`, value: 'token' }, ...manyTexts],
  },
]);
const INGRESS = ['192.0.2.1', '192.0.2.2', '2001:db8::1'];
const edns = (ednsVersion = 0, udpPayloadSize = 4_096): Packet => ({
  additionals: [
    { type: 'OPT', name: '.', udpPayloadSize, ednsVersion, extendedRcode: 0, flags: 0, flag_do: false, options: [] },
  ],
});
const queryOf = (name: string, type: string, fields: Packet = {}) =>
  dnsPacket.encode({ id: 7, questions: [{ name, type: type as RecordType }], ...fields });
const send = (query: Buffer, channel: Channel = 'udp', addresses = INGRESS) =>
  respond(query, channel, (name, type) => names.answer(name, type, addresses));
const decoded = (response: Buffer | undefined) => dnsPacket.decode(response ?? Buffer.alloc(0));

describe('the answers of a name server', () => {
  it.each([
    [ZONE, 'A', 'NOERROR', ['192.0.2.1', '192.0.2.2']],
    [ZONE, 'NS', 'NOERROR', [`ns1.${ZONE}`, `ns2.${ZONE}`]],
    [ZONE, 'CAA', 'NOERROR', []],
    [`shop.eu.${ZONE}`, 'AAAA', 'NOERROR', ['2001:db8::1']],
    [`shop.eu.${ZONE}`, 'UNKNOWN_65', 'NOERROR', []],
    [`shop.eu.${ZONE}`, 'ANY', 'NOERROR', ['192.0.2.1', '192.0.2.2']],
    [`eu.${ZONE}`, 'A', 'NOERROR', []],
    [`dev.${ZONE}`, 'NS', 'NOERROR', []],
    [`many.${ZONE}`, 'A', 'NOERROR', []],
    [`a.b.dev.${ZONE}`, 'AAAA', 'NOERROR', ['2001:db8::1']],
    [`web.dev.${ZONE}`, 'AAAA', 'NOERROR', ['2001:db8::1']],
    [`_acme-challenge.web.dev.${ZONE}`, 'TXT', 'NOERROR', ['token']],
    [`ns1.${ZONE}`, 'A', 'NOERROR', ['192.0.2.53']],
    [`ns2.${ZONE}`, 'A', 'NOERROR', []],
    [`other.${ZONE}`, 'A', 'NXDOMAIN', []],
    [`x.shop.eu.${ZONE}`, 'CAA', 'NXDOMAIN', []],
  ])('%s %s is %s %j', (name, type, rcode, data) => {
    const response = decoded(send(queryOf(name, type, { flags: dnsPacket.RECURSION_DESIRED })));
    expect(response).toMatchObject({ id: 7, rcode, flag_aa: true, flag_rd: true, flag_ra: false });
    expect(response.answers?.map((each) => 'data' in each && String(each.data)).sort()).toEqual(data);
    expect(response.authorities).toMatchObject(data.length > 0 ? [] : [{ type: 'SOA', name: ZONE, ttl: 5 }]);
  });

  it.each([
    ['another zone', queryOf('example.com', 'A'), 'REFUSED'],
    ['a name that only ends like the zone', queryOf(`my${ZONE}`, 'A'), 'REFUSED'],
    ['the root', queryOf('.', 'NS'), 'REFUSED'],
    ['a transfer', queryOf(ZONE, 'AXFR'), 'REFUSED'],
    ['another class', queryOf('', '', { questions: [{ name: ZONE, type: 'A', class: 'CH' }] }), 'REFUSED'],
    ['a dot in a label', Buffer.from(queryOf('apps_example.com', 'A').map((b) => (b === 95 ? 46 : b))), 'REFUSED'],
    ['an update', queryOf(ZONE, 'SOA', { flags: 5 << 11 }), 'NOTIMP'],
    ['a cut-off option', queryOf(ZONE, 'A', edns()).subarray(0, -3), 'FORMERR'],
  ])('gives no records for %s', (_what, query, rcode) => {
    expect(decoded(send(query))).toMatchObject({ rcode, flag_aa: false, answers: [], authorities: [] });
  });

  it('keeps the case of the name', () => {
    const name = 'sHoP.eU.ApPs.exAMple.cOm';
    expect(decoded(send(queryOf(name, 'AAAA')))).toMatchObject({ questions: [{ name }], answers: [{ name, ttl: 30 }] });
  });

  it('rejects a later version of EDNS', () => {
    expect(decoded(send(queryOf(ZONE, 'A', edns(1))))).toMatchObject({
      answers: [],
      additionals: [{ extendedRcode: 1, ednsVersion: 0, udpPayloadSize: 1_232 }],
    });
  });

  it('sends a client to TCP for more than 1,232 bytes, whatever size it offers', () => {
    const query = queryOf(`_acme-challenge.many.${ZONE}`, 'TXT', edns());
    expect(decoded(send(query))).toMatchObject({ flag_tc: true, answers: [] });
    expect(decoded(send(query, 'tcp'))).toMatchObject({ flag_tc: false, answers: { length: 30 } });
  });

  it('gives 8 of many addresses, in a response that a long name does not multiply', () => {
    const addresses = Array.from({ length: 300 }, (_, index) => `2001:db8::${index}`);
    const query = queryOf(`${'a'.repeat(60)}.${'b'.repeat(60)}.dev.${ZONE}`, 'ANY', edns());
    const [first, second] = [send(query, 'udp', addresses), send(query, 'udp', addresses)];
    expect(first).toHaveLength(query.length + 8 * 28);
    expect(first).not.toEqual(second);
  });

  it('never throws on damaged queries, never responds to a response, and does not amplify beyond the rate limit', async () => {
    const damaged = fc
      .tuple(
        fc.constantFrom(queryOf(`a.dev.${ZONE}`, 'A', edns()), queryOf(`no.${ZONE}`, 'TXT'), queryOf(ZONE, 'SOA')),
        fc.array(fc.tuple(fc.nat(60), fc.oneof(fc.nat(255), fc.constantFrom(0, 1, 2, 12, 41, 192))), { maxLength: 4 }),
        fc.uint8Array({ maxLength: 40 }),
        fc.nat(150),
      )
      .map(([query, changes, tail, length]) => {
        const bytes = Buffer.concat([query, tail]);
        for (const [offset, value] of changes) bytes[offset] = value;
        return bytes.subarray(0, length);
      });
    await fc.assert(
      fc.property(damaged, (query) => {
        const response = send(query);
        expect(response && send(response)).toBeUndefined();
        expect(response?.length ?? 0).toBeLessThanOrEqual(query.length + 100);
        expect(send(query, 'truncate')?.length ?? 0).toBeLessThanOrEqual(query.length);
      }),
      { numRuns: 3_000 },
    );
  });
});

describe('the response rate limit', () => {
  it.each([
    ['192.0.2.1', '192.0.2.200', true],
    ['192.0.2.1', '192.0.3.1', false],
    ['2001:db8::1', '2001:db8:0:ff:1:2:3:4', true],
    ['2001:db8::1', '2001:db8:0:100::1', false],
    ['2001::100:1:2:3:4', '2001:0:0:1ff::', true],
  ])('counts %s with %s: %s', (a, b, isShared) => expect(networkOfClient(a) === networkOfClient(b)).toBe(isShared));

  it('holds for a victim among many forged sources, truncates half of the rest, and spares other networks', () => {
    const limiter = new ResponseLimiter(1);
    const counts = { respond: 0, truncate: 0, drop: 0 };
    for (let index = 0; index < 20_000; index++) {
      counts[limiter.admit(`192.0.2.${index % 256}`, index / 2)] += 1;
      limiter.admit(`10.${index >> 8}.${index % 256}.1`, index / 2);
    }
    expect(counts.respond).toBeCloseTo(responseRate.burst + 10 * responseRate.perSecond, -1);
    expect(counts.truncate).toBeCloseTo(counts.drop, -1);
    expect(limiter.admit('198.51.100.1', 10_000)).toBe('respond');
    expect(limiter.admit('192.0.2.1', 11_000)).toBe('respond');
  });
});

describe('the hosts in the answers', () => {
  /** Each text has the probes of a host: + is 200, ! is 503 and - is a failure. The first host is local, D marks a drain, and J a host that has joined. */
  it.each([
    [['+', '+--+--'], 'ab'],
    [['+', '+---'], 'a'],
    [['+', '+---+-+'], 'a'],
    [['+', '+---++'], 'ab'],
    [['+', '+!'], 'a'],
    [['+', 'D+'], 'a'],
    [['---', '!'], 'b'],
    [['---', '+---'], 'ab'],
    [['+---', '+---', 'J---'], 'ab'],
    [['+---', 'J--++---'], 'ab'],
    [['+', '--'], undefined],
    [['+', '+', ''], 'ab'],
  ])('after %j are %s', (probes, expected) => {
    const hosts = probes.map((text, index) => ({
      hostId: 'abc'.charAt(index) as HostId,
      addresses: [`192.0.2.${index}`],
      isLocal: index === 0,
      isDraining: text.startsWith('D'),
      health: [...text.replace(/[DJ]/, '')].reduce<IngressHealth>(
        (health, sign) => afterProbe(health, sign === '+' ? 'serving' : sign === '!' ? 'leaving' : 'down'),
        text.startsWith('J') ? JOINING : UNKNOWN,
      ),
    }));
    const chosen = hostsInAnswers(hosts, new Map(hosts.map(({ hostId, health }) => [hostId, health])));
    expect(chosen?.map(({ hostId }) => hostId).join('')).toBe(expected);
  });
});
