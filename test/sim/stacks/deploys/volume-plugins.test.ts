import { writeFileSync } from 'node:fs';
import { beforeAll, expect, it } from 'vitest';
import type { KeyPrefix } from '../../../../agent/foundation/catalog/core/record-kind.ts';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';
import { deployed } from '../../framework/agent-scenario.ts';

const { mesh, folder, cli, fails, pushImage } = await startStackCli();
const { engine, services } = mesh.host(1);
const image = '127.0.0.1:5000/blue/web:latest';
const PASSWORD = 'hunter2';
const stackOf = (volume: string, web = '', name = 'files') =>
  composeOf(`volumes: ["${name}:/files"], ${web}`, {
    image,
    top: `volumes: { ${name}: { driver: rclone, ${volume} } }`,
  });
const withPassword = 'driver_opts: { pass: "%{PASS}" }';
const env = { PASS: PASSWORD };
const optionsIn = (stack: string) =>
  [...engine.volumes].flatMap(([name, { options }]) => (name.startsWith(`${stack}.`) ? [options] : []));

beforeAll(async () => {
  await pushImage('blue/web', 'web');
  engine.plugins.set('rclone', { state: 'ready' });
  expect(await fails('up early', { files: stackOf('') })).toContain('shoal volume plugin set rclone');
  expect(await cli('volume plugin set rclone')).toMatch(/h1 +ready/);
});

it('lets only a mesh admin allow a plugin, and never the local driver', async () => {
  await fails('volume plugin set ceph', { user: 'developer' });
  expect(await fails('volume plugin set local')).toContain('built-in driver');
  expect(await fails('volume create a/b --driver local --driver-opt device=/')).toContain('built-in driver');
  expect(await cli('volume plugin ls -q', { user: 'developer' })).toBe('rclone\n');
});

it('needs a grant for the options of a team, in a stack and for a mount', async () => {
  const user = 'developer';
  const grant = 'blue driver-options --cluster default';
  await cli('up plain', { user, files: stackOf('') });
  expect(await fails('up team', { user, env, files: stackOf(withPassword) })).toContain('driver-options');
  expect(await fails('volume create plain/own --driver rclone --driver-opt a=b', { user })).toContain('driver-options');
  await cli(`team grant ${grant}`);
  await cli('volume create plain/own --driver rclone --driver-opt a=b', { user });
  await cli(`team grant --revoke ${grant}`);
  expect(await fails(`deploy plain/app --image ${image} -v own:/own`, { user })).toContain('driver-options');
});

it('refuses changed options, which take effect under a new name, and rolls back after a key rotation', async () => {
  await cli('up shop', { env, files: stackOf(withPassword) });
  await deployed(mesh, 1, { kind: 'key.rotate' });
  expect(await cli('up shop')).toMatch(/web +unchanged/);
  expect(await fails('up shop', { env: { PASS: 'new' }, files: stackOf(withPassword) })).toContain('cannot be changed');
  await cli('up shop --yes', { env: { PASS: 'new' }, files: stackOf(withPassword, '', 'other') });
  expect(optionsIn('shop')).toEqual([{ pass: PASSWORD }, { pass: 'new' }]);
  await cli('stack rollback shop --yes');
  expect(await cli('volume show shop/files')).toContain('shop/web at /files');
});

it('needs x-shoal.multiWriter for several replicas', async () => {
  expect(await fails('up wide', { files: stackOf('', 'scale: 2') })).toContain('x-shoal.multiWriter');
  await cli('up wide', { files: stackOf('x-shoal: { multiWriter: true }', 'scale: 2') });
});

it('shows and stores no option, even if the plugin quotes it', async () => {
  const machine = { env, files: stackOf(withPassword) };
  const outputs = [await cli('up quiet --dry-run --json', machine), await cli('stack config quiet --json', machine)];
  writeFileSync(`${folder}/options`, `# A comment\npass=${PASSWORD}\n`);
  outputs.push(await cli(`volume create quiet/own --driver rclone --driver-opt-file ${folder}/options --json`));
  expect(await fails(`volume create quiet/bad --driver rclone --driver-opt ${PASSWORD}`)).not.toContain(PASSWORD);
  engine.plugins.set('rclone', { state: 'ready', mountError: `cannot mount :sftp,pass='${PASSWORD}': access denied` });
  expect(await fails('deploy quiet/app --image test:1 -v own:/own')).toContain('cannot mount *** access denied');
  expect(optionsIn('quiet')).toEqual([{ pass: PASSWORD }]);
  for (const list of ['volume', 'event', 'op', 'audit']) outputs.push(await cli(`${list} ls --json`));
  const { catalog } = services;
  const records = ['volumes/', 'stacks/', 'stackchunks/', 'idempotency/', 'operations/']
    .flatMap((prefix) => catalog.keys(prefix as KeyPrefix<unknown>))
    .map((key) => catalog.record(key)?.value);
  expect(records.join()).toContain('encryptedOptions');
  expect([...outputs, ...records].join()).not.toContain(PASSWORD);
});
