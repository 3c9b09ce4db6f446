import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { planChanges, type WantedZone } from '../../../../agent/traffic/dns/providers/core/plan-changes.ts';
import { parseTransfer } from '../../../../agent/traffic/dns/providers/core/zone-text.ts';
import type { Rfc2136Access } from '../../../../agent/traffic/dns/providers/dns-provider.ts';
import { rfc2136 } from '../../../../agent/traffic/dns/providers/rfc2136.ts';
import { startKnot } from '../../../framework/knot.ts';
import { signal, sync } from './sync.ts';

let knot: Awaited<ReturnType<typeof startKnot>>;
let access: Rfc2136Access;
const run = (wanted: Partial<WantedZone>) => sync(rfc2136, access, wanted);

beforeAll(async () => {
  const records = ['@ TXT "v=spf1 -all"', 'www CNAME other.invalid.', 'mail A 198.51.100.1', 'lab NS ns.invalid.'];
  // Each process has its own loopback address, so that the port is free.
  const address = `127.53.${(process.pid >> 8) & 255}.${process.pid & 255}`;
  knot = await startKnot(address, 15_353, [...records, '*.old A 198.51.100.2']);
  const key = { keyName: 'shoal', algorithm: 'hmac-sha256', secret: knot.secret };
  access = { type: 'rfc2136', server: `${address}:15353`, ...key };
});
afterEach(() => run({}));
afterAll(() => knot.stop());

it('creates, changes and deletes the records of the apex, a wildcard and a challenge, and no others', async () => {
  const before = await rfc2136.read(access, 'example.com', signal);
  const names = ['example.com', '*.apps.example.com', 'shop.old.example.com'];
  const challenges = ['-first', 'second'].map((value) => ({ name: '_acme-challenge.example.com', value }));
  expect(await run({ names, challenges, addresses: ['192.0.2.1', '192.0.2.2'] })).toEqual({ changed: 4, problems: [] });
  expect(knot.query('web.apps.example.com')).toEqual(['192.0.2.1', '192.0.2.2']);
  expect(knot.query('_acme-challenge.example.com', 'TXT')).toEqual(['"-first"', '"second"']);

  const later = { names, addresses: ['192.0.2.2', '2001:db8::2'] };
  await run(later);
  for (const name of names) expect([...knot.query(name), ...knot.query(name, 'AAAA')]).toEqual(later.addresses);
  expect(await run(later)).toEqual({ changed: 0, problems: [] });
  await run({});
  const lasting = ({ entries }: typeof before) => entries.filter(({ type }) => type !== 'SOA');
  expect(lasting(await rfc2136.read(access, 'example.com', signal))).toEqual(lasting(before));
});

it('lets each name that is taken, delegated or refused fail alone', async () => {
  const names = ['locked', 'www', 'mail', 'a.lab', 'shop'].map((label) => `${label}.example.com`);
  expect((await sync(rfc2136, { ...access, keyName: 'reader' }, { names })).problems).toEqual([
    expect.stringMatching(/locked.example.com were not changed.*NOTAUTH/),
    expect.stringContaining('"CNAME other.invalid."'),
    expect.stringContaining('"A 198.51.100.1"'),
    expect.stringContaining('lab.example.com has NS records'),
  ]);
  expect([knot.query('shop.example.com'), knot.query('mail.example.com')]).toEqual([['192.0.2.1'], ['198.51.100.1']]);
});

it('repairs a deleted record, and gives up a name whose record a user has replaced', async () => {
  const names = ['a.example.com', 'b.example.com'];
  await run({ names });
  knot.update('del a.example.com A', 'del b.example.com A', 'add b.example.com 60 A 198.51.100.9');
  expect((await run({ names })).problems).toEqual([expect.stringContaining('198.51.100.9')]);
  expect(knot.query('a.example.com')).toEqual(['192.0.2.1']);
  await run({});
  expect([knot.query('b.example.com'), knot.query('_shoal.b.example.com', 'TXT')]).toEqual([['198.51.100.9'], []]);
});

it("leaves another mesh's records alone until it is told to take them over", async () => {
  const [zone, names] = ['apps.example.com', ['a.apps.example.com']];
  await run({ zone, names, meshId: 'm2' });
  expect(await run({ zone, names })).toEqual({ changed: 0, problems: [expect.stringContaining('--take-over m2')] });
  await run({ zone, names, takeOverFrom: 'm2' });
  expect(knot.query('_shoal.a.apps.example.com', 'TXT')).toEqual(['"shoal=m1,192.0.2.1"']);
  expect(knot.query('a.apps.example.com')).toEqual(['192.0.2.1']);
});

it('does not add to a name that was taken after the zone was read', async () => {
  const zone = await rfc2136.read(access, 'example.com', signal);
  const wanted = { zone: zone.id, meshId: 'm1', names: ['c.example.com'], addresses: ['192.0.2.1'], challenges: [] };
  knot.update('add c.example.com 60 A 198.51.100.9');
  const { changes } = planChanges(wanted, zone.entries);
  await expect(rfc2136.apply(access, zone, changes, signal)).rejects.toThrow('YXRRSET');
});

it('explains a wrong key and a server that is down, without the secret', async () => {
  const wrong = { ...access, secret: Buffer.alloc(32).toString('base64') };
  await expect(sync(rfc2136, wrong, {})).rejects.toThrow('refused to transfer the DNS zone example.com');
  await expect(sync(rfc2136, { ...access, server: '127.0.0.1:1' }, {})).rejects.toThrow('cannot be reached');
  const broken = await sync(rfc2136, { ...access, secret: 'hid=den' }, {}).catch(String);
  expect(broken).toMatch(/^ShoalError/);
  expect(broken).not.toContain('hid=den');
});

it('refuses a name that would add a command', async () => {
  const names = ['a.example.com. A\nupdate delete mail.example.com'];
  await expect(run({ names })).rejects.toThrow('nsupdate cannot take');
});

it('does not read a transfer that broke off as a smaller zone', () => {
  const [soa, record] = ['example.com. 60 IN SOA ns. admin. 1 1 1 1 1\n', 'a.example.com. 60 IN A 192.0.2.1\n'];
  expect(parseTransfer(soa + record + soa, 'example.com')).toHaveLength(3);
  expect(parseTransfer(soa + record, 'example.com')).toBeUndefined();
  expect(parseTransfer(`;; Couldn't verify signature\n${soa}${record}${soa}`, 'example.com')).toBeUndefined();
});
