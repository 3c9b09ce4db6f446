import { expect, it } from 'vitest';
import { startStackCli } from '../../../framework/stack-cli.ts';
import { push, testImage } from './image-scenario.ts';

const { mesh, cli, fails, json } = await startStackCli();

it("shows members of teams only the mesh admins' upstreams that are shared, and never a password", async () => {
  const set = 'image upstream set ghcr.io --url https://mirror.test/ --username bot --password-file -';
  expect(await cli(set, { input: 'hunter2' })).toContain('created');
  expect(await cli(set, { input: 'hunter2' })).toContain('unchanged');
  expect(await cli('image upstream ls --json')).not.toContain('hunter2');
  expect(await cli('image upstream ls -q', { user: 'developer' })).not.toContain('ghcr.io');
  expect(await fails('image upstream show ghcr.io', { user: 'developer' })).not.toContain('bot');
  await cli('image upstream set ghcr.io --shared');
  expect(await cli('image upstream ls', { user: 'developer' })).toMatch(/ghcr.io +https:..mirror.test +bot +yes/);
  expect(await fails('image upstream set ghcr.io --url https://other.test')).toContain('--password-file');
});

it('checks the key of a bucket, and lists a bucket that was turned off until it is forgotten', async () => {
  await push(mesh, 1, testImage('web', 1_000), 'shop/web', '1');
  const set =
    'setting set image-bucket --endpoint https://s3.test/ --bucket images --access-key-id id --secret-key-file -';
  expect(await fails(set, { input: 'wrong' })).toContain('The bucket cannot be used');
  await cli(set, { input: 'secret' });
  const before = await json('setting show image-bucket');
  expect(await cli('setting set image-bucket')).toContain('unchanged');
  expect(await json('setting show image-bucket')).toEqual(before);
  await mesh.until('the upload', () => mesh.upstream.s3.objects.size === 3);
  expect(await cli('image df')).toMatch(/bucket +s3:..images.shoal/);
  expect(await fails('image gc --forget-buckets --yes')).toContain('There is no previous bucket');
  await cli('setting rm image-bucket --yes');
  expect(await cli('image df')).toMatch(/previous +s3:..images.shoal/);
  await cli('image gc --forget-buckets --yes');
  expect(await cli('image df')).not.toContain('s3://');
});

it('allows a plugin whose name has a path and a tag', async () => {
  await cli('volume plugin set vieux/sshfs:latest');
  expect(await cli('volume plugin ls')).toMatch(/vieux.sshfs:latest +h1/);
  await cli('volume plugin rm vieux/sshfs:latest --yes');
  expect(await json('volume plugin ls')).toEqual([]);
});
