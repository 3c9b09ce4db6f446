import ssh2 from 'ssh2';
import { expect, it } from 'vitest';
import { findTarget } from '../../../../agent/inspection/ssh/core/target.ts';
import { readPublicKey } from '../../../../agent/inspection/ssh/public-key.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';

const containers = [
  { name: 'lost', replica: 0, hostStatus: 'dead' },
  { name: 'two', replica: 2 },
  { name: 'old', replica: 1 },
  { name: 'new', replica: 1, version: 2 },
  { name: 'pulling', replica: 3, phase: 'pulling' },
  { name: 'dotted', replica: 0, app: 'web.2' },
].map(
  (each) => ({ stack: 'shop', app: 'web', version: 1, phase: 'running', hostStatus: 'alive', ...each }) as Container,
);

it.each([
  ['shop/web', 'new'],
  ['shop/web/2', 'two'],
  ['shop.web.1.proxy', 'new proxy'],
  ['shop.web.2', 'dotted'],
  ['old', 'old'],
  ['shop/web/3', ''],
  ['shop/web/10', ''],
  ['shop', ''],
])('the user name %s selects "%s"', (userName, expected) => {
  const target = findTarget(userName, containers);
  expect([target?.container.name, target?.sidecar].join(' ').trim()).toBe(expected);
});

const pair = ssh2.utils.generateKeyPairSync('ed25519');

it('names a key after its comment, without control characters', async () => {
  expect(await readPublicKey(`${pair.public} ann\u001b@laptop\n`)).toMatchObject({ name: 'ann@laptop' });
});

it.each([
  ['a private key', pair.private],
  ['two keys', `${pair.public}\n${pair.public}`],
  ['options that would be ignored', `command="ls" ${pair.public}`],
  ['a truncated key', pair.public.slice(0, 50)],
  ['a short RSA key', ssh2.utils.generateKeyPairSync('rsa', { bits: 1_024 }).public],
])('refuses %s', async (_what, text) => {
  await expect(readPublicKey(text)).rejects.toMatchObject({ code: 'invalid-request' });
});
