import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';
import { composeWith, onShop, url } from './git-scenario.ts';

const { folder, cli, fails, envOf, secretsOf, sourceOf } = await startStackCli();
const withA = composeOf('environment: { A: "%{A:-false}" }');
const namesOf = async (stack: string) =>
  (await sourceOf(stack)).variables.flatMap(({ name, value }) => (value ? name : []));

it('asks before it deletes a variable that the files use, and says what applies instead', async () => {
  const compose = composeOf(
    'env_file: .env, environment: { A: "%{A:-false}", B: "%{B}", C: null, DB_PASSWORD: "%{DB_PASSWORD:-hunter-default}" }',
  );
  await cli('up ask', {
    files: { ...compose, '.env': 'A=true\nB=hunter-b\nC=hunter-c\nDB_PASSWORD=hunter-d\nSITE=shop' },
  });
  const files = { ...compose, '.env': 'SITE=shop' };
  const output = await fails('up ask', { files });
  expect(output).toContain('A was deleted from its env file, so its default in compose.yaml:1 applies: false');
  expect(output).toContain('B was deleted from its env file, so it is an empty string in compose.yaml:1');
  expect(output).toContain('C was deleted from its env file, so it is not set in compose.yaml:1');
  expect(output).toContain('DB_PASSWORD was deleted from its env file, so its default in compose.yaml:1 applies.');
  expect(output).toContain('--confirm=ask');
  expect(output).not.toContain('hunter');
  expect(envOf('ask').A).toBe('true');

  await cli('up ask --yes', { files });
  expect(envOf('ask')).toEqual({ A: 'false', B: '', DB_PASSWORD: 'hunter-default', SITE: 'shop' });
  expect(await namesOf('ask')).toEqual(['SITE']);
  expect(await cli('up ask', { files })).toMatch(/web +unchanged/);
});

it('deletes an entry that no Compose file names without a question, and refuses to lose a required one', async () => {
  const compose = composeOf('env_file: app.env, environment: { A: "%{A:?}" }');
  await cli('up plain', { files: { ...compose, '.env': 'A=1', 'app.env': 'A=2\nB=1' } });
  expect(await fails('up plain --yes', { files: { ...compose, '.env': '' } })).toMatch(/error: .*A/);
  await cli('up plain', { files: { ...compose, 'app.env': '' } });
  expect([envOf('plain'), await namesOf('plain')]).toEqual([{ A: '1' }, ['A']]);
});

it('keeps the stored copy for a machine without the file, and the values of commands', async () => {
  const compose = composeOf('environment: { A: "%{A:-false}", B: "%{B:-false}", C: "%{C:-false}" }');
  await cli('up stay -e B=set', { files: { ...compose, '.env': 'A=file\nB=file\nC=file' }, env: { C: 'shell' } });
  await cli('up stay', { files: compose });
  await cli('up stay', { files: { ...compose, '.env': 'A=file' } });
  expect(envOf('stay')).toEqual({ A: 'file', B: 'set', C: 'shell' });
});

it('deletes a variable that the shell had taken from the env file', async () => {
  await cli('up sourced', { files: { ...withA, '.env': 'A=true' }, env: { A: 'true' } });
  expect(await cli('up sourced --yes', { files: { ...withA, '.env': '' } })).toContain('A was deleted');
  expect(envOf('sourced')).toEqual({ A: 'false' });
});

it('asks if the value of another --env-file applies', async () => {
  const up = 'up layers --env-file base.env --env-file prod.env';
  await cli(up, { files: { ...withA, 'base.env': 'A=base', 'prod.env': 'A=prod' } });
  expect(await fails(up, { files: { ...withA, 'base.env': 'A=base', 'prod.env': '' } })).toContain('another env file');
});

it('deletes from the --env-file of a deploy that sends no files, but not from that of stack env set', async () => {
  await cli('up remote', { files: composeOf('environment: { A: "%{A:-false}", B: "%{B:-false}", C: "%{C:-false}" }') });
  await cli('stack env set remote --env-file -', { input: 'B=command' });
  const path = join(folder, 'prod.env');
  writeFileSync(path, 'A=true\nC=file');
  await cli(`up remote --env-file ${path}`);
  await cli('stack env set remote C=command');
  await cli('up remote');
  writeFileSync(path, '');
  expect(await fails(`up remote --env-file ${path}`)).toContain('A was deleted');
  await cli(`up remote --env-file ${path} --yes`);
  expect(envOf('remote')).toEqual({ A: 'false', B: 'command', C: 'command' });
});

it.each([
  ['rollback', 'stack rollback rollback'],
  ['purge', 'stack rm purge --purge --yes'],
])('keeps a value after a %s until an env file lacks it', async (stack, command) => {
  const compose = composeOf('volumes: [/data], environment: { A: "%{A:-false}" }');
  await cli(`up ${stack}`, { files: { ...composeOf('volumes: [/data]'), '.env': '' } });
  await cli(`up ${stack}`, { files: { ...compose, '.env': 'A=true' } });
  await cli(command);
  await cli(`up ${stack}`, { files: compose });
  expect(envOf(stack)).toEqual({ A: 'true' });
  expect(await fails(`up ${stack}`, { files: { ...compose, '.env': '' } })).toContain('A was deleted');
});

it('deletes through shoal apply, but not the secret that an export leaves out', async () => {
  const top = 'secrets: { key: { environment: KEY } }';
  const compose = composeOf('environment: { A: "%{A:-false}" }, secrets: [key]', { top });
  await cli('up applied', { files: { ...compose, '.env': 'A=true\nKEY=hunter-key\n' } });
  const directory = join(folder, 'applied');
  await cli(`export --stack applied --with-values -o ${directory}`);
  const path = join(directory, 'stacks/applied/.env');
  expect(readFileSync(path, 'utf8')).toBe('A=true\nKEY\n');
  expect(await cli('up applied', { directory: join(directory, 'stacks/applied') })).toMatch(/web +unchanged/);
  writeFileSync(path, 'KEY\n');
  expect(await fails(`apply -f ${directory} --yes`)).toContain('A was deleted');
  await cli(`apply -f ${directory} --yes --confirm applied`);
  expect([envOf('applied'), secretsOf('applied')]).toEqual([{ A: 'false' }, ['hunter-key']]);
  await cli('stack env set applied KEY=hunter-new');
  expect(await fails('up applied', { files: composeOf('hostname: "%{KEY}"', { top }) })).toContain(
    'belongs to a secret',
  );
});

const usingA = composeWith({ api: { environment: [`A=\${A:-false}`] } });

it('makes a push wait until a member confirms the deletion', () =>
  onShop(async (shop) => {
    await shop.connect();
    await shop.push({ ...usingA, '.env': 'A=hunter-22' });
    const push = await shop.push({ '.env': '' });
    expect(push).toMatchObject({ state: 'waiting', detail: expect.stringMatching(/A was deleted.*applies: false/) });
    const later = await shop.push({ README: 'A later commit does not get around the question' });
    expect(later.state).toBe('waiting');
    await shop.confirm(later);
    expect(await shop.reached(later.commit, ['succeeded', 'failed'])).toMatchObject({ state: 'succeeded' });
    expect(shop.platform.versions('shop', 'api').map(({ spec }) => spec.env?.A)).toContain('false');
  }, 1));

it('asks about the env file that a git stack gets from a machine', () =>
  onShop(async (shop) => {
    shop.repository.commit(usingA);
    await shop.connect({ url, setFromText: 'A=true', isEnvFile: true });
    expect(await shop.push({ README: '' })).toMatchObject({ state: 'succeeded' });
    const push = await shop.connect({ setFromText: 'B=1', isEnvFile: true });
    expect(push).toMatchObject({ state: 'waiting', detail: expect.stringContaining('A was deleted') });
  }, 1));
