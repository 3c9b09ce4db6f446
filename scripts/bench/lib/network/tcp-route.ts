import type { RealCluster } from '../../../../test/framework/real-cluster.ts';
import { waitFor } from '../../../../test/framework/wait.ts';
import { median, round, runs, table, waitForIdle } from '../results.ts';
import type { Apps } from './apps.ts';
import { APP, containersOn, megabitsPerSecond, run, SECONDS } from './tunnel.ts';

// A client on one host connects to a TCP route on a second, whose replica runs on a third. It measures one stream of iperf3, and
// how many connections per second 16 clients can open, read from and close.

const [IPERF_PORT, SERVER_PORT] = [5_201, 5_202];
const SERVER = `require('node:net').createServer((socket) => socket.on('error', () => {}).end('x')).listen(${SERVER_PORT})`;
const CLIENT = `
  const [host, seconds] = process.argv.slice(1);
  let count = 0;
  const next = () => require('node:net').connect(${SERVER_PORT}, host).on('data', () => count++).on('close', next);
  for (let client = 0; client < 16; client++) next();
  setTimeout(() => { console.log(count / seconds); process.exit(); }, seconds * 1000);`;

export async function measureTcpRoute(cluster: RealCluster, apps: Apps) {
  await apps.deploy(APP, 1);
  const [replica] = (await Promise.all(cluster.hosts.map(containersOn))).flat();
  const [entry, host] = cluster.hosts.filter((other) => other !== replica?.host);
  if (replica === undefined || entry === undefined || host === undefined) throw new Error('it needs three hosts');
  for (const port of [IPERF_PORT, SERVER_PORT]) await apps.route(APP, { protocol: 'tcp', port, targetPort: port });
  // The servers end with their host.
  await run(replica, 'iperf3', '--server', '--daemon');
  await run(replica, 'sh', '-c', '"$0" -e "$1" >/dev/null 2>&1 &', process.execPath, SERVER);
  const [from, to] = [
    { host, enter: [], address: host.ip },
    { host: entry, enter: [], address: entry.ip },
  ];
  await waitFor('the route to connect', () => megabitsPerSecond(from, to, 1));

  await waitForIdle();
  const all = { mbitPerSecond: [] as number[], connectionsPerSecond: [] as number[] };
  for (let turn = 0; turn < runs(5); turn++) {
    all.mbitPerSecond.push(await megabitsPerSecond(from, to, SECONDS));
    all.connectionsPerSecond.push(
      round(Number(await run(from, process.execPath, '-e', CLIENT, entry.ip, `${SECONDS}`))),
    );
  }
  await apps.remove(APP);
  const medians = { mbitPerSecond: median(all.mbitPerSecond), connectionsPerSecond: median(all.connectionsPerSecond) };
  table('tcp-route', { 'through another host': medians });
  return { ...medians, all };
}
