/** @module-tag long */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { RecoveryRange } from '../../../../protocol/schemas/data/database.ts';
import type { Certificate } from '../../../../protocol/schemas/traffic/certificate.ts';
import type { DnsZone } from '../../../../protocol/schemas/traffic/dns-zone.ts';
import { readGuide } from '../../../framework/guide.ts';
import { RealCluster, runInCluster, spawnInCluster } from '../../../framework/real-cluster.ts';
import { waitFor } from '../../../framework/wait.ts';

// The tests follow docs/hosts/replacing.md from a laptop that has signed in to h1 alone. They build on each other.

const ZONE = 'apps.example.com';
const SHOP = `shop.${ZONE}`;
const OLD = ['h1', 'h2', 'h3'];
const FRESH = ['h4', 'h5', 'h6'];
/** What each host can send to the other provider. */
const LINK_RATE = '20mbit';
const WAIT_MS = 240_000;
const guide = readGuide('docs/hosts/replacing.md');
const folder = mkdtempSync(join(tmpdir(), 'shoal-replacing-'));
const ACME_ROOT = join(folder, 'acme-root.pem');

let cluster: RealCluster;
let resolver: string;
let acmeDirectory: string;
let parent: { readonly address: string; readonly secret: string };
const programs: ReturnType<typeof spawnInCluster>[] = [];
const visits: string[] = [];
const before = { backup: '', at: '', serial: '', saved: [] as number[], committed: [] as number[], later: 0 };

async function on(host: string, script: string, input?: string): Promise<string> {
  const { exitCode, out, err } = await runInCluster(cluster, host, ['bash', '-ec', script], input);
  if (exitCode !== 0) throw new Error(`${script}\n${out}${err}`);
  return out.trim();
}

/** Runs commands outside the mesh, with the saved login of one user. */
const as = (user: string, script: string, input?: string) =>
  on('registry', `unset SHOAL_API SHOAL_TOKEN_FILE; export XDG_CONFIG_HOME=${folder}/${user}\n${script}`, input);
const laptop = (script: string, input?: string) => as('ann', script, input);
const psql = (sql: string, stack = 'shop') => laptop(`shoal db shell ${stack}/db -- -qAt -v ON_ERROR_STOP=1`, sql);
const ordersIn = async (stack: string) => (await psql('TABLE orders', stack)).split('\n').map(Number);
const ipOf = async (host: string) => (await cluster.script('ip', host)).trim();
/** All machines share this file, and `up` resets it. */
const useResolver = () => on('registry', `echo nameserver ${resolver} >/etc/resolv.conf`);
const stepOf = (number: number) => guide.steps[number - 1] ?? expect.unreachable();
const curl = (flags: string) => laptop(`curl -fsS --noproxy '*' --cacert ${ACME_ROOT} ${flags} https://${SHOP}/`);
const serial = async () => /Serial Number:.*/.exec(await curl('-o /dev/null -w %{certs}'))?.[0];
const acknowledged = () => visits.flatMap((line) => (line.startsWith('ok ') ? Number(line.split(' ')[1]) : []));
const ranges = async (): Promise<RecoveryRange[]> =>
  JSON.parse(await laptop('shoal db show shop/db --json')).recovery.ranges;
const isArchiving = () => waitFor('the archive', async () => (await ranges()).some(({ toAt }) => !toAt), WAIT_MS);

function moreOrders(): Promise<boolean> {
  const count = acknowledged().length + 5;
  return waitFor('more orders', () => acknowledged().length >= count, WAIT_MS);
}

/** Returns what the name servers have logged about the ingress hosts, which explains a visit to a wrong one. */
async function healthChanges(): Promise<string> {
  const logs = await Promise.all(OLD.map((host) => cluster.script('logs', host, 'network')));
  return logs.map((log) => log.match(/.*health of an ingress host.*/g)?.join('\n')).join('\n\n');
}

function startOutside(file: string, ...args: string[]) {
  const program = spawnInCluster(cluster, 'exec', 'registry', '--', process.execPath, file, ...args);
  program.stderr.pipe(process.stderr);
  programs.push(program);
  return createInterface(program.stdout);
}

/** Gives the parent zone exactly the records that the mesh asks for. */
async function delegate(): Promise<void> {
  const { records }: DnsZone = JSON.parse(await laptop(`shoal dns show ${ZONE} --json`));
  const updates = [
    `server ${parent.address}`,
    `key hmac-sha256:shoal ${parent.secret}`,
    'zone example.com',
    ...['', ...[1, 2, 3, 4, 5, 6].map((number) => `ns${number}.`)].map((label) => `update delete ${label}${ZONE}.`),
    ...records.map(({ name, type, value }) => `update add ${name}. 60 ${type} ${value}${type === 'NS' ? '.' : ''}`),
  ];
  await laptop('nsupdate -v', `${updates.join('\n')}\nsend\n`);
}

/** Limits what the hosts of one provider send to those of the other. */
async function slowDown(from: readonly string[], to: readonly string[]): Promise<void> {
  const filters = (await Promise.all(to.map(ipOf))).map(
    (address) => `tc filter add dev eth0 parent 1: protocol ip u32 match ip dst ${address} flowid 1:1`,
  );
  const shape = [
    'tc qdisc add dev eth0 root handle 1: htb',
    `tc class add dev eth0 parent 1: classid 1:1 htb rate ${LINK_RATE}`,
  ];
  for (const host of from) await on(host, [...shape, ...filters].join('\n'));
}

async function startOutsideServers(): Promise<void> {
  await cluster.script('registry');
  await cluster.script('registry', 'push', 'postgres:15');
  resolver = await ipOf('registry');
  const address = resolver.replace(/\d+$/, '153');
  await on('registry', `ip address add ${address}/32 dev eth0`);
  const lines = startOutside(join(import.meta.dirname, '../../traffic/serve-dns-01.ts'), resolver, address);
  const { directory, caPem, rootUrl, secret } = JSON.parse((await once(lines, 'line'))[0]);
  parent = { address, secret };
  writeFileSync(join(folder, 'acme.pem'), caPem);
  await useResolver();
  await on('registry', `curl -fsS --noproxy '*' --cacert ${folder}/acme.pem -o ${ACME_ROOT} ${rootUrl}`);
  acmeDirectory = directory;
}

async function signIn(user: string, host: string): Promise<void> {
  await on('h1', `shoal token create ${user} --mesh-role admin --out ${folder}/${user}.token`);
  const fingerprint = await on('h1', 'shoal cert ca --fingerprint');
  const login = `shoal login ${await ipOf(host)} --ca-fingerprint ${fingerprint} --token-stdin <${folder}/${user}.token`;
  await waitFor(`${user} to sign in`, () => as(user, login));
}

async function openShop(): Promise<void> {
  await cluster.pushImages('python');
  await on('h1', 'docker tag shoal-test:2 127.0.0.1:5000/shop/tool:1; docker push 127.0.0.1:5000/shop/tool:1');
  await laptop(`shoal image upstream set docker.io --url http://registry.test:5000
    shoal dns set ${ZONE} --name-server h1 --name-server h2 --name-server h3
    shoal db create shop/db --engine postgres --version 15
    shoal db link shop/db shop`);
  await delegate();
  await laptop(
    `shoal setting set acme --email ops@example.com --directory ${acmeDirectory} --ca-file ${folder}/acme.pem`,
  );
  await psql('CREATE TABLE orders (n int PRIMARY KEY)');
  const web = {
    image: 'test/python:1',
    command: ['python3', '-c', readFileSync(join(import.meta.dirname, 'shop.py'), 'utf8')],
    init: true,
    volumes: ['receipts:/receipts'],
    'x-shoal': { routes: [`${SHOP}:8000`] },
  };
  writeFileSync(join(folder, 'compose.yaml'), JSON.stringify({ services: { web }, volumes: { receipts: {} } }));
  await laptop(`cd ${folder}; shoal stack deploy shop --yes`);
  // Until then, the route may have a certificate of its own, which the zone's wildcard replaces.
  const hasWildcard = async () => {
    const all: Certificate[] = JSON.parse(await laptop('shoal cert ls --json'));
    return all.some(({ name, source }) => name === `*.${ZONE}` && source === 'acme');
  };
  await waitFor('the wildcard', hasWildcard, WAIT_MS);
  before.serial = await waitFor('a trusted certificate', serial, WAIT_MS);
}

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'move', hosts: 3 });
  await startOutsideServers();
  await signIn('ann', 'h1');
  await signIn('bob', 'h2');
  await openShop();
  await isArchiving();
  const visitor = startOutside(join(import.meta.dirname, 'order-forever.ts'), SHOP, resolver, ACME_ROOT);
  visitor.on('line', (line) => visits.push(line));
  await moreOrders();
  before.saved = acknowledged();
  await laptop('shoal backup create shop');
  const backups: { id: string; cause: string }[] = JSON.parse(await laptop('shoal backup ls shop --json'));
  before.backup = backups.find(({ cause }) => cause === 'manual')?.id ?? expect.unreachable(JSON.stringify(backups));
  await moreOrders();
  before.committed = acknowledged();
  before.at = new Date().toISOString();
  await moreOrders();
  before.later = acknowledged().at(-1) ?? 0;
}, 1_200_000);

afterAll(async () => {
  for (const program of programs) program.stdin.end();
  await cluster?.down();
  rmSync(folder, { recursive: true });
});

describe('the guide', { timeout: 1_200_000 }, () => {
  it('adds three hosts over a slow link', async () => {
    const [add = '', list = ''] = stepOf(1);
    await cluster.script('up', '6', '--no-agent');
    await slowDown(OLD, FRESH);
    await slowDown(FRESH, OLD);
    // The printed line needs systemd and a release, so the script joins the hosts. The installer has tests of its own.
    expect(add).toBe('shoal host add --uses 3');
    await cluster.script('up', '6');
    await useResolver();
    await waitFor('six hosts', async () => (await laptop(list)).match(/healthy/g)?.length === 6, WAIT_MS);
  });

  it('refuses to remove a host that has a volume', async () => {
    const { hostName } = JSON.parse(await laptop('shoal volume show shop/receipts --json'));
    await expect(laptop(`shoal host rm ${hostName} --yes`)).rejects.toThrow(
      /last copy.*shop\/receipts.*--move-volumes/s,
    );
  });

  it('cordons the old hosts, and moves the name servers', async () => {
    for (const line of stepOf(2)) await laptop(line);
    await as('bob', 'shoal status');
    const [both = '', onlyNew = '', check = ''] = stepOf(3);
    for (const line of [both, onlyNew]) {
      await laptop(line);
      await delegate();
      await waitFor('the delegation', async () => (await laptop(`${check} 2>&1`)).includes('are correct'), WAIT_MS);
      await moreOrders();
    }
    expect
      .soft(
        visits.filter((line) => !line.startsWith('ok ')),
        await healthChanges(),
      )
      .toEqual([]);
  });

  it('drains and removes the old hosts', async () => {
    for (const line of stepOf(4)) await laptop(line);
    const removals = stepOf(5).slice(0, -1);
    for (const line of removals) await laptop(`${line} --yes`);
    await moreOrders();
    for (const host of OLD) await cluster.script('off', host);
    expect(await laptop('shoal host ls --json').then(JSON.parse)).toMatchObject(FRESH.map((name) => ({ name })));
    expect(guide.steps).toHaveLength(5);
  });
});

describe('the new hosts', { timeout: 600_000 }, () => {
  it('have every acknowledged order, and serve it under the same name and certificate', async () => {
    const sinceRemoval = visits.length;
    await moreOrders();
    const expected = acknowledged();
    const { orders, receipts } = JSON.parse(await curl(''));
    expect(orders).toEqual(expect.arrayContaining(expected));
    expect(receipts).toEqual(expect.arrayContaining(expected));
    expect(visits.slice(sinceRemoval).filter((line) => !line.startsWith('ok '))).toEqual([]);
    // Only the database's move fails requests, because this shop does not wait for it.
    const failures = visits.filter((line) => !line.startsWith('ok '));
    console.log(
      `${expected.length} orders were acknowledged. These failed: ${failures.map((line) => line.split(' ')[1])}`,
    );
    expect(failures.filter((line) => !line.endsWith(' 502'))).toEqual([]);
    const answer = await laptop(`dig +short ${SHOP}`);
    expect(answer.split('\n').sort()).toEqual(await Promise.all(FRESH.map(ipOf)));
    expect(await serial(), await laptop('shoal cert ls')).toBe(before.serial);
  });

  it('accept the logins that were saved for old hosts, and have their audit log', async () => {
    expect(await as('bob', 'shoal context whoami')).toContain('bob');
    const entries = (action: string) =>
      laptop(`shoal audit ls --action ${action} --result succeeded --json`).then(JSON.parse);
    expect(await entries('createDatabase')).toHaveLength(1);
    expect(await entries('removeHost')).toHaveLength(3);
  });

  it('have the pushed image', async () => {
    const copy = 'skopeo copy --src-tls-verify=false docker://127.0.0.1:5000/shop/tool:1';
    await on('h5', `${copy} --src-creds "ann:$(cat ${folder}/ann.token)" dir:${folder}/tool`);
  });

  it('have no problem', async () => {
    await waitFor('no problem', () => laptop(stepOf(5).at(-1) ?? ''), WAIT_MS);
  });

  it('restore a backup and a point in time from before the move', async () => {
    await isArchiving();
    expect(await ranges()).toHaveLength(1);
    await laptop(`shoal restore shop --backup ${before.backup} --as saved`);
    expect(await ordersIn('saved')).toEqual(expect.arrayContaining(before.saved));
    const receipts = (await laptop('shoal exec saved/web -- ls /receipts')).split(/\s+/).map(Number);
    expect(receipts).toEqual(expect.arrayContaining(before.saved));
    await laptop(`shoal restore shop --only db --at ${before.at} --as earlier`);
    const earlier = await ordersIn('earlier');
    expect(earlier).toEqual(expect.arrayContaining(before.committed));
    expect(earlier).not.toContain(before.later);
  });
});
