import { expect, it, vi } from 'vitest';
import { stewardKeyOf } from '../../../../agent/traffic/certificates/records.ts';
import { dnsChallengeRecords } from '../../../../agent/traffic/dns/records.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import { startStackCli } from '../../../framework/stack-cli.ts';

// The tests follow one mesh, from no ACME account to a zone of its own and one at a provider.
const { mesh, cli, fails } = await startStackCli(3, { hasPublicAddresses: true });
const { acme, dnsClient, dnsProvider } = mesh;
const [ZONE, AT_PROVIDER] = ['apps.example.com', 'corp.example.com'];
const DAY_MS = 86_400_000;

/** What a name server answers with while it lags behind, by address. */
const staleAnswers = new Map<string, readonly string[]>();
dnsClient.txtAt = (address, name) => {
  if (address === '192.0.2.53') return dnsProvider.valuesOf(name);
  const zones = mesh.host(Number(address.at(-1))).dataplane.model?.local.publicDns?.zones;
  const texts = zones?.flatMap((zone) => zone.texts).filter((text) => text.name === name);
  return staleAnswers.get(address) ?? texts?.map(({ value }) => value);
};
function askNameServers(record: string): readonly string[] {
  if (record.endsWith(AT_PROVIDER)) return dnsProvider.valuesOf(record);
  if (!dnsClient.records.some(({ type }) => type === 'NS')) return [];
  const [first = [], ...others] = mesh.running.map(({ number }) => dnsClient.txtAt(`203.0.113.${number}`, record));
  return first.filter((value) => others.every((values) => values?.includes(value)));
}
const cached = new Map<string, { readonly values: readonly string[]; readonly untilMs: number }>();
// Like a real CA, it may ask any name server, and its resolver keeps the answer for its TTL.
acme.findTxt = (name) => {
  const own = `_acme-challenge.${name.replace('*.', '')}`;
  const record = dnsClient.records.find((each) => each.type === 'CNAME' && each.name === own)?.value ?? own;
  const nowMs = mesh.clock.monotonicMs();
  if ((cached.get(record)?.untilMs ?? 0) <= nowMs)
    cached.set(record, {
      values: askNameServers(record),
      untilMs: nowMs + (record.endsWith(AT_PROVIDER) ? 60_000 : 5_000),
    });
  return cached.get(record)?.values ?? [];
};

const listed = (name: string) =>
  mesh
    .host(1)
    .platform.certificates.list()
    .find((each) => each.name === name);
const ordersFor = (name: string) =>
  acme.orders.filter((order) => order.name === name).map(({ publishTxt }) => (publishTxt ? 'dns' : 'http'));
const challenges = () => mesh.host(1).agent?.services.catalog.keys(dnsChallengeRecords.prefix());
const issued = (name: string, challenge: string, deadlineMs = 60_000) =>
  mesh.until(
    `${name} by ${challenge}`,
    () => listed(name)?.challenge === challenge && !listed(name)?.order,
    deadlineMs,
  );
const failed = (name: string) => mesh.until(`${name} fails`, () => Boolean(listed(name)?.order?.detail), 120_000);
const addRoute = (name: string) => cli(`route add shop/web ${name}:80`);
const servedNames = () => mesh.host(2).proxy.state?.certificates.flatMap(({ names }) => names);
/** Returns the lines about a name. Other checks may fail, because they examine this machine. */
const doctorOn = async (name: string) =>
  (await cli('doctor').catch(() => fails('doctor'))).split('\n').filter((line) => line.includes(`${name}: `));

it("says why a name keeps the mesh's CA, without failing doctor", async () => {
  expect(await cli(`deploy shop/web --image test:1 --route old.${ZONE}:80`)).toMatch(
    /note: old\..*shoal setting set acme/,
  );
  expect(await doctorOn(`old.${ZONE}`)).toEqual([expect.stringMatching(/^warn .*shoal setting set acme/)]);
  await cli('setting set acme --email ops@example.com');
  expect(await addRoute('shop.lan')).toContain('private or reserved');
  expect(await addRoute('*.example.org')).toContain('shoal dns set example.org');
  const files = { 'compose.yaml': 'services: {web: {image: "test:1", x-shoal: {routes: ["blog.lan:80"]}}}' };
  expect(await cli('up blog', { files })).toMatch(/note: blog\.lan: .*private or reserved/);
  await issued(`old.${ZONE}`, 'http-01');
  expect(acme.orders).toHaveLength(1);
});

it('falls back to HTTP-01 until the zone is delegated, and then shares one wildcard without waiting', async () => {
  await cli(`dns set ${ZONE}`);
  await cli('route add shop/web 80');
  await failed(`*.${ZONE}`);
  expect(await doctorOn(`*.${ZONE}`)).toEqual([expect.stringMatching(/^warn .*is not delegated/)]);
  await issued(`web-shop.${ZONE}`, 'http-01');

  dnsClient.records = mesh.host(1).platform.dnsZones.list()[0]?.records ?? [];
  // The CA's resolver still has the failure, so an order would fail again, and double the delay.
  const attempts = ordersFor(`*.${ZONE}`).length;
  await cli(`dns check ${ZONE}`);
  await mesh.advance(5_000);
  expect(ordersFor(`*.${ZONE}`)).toHaveLength(attempts);
  await issued(`*.${ZONE}`, 'dns-01', 80_000);
  expect(await cli('deploy shop/api --image test:1 --route 80')).not.toContain('note:');
  await mesh.advance(20_000);
  expect(ordersFor(`api-shop.${ZONE}`)).toEqual([]);
  expect(servedNames()?.filter((name) => name.endsWith(ZONE))).toEqual([`*.${ZONE}`]);
  expect(await cli('cert ls')).toMatch(/\*\.apps\.example\.com +acme .* active .* dns-01/);
  expect(listed(`old.${ZONE}`)?.state).toBe('standby');
  expect(challenges()).toEqual([]);
});

it('waits for a name server that lags, while a name and its wildcard share a TXT name', async () => {
  const name = ['a', 'b', 'c', 'd', 'e', 'f']
    .map((label) => `www.${label}.${ZONE}`)
    .find((each) => mesh.stewardOf(stewardKeyOf(each)) !== mesh.stewardOf(stewardKeyOf(`*.${each}`)));
  staleAnswers.set('203.0.113.3', ['old']);
  for (const each of [`${name}`, `*.${name}`]) expect(await addRoute(each)).toContain('is being ordered');
  await mesh.advance(60_000);
  expect(dnsClient.txtAt('203.0.113.1', `_acme-challenge.${name}`)).toHaveLength(2);
  staleAnswers.clear();
  for (const each of [`${name}`, `*.${name}`]) {
    await issued(each, 'dns-01');
    expect(ordersFor(each)).toEqual(['dns']);
  }
});

it('follows a CNAME to the challenge name of a zone, but not to a name of others in it', async () => {
  const others = dnsClient.records;
  const alias = (value: string) => [...others, { name: '_acme-challenge.example.org', type: 'CNAME', value } as const];
  expect(await addRoute('*.example.org')).toContain(`to _acme-challenge.${ZONE}`);
  dnsClient.records = alias(`_acme-challenge.www.${ZONE}`);
  await mesh.advance(75_000);
  expect(ordersFor('*.example.org')).toEqual([]);
  dnsClient.records = alias(`_acme-challenge.${ZONE}`);
  await issued('*.example.org', 'dns-01', 90_000);
});

it("reports a provider's refusal and the CA's error, and retries when the zone is saved again", async () => {
  const connect = () => cli(`dns set ${AT_PROVIDER} --api-token-file -`, { input: dnsProvider.secret });
  await connect();
  acme.passesChallenge = () => false;
  dnsProvider.secret = 'cm90YXRlZA==';
  const name = `wiki.${AT_PROVIDER}`;
  await addRoute(name);
  await failed(name);
  expect(ordersFor(name).sort()).toEqual(['dns', 'http']);
  expect(await fails('doctor')).toMatch(/certificate\.failed.*\n.*did not publish the challenge.*HTTP 403/);
  await connect();
  await issued(name, 'dns-01', 120_000);
  await mesh.until(
    'the record is removed',
    () => dnsProvider.valuesOf(`_acme-challenge.${name}`).length === 0,
    200_000,
  );

  const order = vi.spyOn(acme, 'order').mockResolvedValueOnce({ ok: false, reason: verbatim('too many certificates') });
  await addRoute(`new.${AT_PROVIDER}`);
  await failed(`new.${AT_PROVIDER}`);
  expect(await addRoute(`new.${AT_PROVIDER}`)).toMatch(/warning: .*too many certificates/);
  expect(order).toHaveBeenCalledOnce();
  order.mockRestore();
});

it("waits until the CA's resolver has forgotten an earlier value of the same TXT name", async () => {
  const name = `www.docs.${AT_PROVIDER}`;
  await addRoute(`*.${name}`);
  await issued(`*.${name}`, 'dns-01', 120_000);
  await addRoute(name);
  await issued(name, 'dns-01', 120_000);
  expect(ordersFor(name).filter((challenge) => challenge === 'dns')).toHaveLength(1);
});

it('removes the challenge of a steward that has died, and renews the wildcard', async () => {
  const name = ['a', 'b', 'c', 'd', 'e', 'f']
    .map((label) => `*.${label}.${AT_PROVIDER}`)
    .find((each) => mesh.stewardOf(stewardKeyOf(each)) !== 1);
  const values = () => dnsProvider.valuesOf(`_acme-challenge.${name?.slice(2)}`);
  await addRoute(`${name}`);
  await mesh.until('the challenge', () => values().length > 0);
  mesh.kill(mesh.stewardOf(stewardKeyOf(`${name}`)));
  await issued(`${name}`, 'dns-01', 400_000);
  await mesh.until('no challenge is left', () => values().length === 0 && challenges()?.length === 0, 200_000);

  const { notAfter = '' } = listed(`*.${ZONE}`) ?? {};
  for (const machine of [...mesh.hosts, acme]) machine.skewMs += 61 * DAY_MS;
  await mesh.until('the renewal', () => (listed(`*.${ZONE}`)?.notAfter ?? '') > notAfter, 400_000);
  expect(ordersFor(`web-shop.${ZONE}`)).toEqual(['http']);
});
