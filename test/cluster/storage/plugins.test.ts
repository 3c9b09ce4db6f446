import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import { waitFor } from '../../framework/wait.ts';
import { runIn } from '../traffic/fixtures.ts';

const PASSWORD = 'correct-horse';
const poll = { timeout: 120_000, interval: 1_000 };
/** The configuration for `docker plugin create`. */
const MANAGED = {
  entrypoint: ['/usr/bin/rclone', 'serve', 'docker', '--base-dir=/mnt', '--cache-dir=/tmp', '--config=/tmp/conf'],
  env: [{ name: 'PATH', value: '/usr/bin' }],
  interface: { socket: 'rclone.sock', types: ['docker.volumedriver/1.0'] },
  linux: { capabilities: ['CAP_SYS_ADMIN'], devices: [{ path: '/dev/fuse' }] },
  network: { type: 'host' },
  propagatedMount: '/mnt',
};
let cluster: RealCluster;
let uploads: string;
let file: string;

const tryShoal = (line: string) => runInCluster(cluster, 'h1', ['shoal', ...line.split(' ')]);

async function shoal(line: string): Promise<string> {
  const { exitCode, out, err } = await tryShoal(line);
  expect(exitCode, `${line}\n${out}${err}`).toBe(0);
  return out + err;
}

/** Starts rclone's plugin with an empty state, as after a reinstall. */
async function startPlugin(number: number): Promise<void> {
  const script = `mkdir -p /run/docker/plugins; dir=$(mktemp -d "$1/rclone.XXXX")
    HOME=$dir setsid rclone serve docker --base-dir "$dir/mounts" --cache-dir "$dir" >"$dir/log" 2>&1 &
    echo $! >/run/rclone.pid`;
  const host = cluster.host(number);
  await host.exec('sh', '-c', script, 'sh', cluster.diskOf(host));
}

const signalPlugin = (number: number, signal: string) =>
  cluster.host(number).exec('sh', '-c', 'kill -s "$1" "$(cat /run/rclone.pid)"', 'sh', signal);

const replicas = () =>
  waitFor(
    'a ready replica on each host',
    async () => {
      const { body } = await cluster.host(1).api<{ items: Container[] }>('GET', '/v1/containers?stack=shop&app=web');
      const ready = body.items.filter(({ ready, hostStatus }) => ready && hostStatus === 'alive');
      return ready.length === 3 ? ready : undefined;
    },
    poll.timeout,
  );

async function expectUploadsEverywhere(): Promise<void> {
  for (const replica of await replicas())
    await expect.poll(async () => (await runIn(cluster, replica, 'ls', '/uploads')).out, poll).toBe('h1\nh2\nh3\n');
}

const composeOf = (password: string) => `
services:
  web:
    image: shoal-test:1
    volumes: [uploads:/uploads]
    deploy: { replicas: 3, placement: { max_replicas_per_node: 1 } }
volumes:
  uploads:
    driver: rclone
    driver_opts:
      { type: webdav, webdav-url: "http://${cluster.host(1).ip}:8099", webdav-user: alice, webdav-pass: "${password}", dir-cache-time: 1s }
    x-shoal: { multiWriter: true }
`;

describe('a volume of `rclone serve docker`', { tags: 'long', timeout: 400_000 }, () => {
  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'vp', hosts: 3 });
    const h1 = cluster.host(1);
    [uploads, file] = [join(cluster.diskOf(h1), 'uploads'), join(cluster.diskOf(h1), 'compose.yaml')];
    await mkdir(uploads);
    const serve = 'HOME=$1/.. setsid rclone serve webdav "$1" --addr :8099 --user alice --pass "$2" >/dev/null 2>&1 &';
    await h1.exec('sh', '-c', serve, 'sh', uploads, PASSWORD);
    await writeFile(file, composeOf((await h1.exec('rclone', 'obscure', PASSWORD)).trim()));
    for (const number of [1, 2]) await startPlugin(number);
  }, 600_000);
  afterAll(() => cluster?.down());

  it('is shared by replicas on three hosts, once all of them have the plugin', async () => {
    await shoal('volume plugin set rclone');
    await expect.poll(() => shoal('volume plugin ls'), poll).toMatch(/rclone +h1, h2 +h3/);
    expect((await tryShoal(`stack deploy shop -f ${file}`)).err).toContain(
      'h3: the volume plugin rclone is not installed',
    );
    await startPlugin(3);
    await expect.poll(() => shoal('volume plugin ls'), poll).toContain('h1, h2, h3');
    await shoal(`stack deploy shop -f ${file}`);
    for (const replica of await replicas()) await runIn(cluster, replica, 'touch', `/uploads/${replica.hostName}`);
    await expectUploadsEverywhere();
    expect(await shoal(`stack deploy shop -f ${file}`)).toMatch(/web +unchanged/);
  });

  it('does not hold up other apps and their new volumes while the plugin hangs', async () => {
    await signalPlugin(2, 'STOP');
    await expect.poll(() => shoal('volume ls'), poll).toContain('rclone does not respond on h2');
    const output = await shoal(
      'deploy other/db --image shoal-test:1 --constraint host==h2 -v data:/data --scratch /cache',
    );
    expect(output).not.toContain('failed');
    await shoal('app rm other/db --yes');
    await shoal('volume rm other/data --yes');
    await expect
      .poll(() => readdir(join(cluster.diskOf(cluster.host(2)), 'docker/volumes')), poll)
      .not.toContain('other.data');
    await signalPlugin(2, 'CONT');
  });

  it('reports the mounts that a crash of the plugin has disconnected, until the app is restarted', async () => {
    await signalPlugin(2, 'KILL');
    await startPlugin(2);
    await expect.poll(() => shoal('status'), poll).toContain('shop/web on h2 cannot read its files');
    await shoal('restart shop/web');
    await expectUploadsEverywhere();
    await expect.poll(() => shoal('status'), poll).not.toContain('cannot read its files');
  });

  it('starts no replica after a reboot without the plugin, and recovers when it is back', async () => {
    await cluster.script('off', 'h3');
    await cluster.script('on', 'h3');
    await expect.poll(() => shoal('event ls --app shop/web'), poll).toContain('rclone is not installed or not running');
    expect(await cluster.host(3).docker.listContainers()).toEqual([]);
    expect((await readdir(join(cluster.diskOf(cluster.host(3)), 'docker/volumes'))).join()).not.toContain('uploads');
    await startPlugin(3);
    await expectUploadsEverywhere();
  });

  it('also works as a managed plugin, which is missing while it is disabled', async () => {
    const h1 = cluster.host(1);
    const folder = join(cluster.diskOf(h1), 'managed');
    await mkdir(join(folder, 'rootfs/tmp'), { recursive: true });
    await writeFile(join(folder, 'config.json'), JSON.stringify(MANAGED));
    const copy = `programs='/usr/bin/rclone /usr/bin/fusermount /usr/bin/fusermount3'
      cp -L --parents $programs $(ldd $programs | grep -o '/lib[^ ]*' | sort -u) "$1/rootfs"`;
    await h1.exec('sh', '-c', copy, 'sh', folder);
    await h1.exec('docker', 'plugin', 'create', 'test/rclone', folder);
    await shoal('volume plugin set test/rclone');
    await expect.poll(() => shoal('volume plugin ls'), poll).toMatch(/test\/rclone {10,}h1, h2, h3/);
    await h1.exec('docker', 'plugin', 'enable', 'test/rclone');
    await expect.poll(() => shoal('volume plugin ls'), poll).toMatch(/test\/rclone +h1 +h2, h3/);
    await shoal('volume create managed/bin --driver test/rclone --driver-opt remote=/usr/bin');
    await shoal('deploy managed/app --image shoal-test:1 -v bin:/remote:ro');
    const id = (await h1.exec('docker', 'ps', '-qf', 'name=managed-app')).trim();
    expect(await h1.exec('docker', 'exec', id, 'ls', '/remote')).toContain('rclone');
  });

  it('keeps its files when the stack and its volumes are removed', async () => {
    await shoal('stack rm shop --purge --volumes --yes');
    expect(await shoal('volume ls shop')).toContain('no volumes');
    expect(await readdir(uploads)).toEqual(['h1', 'h2', 'h3']);
  });
});
