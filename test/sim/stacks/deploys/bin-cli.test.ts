import { expect, it } from 'vitest';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';

const { mesh, cli, fails, json, envOf, hostsOf, pushImage } = await startStackCli();
const { platform, engine } = mesh.host(1);

const files = composeOf('volumes: ["data:/data"], environment: { PASSWORD: "%{PASSWORD:-none}" }', {
  top: 'volumes: { data: {} }',
});
const namesIn = async (line: string) =>
  (await json(line)).map((each: { name: string; stack?: string }) => each.stack ?? each.name);

it('moves a whole stack to the bin, refuses to change it, and brings it back as it was', async () => {
  await cli('up shop -e PASSWORD=first --route web=shop.test:80', { files });
  await cli('deploy shop/tool --image test:1');
  engine.volumes.get('shop.data')?.files.set('row', 'one');
  const before = await json('stack show shop');
  expect(await cli('stack rm shop')).toMatch(/shoal stack undelete shop.*images that it built/s);
  expect(platform.containers({ stack: 'shop' })).toEqual([]);
  for (const line of ['stack ls', 'app ls', 'route ls']) expect(await namesIn(line)).toEqual([]);
  expect(await cli('stack ls')).toContain('1 in the bin');
  expect(await cli('stack ls --bin')).toMatch(/shop +2 .* will be kept/);
  expect(await cli('volume ls')).toContain('in the bin');
  expect(await cli('export')).not.toContain('shop');
  for (const line of ['scale shop/tool 2', 'volume rm shop/data --yes', 'stack rollback shop', 'stack rm shop'])
    expect(await fails(line)).toMatch(/in the bin.*stack undelete shop.*--purge/s);

  await cli('stack undelete shop');
  expect(await json('stack show shop')).toEqual(before);
  expect(engine.volumes.get('shop.data')?.files.get('row')).toBe('one');
  expect(await fails('stack undelete shop')).toContain('not in the bin');
});

it.each([
  ['up shop', { files }],
  ['deploy shop/tool --image test:1', {}],
  ['apply -f -', { input: 'stacks: { shop: { description: back } }' }],
])('%s asks whether to undelete', async (line, machine) => {
  await cli('stack rm shop');
  expect(await fails(line, machine)).toMatch(/stack undelete shop.*stack rm shop --purge/s);
  expect(await cli(`${line} --yes`, machine)).toContain('back with its old data');
  expect(envOf('shop')).toEqual({ PASSWORD: 'first' });
});

it('lets the same owner take an address, which the undelete then leaves out', async () => {
  await cli('stack rm shop');
  await cli('up next --route web=shop.test:80', { files });
  expect(await fails('stack undelete shop')).toMatch(/left out.*shop\.test/);
  await cli('stack undelete shop --yes');
  expect([hostsOf('shop'), hostsOf('next')]).toEqual([[], ['shop.test']]);
  await cli('stack rm next --purge --volumes --yes');
});

it("counts towards the team's quota, and keeps its ports from other teams", async () => {
  const user = 'developer';
  await cli('up theirs --route web=tcp/7000:80', { files });
  await cli('stack rm theirs');
  await pushImage('blue/web', 'one');
  await cli('deploy red/web --image blue/web -v data:/data', { user });
  expect(await fails('route add red/web tcp/7000:80', { user })).toContain('7000');
  expect(await fails('deploy red/port --image blue/web -p 7000:80', { user })).toContain('7000 is taken by a route');
  await cli('team set blue --containers 1');
  await cli('stack rm red --volumes --yes', { user });
  expect(await fails('deploy blue2/web --image blue/web', { user })).toContain('in the bin count too: red');
  await cli('stack rm --bin --yes', { user });
  await cli('deploy blue2/web --image blue/web', { user });
  expect([await namesIn('stack ls --bin'), await namesIn('volume ls')]).toEqual([['theirs'], ['shop', 'theirs']]);
});

it('keeps the variables of a purged stack only while it keeps its volumes', async () => {
  await cli('up kept', { files: { ...files, '.env': 'PASSWORD=old' } });
  await cli('stack rm kept');
  await cli('stack rm kept --purge --yes');
  await cli('up kept', { files });
  expect(envOf('kept')).toEqual({ PASSWORD: 'old' });
  await cli('stack rm kept --purge --yes');
  await cli('up kept', { files: { ...files, '.env': 'PASSWORD=new' } });
  expect(envOf('kept')).toEqual({ PASSWORD: 'new' });
  await cli('stack rm kept --purge --volumes --yes');
  await cli('up kept', { files });
  expect(envOf('kept')).toEqual({ PASSWORD: 'none' });
});

it('restores the variables that a purged stack has kept, and warns if a new deploy has others', async () => {
  await cli('up saved', { files: { ...files, '.env': 'PASSWORD=old' } });
  await cli('stack rm saved --purge --yes');
  await cli('backup create saved');
  await cli('stack rm saved --purge --volumes --yes');
  await cli('restore saved --yes');
  await cli('stack rm saved --purge --yes');
  await cli('up saved', { files });
  expect(envOf('saved')).toEqual({ PASSWORD: 'old' });
  await cli('up saved -e PASSWORD=new --yes', { files });
  expect(await cli('restore saved --dry-run')).toContain('other values of these variables: PASSWORD');
});

it('does not take the route policy of a failed deploy for an override after a restore', async () => {
  const routed = (rest: string, command: string) =>
    composeOf(
      `volumes: ["data:/data"], x-shoal: { releaseCommand: "${command}", routes: [{ route: "mid.test:80"${rest} }] }`,
      { top: 'volumes: { data: {} }' },
    );
  await cli('up mid', { files: routed('', 'true') });
  const failure = await fails('up mid', { files: routed(', policies: [{ allow: [10.1.2.3] }]', 'exit 1') });
  await cli(`${/shoal (restore mid --backup \w+)/.exec(failure)?.[1]} --yes`);
  await cli('backup create mid');
  await cli('restore mid --yes');
  expect(JSON.stringify(await json('route ls mid'))).toContain('10.1.2.3');
  await cli('up mid --yes', { files: routed('', 'true') });
  expect(JSON.stringify(await json('route ls mid'))).not.toContain('10.1.2.3');
});

it('does not give a source the volume that only its undone deploy has mounted', async () => {
  await cli('volume create claim/data');
  await cli('up claim', { files: composeOf('') });
  const failing = composeOf('volumes: ["data:/data"], x-shoal: { releaseCommand: "exit 1" }', {
    top: 'volumes: { data: {} }',
  });
  await fails('up claim', { files: failing });
  await cli('stack rm claim --source-only --volumes --yes');
  expect(await namesIn('volume ls')).toContain('claim');
});

it('gives an app its route back that a failed deploy had begun to prune', async () => {
  const web = (command: string) => `web: { image: test:1, x-shoal: { releaseCommand: "${command}" } }`;
  const both = {
    'compose.yaml': `services: { ${web('true')}, old: { image: test:1, x-shoal: { routes: ["old.test:80"] } } }`,
  };
  await cli('up half', { files: both });
  await fails('up half --prune --no-rollback --yes', { files: { 'compose.yaml': `services: { ${web('exit 1')} }` } });
  await cli('up half --yes', { files: both });
  expect(await cli('route ls half')).toContain('old.test');
});
