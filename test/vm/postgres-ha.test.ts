import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { Container } from '../../protocol/schemas/foundation/host.ts';
import { PostgresWriter, queryPostgres } from '../framework/postgres-writer.ts';
import { RealCluster } from '../framework/real-cluster.ts';
import { install, on, removeGuests, startGuests, vm } from './guests.ts';

// Only the primary runs in a guest. Three emulated guests would be too slow for the timeouts of Patroni and etcd.

const IMAGE = 'postgres:15-bookworm';

let cluster: RealCluster;

const shoal = (line: string, ...more: string[]) => cluster.host(1).exec('shoal', ...line.split(' '), ...more);

async function hostsOf(role: string): Promise<string[]> {
  const all: Container[] = JSON.parse(await shoal('ps shop/db --json'));
  return all.flatMap(({ ready, roles, hostName, hostStatus }) =>
    ready && hostStatus === 'alive' && roles?.some(({ name }) => name === role) ? hostName : [],
  );
}

/** Patroni promotes another replica if the candidate is slow to answer, so it may take several switchovers. */
async function promote(name: string): Promise<void> {
  const patronictl = (line: string) => shoal(`exec shop/db/0 -- patronictl -c /run/shoal-ha/patroni.yml ${line}`);
  async function switchOver(): Promise<boolean> {
    const members: { Member: string; Role: string }[] = JSON.parse(await patronictl('list --format json'));
    const isLeader = members.some(({ Member, Role }) => Member === name && Role === 'Leader');
    if (!isLeader) await patronictl(`switchover --force --candidate ${name}`);
    return isLeader;
  }
  // Without a leader, each role check opens a connection to PostgreSQL, and an emulated Patroni has time for nothing else.
  const rule = 'OUTPUT -p tcp --dport 8008 -j REJECT';
  await on('v1', `iptables -I ${rule}`);
  await expect.poll(switchOver).toBe(true);
  await on('v1', `iptables -D ${rule}`);
}

/** Lets the guests' gateway route to the cluster's hosts. */
async function connectNetworks(): Promise<void> {
  await vm('outside', 'sysctl', '-q', 'net.ipv4.ip_forward=1');
  for (const host of cluster.hosts) {
    const { name, ip } = host;
    const pid = (await cluster.script('pid', name)).trim();
    await vm('outside', 'sh', '-ec', `ip link add ${name} up type veth peer name vm netns ${pid}`);
    await host.exec('sh', '-ec', `ip link set vm up; ip route add 10.77.0.0/24 via 10.77.0.1 dev vm onlink src ${ip}`);
    await vm('outside', 'ip', 'route', 'add', ip, 'dev', name);
  }
}

async function createDatabase(): Promise<void> {
  cluster = await RealCluster.up({ purpose: 'vm', hosts: 3 });
  await cluster.script('registry');
  await cluster.script('registry', 'push', `${IMAGE}=postgres-apt`);
  await shoal('image upstream set docker.io --url http://registry.test:5000');
  await shoal(`db create shop/db --engine postgres --image ${IMAGE} --ha`);
  await shoal('db link shop/db shop');
  await shoal(`deploy shop/client --image ${IMAGE} --tmpfs /var/lib/postgresql/data -- sleep infinity`);
}

beforeAll(async () => {
  // One emulated CPU cannot keep up with the health checks, Patroni and etcd, whose retries then use all of it.
  vi.stubEnv('SHOAL_VM_CPUS', '2');
  await Promise.all([startGuests(1), createDatabase()]);
  await connectNetworks();
  await install(JSON.parse(await shoal('token create --json')).token);
});

afterAll(() => Promise.all([removeGuests(), cluster?.down()]));

it('moves a replica to the guest, and makes it the primary', async () => {
  // A slow guest refuses containers while its network starts.
  await expect.poll(() => shoal('volume move shop/db-data-1@2 --to v1'), { timeout: 1_200_000 }).toBeDefined();
  await expect.poll(() => hostsOf('sync')).toContain('v1');
  await promote((await shoal('exec shop/db/2 -- sh -c', 'cat /var/lib/shoal-ha/*/name')).trim());
  await expect.poll(() => hostsOf('primary')).toEqual(['v1']);
});

it('loses no commit when the primary loses power and its page cache', async () => {
  const client = { hosts: cluster.hosts, app: 'shop/client', variable: 'DATABASE_URL' };
  await using cleanup = new AsyncDisposableStack();
  const writers: PostgresWriter[] = [];
  for (const firstRow of [1e8, 2e8, 3e8]) writers.push(cleanup.use(await PostgresWriter.start(client, 100, firstRow)));
  const moreRows = () => Promise.all(writers.map((writer) => writer.waitForRows(100)));
  await moreRows();
  await expect.poll(() => hostsOf('sync')).toHaveLength(2);
  expect(await hostsOf('primary')).toEqual(['v1']);
  const cutMs = Date.now();
  await vm('off', 'v1');
  await moreRows();
  const downMs = Math.max(...writers.map((writer) => writer.longestGapSince(cutMs)));
  await cleanup.disposeAsync();

  const acknowledged = writers.flatMap((writer) => writer.committedBefore());
  const missingIn = (rows: string) => [...new Set(acknowledged).difference(new Set(rows.split('\n').map(Number)))];
  const lost = missingIn(await queryPostgres(client, 'SELECT n FROM written'));
  console.log(`lost ${lost.length} of ${acknowledged.length} commits, no writes for ${downMs / 1_000} s`);
  expect(lost).toEqual([]);

  await vm('on', 'v1');
  await expect.poll(() => hostsOf('sync'), { timeout: 1_200_000 }).toContain('v1');
  await expect
    .poll(async () => missingIn(await shoal('exec shop/db/2 -- psql -U app -Atc', 'SELECT n FROM written')))
    .toEqual([]);
});
