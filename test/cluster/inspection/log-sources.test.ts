/** @module-tag long */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { deleteApp } from '../../framework/deploys.ts';
import { RealCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';

const START = 'logger -t boot started; mkdir -p /log; echo first >>/log/app.log; exec httpd -f';
const COLLECTOR =
  "require('node:net').createServer((s) => s.on('error', () => {}).pipe(process.stdout, { end: false })).listen(5514)";

let cluster: RealCluster;
let host: RealHost;
let stopCollector = () => {};
let forwarded = '';

const shoal = (...args: string[]) => host.exec('shoal', ...args);
const docker = (...args: string[]) => host.exec('docker', ...args);
const nameOf = async (filter: string) => (await docker('ps', '-f', `name=${filter}`, '--format', '{{.Names}}')).trim();
const inApp = async (script: string) => docker('exec', await nameOf('team-web'), 'sh', '-c', script);
const countIn = (text: string, part: string) => text.split(part).length - 1;

/** Waits until the app's history has all these texts, and returns it. */
const logWith = (...texts: string[]) =>
  waitFor(texts.join(', '), async () => {
    const log = await shoal('logs', 'team/web', '--since', '1h');
    return texts.every((text) => log.includes(text)) && log;
  });

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'o', hosts: 1 });
  host = cluster.host(1);
  const collector = await host.spawnInNetwork(process.execPath, '-e', COLLECTOR);
  collector.stdout.on('data', (data) => (forwarded += data));
  stopCollector = () => collector.kill();
  await host.api('PATCH', '/v1/stacks/team', { body: {} });
  await shoal('mesh', 'log-forward', 'set', 'siem', '--to', 'syslog+tcp://127.0.0.1:5514');
  const flags = '--dev-log --log-file /log/*.log --log-file /data/db.log -v data:/data --entrypoint sh';
  await shoal('deploy', 'team/web', '--image', 'shoal-test:1', ...flags.split(' '), '--', '-c', START);
});

afterAll(async () => {
  stopCollector();
  await cluster?.down();
});

it('adds files and syslog messages to the log and to log forwards, with their source', async () => {
  await inApp('echo in-volume >>/data/db.log; logger -p daemon.err -t job failed');
  await logWith('[syslog] notice boot: started', '[/log/app.log] first', '[/data/db.log] in-volume');
  await waitFor('forwarded lines', () => /<11>1 [^\]]*source="syslog"[^\]]*] err job: failed/.test(forwarded));
  await waitFor('a forwarded file', () => forwarded.includes('source="/log/app.log"'));
  expect(await shoal('logs', 'team/web')).toContain('[/log/app.log] first');
});

it("reads none of the host's files through links, and says why", async () => {
  await host.exec('sh', '-c', 'echo host-secret >/run/host-secret');
  await inApp(`cd /log; ln -s /run/host-secret a.log; ln -s ../../../../run/host-secret b.log; mkfifo fifo.log
    ln -s /proc/self/root/run/host-secret proc.log; ln -s /dev/stdout out.log; ln -s /dev/zero zero.log; echo last >z.log`);
  const refused = ['fifo', 'proc', 'out', 'zero'].map((name) => `[shoal] /log/${name}.log is not collected`);
  expect(await logWith(...refused, '[/log/z.log] last')).not.toContain('host-secret');
});

it('blocks nothing while the agent is down, and loses and repeats nothing', async () => {
  await host.stop('agent');
  await inApp(
    `seq 2000 | logger -t down; echo before >>/log/app.log; mv /log/app.log /log/app.log.1; echo after >/log/app.log`,
  );
  await host.start('agent');
  await inApp('logger -t up again');
  const log = await logWith('down: 2000', 'up: again', '] before', '] after');
  expect(['down: ', 'boot: started', '] first', 'in-volume'].map((part) => countIn(log, part))).toEqual([
    2000, 1, 1, 1,
  ]);
});

it('reports a stopped relay, and replaces it when the container restarts', async () => {
  await docker('rm', '-f', await nameOf('syslog'));
  await logWith('/dev/log no longer accepts messages');
  await inApp('echo dying >/log/crash.log; kill $(pidof httpd)').catch(() => {});
  await waitFor('the next start', async () => countIn(await logWith('] dying'), 'boot: started') === 2);
});

it("continues in a volume after a redeploy, and shows a removed container's lines around a time", async () => {
  const name = await nameOf('team-web');
  await inApp('logger -t old goodbye');
  const at = new Date().toISOString();
  await shoal('deploy', 'team/web', '--from', 'latest', '--env', 'A=1');
  await waitFor('one container', async () => !(await nameOf('team-web')).includes(name));
  await inApp('echo next-version >>/data/db.log');
  expect(countIn(await logWith('next-version'), 'in-volume')).toBe(1);
  const around = await shoal('logs', `team/web/${name}`, '--around', at);
  expect([around.includes('old: goodbye'), around.includes('next-version')]).toEqual([true, false]);
});

it('keeps the lines of a job, but not its relay', async () => {
  const flags = '--restart never --dev-log --entrypoint sh'.split(' ');
  await shoal('deploy', 'team/job', '--image', 'shoal-test:1', ...flags, '--', '-c', 'logger -t job done');
  await waitFor('its line', async () => (await shoal('logs', 'team/job')).includes('job: done'));
  await waitFor('one relay', async () => countIn(await nameOf('syslog'), 'syslog') === 1);
  await deleteApp(host, 'team/job');
});

it('collects the files of a job that exits at once, or says that it could not', async () => {
  const flags = '--restart never --log-file /a.log --entrypoint sh'.split(' ');
  await shoal('deploy', 'team/job', '--image', 'shoal-test:1', ...flags, '--', '-c', 'echo done >/a.log');
  await waitFor('its line', async () => /] done|exited before its log files/.test(await shoal('logs', 'team/job')));
  await deleteApp(host, 'team/job');
});

it("reads past a line of Docker's log that a power cut damaged", async () => {
  const path = (await docker('inspect', '-f', '{{.LogPath}}', await nameOf('team-web'))).trim();
  await inApp('echo before-damage >/proc/1/fd/1');
  await logWith('before-damage');
  await host.stop('agent');
  await host.exec('sh', '-c', 'head -c 100 /dev/zero >>"$0"', path);
  await inApp('echo damaged >/proc/1/fd/1; echo after-damage >/proc/1/fd/1');
  await host.start('agent');
  await logWith('after-damage');
  await shoal('deploy', 'team/web', '--from', 'latest', '--env', 'A=2');
  const log = await logWith('after-damage');
  expect(['before-damage', 'log file is damaged', 'after-damage'].map((part) => countIn(log, part))).toEqual([1, 1, 1]);
});

it('leaves no relay behind', async () => {
  await deleteApp(host, 'team/web');
  await waitFor('no container', async () => (await docker('ps', '-aq')).trim() === '');
  expect((await host.exec('ls', `${cluster.dataDirOf(host)}/syslog`)).trim()).toBe('');
});
