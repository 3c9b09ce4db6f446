/** @module-tag long */
import { execFile } from 'node:child_process';
import { cp, mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { RealCluster, TEST_IMAGES } from '../../../framework/real-cluster.ts';
import { rootShell } from '../../../framework/root-shell.ts';

// Installs, uses and upgrades a worker behind NAT, on two Debian machines with systemd.

const PACKAGE = join(import.meta.dirname, '../../../../scripts/package');
const [OLD, NEW] = ['1.0.0', '1.0.1'];
const ON_WORKER = '--allow-workers --constraint worker-host==true';
const STARTS = "docker inspect -f '{{.Name}} {{.State.StartedAt}}' $(docker ps -qf label=shoal.container) | sort";

let cluster: RealCluster;

const { on, onAll, eventually } = rootShell(() => cluster);

async function buildReleases(folder: string): Promise<void> {
  for (const version of [OLD, NEW]) {
    const flags = ['--fast', '--target', 'linux-x64', '--version', version, '--out', join(folder, version)];
    await promisify(execFile)(PACKAGE, flags);
  }
}

beforeAll(async () => {
  await using releases = await mkdtempDisposable(join(tmpdir(), 'shoal-releases-'));
  await buildReleases(releases.path);
  cluster = await RealCluster.up({ purpose: 'wi', hosts: 2, systemd: true, nat: { h2: 'random' } });
  await cp(releases.path, cluster.sharedFolder, { recursive: true });
  await cluster.script('registry', '--login', 'bot:upstream-marker');
  const image = [`docker-archive:${TEST_IMAGES}:shoal-test:1`, 'docker://127.0.0.1:5000/library/web:1'];
  const flags = ['--dest-tls-verify=false', '--dest-creds=bot:upstream-marker'];
  await cluster.script('exec', 'registry', '--', 'skopeo', 'copy', ...flags, ...image);
}, 600_000);
afterAll(() => cluster?.down());

beforeEach(({ onTestFailed }) =>
  onTestFailed(async () => console.error(...(await onAll("journalctl -n 25 -u 'shoal*'").catch(() => [])))),
);

it('installs a worker with the printed command', async () => {
  const archive = `/mnt/${OLD}/shoal-${OLD}-linux-x64.tar.gz`;
  await on('h1', `tar -xf ${archive}; cd shoal*; INSTALL_SHOAL_ARCHIVE=${archive} ./install.sh`);
  await on('h2', await on('h1', 'shoal host add --worker --name edge'));
  await eventually('h1', 'shoal host ls').toMatch(/edge.*healthy/);
});

it('pulls a private upstream image without its login', async () => {
  const login = '--username bot --password-file -';
  await on('h1', `echo upstream-marker | shoal image upstream set docker.io --url http://registry.test:5000 ${login}`);
  await on('h1', `shoal deploy shop/web --image web:1 ${ON_WORKER}`);
  expect(await on('h2', 'docker ps')).toContain('shop');
  expect(await on('h2', 'grep -rl upstream-marker /var/lib/shoal /etc/shoal || true')).toBe('');
});

it('builds with a secret, and runs the image on both hosts', async () => {
  const step = 'head -c 20000000 /dev/urandom >/bulk; wc -c </run/secrets/key >/www/size';
  await on('h1', 'shoal host set h1 --label builds=off; printf hunter2 | shoal secret set shop/key');
  await on('h1', `mkdir src; printf 'FROM web:1\\nRUN --mount=type=secret,id=key ${step}' >src/Dockerfile`);
  const log = await on('h1', 'shoal build src --tag shop/app:1 --secret key --build-disk 1000g --allow-workers 2>&1');
  expect(log).toMatch(/Building on edge.*Pushed shop\/app:1/s);
  await on('h1', 'shoal deploy shop/app --image shop/app:1 --mode global --allow-workers');
  const read = 'docker exec $(docker ps -qf label=shoal.app=app) cat /www/size';
  expect(await onAll(read)).toEqual(['7', '7']);
});

it('upgrades the worker without restarting a container', async () => {
  const before = await on('h2', STARTS);
  await on('h1', `shoal mesh upgrade /mnt/${NEW}`);
  const { steps } = JSON.parse(await on('h1', 'shoal op show mesh-upgrade --json'));
  expect(steps.at(-1)).toMatchObject({ name: 'upgrade-host edge', state: 'done' });
  expect(await on('h2', 'shoal --version')).toContain(NEW);
  expect(await on('h2', STARTS)).toBe(before);
});

it('restarts a container while it is cut off', async () => {
  const running = 'docker ps -qf label=shoal.app=web | wc -l';
  await cluster.script('cut', 'h2');
  await on('h2', 'systemctl stop shoal; docker kill $(docker ps -qf label=shoal.app=web); systemctl start shoal');
  await eventually('h2', running).toBe('1');
});
