import { expect, it } from 'vitest';
import { stackRecords } from '../../../../agent/workloads/apps/records.ts';
import { cachedName } from '../../../../protocol/images/upstream-cache.ts';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';
import { download } from '../../data/backups/transfer-scenario.ts';
import { putUpstream, testImage } from '../../images/registry/image-scenario.ts';

const { mesh, cli, fails, json, finish, address, pushImage, registry } = await startStackCli(3);
await cli('team set red');

const asBlue = { user: 'developer' };
const idOf = (stack: string, host = 1) => mesh.host(host).services.catalog.get(stackRecords.key(stack))?.value.id;
const purge = (stack: string) => cli(`stack rm ${stack} --purge --volumes --yes`);

/** Leaves an operation, events and a backup. Returns the ids of the operations and events of the stack. */
async function leaveHistory(stack: string): Promise<string[]> {
  await cli(`backup create ${stack}`);
  await mesh.advance(2_000);
  const { platform } = mesh.host(1);
  return [...platform.operations({ stack }), ...platform.events({ stack })].map(({ id }) => id);
}

const backUp = async (stack: string) => /bk_\w+/.exec(await cli(`backup create ${stack}`))?.[0] ?? expect.unreachable();

async function createAsRed(stack: string): Promise<string[]> {
  await cli(`team transfer stack ${stack} red --unowned`);
  await cli(`stack set ${stack}`);
  return leaveHistory(stack);
}

/** Returns those of some events and operations that team blue can read, in a list or by their id. */
async function seenByBlue(ids: readonly string[]): Promise<string[]> {
  const paths = ['events', 'operations'].map((list) => `${list}?limit=500`);
  paths.push(...ids.filter((id) => id.startsWith('op_')).map((id) => `operations/${id}`));
  let seen = '';
  for (const path of paths) {
    const response = await finish(
      fetch(`${address}/v1/${path}`, { headers: { authorization: 'Bearer shoal_developer' } }),
    );
    if (response.ok) seen += await response.text();
    else expect([path, response.status]).toEqual([expect.stringMatching(/^operations\//), 404]);
  }
  return ids.filter((id) => seen.includes(id));
}

it("does not give a team's first name the ID of the stack that another team has purged since", async () => {
  await cli('stack set first', asBlue);
  await cli('stack rename first second --yes', asBlue);
  const ofBlue = await leaveHistory('second');
  await cli('stack transfer second red --yes');
  const ofRed = (await leaveHistory('second')).filter((id) => !ofBlue.includes(id));
  await purge('second');
  await createAsRed('next');
  await cli('stack rename next second --yes');
  await cli('stack set first', asBlue);
  expect([await seenByBlue(ofRed), idOf('first')]).toEqual([[], 'first.2']);
});

it('does not transfer the history of a purged stack with the stack that was renamed to its name', async () => {
  await createAsRed('public');
  const ofPurged = await createAsRed('private');
  await purge('private');
  await cli('stack rename public private --yes');
  const ofRenamed = await leaveHistory('private');
  await cli('stack transfer private blue --yes');
  expect(await seenByBlue(ofPurged)).toEqual([]);
  expect(await seenByBlue(ofRenamed)).toEqual(ofRenamed);
});

it("keeps a purged stack's history and images from the team that gets its name, and returns its backups with the name", async () => {
  const ofRed = await createAsRed('shop');
  await pushImage('shop/web', 'private');
  const backups = await json('backup ls shop');
  await purge('shop');
  await cli('team transfer stack shop blue');
  expect(await seenByBlue(ofRed)).toEqual([]);
  await cli('stack set shop', asBlue);
  expect([await seenByBlue(ofRed), idOf('shop')]).toEqual([[], 'shop.2']);
  expect(await cli('image ls', asBlue)).not.toContain('shop/web');
  expect(await cli('backup ls')).toMatch(/shop-[0-9a-f]{8}/);

  await purge('shop');
  await cli('team transfer stack shop red');
  await cli('stack set shop');
  expect([idOf('shop'), await json('backup ls shop')]).toEqual(['shop', backups]);
});

it.each([
  ['its team', 'again', async () => {}],
  ['a mesh admin', 'released', () => cli('team transfer stack released --to-admins')],
])('does not transfer the history of a purged stack that %s has created again', async (_, stack, release) => {
  const ofPurged = await createAsRed(stack);
  await purge(stack);
  await release();
  await cli(`stack set ${stack}`);
  const ofNew = (await leaveHistory(stack)).slice(-1);
  await cli(`stack transfer ${stack} blue --yes`);
  expect(await seenByBlue([...ofPurged, ...ofNew])).toEqual(ofNew);
  await purge(stack);
  expect(await seenByBlue(ofPurged)).toEqual([]);
  await cli(`stack set ${stack}`, asBlue);
  expect(await seenByBlue([...ofPurged, ...ofNew])).toEqual(ofNew);
});

it('gives nothing of a renamed stack to the team that gets its old name', async () => {
  await createAsRed('old');
  await cli('stack rename old new --yes');
  await mesh.advance(2_000);
  const ofRed = mesh
    .host(1)
    .platform.events()
    .map(({ id }) => id)
    .slice(-5);
  await cli('team transfer stack old blue --unowned');
  await cli('stack set old', asBlue);
  expect(await seenByBlue(ofRed)).toEqual([]);
});

it('treats a later team with the same name as another team', async () => {
  await cli('team set gone');
  await cli('stack set gone');
  await purge('gone');
  await cli('team rm gone --yes');
  await cli('team set gone');
  await cli('team transfer stack gone gone --unowned');
  await cli('stack set gone');
  expect(idOf('gone')).toBe('gone.2');
});

it('creates one stack on both sides of a partition, also under a name that another team has had', async () => {
  await createAsRed('both');
  await purge('both');
  await cli('team transfer stack both blue');
  await mesh.advance(5_000);
  mesh.partition([1, 2], [3]);
  await mesh.advance(15_000);
  for (const host of [1, 3]) await mesh.run(host, { kind: 'stack.put', stack: 'both' });
  expect([idOf('both', 1), idOf('both', 3)]).toEqual(['both.2', 'both.2']);
  mesh.heal();
  await mesh.advance(30_000);
  expect(
    mesh
      .host(3)
      .services.catalog.keys(stackRecords.prefix())
      .filter((key) => key.includes('both')),
  ).toEqual(['stacks/both']);
});

it('says what the backups of a stack reveal, and gives the new team no image of the old one', async () => {
  const deploy = (image: string) =>
    cli('stack deploy site --yes', {
      files: composeOf('volumes: [data:/data]', { image: `127.0.0.1:5000/${image}`, top: 'volumes: { data: {} }' }),
    });
  await cli('team transfer stack site red --unowned');
  await cli('stack set site');
  for (const repository of ['red/private', 'site/web']) await pushImage(repository, repository);
  await deploy('red/private');
  const id = await backUp('site');
  await deploy('site/web');
  expect(await cli('stack transfer site blue --yes')).toMatch(
    /Team blue can then download and restore the backups of site, \d+ in all.*secrets/,
  );

  const actor = { id: 'ann', role: 'member', teams: [{ team: 'blue', role: 'admin' }] } as const;
  const [ofAdmin, ofBlue] = [
    await download(mesh, { id, stack: 'site' }),
    await download(mesh, { id, stack: 'site' }, actor),
  ];
  expect([ofAdmin.includes('"type":"blob"'), ofBlue.includes('"type":"blob"')]).toEqual([true, false]);
  expect(ofBlue.toString()).toContain('"deniedImages":1');

  for (const how of ['', ' --as copy'])
    expect(await fails(`restore site --backup ${id}${how} --yes`, asBlue)).toMatch(/may not pull: .*red\/private/);
  await cli(`restore site --backup ${id} --data-only --yes`, asBlue);
});

it("restores an image from the old team's cache only if its registry gives it to the new team", async () => {
  const image = testImage('cached', 10);
  putUpstream(mesh, image, 'web', '1', 'https://open.test');
  putUpstream(mesh, image, 'web', '1', 'https://closed.test');
  mesh.upstream.requireLogin('https://closed.test', { username: 'red', password: 'of-red' });
  await cli('image upstream set closed.test --team red --username red --password-file -', {
    input: 'of-red',
  });
  await cli('team transfer stack cached red --unowned');
  await cli('stack set cached');
  await pushImage('cached/web', 'own');
  for (const cache of ['open.test/web', cachedName({ team: 'red', source: 'closed.test/web' })])
    registry.push(`127.0.0.1:5000/${cache}@${image.digest}`);
  const backups: string[] = [];
  for (const host of ['open.test', 'closed.test']) {
    await cli('stack deploy cached --yes', { files: composeOf('', { image: `${host}/web:1` }) });
    backups.push(await backUp('cached'));
  }
  await cli('stack deploy cached --yes', { files: composeOf('', { image: '127.0.0.1:5000/cached/web' }) });
  await cli('stack transfer cached blue --yes');
  await cli(`restore cached --backup ${backups[0]} --dry-run`, asBlue);
  expect(await fails(`restore cached --backup ${backups[1]} --dry-run`, asBlue)).toContain(
    'may not pull: closed.test/web:1',
  );
});
