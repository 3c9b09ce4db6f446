import { expect, it } from 'vitest';
import { catalogViewOf } from '../../../../agent/foundation/catalog/catalog.ts';
import { outsidePauseRecord } from '../../../../agent/foundation/hosts/records.ts';
import { challengeAtProvider } from '../../../../agent/traffic/dns/providers/core/challenge-at-provider.ts';
import { ProviderError } from '../../../../agent/traffic/dns/providers/dns-provider.ts';
import { dnsChallengeRecords, dnsZoneRecords } from '../../../../agent/traffic/dns/records.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { startStackCli } from '../../../framework/stack-cli.ts';
import { alertsOn } from '../../health/notifications/alert-scenario.ts';

// The tests follow one zone from its creation to its removal.
const { mesh, cli, fails, json } = await startStackCli(3, { hasPublicAddresses: true });
const provider = mesh.dnsProvider;
const [ZONE, SHOP] = ['example.com', 'shop.example.com'];
const CONNECT = `dns set ${ZONE} --server ns.example.com --key-name shoal --tsig-secret-file -`;
const steward = mesh.stewardOf(dnsZoneRecords.key({ name: ZONE }));
const ALL = [1, 2, 3];

const connect = () => cli(CONNECT, { input: provider.secret });
const leadsTo = (name: string, hosts: readonly number[], deadlineMs?: number) =>
  mesh.until(
    `${name} to lead to ${hosts}`,
    () => `${provider.valuesOf(name)}` === `${hosts.map((host) => `203.0.113.${host}`)}`,
    deadlineMs,
  );
const zoneOn = (host = 1) => mesh.host(host).platform.dnsZones.list()[0] ?? expect.unreachable();
const alerts = () => JSON.stringify(alertsOn(mesh.host(1)));
const removeRoute = (name: string) =>
  cli(
    `route rm ${
      mesh
        .host(1)
        .platform.ingress.routes({})
        .find(({ host }) => host === name)?.id
    } --yes`,
  );
function write(host: number, key: string, value: object | undefined) {
  const { catalog } = mesh.host(host).services;
  return mesh.settle(catalog.commit(catalog.draft([{ key, value }])));
}

it('stores nothing if the input or the credentials are wrong', async () => {
  const input = provider.secret;
  expect(await fails(CONNECT, { input: 'd3Jvbmc=' })).toContain('refused');
  expect(await fails(CONNECT, { input: 'key{}' })).toContain('must be base64');
  expect(await fails(CONNECT.replace('ns.example.com', 'ns:99999'), { input })).toContain('HOST:PORT');
  expect(await fails(CONNECT, { input, user: 'developer' })).toMatch(/not allowed|may not|role/i);
  provider.refusedNames.add(`_shoal-check.${ZONE}`);
  expect(await fails(CONNECT, { input })).toContain('were not changed');
  provider.refusedNames.clear();
  expect([await json('dns ls'), provider.entries]).toEqual([[], []]);
});

it('creates the records of routes, and reports a name that is taken', async () => {
  await cli('deploy shop/web --image test:1 --mode global');
  await cli(`setting set ingress --domain apps.${ZONE}`);
  provider.entries.push({ name: `www.${ZONE}`, type: 'CNAME', value: 'old.invalid' });
  for (const name of [ZONE, SHOP, `www.${ZONE}`, 'example.org']) await cli(`route add shop/web ${name}:80`);
  expect(await connect()).toMatch(/warning +www\.example\.com already has .*Delete it at your DNS provider/);
  for (const name of [ZONE, SHOP, `*.apps.${ZONE}`]) await leadsTo(name, ALL);
  expect(provider.entries).toHaveLength(10);
  const stored = mesh.host(1).services.catalog.get(dnsZoneRecords.key({ name: ZONE }));
  expect(JSON.stringify([stored, await json('dns ls'), await json('event ls')])).not.toContain(provider.secret);
  expect(await cli(`route show www.${ZONE}`)).toMatch(
    /dns: www\.example\.com already has the record "CNAME old\.invalid"/,
  );
  expect(await cli('route show example.org')).toMatch(/no DNS record yet.*example\.org\. {2}A {2}203\.0\.113\.1/s);
  provider.entries.shift();
  await leadsTo(`www.${ZONE}`, ALL, 90_000);
  await mesh.until('the state', () => zoneOn().state === 'ok');
});

it('takes out a host whose proxy is dead or that is drained, but keeps the last addresses', async () => {
  await cli('mesh key rotate --yes');
  mesh.host(2).proxy.isDown = true;
  await leadsTo(SHOP, [1, 3]);
  mesh.host(2).proxy.isDown = false;
  await cli('host drain h3');
  await leadsTo(SHOP, [1, 2]);
  await cli('setting set ingress --selector edge==yes');
  await mesh.advance(10_000);
  expect(provider.valuesOf(SHOP)).toHaveLength(2);
  await cli('setting set ingress --unset selector');
  await cli('host uncordon h3');
  await leadsTo(SHOP, ALL);
});

it('follows the majority in a partition, and deletes no name that a minority lacks', async () => {
  const others = ALL.filter((host) => host !== steward);
  mesh.partition([steward], others);
  await leadsTo(SHOP, others);
  const route = { kind: 'route.put', stack: 'shop', app: 'web', host: `new.${ZONE}`, targetPort: 80 } as const;
  await mesh.run(others[0] ?? 0, route);
  await leadsTo(route.host, others);
  await mesh.advance(30_000);
  expect(provider.valuesOf(SHOP)).toHaveLength(2);
  expect(zoneOn(steward).problems[0]?.detail).toContain('half of the hosts');
  mesh.heal();
  await mesh.until('all hosts', () => {
    expect(provider.valuesOf(route.host)).not.toEqual([]);
    return provider.valuesOf(route.host).length === 3;
  });
});

it('deletes the records of a deleted route after a delay, although another steward created them', async () => {
  await removeRoute(`new.${ZONE}`);
  await mesh.advance(60_000);
  expect(provider.valuesOf(`new.${ZONE}`)).not.toEqual([]);
  await leadsTo(`new.${ZONE}`, [], 200_000);
  await leadsTo(SHOP, ALL);
});

it('says when a challenge is published, or why it is not, and lets a refused name fail alone', async () => {
  const challenge = { name: `_acme-challenge.${SHOP}`, value: 'a'.repeat(43) };
  const state = () => challengeAtProvider(catalogViewOf(mesh.host(1).services.catalog), ZONE, challenge);
  provider.refusedNames.add(challenge.name);
  await write(1, dnsChallengeRecords.key(challenge.name, challenge.value), challenge);
  await cli(`route add shop/web api.${ZONE}:80`);
  await leadsTo(`api.${ZONE}`, ALL);
  await mesh.until('the reason', () => state().problem?.code === 'dns-sync.name-refused');
  expect([state().isPublished, zoneOn().state]).toEqual([false, 'failing']);
  provider.refusedNames.clear();
  await mesh.until('the challenge', () => state().isPublished);
  expect(provider.valuesOf(challenge.name)).toEqual([challenge.value]);
});

it('backs off while the provider is down, honours Retry-After, and raises an alert', async () => {
  provider.failure = new ProviderError('host-unreachable', msg('dns-sync.unreachable', { server: 'ns', reason: 'x' }));
  const before = provider.requests;
  await cli(`route add shop/web late.${ZONE}:80`);
  await mesh.advance(330_000);
  expect(alerts()).toContain('ns cannot be reached');
  expect(provider.requests - before).toBeLessThan(12);
  expect(await fails(`dns check ${ZONE}`)).toMatch(/failing +ns cannot be reached/);
  expect(await fails(`dns rm ${ZONE} --yes --delete-records`)).toContain('ns cannot be reached');

  provider.failure = new ProviderError('rate-limited', msg('dns-sync.rate-limited', { server: 'ns' }), 100_000);
  await mesh.until('the limit', () => JSON.stringify(zoneOn()).includes('too many requests'), 90_000);
  provider.failure = undefined;
  await cli(`route add shop/web later.${ZONE}:80`);
  expect(await leadsTo(`later.${ZONE}`, ALL, 120_000)).toBeGreaterThan(90_000);
  await mesh.advance(150_000);
  expect(alerts()).not.toContain('dns-records');
});

it('changes nothing after a restore until it is resumed and told to take over', async () => {
  const pause = { hostId: mesh.host(1).id, hostName: 'h1', pausedAt: new Date(mesh.clock.nowMs()).toISOString() };
  await write(1, outsidePauseRecord.key(), pause);
  await mesh.advance(2_000);
  provider.entries = provider.entries.map((entry) => ({ ...entry, owner: 'old' }));
  const [requests, entries] = [provider.requests, provider.entries];
  await cli('host drain h3');
  await mesh.advance(5_000);
  expect([provider.requests, zoneOn().problems[0]?.detail]).toEqual([requests, expect.stringContaining('restored')]);
  await write(1, outsidePauseRecord.key(), undefined);
  await mesh.until('the advice', () => JSON.stringify(zoneOn()).includes('--take-over old'));
  expect(provider.entries).toEqual(entries);
  expect(await fails(`dns set ${ZONE} --server evil.example.org`)).toContain('--tsig-secret-file');
  await cli(`dns set ${ZONE} --take-over old`);
  await leadsTo(SHOP, [1, 2]);
});

it('keeps the records when the zone is removed, unless it is told to delete them', async () => {
  expect(await fails(`dns rm ${ZONE}`)).toContain('its records stay');
  await cli(`dns rm ${ZONE} --yes`);
  await mesh.advance(2_000);
  expect(provider.valuesOf(SHOP)).toHaveLength(2);
  const foreign = { name: `mail.${ZONE}`, type: 'A', value: '198.51.100.1' };
  provider.entries.push(foreign);
  await connect();
  expect(await cli(`dns check ${ZONE}`)).toContain('are correct');
  await cli(`dns rm ${ZONE} --yes --delete-records`);
  await mesh.advance(5_000);
  expect(provider.entries).toEqual([foreign]);
});
