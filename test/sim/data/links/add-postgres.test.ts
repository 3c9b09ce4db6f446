import { expect, it } from 'vitest';
import { databaseImages, watchContainers } from '../../../framework/linked-containers.ts';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';

const { mesh, cli, fails, attempt } = await startStackCli(1, { localImages: databaseImages });
const containers = watchContainers(mesh);
const databasesOf = (stack: string) =>
  mesh
    .host(1)
    .platform.databases.list(stack)
    .map(({ name }) => name);
/** Lists what each container of `web` has got in a variable. */
const valuesOf = (stack: string, name = 'DATABASE_URL') =>
  containers.created.flatMap(({ app, env }) => (app === `${stack}/web` ? [env[name]] : []));
const urlOf = (stack: string) => expect.stringContaining(`@postgres.${stack}.internal`);
const plain = { files: composeOf('') };
const needing = { files: composeOf('environment: { URL: "%{POSTGRES_URL:?}" }') };

it('asks on a terminal before the first deploy, whose first container has the variable', async () => {
  expect(await cli('up asked', { ...plain, isTty: true, input: 'y\n' })).toContain('Add PostgreSQL');
  expect(valuesOf('asked')).toEqual([urlOf('asked')]);
  expect(containers.created.at(-1)).toMatchObject({ areDatabasesReady: true });
  await cli('up asked --add-postgres', plain);
  expect([databasesOf('asked'), valuesOf('asked').length]).toEqual([['postgres'], 1]);
});

it('adds nothing without a yes, and does not ask again after the first deploy', async () => {
  await cli('up declined', { ...plain, isTty: true, input: '\n' });
  expect(await cli('up declined', { ...plain, isTty: true })).not.toContain('PostgreSQL');
  expect(await cli('up unattended --yes', { ...plain, isTty: true })).toContain('--add-postgres');
  expect(await cli('up dry --add-postgres --dry-run', plain)).toContain('creates no database');
  await fails('up broken --add-postgres', { files: composeOf('mem_limit: much') });
  expect(['declined', 'unattended', 'dry', 'broken'].flatMap(databasesOf)).toEqual([]);
  const own = composeOf('', { others: 'db: { image: "postgres:17" }' });
  expect(await cli('up own --dry-run', { files: own })).not.toContain('--add-postgres');
});

it('offers it again after a first deploy that crashed after its rollout', async () => {
  const crashing = { files: composeOf('restart: always, command: [sh, -c, "sleep 20; exit 1"]') };
  await cli('up crashed', crashing);
  await mesh.until('it has failed', () => mesh.host(1).platform.stacks.get('crashed')?.item.lastDeploy === 'failed');
  expect(await cli('up crashed --dry-run', crashing)).toContain('--add-postgres');
  await cli('stack rm crashed --yes');
});

it.each([
  ['lacking', 'DATABASE_URL', 20],
  ['early', 'DB_URL', 0],
])('is the next step for %s, whose output says that %s is missing', async (stack, name, seconds) => {
  const command = `[sh, -c, "echo KeyError: ${name}; sleep ${seconds}; exit 1"]`;
  await attempt(`up ${stack}`, { files: composeOf(`restart: always, command: ${command}`) });
  await mesh.advance(90_000);
  expect(await cli(`stack show ${stack}`)).toMatch(
    new RegExp(`fix: +Add PostgreSQL.*${name}.*\\n.*next: +shoal stack deploy ${stack} --add-postgres`),
  );
  await attempt(`stack deploy ${stack} --add-postgres`);
  expect(valuesOf(stack, name).at(-1)).toEqual(urlOf(stack));
  await mesh.advance(90_000);
  expect(await cli(`stack show ${stack}`)).not.toContain('Add PostgreSQL');
  await cli(`stack rm ${stack} --yes`);
});

it('restarts the apps of a running stack that only read the variable', async () => {
  await cli('up declined --add-postgres', plain);
  expect(valuesOf('declined')).toEqual([undefined, urlOf('declined')]);
});

it('offers it for the variable that a later deploy lacks, and uses the database that the stack has', async () => {
  await cli('up later', plain);
  expect(await fails('up later', needing)).toMatch(/POSTGRES_URL has no value; .* --add-postgres/);
  await cli('db create later/postgres --engine postgres');
  await cli('up later --add-postgres', needing);
  expect([databasesOf('later'), valuesOf('later', 'URL')]).toEqual([['postgres'], [undefined, urlOf('later')]]);
});

it('deploys a repository with its database in one command', async () => {
  mesh.git.repository('https://git.test/shop.git').commit(composeOf('environment: { URL: "%{DATABASE_URL:?}" }'));
  const deploy = 'stack deploy shop --git https://git.test/shop.git';
  expect(await fails(deploy)).toContain('--add-postgres');
  const { exitCode, stdout } = await attempt(`${deploy} --add-postgres --json`);
  expect([exitCode, JSON.parse(stdout.split('\n')[0] ?? '')]).toMatchObject([0, { missingVariables: [] }]);
  expect(valuesOf('shop', 'URL')).toEqual([urlOf('shop')]);
});

it('deploys nothing if the database does not start', async () => {
  containers.settings.isDatabaseBroken = true;
  await fails('up failing --add-postgres', plain);
  expect(valuesOf('failing')).toEqual([]);
  containers.settings.isDatabaseBroken = false;
  await cli('up failing --add-postgres', plain);
  expect([databasesOf('failing'), valuesOf('failing')]).toEqual([['postgres'], [urlOf('failing')]]);
});
