import { patroni, primaryOf } from '../../../test/apps/applications/patroni.ts';
import { type Container, createSite, eventually, imagesOf, Project } from '../../../test/apps/project.ts';
import { RealCluster } from '../../../test/framework/real-cluster.ts';
import { waitUntilAllAlive } from './agent-process.ts';
import { runs, spread, table } from './results.ts';

/** Prints the time in milliseconds at which `primary.db` first leads to another server, which accepts writes. */
const POLLER = `
import socket, sys, time, psycopg2
while True:
    try:
        # libpq waits at least 2 s for a host that is off.
        socket.create_connection(('primary.db', 5432), 0.1).close()
        with psycopg2.connect(host='primary.db', user='postgres') as connection:
            cursor = connection.cursor()
            cursor.execute("SELECT pg_is_in_recovery(), inet_server_addr()")
            is_replica, address = cursor.fetchone()
        connection.close()
        if not is_replica and address != sys.argv[1]:
            break
    except (OSError, psycopg2.Error):
        pass
    time.sleep(0.1)
print(time.time() * 1000)
`;

/** Returns when Patroni last logged that it had promoted this member. All hosts share the machine's clock. */
async function promotionMs({ host, id }: Container): Promise<number> {
  const log = await host.docker.getContainer(id).logs({ stdout: true, stderr: true, timestamps: true });
  const times = [...log.toString().matchAll(/(\d{4}-[\d-]+T[\d:.]+Z) .*promoted self to leader/g)];
  const time = times.at(-1)?.[1];
  if (time === undefined) throw new Error('the new primary has logged no promotion');
  return Date.parse(time);
}

async function measure(project: Project, fault: 'switchover' | 'powerCut'): Promise<number> {
  const { cluster } = project.site;
  await eventually('three members', () => patroni.probe(project));
  const old = await primaryOf(project);
  const client = (await project.containers('client')).find(({ host }) => host !== old.host);
  if (client === undefined) throw new Error('no client runs on another host than the primary');
  const { Config } = await old.host.docker.getContainer(old.id).inspect();
  const switchOver = ['patronictl', '--config-file', '/etc/patroni.yml', 'switchover', '--force'];
  const [followedMs] = await Promise.all([
    project.exec(client, 'python3', '-c', POLLER, Config.Labels['shoal.address'] ?? ''),
    fault === 'powerCut' ? cluster.script('off', old.host.name) : project.exec(old, ...switchOver),
  ]);
  if (fault === 'powerCut') await cluster.script('on', old.host.name);
  await eventually('three members', () => patroni.probe(project));
  return Number(followedMs) - (await promotionMs(await primaryOf(project)));
}

/** Measures the time from Patroni's promotion of a member until a client's query to `primary.db` reaches it. */
export async function measureRoles() {
  await using cleanup = new AsyncDisposableStack();
  const cluster = await RealCluster.up({ purpose: 'b', hosts: 3, memory: '4g' });
  cleanup.defer(() => cluster.down());
  await waitUntilAllAlive(cluster.hosts);
  const project = await Project.create(await createSite(cluster, await imagesOf([patroni])), patroni);
  await project.deploy();
  const times = { switchover: [] as number[], powerCut: [] as number[] };
  for (const fault of ['switchover', 'powerCut'] as const)
    for (let run = 0; run < runs(3); run++) times[fault].push(await measure(project, fault));
  const results = { switchoverMs: spread(times.switchover), powerCutMs: spread(times.powerCut) };
  table('from the promotion until primary.db follows', results);
  return results;
}
