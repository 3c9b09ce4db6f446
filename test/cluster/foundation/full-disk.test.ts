/** @module-tag long */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { RealCluster } from '../../framework/real-cluster.ts';
import { shrinkDisk } from '../../framework/small-disk.ts';

const COMPOSE = `
x-base: &base { image: "shoal-test:1", restart: always, init: true, stop_grace_period: 10m }
services:
  calm: { <<: *base, pids_limit: 20, volumes: ["calm:/data"] }
  layer: { <<: *base, volumes: ["kept:/data"] }
  deleted: *base
  inodes: *base
  hosts: *base
  copy: { <<: *base, volumes: ["./own.conf:/own.conf"] }
volumes: { calm: {}, kept: {} }
`;
const SCRATCH = `
image: shoal-test:1
scratch: [{ name: tmp, target: /scratch }]
sidecars: [{ name: side, image: "shoal-test:1", command: [sleep, "9999"] }]
`;
const PATIENT = { timeout: 90_000, interval: 1_000 };

let cluster: RealCluster;
const exec = (...command: string[]) => cluster.host(1).exec(...command);
const idOf = async (app: string) => (await exec('docker', 'ps', '-aqf', `name=^shop-${app}-[^.]*$`)).trim();
const inside = async (app: string, script: string, ...flags: string[]) =>
  exec('docker', 'exec', ...flags, await idOf(app), 'sh', '-c', script);
const warnings = () => exec('shoal', 'event', 'ls', '--severity', 'warning');

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'fd', hosts: 1 });
  const host = cluster.host(1);
  const disk = cluster.diskOf(host);
  await shrinkDisk(cluster, host);
  for (const [name, text] of Object.entries({ 'compose.yaml': COMPOSE, 'scratch.yaml': SCRATCH, 'own.conf': 'one' }))
    writeFileSync(join(disk, name), text);
  await exec('shoal', 'stack', 'deploy', 'shop', '-f', join(disk, 'compose.yaml'));
  await exec('shoal', 'deploy', 'shop/scratch', '-f', join(disk, 'scratch.yaml'));
  await inside('layer', 'echo kept >/data/file');
  await inside('calm', 'dd if=/dev/zero of=/large bs=1M count=550');
}, 600_000);
afterAll(() => cluster?.down());

it('reports a container that reaches its process limit', async () => {
  await inside('calm', 'for i in $(seq 30); do sleep 1 & done', '-d');
  await expect.poll(warnings, PATIENT).toMatch(/shop-calm.*limit of 20/);
});

it.each([
  ['inodes', 'while :; do : >/f$((i += 1)); done', 'inodes'],
  ['layer', 'cat /dev/zero >/f', 'writable layer'],
  ['deleted', 'exec >/f; rm /f; cat /dev/zero; sleep 9999', 'deleted files'],
  ['hosts', 'cat /dev/zero >>/etc/hosts', '/etc/hosts'],
  ['scratch', 'cat /dev/zero >/scratch/f', 'scratch volume'],
])('removes the container that fills the disk: %s', async (app, script, place) => {
  await inside(app, script, '-d');
  await expect.poll(warnings, PATIENT).toMatch(new RegExp(`shop-${app}.*filling the disk.*${place}`));
  expect(await idOf(app)).toBe('');
});

it('recovers when blocks are allocated beyond the end of a writable file', async () => {
  const pid = (await exec('docker', 'inspect', '-f', '{{.State.Pid}}', await idOf('copy'))).trim();
  await expect(exec('fallocate', '--keep-size', '-l', '5G', `/proc/${pid}/root/own.conf`)).rejects.toThrow('No space');
  await expect.poll(warnings, PATIENT).toMatch(/shop-copy.*filling the disk.*writable file/);
});

it('has spared the larger neighbour, and restarts an app with its volume on request', async () => {
  await inside('calm', 'test -s /large');
  expect(await idOf('layer')).toBe('');
  await exec('shoal', 'restart', 'shop/layer');
  expect(await inside('layer', 'cat /data/file')).toContain('kept');
});

it('recovers from a disk that filled up completely while the agent was down', async () => {
  await inside('calm', 'rm /large');
  await cluster.host(1).stop('agent');
  await expect(inside('layer', 'cat /dev/zero >/f; sync; cat /dev/zero >>/f')).rejects.toThrow('No space');
  await cluster.host(1).start('agent');
  await expect.poll(() => idOf('layer'), PATIENT).toBe('');
  await exec('shoal', 'restart', 'shop/layer');
  expect(await inside('layer', 'cat /data/file')).toContain('kept');
  await inside('calm', 'true');
});

it('opens a shell on a disk that a volume has filled completely', async () => {
  await expect(inside('calm', 'cat /dev/zero >/data/f; sync; cat /dev/zero >>/data/f')).rejects.toThrow('No space');
  await exec('shoal', 'exec', 'shop/calm', '--', 'rm', '/data/f');
  await inside('calm', 'echo free >/data/f');
});

it("removes the writer of a volume that fills the disk beyond its team's quota, and keeps the data", async () => {
  await exec('sh', '-ec', 'shoal team set shop; shoal stack transfer shop shop --approve image=shoal-test --yes');
  await exec('shoal', 'team', 'set', 'shop', '--volume-storage', '10m');
  await inside('layer', 'while head -c 8m /dev/zero >>/data/large; do sleep 0.2; done', '-d');
  await expect.poll(warnings, PATIENT).toMatch(/shop-layer.*exceed its quota/);
  await exec('shoal', 'restart', 'shop/layer');
  expect(await inside('layer', 'rm /data/large; cat /data/file')).toContain('kept');
  await inside('calm', 'true');
});
