import { describe, expect, it } from 'vitest';
import {
  type Interfaces,
  reachableAddresses,
  withPort,
} from '../../../../../agent/foundation/mesh/libp2p/addresses.ts';

const entry = (address: string, internal = false) =>
  ({
    address,
    internal,
    family: address.includes(':') ? 'IPv6' : 'IPv4',
    netmask: '',
    mac: '',
    cidr: null,
    scopeid: 0,
  }) as never;
const interfaces: Interfaces = {
  lo: [entry('127.0.0.1', true), entry('::1', true)],
  eth0: [entry('10.0.0.5'), entry('fe80::1'), entry('2001:db8::5')],
  docker0: [entry('172.17.0.1')],
  docker_gwbridge: [entry('172.19.0.1')],
  'br-0123456789ab': [entry('172.18.0.1')],
};

describe('advertised addresses', () => {
  it.each([
    ['keep a specific address', ['/ip4/10.0.0.9/tcp/1'], interfaces, ['/ip4/10.0.0.9/tcp/1']],
    ['expand a wildcard to the external interfaces', ['/ip4/0.0.0.0/tcp/1'], interfaces, ['/ip4/10.0.0.5/tcp/1']],
    ['exclude link-local addresses', ['/ip6/::/tcp/1'], interfaces, ['/ip6/2001:db8::5/tcp/1']],
    [
      'exclude loopback if there is an external address',
      ['/ip4/127.0.0.1/tcp/1', '/ip4/10.0.0.5/tcp/1'],
      interfaces,
      ['/ip4/10.0.0.5/tcp/1'],
    ],
    [
      'include loopback if there is no other address',
      ['/ip4/0.0.0.0/tcp/1'],
      { lo: interfaces.lo },
      ['/ip4/127.0.0.1/tcp/1'],
    ],
    ['contain no duplicates', ['/ip4/0.0.0.0/tcp/1', '/ip4/10.0.0.5/tcp/1'], interfaces, ['/ip4/10.0.0.5/tcp/1']],
  ])('%s', (_, listening, present, expected) => {
    expect(reachableAddresses(listening, present)).toEqual(expected);
  });
});

it('replace port 0 with the assigned port of the same IP version', () => {
  const bound = ['/ip4/172.17.0.1/tcp/4001/p2p/x', '/ip6/::1/tcp/4002'];
  expect(withPort('/ip4/0.0.0.0/tcp/0', bound)).toBe('/ip4/0.0.0.0/tcp/4001');
  expect(withPort('/ip6/::/tcp/0', bound)).toBe('/ip6/::/tcp/4002');
  expect(withPort('/ip4/0.0.0.0/tcp/7421', bound)).toBe('/ip4/0.0.0.0/tcp/7421');
});
