import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { ExecutableDriver } from '../../../../agent/fleet/machine-pools/executable-driver.ts';

const directory = mkdtempSync(join(tmpdir(), 'shoal-drivers-'));
afterAll(() => rmSync(directory, { recursive: true }));
const drivers = new ExecutableDriver({ directory, env: { PATH: '/usr/bin:/bin', SHOAL_TOKEN: 'of-the-agent' } });
const access = { driver: 'own', settings: {}, tags: { 'shoal-pool': 'a' }, credentials: { OWN_KEY: 'hunter2' } };
const install = (script: string, mode = 0o755) => {
  writeFileSync(join(directory, 'own'), `#!/bin/sh\n${script}`);
  chmodSync(join(directory, 'own'), mode);
};

it('passes credentials in the environment and user data on standard input', async () => {
  install(`echo "$*" >${directory}/args; env >${directory}/env; cat >${directory}/input; echo '{"id":"i-1"}'`);
  expect(await drivers.create(access, 'a-1', 'join')).toBe('i-1');
  const [args, env, input = ''] = ['args', 'env', 'input'].map((name) => readFileSync(join(directory, name), 'utf8'));
  expect(args).toBe('create\n');
  expect(env).toContain('OWN_KEY=hunter2');
  expect(env).not.toContain('of-the-agent');
  expect(JSON.parse(input)).toEqual({ settings: {}, tags: access.tags, name: 'a-1', userData: 'join' });
});

it.each([
  ['no output', 'true', 'not the expected JSON'],
  ['no list', 'echo {}', 'not the expected JSON'],
  ['an empty list with an error', `echo '{"machines":[]}'; echo throttled >&2; exit 1`, 'throttled'],
  ['an id that looks like a flag', `echo '{"machines":[{"id":"--all","name":"a"}]}'`, 'not the expected JSON'],
  ['endless output', 'yes', 'too much output'],
])('never reads %s as a list', async (_, script, reason) => {
  install(script);
  await expect(drivers.list(access)).rejects.toThrow(reason);
});

it('masks the secrets that a driver prints', async () => {
  install('echo "refused $OWN_KEY" >&2; cat >&2; exit 1');
  const failure = drivers.create(access, 'a-1', `echo ${'s'.repeat(43)}|sh`);
  await expect(failure).rejects.toThrow(/refused \*\*\* .*echo \*\*\*\|sh/);
});

it('runs only shipped drivers and those that only root can change, and names a missing program', async () => {
  install('true', 0o757);
  await expect(drivers.list(access)).rejects.toThrow('only root may write');
  await expect(drivers.list({ ...access, driver: 'serve-driver' })).rejects.toThrow('There is no driver');
  const bare = new ExecutableDriver({ directory, env: { PATH: directory } });
  const hcloud = { ...access, driver: 'hcloud', settings: { image: 'a', type: 'b' } };
  await expect(bare.list(hcloud)).rejects.toThrow('cannot run hcloud: install it');
  await expect(bare.list(hcloud)).rejects.toMatchObject({ code: 'not-found' });
  await expect(bare.list({ ...hcloud, settings: { imgae: 'a' } })).rejects.toThrow('unknown setting imgae');
});
