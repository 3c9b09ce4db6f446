import { expect, it, vi } from 'vitest';
import type { LossFinding, WhatIf } from '../../../../protocol/schemas/fleet/whatif.ts';
import { databaseImages } from '../../../framework/linked-containers.ts';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';
import { putTarget } from '../../data/backups/scenario.ts';
import { linksOn } from '../../data/links/link-scenario.ts';
import { deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';
import { asAdmin, lossOf } from './scenario.ts';

const { mesh, cli, fails, json, pushImage } = await startStackCli(3);
const { platform } = mesh.host(1);

const hostOf = (stack: string, app = 'web') => platform.containers({ stack, app })[0]?.hostName ?? expect.unreachable();
async function findingsOf(stack: string, subject = hostOf(stack)): Promise<LossFinding[]> {
  await mesh.advance(2_000);
  const { losses }: WhatIf = await json(`host whatif ${subject}`);
  return losses.flatMap(({ findings }) => findings).filter((finding) => finding.stack === stack);
}
const brief = (findings: readonly LossFinding[]) =>
  findings.map(({ kind, subject, severity, until }) => [kind, subject, severity, until].join(' ').trim());

/** Runs the command of the first finding as a user would, and returns the findings that are left. */
async function remedy(stack: string, subject: string, command: string): Promise<LossFinding[]> {
  const [finding] = await findingsOf(stack, subject);
  expect(finding?.command, finding?.detail).toBe(`shoal ${command}`);
  await cli(command);
  await mesh.advance(5_000);
  return findingsOf(stack, subject);
}

it('says that an empty mesh can lose any host, and refuses what is no host or zone', async () => {
  expect(await cli('host whatif')).toContain('You can lose any one host.');
  expect(await fails('host whatif h9')).toContain('No host matches "h9"');
  expect(await fails('host whatif zone=west')).toContain('No host matches "zone=west"');
  expect(await fails('host whatif rack=1')).toContain('neither a host nor zone=NAME');
});

it('clears the findings of a policy and of a single replica', async () => {
  await cli('deploy one/web --image test:1');
  await cli('app set one/web --on-host-loss never');
  const host = hostOf('one');
  expect(await cli('host whatif --quiet')).toBe(`${host}\n`);
  const left = await remedy('one', host, 'app set one/web --on-host-loss always');
  expect(left).toMatchObject([{ kind: 'app-stops', until: 'replaced', estimatedMs: 10_000 }]);
  expect(await remedy('one', host, 'scale one/web 2')).toEqual([]);
});

it('clears the findings of a constraint and of a cordon', async () => {
  await cli('host set h1 --label disk=ssd');
  await cli('deploy pin/web --image test:1 --constraint disk==ssd');
  const [{ command = '', detail = '' } = {}] = await findingsOf('pin');
  expect(detail).toMatch(/stops until the host returns: the replicas would not fit \(h\d: .*disk/);
  const [, other] = /^shoal host set (h[23]) --label disk=ssd$/.exec(command) ?? [];
  await cli(command.replace('shoal ', ''));
  await cli(`host cordon ${other}`);
  expect(brief(await remedy('pin', 'h1', `host uncordon ${other}`))).toEqual(['app-stops pin/web warning replaced']);
});

it('follows a volume to the apps and names that need it, and reports its newest other copy', async () => {
  const others = '  db: { image: "test:1", volumes: [data:/data] }';
  const files = composeOf('depends_on: [db], deploy: { replicas: 3 }', { others, top: 'volumes: { data: {} }' });
  await cli('stack deploy shop', { files });
  await cli('route add shop/db db.example.com:80');
  const host = hostOf('shop', 'db');
  expect(brief(await findingsOf('shop', host))).toEqual([
    'app-stops shop/db critical host-returns',
    'volume shop/data critical',
    'name db.example.com critical host-returns',
    'dependency-stops shop/web critical host-returns',
  ]);
  expect((await cli(`host whatif ${host}`)).match(/\$ shoal volume set shop/g)).toHaveLength(1);
  await putTarget(mesh, mesh.host(1));
  await cli('backup create --to main');
  expect((await findingsOf('shop', host)).at(-1)).toMatchObject({ severity: 'info', copy: { kind: 'off-site' } });
  await cli('backup create shop');
  await mesh.advance(60_000);
  expect((await findingsOf('shop', host)).at(-1)?.detail).toMatch(/shop\/data is a backup in the mesh, 1m\d+s old/);
  const left = await remedy('shop', host, 'volume set shop/data --standby 1m --auto-failover');
  expect(brief(left)).toEqual([
    'app-stops shop/db warning failover',
    'name db.example.com warning failover',
    'dependency-stops shop/web warning failover',
    'volume shop/data info',
  ]);
  expect(left.at(-1)?.copy?.kind).toBe('standby');
  expect(await cli('volume set shop/data --auto-failover')).toMatch(/lost for 120 s.* thaws from a freeze/);
  await cli('volume set shop/data --failover-delay 5m');
  expect((await findingsOf('shop', host))[0]).toMatchObject({ estimatedMs: 310_000 });
  await cli('volume set shop/data --no-auto-failover');
  expect((await remedy('shop', host, 'volume set shop/data --auto-failover'))[0]?.until).toBe('failover');
});

it('knows that a host without a majority stops the writer of a volume with automatic failover', async () => {
  for (const { name } of mesh.hosts)
    await cli(`host set ${name} --label zone=${name === hostOf('shop', 'db') ? 'a' : 'b'}`);
  expect((await findingsOf('shop', 'zone=b'))[0]?.detail).toMatch(/shop\/db stops .* its host survives, but stops/);
});

it('clears the finding of a remote volume', async () => {
  for (const { engine } of mesh.hosts) engine.plugins.set('san', { state: 'ready' });
  await cli('volume plugin set san');
  await cli('volume create files/share --driver san');
  await cli('deploy files/web --image test:1 --volume share:/data');
  const left = await remedy('files', hostOf('files'), 'volume set files/share --failover');
  expect(brief(left)).toEqual(['app-stops files/web warning replaced']);
});

it('clears the finding of an image that only one host has', async () => {
  await mesh.settle(mesh.host(2).engine.importImage('own:latest', new Uint8Array(), asAdmin.signal));
  await mesh.advance(31_000);
  await cli('host cordon h1');
  await cli('host cordon h3');
  await cli('deploy own/web --image own:latest');
  await cli('host uncordon h1');
  await cli('host uncordon h3');
  const target = '127.0.0.1:5000/own/web:latest';
  const deploy = `deploy own/web --image ${target}`;
  expect(await findingsOf('own')).toMatchObject([
    { until: 'host-returns', command: `docker tag own:latest ${target} && docker push ${target} && shoal ${deploy}` },
  ]);
  await pushImage('own/web', 'one');
  await cli(deploy);
  async function setFreeDisk(diskFreeBytes: number): Promise<void> {
    for (const { layers } of mesh.hosts) {
      const usage = await layers.usage();
      layers.usage = async () => ({ ...usage, diskFreeBytes });
    }
    await mesh.advance(60_000);
  }
  await setFreeDisk(2 ** 29);
  expect(await findingsOf('own')).toMatchObject([
    { until: 'uncertain', detail: expect.stringContaining('low on disk') },
  ]);
  await setFreeDisk(2 ** 34);
  expect(brief(await findingsOf('own'))).toEqual(['app-stops own/web warning replaced']);
});

it('reports names that lose their last ingress host, or whose DNS records lead to the lost host', async () => {
  await cli('deploy site/web --image test:1 --replicas 3');
  await cli('route add site/web www.example.com:80');
  await cli('setting set ingress --selector host==h2');
  expect(await remedy('site', 'h2', 'setting set ingress --unset selector')).toEqual([]);
  expect(await cli('host whatif h2')).toMatch(/DNS was not checked .*www\.example\.com/);
  for (const { number, machine } of mesh.hosts.slice(1)) {
    machine.inventory = { interfaces: [{ name: 'eth0', mac: '', ipv4: `10.0.0.${number}`, mtu: 1_500 }] };
    await mesh.stopAgent(number);
    await mesh.restart(number);
  }
  await mesh.advance(15_000);
  mesh.dns.set('www.example.com', ['10.0.0.2']);
  expect(brief(await findingsOf('site', 'h2'))).toEqual(['name www.example.com critical host-returns']);
  expect(await findingsOf('site', 'h3')).toEqual([]);
  mesh.dns.set('www.example.com', ['10.0.0.2', '10.0.0.3']);
  expect(await findingsOf('site', 'h2')).toMatchObject([
    { severity: 'warning', detail: expect.stringContaining('1 of its 2 addresses') },
  ]);
});

it('shows a team only its own findings, also from the cache', async () => {
  await cli('deploy blue/web --image test:1 --approve image=test');
  await cli('stack transfer blue blue --yes');
  const admin: WhatIf = await json('host whatif');
  const text = await cli('host whatif --json', { user: 'developer' });
  const stacksOf = ({ losses }: WhatIf) =>
    new Set(losses.flatMap(({ findings }) => findings.map(({ stack }) => stack)));
  expect(stacksOf(admin)).toContain('shop');
  expect([...stacksOf(JSON.parse(text))]).toEqual(['blue']);
  expect(text).not.toMatch(/shop|example\.com/);
  const cached = await platform.whatIf({ maxAgeMs: 60_000 }, asAdmin);
  expect([cached.computedAt, stacksOf(cached)]).toEqual([JSON.parse(text).computedAt, stacksOf(admin)]);
});

it('changes nothing, and runs one computation for requests that wait together', async () => {
  await cli('volume set shop/data --no-auto-failover --no-standby');
  await mesh.advance(30_000);
  const before = mesh.host(1).meshView;
  using get = vi.spyOn(mesh.dns, 'get');
  await mesh.settle(Promise.all([1, 2, 3].map(() => platform.whatIf({ maxAgeMs: 1_000 }, asAdmin))));
  expect(get.mock.calls.filter(([name]) => name === 'www.example.com')).toHaveLength(1);
  expect(mesh.host(1).meshView).toBe(before);
});

it('shows the findings before a drain, and still prints only the operation on standard output', async () => {
  const host = hostOf('shop', 'db');
  expect(await cli(`host drain ${host}`)).toMatch(
    /^op_\w+\nYou cannot safely lose h\d:\n.*shop\/db stops.*draining h\d/s,
  );
  await cli(`host drain ${host} --cancel`);
  expect(await json(`host drain ${host}`)).toMatchObject({ kind: 'drain' });
});

it('counts hosts that are down already, and never calls the loss of the last host survivable', async () => {
  mesh.kill(2);
  mesh.kill(3);
  await mesh.until('both are dead', () => platform.hosts().filter(({ status }) => status === 'dead').length === 2);
  expect(await fails('host whatif h2')).toContain('h2 is down already');
  expect(await cli('host whatif')).toMatch(/Only one host is reachable.*in addition to h2, h3/s);
});

it('follows a database link', () =>
  onMesh({ hosts: 2, localImages: databaseImages, memoryBytes: 2 ** 33 }, async (own) => {
    const links = linksOn(own);
    await links.create('data/pg');
    await deployed(own, 1, deployOf('web', 2));
    await links.link('data/pg', 'team/web');
    const { findings } = await lossOf(own, { host: links.platform().containers({ stack: 'data' })[0]?.hostName ?? '' });
    expect(findings.map(({ detail }) => detail)).toContain(
      'team/web depends on data/pg, which stops until the host returns',
    );
  }));
