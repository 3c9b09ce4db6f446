import { expect, it } from 'vitest';
import { manifestRecords } from '../../../../agent/images/registry/records.ts';
import type { Digest } from '../../../../protocol/digest.ts';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';
import { filesOf } from '../forks/fork-scenario.ts';
import { putTarget } from './scenario.ts';

const { mesh, folder, cli, fails, json, pushImage, secretsOf, envOf } = await startStackCli();
const top = 'volumes: { data: {} }\nsecrets: { key: { file: ./key } }';
const files = {
  ...composeOf('volumes: [data:/data], secrets: [key], environment: { API_TOKEN: "%{API_TOKEN}" }', {
    top,
    image: 'shop/web',
  }),
  key: 'from the file',
  '.env': 'API_TOKEN=sk_live_1234',
};
let digest = '';

it('runs drills, and shows a failure in status and doctor', async () => {
  digest = await pushImage('shop/web', 'one');
  await cli('stack deploy shop', { files });
  await cli('secret set shop/key', { input: 'by hand' });
  await putTarget(mesh, mesh.host(1));
  filesOf(mesh, 'shop/web').set('row', 'a');
  await cli('backup create shop --to main');
  mesh.backupServer.fault = 'damaged';
  expect(await fails('backup drill shop')).toMatch(/failed.*damaged/);
  expect(await cli('status')).toContain('The last drill of stack shop failed');
  expect(await fails('doctor')).toContain('shoal backup drill shop --history');
  expect(await cli('backup drill', { user: 'developer' })).not.toContain('shop');
  mesh.backupServer.fault = undefined;
  await cli('backup drill shop --schedule @yearly --secret API_TOKEN');
  expect((await cli('backup drill shop')).match(/proves little|drill passed/g)).toEqual([
    'proves little',
    'drill passed',
  ]);
  expect(await cli('backup drill shop --history')).toMatch(/secrets +API_TOKEN.*passed.*failed/s);
  expect(await cli('backup drill')).toMatch(/shop +@yearly.*passed/);
  const { id } = (await json('stack show shop')).lastBackup;
  expect(await cli(`backup show ${id}`)).toMatch(/proven +shop/);
  expect(await cli('backup ls shop')).toMatch(/main.*complete.* ago/);
  expect(await cli('status')).not.toContain('drill');
  await cli('backup drill shop --off');
  for (const command of [
    'event ls',
    'op ls',
    'network ls',
    'cert ls',
    'volume ls',
    'stack ls',
    'ps',
    'backup drill shop --history',
  ])
    expect(await cli(command)).not.toContain('-drill-');
});

it('brings back a deleted stack with its secrets and its image', async () => {
  const { layers, services } = mesh.host(1);
  await cli('stack rm shop --purge --volumes --yes');
  await mesh.run(1, { kind: 'image.delete', repository: 'shop/web', digest: digest as Digest });
  await layers.remove((await layers.list()).map((blob) => blob.digest));
  expect(await cli('restore shop --dry-run')).toContain('It fills volume shop/data');
  expect(await layers.list()).toEqual([]);
  await cli('restore shop --yes');
  expect([filesOf(mesh, 'shop/web').get('row'), secretsOf('shop'), envOf('shop').API_TOKEN]).toEqual([
    'a',
    ['by hand'],
    'sk_live_1234',
  ]);
  expect([(await layers.list()).length, services.catalog.keys(manifestRecords.prefix()).length]).toEqual([3, 1]);
  await cli('stack deploy shop', { files });
  expect(secretsOf('shop')).toEqual(['by hand']);
});

it('gets one file back, and undoes a restore with the command that it prints', async () => {
  await cli('backup create shop');
  filesOf(mesh, 'shop/web').set('row', 'b');
  expect(await cli('volume show shop/data')).toMatch(/last backup .* ago, in mesh/);
  expect(await cli('backup files shop/data')).toMatch(/row +file/);
  expect(await cli('backup get shop/data row -q -o -')).toBe('a');
  const output = await cli('restore shop --only data --yes');
  expect(filesOf(mesh, 'shop/web').get('row')).toBe('a');
  await cli(`${/shoal (restore shop --backup [\w -]+)/.exec(output)?.[1]} --yes`);
  expect(filesOf(mesh, 'shop/web').get('row')).toBe('b');
});

it('puts one file back, and says what that overwrites', async () => {
  const files = filesOf(mesh, 'shop/web');
  files.set('logo', 'old');
  await cli('backup create shop');
  files.set('logo', 'newer');
  const command = 'restore shop --only data --file /logo';
  expect(await cli(`${command} --dry-run`)).toContain('That file exists (5B), and is overwritten');
  expect(await cli(`${command} --yes`)).toContain('/logo restored');
  expect(files.get('logo')).toBe('old');
  files.delete('logo');
  expect(await cli(command)).toContain('nothing is overwritten');
  expect(files.get('logo')).toBe('old');
});

it('exports a volume as a tar file, and imports it into a fork and a new stack', async () => {
  const before = await cli('backup ls shop -q');
  await cli(`volume export shop/data -o ${folder}/data.tar.gz`);
  expect(await cli('backup ls shop -q')).toBe(before);
  filesOf(mesh, 'shop/web').set('row', 'c');
  expect(await cli('stack fork shop copy')).toContain('no route out');
  await cli(`volume import copy/data ${folder}/data.tar.gz --yes`);
  expect(filesOf(mesh, 'copy/web').get('row')).toBe('b');
  expect(await cli(`volume import new/data ${folder}/data.tar.gz`, { user: 'developer' })).not.toContain('is left');
  expect(await json('volume show new/data')).toMatchObject({ status: 'ready' });
});

/** Backs up a stack, downloads that, and returns the output of its upload. */
async function transfer(from: string, to: string): Promise<string> {
  await cli(`backup create ${from}`);
  const { id } = (await json(`stack show ${from}`)).lastBackup;
  const input = 'a long passphrase of a test';
  await cli(`backup download ${id} -o ${folder}/${id}.age --passphrase-file -`, { input });
  return cli(`backup upload ${folder}/${id}.age ${to} --passphrase-file -`, { input });
}

it('takes an upload for a stack in the bin, and restores its backups under another name', async () => {
  for (const stack of ['binned', 'live']) {
    await cli(`stack deploy ${stack}`, { files: composeOf('volumes: [data:/data]', { top: 'volumes: { data: {} }' }) });
    filesOf(mesh, `${stack}/web`).set('row', stack);
  }
  await cli('backup create binned');
  await cli('stack rm binned --yes');
  expect(await fails('stack fork binned rescued --dry-run')).toContain('is in the bin');
  await cli('restore binned --as rescued --yes');
  expect(filesOf(mesh, 'rescued/web').get('row')).toBe('binned');
  expect(await transfer('live', 'binned')).not.toContain('leaves out');
  expect(await json('stack show binned')).toMatchObject({ status: 'in-bin' });
  await cli('restore binned --yes');
  expect(filesOf(mesh, 'binned/web').get('row')).toBe('live');
}, 120_000);

it('names what an upload leaves out', async () => {
  const url = 'https://git.test/site.git';
  const top = 'volumes: { data: {} }\nnetworks: { own: {}, lan: { external: true } }';
  mesh.git.repository(url).commit(composeOf('volumes: [data:/data], networks: [default, own, lan]', { top }));
  await cli('network create lan');
  await cli(`stack deploy site --git ${url} --yes`);
  await mesh.run(1, {
    kind: 'volume.create',
    stack: 'site',
    volume: 'media',
    nfs: { server: '10.0.0.9', path: '/media' },
  });
  await mesh.run(1, { kind: 'volume.update', stack: 'site', volume: 'data', backupCommand: ['true'] });
  await cli('backup schedule site --cron @yearly');
  const named = /schedules of backups.*git repository.*networks: lan\..*volumes: data\..*plugin volumes: media\./s;
  expect(await transfer('site', 'moved')).toMatch(named);
  expect(await cli(`backup show ${(await cli('backup ls moved -q')).trim()}`)).toMatch(named);
  expect(await cli('restore moved --dry-run')).toMatch(named);
}, 120_000);
