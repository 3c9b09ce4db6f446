/** @module-tag long */
import { execFile } from 'node:child_process';
import { cp, mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { RealCluster, TEST_IMAGES } from '../../../framework/real-cluster.ts';
import { rootShell } from '../../../framework/root-shell.ts';
import { waitFor } from '../../../framework/wait.ts';

// Runs the whole cycle of a pool on Debian machines with systemd. The driver keeps its machines as files,
// and the test is the provider: it boots a host for each, runs the user data as cloud-init does, and cuts the power after a deletion.

const PACKAGE = join(import.meta.dirname, '../../../../scripts/package');
/** The agent's sandbox lets a driver write only there. */
const CLOUD = '/var/lib/shoal/lab/machines';
const DRIVER = String.raw`#!/bin/sh
set -e
[ "$LAB_TOKEN" = hunter2 ] || { echo "wrong token $LAB_TOKEN" >&2; exit 1; }
mkdir -p ${CLOUD}; cd ${CLOUD}
request=$(cat)
field() { printf %s "$request" | sed "s/.*\"$1\":\"\([a-z0-9-]*\)\".*/\1/"; }
case $1 in
  create) printf %s "$request" >"../new"; mv ../new "$(field name)"; echo "{\"id\":\"$(field name)\"}" ;;
  list) echo "{\"machines\":[$(ls | sed 's/.*/{"id":"&","name":"&"}/' | paste -sd,)]}" ;;
  delete) rm "$(field id)"; echo '{}' ;;
esac
`;

let cluster: RealCluster;
const { on, eventually } = rootShell(() => cluster);
const machines = async () => (await on('h1', `ls ${CLOUD}`)).split('\n').filter(Boolean);

beforeAll(async () => {
  await using release = await mkdtempDisposable(join(tmpdir(), 'shoal-release-'));
  await promisify(execFile)(PACKAGE, ['--fast', '--target', 'linux-x64', '--out', release.path]);
  cluster = await RealCluster.up({ purpose: 'pool', hosts: 2, systemd: true });
  await cluster.script('off', 'h2');
  await cp(release.path, cluster.sharedFolder, { recursive: true });
  await cluster.script('registry');
  const image = [`docker-archive:${TEST_IMAGES}:shoal-test:1`, 'docker://127.0.0.1:5000/library/web:1'];
  await cluster.script('exec', 'registry', '--', 'skopeo', 'copy', '--dest-tls-verify=false', ...image);
  await on(
    'h1',
    'tar -xf /mnt/shoal-[0-9]*.tar.gz; INSTALL_SHOAL_ARCHIVE=$(ls /mnt/shoal-[0-9]*.tar.gz) SHOAL_MEMORY=1g shoal*/install.sh',
  );
  await on('h1', 'shoal image upstream set docker.io --url http://registry.test:5000');
  await on('h1', `echo ${btoa(DRIVER)} | base64 -d | install -D /dev/stdin /etc/shoal/pool-drivers/lab`);
}, 600_000);
afterAll(() => cluster?.down());

it('creates a machine for a deploy, and deletes it once the rest can hold its replicas', { timeout: 600_000 }, async ({
  onTestFailed,
}) => {
  onTestFailed(async () =>
    console.error(
      await on(
        'h1',
        'shoal host pool show lab; shoal host ls; shoal ps; shoal event ls; cat deploy.log; journalctl -n 20 -u shoal',
      ),
    ),
  );
  const set = 'shoal host pool set lab --memory 2g --cpu 1 --max 1 --idle 30s --price 0.1 --credentials-file - 2>&1';
  expect(await on('h1', `${set} --driver hcloud --setting image=a --setting type=b </dev/null || true`)).toMatch(
    /On h1.*cannot run hcloud/,
  );
  expect(await on('h1', `echo LAB_TOKEN=guess | ${set} --driver lab || true`)).toContain('wrong token ***');
  await on('h1', `echo LAB_TOKEN=hunter2 | ${set} --driver lab`);
  const deploy = 'shoal deploy shop/web --image web:1 --allow-workers';
  expect(await on('h1', `${deploy} --memory 600m --replicas 4 2>&1 || true`)).toContain('its maximum of 1 machine');
  expect(await on('h1', `${deploy} --memory 600m --replicas 2 --dry-run 2>&1`)).toContain(
    'would wait for new machines',
  );
  expect(await machines()).toEqual([]);

  await on('h1', `${deploy} --memory 600m --replicas 2 --route shop.localhost:80 >deploy.log 2>&1 &`);
  const name = await waitFor('a machine', async () => (await machines())[0]);
  const { userData } = JSON.parse(await on('h1', `cat ${CLOUD}/${name}`));
  await cluster.script('on', 'h2');
  await on(
    'h2',
    `echo ${btoa(userData)} | base64 -d | install /dev/stdin part-001; timeout 150 env -i PATH=$PATH ./part-001 </dev/null`,
  );
  await eventually('h1', 'cat deploy.log').toMatch(
    new RegExp(`waiting for a machine of pool lab.*on ${name} healthy`, 's'),
  );
  await eventually('h1', "curl -sf -m 3 'shop.localhost/cgi-bin/version?[1-20]' | sort -u | wc -l").toBe('2');

  await on('h1', 'systemctl restart shoal');
  await eventually('h1', `shoal host show ${name}`).toMatch(/state:? +healthy.*price per hour:? +0\.1/s);
  await on(
    'h1',
    'shoal deploy shop/db --image web:1 --allow-workers --memory 50m -v data:/data --constraint pool==lab',
  );
  await on('h1', 'shoal scale shop/db 0');
  // A replica that only the machine has room for is replaced by one that h1 can hold.
  await on('h1', `shoal host cordon h1; ${deploy} --memory 100m --replicas 2; shoal host uncordon h1`);
  await eventually('h1', 'shoal host pool show lab').toContain('a copy of the volume shop/data');
  await on('h1', 'shoal app rm shop/db --yes; shoal volume rm shop/data --yes');
  await waitFor('the deletion', async () => (await machines()).length === 0 || undefined, 150_000);
  await cluster.script('off', 'h2');
  expect(await on('h1', 'shoal host ls')).not.toContain(name);
  expect(await on('h1', "curl -sf -m 3 'shop.localhost/cgi-bin/version?[1-20]' | sort -u | wc -l")).toBe('2');
  await on('h1', 'shoal host pool rm lab --yes && shoal host pool wait lab');
  expect(await on('h1', 'journalctl -u shoal; shoal event ls')).not.toContain('hunter2');
});
