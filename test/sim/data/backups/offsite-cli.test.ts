import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { paths } from '../../../../agent/data/backups/offsite/core/layout.ts';
import { listBackups, readImageBlobs, readManifest } from '../../../../agent/data/backups/offsite/manifests.ts';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';
import { context } from '../../stacks/deploys/stack-scenario.ts';
import { repository } from './offsite-scenario.ts';

const { mesh, folder, cli, fails, json, pushImage } = await startStackCli();
const { restic } = mesh.host(1);
const secret = join(folder, 'secret');
writeFileSync(secret, repository.secretAccessKey);
const add = `backup target set main --address ${repository.address} --access-key-id id --secret-key-file ${secret} --passphrase-file -`;
const withPassphrase = { input: repository.passphrase };
const asDeveloper = { user: 'developer' };

it('adds a target once the passphrase is stored and the host key is confirmed', async () => {
  expect(await fails(add, withPassphrase)).toContain('outside the mesh');
  expect(await fails(`${add} --yes`, { input: 'short' })).toContain('at least 12 characters');
  expect(mesh.backupServer.repositories.size).toBe(0);
  expect(await cli(`${add} --confirm stored`, withPassphrase)).toContain('a new repository');
  expect(await cli('backup target ls --json')).not.toMatch(/the-secret|long passphrase|encrypted/);
  expect(await json('backup target set main')).toMatchObject({ changed: [], unreachable: [] });
  expect(await fails('backup target set main --address s3:https://evil.test/b')).toContain('cannot change');

  const sftp = `backup target set nas --address sftp:ann@nas:/srv --ssh-key-file ${secret} --passphrase-file ${secret} --yes`;
  const [fingerprint] = /SHA256:[\w+/]+/.exec(await fails(sftp)) ?? [];
  expect(await fails(`${sftp} --host-key SHA256:other`)).toContain('does not match');
  await cli(`${sftp} --host-key ${fingerprint}`);
  expect(await fails('backup run')).toContain('several backup targets');
  await cli('backup target rm nas --yes');
});

it('lists what it leaves out, and uploads each image once', async () => {
  const digest = await pushImage('shop/web', 'one');
  const top = 'volumes: { data: {}, cache: { x-shoal: { backup: false } }, logs: {} }';
  await cli('stack deploy shop', {
    files: composeOf('volumes: [data:/data, cache:/cache, logs:/logs, /srv/up:/up, /etc/localtime:/t]', {
      top,
      image: 'shop/web',
    }),
  });
  await cli('volume set shop/logs --no-backup');
  const leftOut = /REASON\nshop +cache +opted-out\nshop +logs +opted-out\nshop +h1:\/srv\/up +host-path\n(?!shop)/;
  expect(await cli('setting set backup-schedule --schedule @yearly --keep-last 5')).toMatch(leftOut);
  restic.hostPaths.set('/srv', new Map());
  expect(await cli('setting set backup-schedule --host-path h1:/srv/')).not.toContain('/srv/up');
  expect(await cli('setting set backup-schedule --host-path h1:/srv')).toContain('unchanged');
  await backUp();
  await backUp();
  expect(await json('backup show')).toMatchObject({
    state: 'complete',
    volumes: [{ name: 'data' }],
    hostPaths: [{ path: '/srv' }],
  });
  const [latest] = await listBackups(restic, repository, context.signal);
  const manifest = await readManifest(restic, repository, latest?.snapshotId ?? '', context.signal);
  const blobs = await Array.fromAsync(
    readImageBlobs(restic, repository, manifest, context.signal),
    (blob) => blob.digest,
  );
  expect([blobs.length, blobs[0]]).toEqual([3, digest]);
  expect((await restic.snapshots(repository)).filter(({ path }) => path === paths.images)).toHaveLength(1);
});

it('shows failures in status and doctor', async () => {
  restic.isMissing = true;
  expect(await fails('backup run')).toContain('restic is not installed');
  expect(await cli('status')).toMatch(/unhealthy +The last backup to main failed/);
  expect(await fails('doctor')).toMatch(
    /FAIL backups on h1: restic is not installed.*warn not backed up: volume shop\/cache/s,
  );
  restic.isMissing = false;
});

it('shows a team only the backups that were made while it owned the stack', async () => {
  const [{ id }] = await json('backup ls');
  await mesh.run(1, { kind: 'owner.set', type: 'stack', name: 'shop', team: 'blue', from: null });
  expect(await json('backup ls', asDeveloper)).toEqual([]);
  expect(await fails(`backup show ${id}`, asDeveloper)).toContain('does not exist');
  await backUp();
  expect(await json('backup ls', asDeveloper)).toHaveLength(1);
  expect(await json('backup show', asDeveloper)).toMatchObject({
    volumes: [{ name: 'data' }],
    hostPaths: [],
    leftOut: [],
  });
  await fails('backup run', asDeveloper);
});

it('finds the backups of a target that is added again', async () => {
  expect(await fails('backup target rm main --yes')).toContain('The schedule uses');
  await cli('setting rm backup-schedule --yes');
  await cli('backup target rm main --yes');
  expect(await json('backup ls')).toEqual([]);
  expect(await cli(`${add} --yes`, withPassphrase)).toContain('its existing repository');
  expect(await json('backup ls')).toHaveLength(3);
});

/** The first backup is followed by a check and a prune. */
async function backUp(): Promise<void> {
  await cli('backup run');
  await mesh.advance(2_000);
}
