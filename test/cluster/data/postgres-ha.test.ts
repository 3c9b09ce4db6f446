import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { DatabaseStats } from '../../../protocol/schemas/data/database.ts';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import { PostgresWriter, queryPostgres } from '../../framework/postgres-writer.ts';
import { RealCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { shrinkDisk } from '../../framework/small-disk.ts';

// A client on each host records every acknowledged commit. SHOAL_HA_CYCLES sets the number of faults, which by default hit the
// primary once for each kind. Further rounds alternate between a standby and the primary.
// SHOAL_HA_DEBIAN=12 tests Patroni 3 instead of the Patroni 4 that the default image gets.

const [IMAGE, RECIPE, VOLUME] =
  process.env.SHOAL_HA_DEBIAN === '12'
    ? ['postgres:15-bookworm', 'postgres-apt', '/var/lib/postgresql/data']
    : ['postgres:18-trixie', 'postgres-apt-18', '/var/lib/postgresql'];
const PATIENT = { timeout: 300_000, interval: 2_000 };
const INTERVAL_MS = 100;
/** A fault outlasts Patroni's lock, because it may take effect only then. */
const FAULT_MS = 25_000;

let cluster: RealCluster;
let hosts: RealHost[];
const writers = new Map<RealHost, PostgresWriter>();

const shoal = (line: string, ...more: string[]) =>
  (hosts[0] ?? expect.fail()).exec('shoal', ...line.split(' '), ...more);
const sql = (query: string, variable = 'DATABASE_URL') => queryPostgres({ hosts, app: 'shop/client', variable }, query);
const othersOf = (host?: RealHost) => hosts.filter((each) => each !== host);
const writersOn = (some: readonly RealHost[]) => some.flatMap((host) => writers.get(host) ?? []);
const moreRows = (some: readonly RealHost[], count = 10) =>
  Promise.all(writersOn(some).map((writer) => writer.waitForRows(count)));
const script = (command: string) => (host: RealHost) => cluster.script(command, host.name);
const fillerOf = (host: RealHost) => `${cluster.diskOf(host)}/small/filler`;

type Action = (host: RealHost) => Promise<unknown>;
const faults: readonly (readonly [kind: string, begin: Action, end: Action])[] = [
  ['power cut', script('off'), script('on')],
  ['freeze', script('freeze'), script('thaw')],
  ['partition', script('cut'), script('heal')],
  [
    'one-way partition',
    (host) => Promise.all(othersOf(host).map(({ name }) => cluster.script('cut', '--one-way', name, host.name))),
    () => cluster.script('heal'),
  ],
  ['loss of the agent', (host) => host.stop('agent', 'KILL'), (host) => host.start('agent')],
  ['loss of Docker', (host) => host.stop('engine', 'KILL'), (host) => host.start('engine')],
  [
    'full disk',
    (host) => host.exec('sh', '-c', '! fallocate -l 1T "$0"', fillerOf(host)),
    (host) => host.exec('rm', fillerOf(host)),
  ],
];
const cycles = Array.from({ length: Number(process.env.SHOAL_HA_CYCLES ?? faults.length) }, (_, index) => {
  const [kind, begin, end] = faults[index % faults.length] ?? expect.fail();
  return { kind, begin, end, role: Math.floor(index / faults.length) % 2 === 0 ? 'primary' : 'sync' };
});

async function replicas(): Promise<Container[]> {
  const { body } = await (hosts[0] ?? expect.fail()).api<{ items: Container[] }>(
    'GET',
    '/v1/containers?stack=shop&app=db',
  );
  return body.items.filter(({ ready, hostStatus }) => ready && hostStatus === 'alive');
}

async function hostOf(role: string): Promise<RealHost> {
  const holder = (await replicas()).find(({ roles }) => roles?.some(({ name }) => name === role));
  return hosts.find(({ name }) => name === holder?.hostName) ?? expect.fail(`no replica is ${role}`);
}

async function untilComplete(): Promise<void> {
  const streaming = "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND usename = 'shoal_ha'";
  const roles = async () => (await replicas()).flatMap(({ roles = [] }) => roles.map(({ name }) => name)).sort();
  await vi.waitFor(async () => {
    expect(await roles()).toEqual(['primary', 'replica', 'replica', 'sync', 'sync']);
    expect(await sql(streaming)).toBe('2');
  }, PATIENT);
  await moreRows(hosts);
}

async function expectNoLoss(what: string, sinceMs: number, faulty?: RealHost): Promise<void> {
  const acknowledged = [...writers.values()].flatMap((writer) => writer.committedBefore());
  const stored = new Set((await sql('SELECT n FROM written')).split('\n').map(Number));
  const lost = acknowledged.filter((row) => !stored.has(row));
  const gapMs = Math.max(...writersOn(othersOf(faulty)).map((writer) => writer.longestGapSince(sinceMs)));
  console.log(
    `${what}: lost ${lost.length} of ${acknowledged.length} commits, no writes for ${(gapMs / 1_000).toFixed(1)} s`,
  );
  expect(lost).toEqual([]);
}

async function writeDuringFault(some: readonly RealHost[]): Promise<void> {
  for (const endMs = Date.now() + FAULT_MS; Date.now() < endMs;) await moreRows(some);
}

async function runCycle({ kind, begin, end, role }: (typeof cycles)[number]): Promise<void> {
  const host = await hostOf(role);
  const sinceMs = Date.now();
  await begin(host);
  try {
    await writeDuringFault(othersOf(host));
    // Small commits may fit into the files that exist.
    await queryPostgres(
      { hosts: othersOf(host), app: 'shop/client', variable: 'DATABASE_URL' },
      'CREATE TABLE large AS SELECT generate_series(1, 50000); DROP TABLE large',
    );
  } finally {
    await end(host);
  }
  await untilComplete();
  await expectNoLoss(`${kind} (${role}, ${host.name})`, sinceMs, host);
}

describe('a highly available database', { tags: 'long', timeout: 900_000 }, () => {
  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'ha', hosts: 4 });
    hosts = [...cluster.hosts];
    await cluster.script('registry');
    await cluster.script('registry', 'push', `${IMAGE}=${RECIPE}`);
    await shoal('image upstream set docker.io --url http://registry.test:5000');
    await shoal(`db create shop/db --engine postgres --image ${IMAGE} --ha`);
    await shoal('db link shop/db shop');
    await shoal('db link shop/db shop --for-reads');
    await shoal(`deploy shop/client --image ${IMAGE} --mode global --tmpfs ${VOLUME} -- sleep infinity`);
    for (const [index, host] of hosts.entries())
      writers.set(
        host,
        await PostgresWriter.start(
          { hosts: [host], app: 'shop/client', variable: 'DATABASE_URL' },
          INTERVAL_MS,
          index * 1e8,
        ),
      );
    await untilComplete();
    // A rewind copies all of the log, which would take minutes on the test network.
    for (const setting of ["wal_keep_size = '48MB'", 'wal_recycle = off']) await sql(`ALTER SYSTEM SET ${setting}`);
  }, 1_800_000);

  afterAll(async () => {
    await Promise.all([...writers.values()].map((writer) => writer.stop()));
    await cluster?.down();
  });

  it('serves reads from standbys that have the settings of the primary', async () => {
    await shoal('db shell shop/db -- -c', "ALTER SYSTEM SET work_mem = '7MB'");
    const query = "SELECT pg_is_in_recovery(), current_setting('work_mem')";
    await expect.poll(() => sql(query, 'DATABASE_READ_URL'), PATIENT).toBe('t|7MB');
  });

  it.each([
    ['https://0.db:2379/version', /SSL/],
    ['https://0.db:2380/version', /SSL/],
    ['http://0.db:8008/reload', /401/],
  ])('refuses %s without credentials', async (url, error) => {
    const post = `import ssl, urllib.request as r; r.urlopen('${url}', b'', context=ssl._create_unverified_context())`;
    await expect(shoal('exec shop/db/1 -- python3 -c', post)).rejects.toThrow(error);
  });

  it('works while all agents are down', async () => {
    const sinceMs = Date.now();
    await Promise.all(hosts.map((host) => host.stop('agent', 'KILL')));
    await writeDuringFault(hosts);
    await Promise.all(hosts.map((host) => host.start('agent')));
    await untilComplete();
    await expectNoLoss('all agents down', sinceMs);
  });

  it('comes back after all hosts were off', async () => {
    const sinceMs = Date.now();
    for (const power of ['off', 'on']) await Promise.all(hosts.map(script(power)));
    await untilComplete();
    await expectNoLoss('all hosts off', sinceMs);
  });

  it('switches over for a drain, moves the replica, and restarts', async () => {
    const [host, sinceMs] = [await hostOf('primary'), Date.now()];
    await shoal(`host drain ${host.name}`);
    await expect.poll(async () => (await hostOf('primary')).name === host.name, PATIENT).toBe(false);
    await shoal(`host drain ${host.name} --cancel`);
    await untilComplete();
    const used = (await replicas()).map(({ hostName }) => hostName);
    await shoal(`volume move shop/db-data-1 --to ${hosts.find(({ name }) => !used.includes(name))?.name}`);
    await shoal('restart shop/db');
    await untilComplete();
    await expectNoLoss('maintenance', sinceMs);
    const { stats }: { stats: DatabaseStats } = JSON.parse(await shoal('db show shop/db --json'));
    expect(stats.replicas.map(({ role }) => role).sort()).toEqual(['primary', 'synchronous', 'synchronous']);
  });

  it.each(cycles.filter(({ kind }) => kind !== 'full disk'))('survives: $kind, $role', runCycle);

  it('replaces the replica of a removed host', async () => {
    const [host, sinceMs] = [await hostOf('primary'), Date.now()];
    await cluster.script('off', host.name);
    hosts = othersOf(host);
    await moreRows(hosts);
    await shoal(`host rm ${host.name} --force --yes`);
    await untilComplete();
    await expectNoLoss('replacement', sinceMs);
  });

  // A small disk does not outlast a power cut, so these come last.
  describe('on small disks', () => {
    beforeAll(async () => {
      for (const host of hosts) {
        await shrinkDisk(cluster, host, 8_000);
        await untilComplete();
      }
    }, 900_000);

    it.each(cycles.filter(({ kind }) => kind === 'full disk'))('survives: $kind, $role', runCycle);
  });

  it('converts back under writes', async () => {
    const sinceMs = Date.now();
    await shoal('db ha shop/db --off --yes');
    await moreRows(hosts);
    await expectNoLoss('conversion', sinceMs);
    expect(await sql("SELECT count(*) FROM pg_roles WHERE rolname = 'shoal_ha'")).toBe('0');
    expect(await sql('SELECT pg_is_in_recovery()', 'DATABASE_READ_URL')).toBe('f');
  });
});
