import { writeFile } from 'node:fs/promises';
import { SUPERVISOR_PY } from '../../agent/data/databases/ha/core/programs/generated.ts';
import { x509Signer } from '../../agent/traffic/certificates/x509-signer.ts';
import type { Database } from '../../protocol/schemas/data/database.ts';
import type { Container } from '../../protocol/schemas/foundation/host.ts';
import { RealCluster } from '../../test/framework/real-cluster.ts';
import type { RealHost } from '../../test/framework/real-host.ts';
import { waitFor } from '../../test/framework/wait.ts';
import { chosenParts, isQuick, median, round, runs, table, waitForIdle, writeResults } from './lib/results.ts';

// Compares pgbench on `shoal db` with the same servers in plain Docker. The client runs on the primary's host, and the two take turns.

const PARTS = ['single', 'ha'];
const IMAGE = 'postgres:15-bookworm';
const MIRRORED = `127.0.0.1:5000/docker.io/library/${IMAGE}`;
const SERVER = '-d --name plain --shm-size 128m -v plain:/var/lib/postgresql/data';
const WAIT_MS = 300_000;

const cluster = await RealCluster.up({ purpose: 'b', hosts: 3, memory: '4g' });
const first = cluster.host(1);
const run = (host: RealHost, line: string) => host.exec('sh', '-ec', line);
const inPlain = (line: string) => run(first, `docker exec plain-client sh -c '${line} "$DATABASE_URL"'`);
const show = async (): Promise<Database> => JSON.parse(await run(first, 'shoal db show bench/db --json'));

async function inShoal(line: string): Promise<string> {
  const { containerId } = await show();
  const all: Container[] = JSON.parse(await run(first, 'shoal ps bench --json'));
  const { hostId } = all.find(({ id }) => id === containerId) ?? {};
  const client = all.find((each) => each.app === 'client' && each.hostId === hostId);
  return run(first, `shoal exec ${client?.name} -- sh -c '${line} "$DATABASE_URL"'`);
}

const untilTrue = (client: typeof inPlain, query: string) =>
  waitFor(query, async () => (await client(`sleep 1; psql -Atc "${query}"`)).trim() === 't', WAIT_MS);

async function compare(title: string, standbys: number) {
  await waitFor('the archive', async () => (await show()).recovery?.ranges.some(({ toAt }) => !toAt), WAIT_MS);
  for (const client of [inShoal, inPlain])
    await untilTrue(client, `SELECT count(replay_lsn) = ${standbys} FROM pg_stat_replication`);
  const [shoalTps, dockerTps]: [number[], number[]] = [[], []];
  const tps = async (client: typeof inPlain) => {
    // A checkpoint or the archiving of one turn must not run in the next.
    await waitForIdle();
    const output = await client(`pgbench -c 8 -T ${isQuick ? 10 : 30}`);
    await client('psql -c CHECKPOINT');
    return Number(/tps = ([\d.]+)/.exec(output)?.[1]);
  };
  for (const client of [inShoal, inPlain]) await client('pgbench -iq -s 10');
  for (let pair = 0; pair < runs(3); pair++) {
    shoalTps.push(await tps(inShoal));
    dockerTps.push(await tps(inPlain));
  }
  const percent = round((100 * median(shoalTps)) / median(dockerTps));
  table(`${title}, transactions/s`, {
    median: { shoal: round(median(shoalTps)), docker: round(median(dockerTps)), percent },
  });
  return { percent, shoalTps, dockerTps };
}

/** Runs the image and the settings of Shoal's replicas on the hosts' own network, which is not encrypted. */
async function compareReplicated() {
  await run(first, 'shoal db ha bench/db --yes; docker stop -t 60 plain; docker rm plain');
  const image = `127.0.0.1:5000/${(await show()).ha?.image}`;
  const validity = { notBeforeMs: 0, notAfterMs: Date.now() + 86_400_000 };
  const { certPem, keyPem } = await x509Signer.createAuthority('db', validity, ['127.0.0.1', '0.db', '1.db', '2.db']);
  const names = cluster.hosts.map(({ ip }, index) => `--add-host ${index}.db:${ip}`).join(' ');
  for (const [index, host] of cluster.hosts.entries()) {
    const script = `${cluster.diskOf(host)}/replica.py`;
    await writeFile(script, SUPERVISOR_PY);
    const identity = `--hostname ${index}.db -e SHOAL_REPLICA=${index} -e SHOAL_APP=db -e HA_KEY='${certPem}${keyPem}'`;
    const mounts = `-v etcd:/var/lib/shoal-ha -v ${script}:/replica.py --tmpfs /run/shoal-ha`;
    await run(
      host,
      `docker run ${SERVER} --init --network host ${names} ${identity} ${mounts} ${image} python3 /replica.py run`,
    );
  }
  return compare('three replicas; only those of Shoal encrypt their network', 2);
}

try {
  const parts = chosenParts(PARTS, PARTS);
  await cluster.script('registry');
  await cluster.script('registry', 'push', `${IMAGE}=postgres-apt`);
  await run(
    first,
    `shoal image upstream set docker.io --url http://registry.test:5000
    shoal db create bench/db --engine postgres --image ${IMAGE}
    shoal db link bench/db bench
    shoal deploy bench/client --image ${IMAGE} --mode global --tmpfs /var/lib/postgresql/data -- sleep infinity
    docker run ${SERVER} --network host -e POSTGRES_USER=app -e POSTGRES_PASSWORD=x ${MIRRORED}
    docker run -d --name plain-client -e DATABASE_URL=postgresql://app:x@${first.ip}/app ${MIRRORED} sleep infinity`,
  );
  await untilTrue(inPlain, 'SELECT true');
  writeResults('databases', {
    single: parts.includes('single') ? await compare('one server', 0) : undefined,
    ha: parts.includes('ha') ? await compareReplicated() : undefined,
  });
} finally {
  await cluster.down();
}
