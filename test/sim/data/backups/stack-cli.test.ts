import { expect, it } from 'vitest';
import { manifestRecords } from '../../../../agent/images/registry/records.ts';
import type { Digest } from '../../../../protocol/digest.ts';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';
import { filesOf } from '../forks/fork-scenario.ts';
import { putTarget } from './offsite-scenario.ts';

const { mesh, cli, fails, pushImage, secretsOf, envOf } = await startStackCli();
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
  await cli('backup run');
  mesh.backupServer.fault = 'damaged';
  expect(await fails('backup drill shop')).toMatch(/drill failed.*damaged/);
  expect(await cli('status')).toContain('The last drill of stack shop failed');
  expect(await fails('doctor')).toContain('shoal backup drill shop --history');
  expect(await cli('backup drill', { user: 'developer' })).not.toContain('shop');
  mesh.backupServer.fault = undefined;
  await cli('backup drill shop --schedule @yearly --secret API_TOKEN');
  expect(await cli('backup drill shop')).toMatch(/proves little.*drill passed/s);
  expect(await cli('backup drill shop --history')).toMatch(/secrets +API_TOKEN.*2 .*passed.*1 .*failed/s);
  expect(await cli('backup drill')).toMatch(/shop +@yearly.*passed/);
  expect(await cli('backup show')).toMatch(/proven +shop/);
  expect(await cli('backup ls shop')).toMatch(/main.*complete +shop/);
  expect(await cli('status')).not.toContain('drill');
  await cli('backup drill shop --off');
});

it('brings back a deleted stack with its secrets and its image', async () => {
  const { layers, services } = mesh.host(1);
  await cli('stack rm shop --volumes --yes');
  await mesh.run(1, { kind: 'image.delete', repository: 'shop/web', digest: digest as Digest });
  await layers.remove((await layers.list()).map((blob) => blob.digest));
  expect(await fails('stack restore shop --as copy')).toContain('need --backup');
  expect(await cli('stack restore shop --backup --dry-run')).toContain('would bring back stack shop');
  expect(await layers.list()).toEqual([]);
  await cli('stack restore shop --backup --yes');
  expect([filesOf(mesh, 'shop/web').get('row'), secretsOf('shop'), envOf('shop').API_TOKEN]).toEqual([
    'a',
    ['by hand'],
    'sk_live_1234',
  ]);
  expect([(await layers.list()).length, services.catalog.keys(manifestRecords.prefix()).length]).toEqual([3, 1]);
  await cli('stack deploy shop', { files });
  expect(secretsOf('shop')).toEqual(['by hand']);
});
