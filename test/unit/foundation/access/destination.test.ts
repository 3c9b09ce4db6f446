import { expect, it } from 'vitest';
import { resolveDestination, type UserDestination } from '../../../../agent/foundation/access/destination.ts';
import { addressRuleOf } from '../../../../agent/images/registry/upstream/registry-http.ts';
import { BRIDGE, TUNNEL } from '../../../../agent/traffic/network/core/network-state.ts';

const routes = [
  ['eth0', '0000000A', '00FFFFFF'],
  [TUNNEL, '0000D20A', '00F0FFFF'],
  [BRIDGE, '0001D30A', '00FFFFFF'],
  ['docker0', '000011AC', '0000FFFF'],
].map(([device, network, mask]) => `${device}\t${network}\t00000000\t0001\t0\t0\t0\t${mask}\t0\t0\t0\n`);
const resolve = (host: string, more: Partial<UserDestination> = {}) =>
  resolveDestination({ host, port: 443, ...more }, async () => routes.join(''));

it.each(['10.0.0.5', '10.210.16.1'])('allows %s unless the server must be public', async (host) => {
  expect(await resolve(host)).toEqual([host]);
  await expect(resolve(host, { isPublicOnly: true })).rejects.toThrow('private address');
});

it.each([
  'localhost',
  '2130706433',
  '0x7f.1',
  '0',
  '[::1]',
  '[::ffff:127.0.0.1]',
  '[64:ff9b::a9fe:a9fe]',
  '169.254.169.254',
  '168.63.129.16',
  '[fd00:ec2::254]',
  '10.210.15.2',
  '10.211.1.2',
  '172.17.0.2',
])('refuses %s', async (host) => {
  await expect(resolve(host, { allowList: ['0.0.0.0/0'] })).rejects.toThrow('does not contact');
});

it("applies a team's allow-list", async () => {
  const allowList = ['10.0.0.0/24:443'];
  expect(await resolve('10.0.0.5', { allowList })).toEqual(['10.0.0.5']);
  await expect(resolve('10.0.0.5', { allowList, port: 22 })).rejects.toThrow('allow-list');
  await expect(resolve('10.0.1.5', { allowList })).rejects.toThrow('allow-list');
});

it.each([
  ['http://127.0.0.1:7420', {}, false],
  ['http://169.254.169.254', {}, false],
  ['http://127.0.0.2', { url: 'http://localhost:5001' }, true],
  ['http://10.0.0.5', { allowList: [] }, true],
  ['http://10.0.0.5', { isUntrusted: true }, false],
  ['https://203.0.113.2', { isUntrusted: true, allowList: ['203.0.113.2:443'] }, true],
  ['http://203.0.113.2', { isUntrusted: true, allowList: ['203.0.113.2:443'] }, false],
])('a registry may lead to %s with %j: %s', async (target, access, isAllowed) => {
  const checked = addressRuleOf({ url: 'http://203.0.113.1', login: undefined, ...access })(new URL(target), false);
  expect(
    await checked.then(
      () => true,
      () => false,
    ),
  ).toBe(isAllowed);
});
