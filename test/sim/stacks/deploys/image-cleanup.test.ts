import { expect, it } from 'vitest';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';
import { Dockerfile, pullBuiltImages } from './git-scenario.ts';

const { mesh, folder, registry, cli, json, pushImage, version } = await startStackCli(2);
pullBuiltImages(mesh, registry);
const { platform } = mesh.host(1);

const imagesIn = (repository: string) =>
  platform.images.images(repository).map(({ digest }) => `${repository}@${digest}`);
const collect = () => cli('image gc --grace 0s');
const remove = async (stack: string) => {
  await cli(`stack rm ${stack} --volumes --purge --yes`);
  await mesh.until('the builds to go', () => platform.builds.list(stack).length === 0);
};

it('keeps the images of a git stack until it is removed, and then those that a user or another stack has', async () => {
  const url = 'https://git.test/gone.git';
  const deployed: string[] = [];
  for (const code of ['1', '2', '3']) {
    mesh.git.repository(url).commit({ 'compose.yaml': 'services: { web: { build: . } }', Dockerfile, code });
    await cli(`stack deploy gone --git ${url}`);
    deployed.push(version('gone').resolvedImage ?? '');
  }
  const own = `gone/web@${await pushImage('gone/web', 'by hand')}`;
  await cli(`deploy other/web --image ${deployed[1]}`);
  await collect();
  expect(imagesIn('gone/web').sort()).toEqual([...deployed, own].sort());

  await remove('gone');
  expect(await json('image gc --dry-run')).toMatchObject(Array(2).fill({ repository: 'gone/web', builtBy: 'gone' }));
  await collect();
  expect(imagesIn('gone/web').sort()).toEqual([deployed[1], own].sort());
  await mesh.advance(2_000);
  expect(await cli('event ls --kind image.cleaned-up')).toContain('Removed the unused images that gone had built');
});

it('keeps an image that only a retained deploy has, and what `shoal build` has built', async () => {
  const files = { 'compose.yaml': 'services: { web: { build: . } }', Dockerfile };
  await cli('stack deploy shop', { files });
  const image = version('shop').resolvedImage ?? '';
  await cli(`build ${folder}/tool --tag shop/tool:1`, { files, directory: `${folder}/tool` });
  const base = `base/app@${await pushImage('base/app', 'base')}`;
  await cli('stack deploy copy', { files: composeOf('', { image: base, others: `old: { image: "${image}" }` }) });
  await cli('stack deploy copy --prune --yes', { files: composeOf('', { image: base }) });
  await remove('shop');
  await collect();
  expect([platform.versions('copy', 'old'), imagesIn('shop/web')]).toEqual([[], [image]]);
  await cli('stack rollback copy');

  await remove('copy');
  await collect();
  expect([imagesIn('shop/web').length, imagesIn('shop/tool').length]).toEqual([0, 1]);
});
