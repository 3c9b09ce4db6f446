import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readContexts, writeContexts } from '../../../agent/cli/client/contexts.ts';
import { MemberAddresses } from '../../../agent/cli/client/member-addresses.ts';
import { FakeApi } from './api-fake.ts';
import { shoal } from './io-fake.ts';

const OLD = new URL('https://10.0.0.1:7443');

test.each([
  ['10.0.0.4:7443,[2001:db8::5]:7443', ['10.0.0.1:7443', '10.0.0.4:7443', '[2001:db8::5]:7443']],
  ['10.0.0.1:7443,127.0.0.1:7420,bad address', ['10.0.0.1:7443']],
  ['ann:secret@10.0.0.4:7443,10.0.0.5/path', ['10.0.0.1:7443']],
  ['a:1,b:1,c:1,d:1', ['10.0.0.1:7443', 'a:1', 'b:1', 'c:1']],
])('a login learns from "%s"', async (header, expected) => {
  let saved: readonly URL[] = [OLD];
  const saveUrls = async (urls: readonly URL[]) => {
    saved = urls;
  };
  const addresses = new MemberAddresses({ urls: [OLD], token: 't', source: 'a test', saveUrls });
  addresses.learn(OLD, header);
  await addresses.responded(OLD);
  expect(saved.map(({ host }) => host)).toEqual(expected);
});

test('addresses without a pinned CA learn nothing', () => {
  const addresses = new MemberAddresses({ urls: [OLD], token: 't', source: 'a test' });
  addresses.learn(OLD, '10.0.0.4:7443');
  expect(addresses.all).toEqual([OLD]);
});

test('a command passes over a removed host, and the next one starts with the member that has responded', async () => {
  using home = mkdtempDisposableSync(join(tmpdir(), 'shoal-login-'));
  const [removed, member] = await Promise.all([FakeApi.start(), FakeApi.start()]);
  onTestFinished(async () => void (await Promise.all([removed.stop(), member.stop()])));
  removed.json('GET /v1/me', { id: 'stale', role: 'admin' }, 200, { 'x-shoal-removed': 'true' });
  member.json('GET /v1/me', { id: 'ann', role: 'admin' });
  const env = { HOME: home.path };
  const file = join(home.path, 'token-and-ca');
  writeFileSync(file, 'text');
  const prod = { api: [removed.url, member.url], tokenFile: file, caFile: file };
  await writeContexts(env, { current: 'prod', contexts: { prod } });

  expect((await shoal('', ['context', 'whoami'], { env })).stdout).toBe('ann (admin)\n');
  expect((await readContexts(env)).contexts).toEqual({ prod: { ...prod, api: [member.url, removed.url] } });
});
