import { expect, it } from 'vitest';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';
import { deployed } from '../../framework/agent-scenario.ts';
import { asAdmin, testImage } from '../../images/registry/image-scenario.ts';
import { composeWith, onShop } from './git-scenario.ts';

const {
  mesh,
  registry,
  cli,
  fails,
  json,
  envOf,
  hostsOf,
  version,
  deployment,
  secretsOf,
  volumeOf,
  pushImage,
  commandOf,
} = await startStackCli();

const project = (stage: string, code: string, replicas: number) => ({
  ...composeOf(
    `environment: { A: "%{A:-default}", CODE: ${code} }, env_file: app.env, secrets: [key], volumes: ["./conf:/conf:ro"],
     deploy: { replicas: ${replicas} }, x-shoal: { routes: ["${stage}.test:80"] }`,
    {
      image: 'base/%{IMAGE:?}',
      others: 'db: { image: "test:1", volumes: ["./data:/data"] }',
      top: 'secrets: { key: { file: data/key } }',
    },
  ),
  '.env': `A=${stage}\nIMAGE=web`,
  'app.env': `B=${stage}`,
  'conf/site': code,
  'conf/.env': `C=${stage}`,
  'data/key': stage,
  'data/page': code,
});
const mounted = (stack: string) =>
  version(stack).spec.files?.map(({ sha256 }) =>
    String(Buffer.from(mesh.host(1).platform.file(stack, 'web', sha256) ?? [])),
  );

it("deploys the tested files and digests with the target's own values, routes and replica counts", async () => {
  await pushImage('base/web', 'old');
  await cli('up prod --route web=www.test:80', { files: project('prod', 'old', 2) });
  const tested = await pushImage('base/web', 'tested');
  await cli('up staging --route web=beta.test:80', { files: project('staging', 'new', 1) });
  await pushImage('base/web', 'untested');
  volumeOf('staging', './data').set('written', 'by staging');
  await cli('stack promote staging prod --dry-run');
  expect(envOf('prod').CODE).toBe('old');
  for (const line of [
    'stack promote staging prod',
    'up prod',
    'stack promote staging prod',
    'stack env set prod A=prod',
  ]) {
    await cli(line);
    expect(version('prod')).toMatchObject({ number: 2, resolvedImage: `base/web@${tested}` });
    expect(envOf('prod')).toEqual({ A: 'prod', B: 'prod', CODE: 'new' });
    expect([hostsOf('prod'), deployment('prod')?.replicas]).toEqual([['prod.test', 'www.test'], 2]);
    expect([secretsOf('prod'), mounted('prod')]).toEqual([
      ['prod', 'prod'],
      ['C=prod', 'new'],
    ]);
    expect(Object.fromEntries(volumeOf('prod', './data'))).toEqual({ key: 'prod', page: 'new' });
  }
  await cli('stack rollback prod --to 1');
  expect(mounted('prod')).toEqual(['C=prod', 'old']);
});

it('creates a target once it has values and secrets of its own', async () => {
  await pushImage('base/web', 'any');
  await cli('up beta', { files: project('first', 'new', 1) });
  expect(await fails('stack promote beta fresh')).toMatch(/shoal secret set fresh\/key.*has a value for A, B, and/s);
  await cli('secret set fresh/key', { input: 'own' });
  await cli('stack promote beta fresh --unset A -e B=own --route web=fresh.test:80');
  expect([envOf('fresh'), hostsOf('fresh')]).toEqual([{ A: 'default', B: 'own', CODE: 'new' }, ['fresh.test']]);
  expect([mounted('fresh'), [...volumeOf('fresh', './data').keys()]]).toEqual([['new'], ['page']]);
  expect(await cli('export --stack fresh --with-values')).not.toContain('=first');
  expect(await cli('stack promote beta fresh')).toMatch(/db +unchanged.*web +unchanged/s);
  expect(await fails('stack promote beta mine', { user: 'developer' })).toMatch(/beta.*does not exist/);
});

it('promotes the image that runs, or that of a given deploy, and never another than was planned', async () => {
  const [built, hotfix] = [await pushImage('qa/web', 'built'), await pushImage('base/fix', 'hotfix')];
  const files = composeOf('build: { context: ., args: [ARG] }, environment: [A]');
  const images = [{ service: 'web', image: `qa/web@${built}` }];
  await deployed(mesh, 1, await commandOf('qa', { compose: { files, images, set: { ARG: 'qa' } } }));
  const { promotion } = await json('stack promote qa live --dry-run');
  await cli('upgrade qa/web --image base/fix');
  await expect(commandOf('live', { promote: promotion })).rejects.toThrow('was changed');
  expect(await cli('stack promote qa live -e ARG=live')).toMatch(/runs there now is promoted.*build arguments of qa/s);
  expect(version('live').resolvedImage).toContain(hotfix);
  await cli('scale live/web 3');
  await cli('stack promote qa live --deploy 1');
  await cli('stack rm qa --purge --yes');
  await pushImage('qa/web', 'moves the tag');
  await cli('stack promote live last --unset ARG');
  expect([version('last').resolvedImage, deployment('live')?.replicas]).toEqual([`qa/web@${built}`, 3]);
});

it("follows a renamed env file and a new entry, with the target's values", async () => {
  const up = (stack: string, name: string, text: string) =>
    cli(`up ${stack}`, { files: { ...composeOf(`env_file: ${name}`), [name]: text } });
  await up('to', 'old.env', 'A=own');
  await up('from', 'new.env', 'A=other');
  await cli('stack promote from to');
  await up('from', 'new.env', 'A=other\nB=other');
  expect(await cli('stack promote from to')).toContain('has a value for B, and to has none');
  await cli('stack promote from to -e B=own');
  expect(envOf('to')).toEqual({ A: 'own', B: 'own' });
});

it("lets a team's developer promote the digests of upstream images, also those of sidecars", async () => {
  const publish = (content: string) => {
    const { config, layers, manifest, mediaType, digest } = testImage(content, 10);
    for (const bytes of [config, ...layers]) mesh.upstream.addBlob(bytes);
    mesh.upstream.addManifest('https://registry-1.docker.io', 'library/nginx', 'latest', manifest, mediaType);
    registry.push(`127.0.0.1:5000/blue.team.shoal/docker.io/library/nginx@${digest}`);
    return expect.stringContaining(digest);
  };
  const user = 'developer';
  const files = composeOf('environment: [A]', {
    image: 'nginx',
    others: 'side: { image: nginx, network_mode: "service:web" }',
  });
  const tested = publish('tested');
  await cli('up blue-qa -e A=qa', { files, user });
  const newer = publish('newer');
  await mesh.advance(120_000);
  await cli('stack env set blue-live A=live --no-deploy', { user });
  await cli('stack promote blue-qa blue-live', { user });
  expect(version('blue-live')).toMatchObject({
    spec: { image: 'nginx', env: { A: 'live' } },
    resolvedImage: tested,
    extraImages: { side: tested },
  });
  await cli('up blue-live --pull', { user });
  expect(version('blue-live').resolvedImage).toEqual(newer);
});

it('promotes the commit of a stack that follows git, without a build', () =>
  onShop(async (shop) => {
    const commit = shop.repository.commit({ ...composeWith({ api: { volumes: ['./data:/data'] } }), 'data/a': '1' });
    await shop.connect();
    const { stacks, builds } = shop.platform;
    await shop.perform(await shop.mesh.settle(stacks.deployCommand('prod', { promote: { from: 'shop' } }, asAdmin)));
    const apps = shop.stack()?.apps.map(({ image }) => ({ image }));
    expect(stacks.list().find(({ name }) => name === 'prod')).toMatchObject({
      apps,
      deploy: { commit, cause: 'promotion' },
    });
    expect(builds.list('prod')).toEqual([]);
  }));
