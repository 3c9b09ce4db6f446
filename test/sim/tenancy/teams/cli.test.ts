import { expect, it } from 'vitest';
import { startStackCli } from '../../../framework/stack-cli.ts';

const { cli, fails, json } = await startStackCli();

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
