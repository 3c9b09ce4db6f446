import { expect, it } from 'vitest';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';

const { cli, fails, json, pushImage } = await startStackCli();

it('creates a team with its quotas, changes one, and removes the team', async () => {
  expect(await cli('team set lab --description Research --containers 5 --volumes 2')).toContain('team lab created');
  const { description, quota } = await json('team set lab --volumes none');
  expect([description, quota]).toEqual(['Research', { team: 'lab', containers: 5 }]);
  expect(await cli('team ls --quotas')).toMatch(/lab .* 0 \/ 5 /);
  await cli('team rm lab --yes');
  expect(await cli('team ls')).not.toContain('lab');
});

it('gives a name to a team, and returns it to the mesh admins', async () => {
  await cli('team transfer stack spare blue --unowned');
  expect(await fails('team transfer stack spare blue --unowned')).toContain('spare');
  expect(await fails('team transfer stack spare')).toContain('either a team or --to-admins');
  await cli('team transfer stack spare --to-admins');
  expect(await cli('team show blue')).not.toContain('spare');
});

it('transfers a stack after a plan that lists all problems', async () => {
  await pushImage('shop/web', 'first');
  const image = '127.0.0.1:5000/shop/web';
  const files = composeOf('privileged: true, x-shoal: { routes: ["shop.test:80"] }', { image });
  await cli('stack deploy shop --yes', { files });
  await cli('team set crew --containers 0');
  expect(await fails('team transfer stack shop crew')).toContain('shoal stack transfer shop TEAM');
  const plan = await fails('stack transfer shop crew --yes');
  expect(plan).toMatch(
    /namespace shop\n +network shop--default\n +domain shop.test\n.*privileged=true, without the grant host-access.*quota/s,
  );
  await cli('team set crew --containers none');
  expect(await fails('stack transfer shop crew --force --yes')).toContain("again with --approve 'privileged=true'");
  await cli('team grant crew host-access');
  expect(await json('stack transfer shop crew --dry-run')).toMatchObject({ from: null, team: 'crew', notices: [] });
  expect(await fails('stack transfer shop crew')).toContain('--confirm=shop');
  expect(await cli('stack transfer shop crew --yes')).toContain('stack shop belongs to team crew');
  expect(await cli('team show crew')).toMatch(/namespaces:? +crew, shop\n.*domains:? +shop.test/s);
  expect(await fails('stack transfer shop blue --from lab --yes')).toContain('has changed');
  await cli('stack transfer shop --to-admins --yes');
  expect(await cli('team show crew')).not.toContain('shop');
  await cli('stack transfer shop blue --approve privileged=true --yes');
  expect(await cli('team show blue')).toMatch(/approved:? +privileged=true \(stack shop, by /);
  expect(await cli('stack transfer shop crew --dry-run')).toMatch(/robots of the old team .*: ci/);
});

it('reports usage at the prices of the mesh', async () => {
  const set = 'setting set prices --currency eur --cpu 0.02';
  await cli(set);
  expect(await cli(set)).toContain('unchanged');
  expect((await json('team usage')).prices).toEqual({ currency: 'EUR', cpuHour: 0.02 });
  expect(await cli('team usage --csv')).toContain('period,team,stack');
});

it('stores no single sign-on provider that does not respond', async () => {
  const set = 'setting set oidc --issuer http://127.0.0.1:1 --client-id a --client-secret-file - --domain A.test';
  expect(await fails(set, { input: 'secret' })).toContain('OpenID Connect with http://127.0.0.1:1 failed');
  expect(await json('setting show oidc')).toBeNull();
});

it('says that teams share inotify instances when a team is created', async () => {
  expect(await cli('team set watchers')).toContain('inotify');
  expect(await cli('team set watchers')).not.toContain('inotify');
});
