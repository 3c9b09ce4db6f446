/** @module-tag long */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { RealCluster, TEST_IMAGES } from '../../../framework/real-cluster.ts';
import { rootShell } from '../../../framework/root-shell.ts';

// Runs `shoal host reboot` on two Debian machines with systemd, with the real apt and a repository on disk.

const PACKAGE = join(import.meta.dirname, '../../../../scripts/package');
const ARCHIVE = '/mnt/release/shoal-1.0.0-linux-x64.tar.gz';
const BOOT_ID = 'cat /proc/sys/kernel/random/boot_id';
/** Installs version 1 of a package and edits its configuration. Version 2 changes that file, and restarts Docker. */
const REPOSITORY = `mkdir -p /repo/p/DEBIAN /repo/p/etc; cd /repo; echo /etc/demo >p/DEBIAN/conffiles
build() { echo $1 >p/etc/demo; printf 'Package: demo\\nVersion: %s\\nArchitecture: all\\nMaintainer: test\\nDescription: test\\n' $1 >p/DEBIAN/control; dpkg-deb -b p demo.deb; }
build 1; dpkg -i demo.deb; echo edited >/etc/demo
printf '#!/bin/sh\\nsystemctl restart docker\\n' >p/DEBIAN/postinst; chmod 755 p/DEBIAN/postinst; build 2
{ cat p/DEBIAN/control; echo Filename: ./demo.deb; echo Size: $(stat -c %s demo.deb); echo SHA256: $(sha256sum demo.deb | cut -c -64); } >Packages
rm -f /etc/apt/sources.list.d/*; echo 'deb [trusted=yes] file:/repo ./' >/etc/apt/sources.list`;

let cluster: RealCluster;
let autoboot: Promise<unknown> | undefined;
const { on, onAll, eventually } = rootShell(() => cluster);

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'rb', hosts: 2, systemd: true });
  await promisify(execFile)(PACKAGE, [
    '--fast',
    '--target',
    'linux-x64',
    '--version',
    '1.0.0',
    '--out',
    join(cluster.sharedFolder, 'release'),
  ]);
  await cluster.script('registry');
  const image = [`docker-archive:${TEST_IMAGES}:shoal-test:1`, 'docker://127.0.0.1:5000/library/web:1'];
  await cluster.script('exec', 'registry', '--', 'skopeo', 'copy', '--dest-tls-verify=false', ...image);
  await on('h1', `tar -xf ${ARCHIVE}; cd shoal*; INSTALL_SHOAL_ARCHIVE=${ARCHIVE} ./install.sh`);
  await on('h2', await on('h1', 'shoal host add'));
  await on(
    'h1',
    'shoal image upstream set docker.io --url http://registry.test:5000; shoal deploy shop/web --image web:1',
  );
  await on('h1', 'shoal volume create shop/db --host h2; shoal deploy shop/db --image web:1 -v db:/data');
  await onAll(REPOSITORY);
  autoboot = cluster.script('autoboot').catch(() => undefined);
}, 600_000);

afterAll(async () => {
  await cluster?.down();
  await autoboot;
});

beforeEach(({ onTestFailed }) =>
  onTestFailed(async () =>
    console.error(...(await onAll("shoal op ls; journalctl -n 25 -u 'shoal*'").catch(() => []))),
  ),
);

it('upgrades and reboots all hosts, including the one that started the run', { timeout: 600_000 }, async () => {
  await on('h1', "shoal exec shop/db -- sh -c 'echo kept >/data/row'");
  expect(await on('h1', 'shoal host reboot --all --if-needed --yes 2>&1')).toContain('no host needs a reboot');
  expect(await on('h1', 'shoal host reboot --all --dry-run')).toMatch(/order: h2, h1\nshop.db on h2 will be down/);
  const before = await onAll(BOOT_ID);
  const id = await on('h1', 'shoal host reboot --all --upgrade-packages --yes --detach');
  await expect
    .poll(() => on('h2', BOOT_ID).catch(() => before[1]), { timeout: 180_000, interval: 1_000 })
    .not.toBe(before[1]);
  await eventually('h2', 'shoal host ls').toContain('h1');
  const out = await on('h2', `shoal op watch ${id}`);
  expect(out).toContain('Reboot h1: done');
  expect(await on('h1', BOOT_ID)).not.toBe(before[0]);
  for (const state of await onAll('dpkg-query -W demo; cat /etc/demo')) expect(state).toBe('demo\t2\nedited');
  expect(await on('h1', 'shoal host ls')).not.toMatch(/cordoned|drain/);
  expect(await on('h1', 'shoal exec shop/db -- cat /data/row')).toBe('kept');
});

it('follows the run through the only member that the CLI knows, while it reboots', { timeout: 300_000 }, async () => {
  const before = await on('h1', BOOT_ID);
  const [token, fingerprint] = [
    await on('h1', 'cat /var/lib/shoal/admin.token'),
    await on('h1', 'shoal cert ca --fingerprint'),
  ];
  const out = await on(
    'h2',
    `export XDG_CONFIG_HOME=/tmp/operator
echo ${token} | shoal login ${cluster.host(1).ip} --context h1 --ca-fingerprint ${fingerprint} --token-stdin
shoal --context h1 host reboot h1 --yes 2>&1`,
  );
  expect(out).toContain('Reboot h1: done');
  expect(await on('h1', BOOT_ID)).not.toBe(before);
});

it('reboots a host that needs it in the window', { timeout: 300_000 }, async () => {
  const before = await onAll(BOOT_ID);
  await on('h2', 'touch /run/reboot-required');
  await on('h1', 'shoal setting set reboot-window $(TZ=UTC date "+--day %a --time %H:%M" | tr A-Z a-z)');
  await eventually('h1', 'shoal op ls --json').toContain('reboot-window');
  const runs: { id: string; actor: string; kind: string }[] = JSON.parse(await on('h1', 'shoal op ls --json'));
  await on(
    'h1',
    `shoal op watch ${runs.find(({ actor, kind }) => actor === 'reboot-window' && kind === 'reboot')?.id}`,
  );
  expect((await onAll(BOOT_ID)).map((id, at) => id === before[at])).toEqual([true, false]);
});
