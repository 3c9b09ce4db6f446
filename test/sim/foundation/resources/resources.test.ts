import { expect, it } from 'vitest';
import { createApi } from '../../../../agent/daemon/api.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { listRecords } from '../../../../agent/foundation/resources/core/items.ts';
import { decryptSecrets } from '../../../../agent/foundation/resources/secrets.ts';
import { logForwards } from '../../../../protocol/schemas/inspection/log-forward.ts';
import { startStackCli } from '../../../framework/stack-cli.ts';
import { onMesh } from '../../framework/agent-scenario.ts';
import { inject } from '../access/api-scenario.ts';

const { mesh, cli, fails, json } = await startStackCli();
const FORWARD = 'mesh log-forward';
const SMTP = 'setting set smtp --host smtp.test --from a@b.test';

it('creates, changes, shows and removes an item, and never shows its secret', async () => {
  const create = `${FORWARD} set main --to https://logs.test/in --header-name x-key --header-file -`;
  expect(await cli(create, { input: 'hunter2\n' })).toContain('log forward main created');
  expect(await cli(create, { input: 'hunter2' })).toContain('log forward main unchanged');
  expect(await cli(`${FORWARD} set main --no-verify --stack shop`)).toMatch(/updated\n +Stack: shop\n +Verify.*: no/);
  const { resources } = mesh.host(1).platform;
  const [record = expect.unreachable()] = listRecords(resources.view, logForwards);
  expect(decryptSecrets(resources.cipher, logForwards, record)).toEqual({ headerValue: 'hunter2' });
  const shown = [JSON.stringify(record), await cli(`${FORWARD} show main`), await cli(`${FORWARD} ls --json`)];
  expect(shown.join()).not.toContain('hunter2');
  expect(shown[1]).toMatch(/Header value +set[\s\S]*Status by host:\nHOST +STATE/);
  expect(await cli(`${FORWARD} ls`)).toMatch(/main +https:\/\/logs.test\/in +shop/);

  expect(await cli(`${FORWARD} set main --unset stack --unset verify`)).toMatch(/Stack: removed\n +Verify.*: yes/);
  expect(await cli(`${FORWARD} set main --to syslog+tcp://logs.test:514`)).toContain('Header value: removed');
  expect(await fails(`${FORWARD} rm main`)).toContain('Lines that have not been sent yet are discarded');
  await cli(`${FORWARD} rm main --yes`);
  expect(await fails(`${FORWARD} show main`)).toMatch(/log forward main not found\nnext: shoal mesh log-forward ls/);
});

it('does not send a stored secret to another receiver', async () => {
  await cli(`${FORWARD} set kept --to https://logs.test/in --header-name x-key --header-file -`, { input: 'hunter2' });
  expect(await fails(`${FORWARD} set kept --to https://evil.test/`)).toContain('--header-file must be given again');
  expect(await json(`${FORWARD} show kept`)).toMatchObject({ url: 'https://logs.test/in' });
});

it.each([
  [`${FORWARD} set new`, '--to is required'],
  [`${FORWARD} set New --to https://a.test`, 'the name '],
  [`${FORWARD} set new --to ftp://a.test`, '--to must be'],
  [`${FORWARD} set new --to https://a.test --app web`, '--app applies only together with stack'],
  [`${FORWARD} set new --to https://a.test --header-name x`, '--header-file is required'],
  [`${FORWARD} set new --to syslog+tcp://a.test --header-name x`, '--header-name does not apply to this url'],
  [`${FORWARD} set new --unset colour`, "there is no value called 'colour'"],
  ['notify set new --format slack', '--url-file is required for the format slack'],
  ['notify set new --to a@b.test --priority 2', '--priority does not apply to the format email'],
  ['notify set new --url-file -', 'must be a valid http'],
  ['notify set new --chat-id 1 --bot-token-file -', 'bot token has the form'],
  [
    'notify set new --url-file - --signing-secret-file -',
    'only one of --url-file, --signing-secret-file can read stdin',
  ],
  ['setting set heartbeat --url-file - --interval 1s', '--interval must be at least 10s'],
  ['setting set heartbeat --interval soon', 'expected a duration'],
  [`${SMTP} --username a --password-file - --security none`, 'clear text'],
  ['setting set smtp --host smtp.test:587 --from a@b.test', 'give the port separately'],
  ['setting test heartbeat', 'the mesh has no heartbeat'],
])('refuses %s', async (line, reason) => {
  const output = await fails(line, { input: 'hunter2' });
  expect(output).toContain(reason);
  expect(output).not.toContain('hunter2');
});

it('infers values, and lists the settings', async () => {
  expect(await json('notify set ops --url-file -', { input: 'https://ntfy.sh/ops' })).toMatchObject({
    format: 'ntfy',
    priority: 4,
  });
  expect(await fails('notify set ops --url-file -', { input: 'https://ntfy.sh' })).toContain('must end with the topic');
  expect(await json(SMTP)).toMatchObject({ security: 'starttls', port: 587 });
  expect(await json('setting set smtp --port 465')).toMatchObject({ security: 'tls', changed: ['security', 'port'] });
  expect(await json('setting set smtp --security none')).toMatchObject({ port: 25 });
  expect(await cli('setting ls')).toMatch(/heartbeat +not set[\s\S]*smtp +Host: smtp.test; Port: 25/);
  await cli('setting rm smtp --yes');
  expect(await json('setting show smtp')).toBeNull();
});

it('keeps both of two changes that members accept at the same time, and nothing of a dry run', () =>
  onMesh({ hosts: 2 }, async (two) => {
    const authenticate = async () => ({ id: 'root', role: 'admin' }) as const;
    const [first, second] = await Promise.all(
      [1, 2].map((host) =>
        createApi({ platform: { ...two.host(host).platform, authenticate, isRevoked: () => false }, log: silentLog }),
      ),
    );
    const put = async (api = first ?? expect.unreachable(), payload = {}, query = '') =>
      JSON.parse(
        (
          await inject(two, api, {
            method: 'PUT',
            url: `/v1/log-forwards/main${query}`,
            headers: { authorization: 'Bearer x' },
            payload,
          })
        ).text,
      );
    await put(first, { url: 'https://logs.test/' });
    await two.advance(1_000);
    await Promise.all([put(first, { stack: 'shop' }), put(second, { isVerified: false })]);
    await two.advance(1_000);
    expect(await put(first, { app: 'web' }, '?dryRun=true')).toMatchObject({ app: 'web', changed: ['app'] });
    const [record] = listRecords(two.host(2).platform.resources.view, logForwards);
    expect(record).toMatchObject({ stack: 'shop', isVerified: false });
    expect(record).not.toHaveProperty('app');
  }));
