import { describe, expect, it } from 'vitest';
import { KernelRules } from '../../../../agent/traffic/network/core/kernel-rules.ts';
import { NameResolver } from '../../../../agent/traffic/network/core/name-resolver.ts';
import { NetworkModel } from '../../../../agent/traffic/network/core/network-model.ts';
import { holdersOf } from '../../../../agent/traffic/network/core/role-holders.ts';
import { staleFlows } from '../../../../agent/traffic/network/core/stale-flows.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { HeldRole } from '../../../../protocol/schemas/workloads/role.ts';
import { containerAt, networkAppOf, stateOf } from './dns-fixture.ts';

const [A, B, CLIENT, STRANGER] = ['10.0.0.2', '10.0.0.3', '10.0.0.4', '10.0.0.5'];

const stateWith = (holders: string[], isShared = false) =>
  stateOf('10.0.0.0/24', {
    containers: [
      containerAt(A, 'shop/db'),
      containerAt(B, 'shop/db'),
      containerAt(CLIENT, 'shop/web'),
      containerAt(STRANGER, 'blog/web'),
    ],
    apps: [
      networkAppOf('shop/db', [A, B], {
        address: '10.1.0.1',
        isCompose: true,
        roles: [{ name: 'primary', address: '10.1.0.2', isShared, endpoints: networkAppOf('', holders).endpoints }],
      }),
    ],
    portForwards: [{ protocol: 'tcp', port: 5_440, appKey: 'shop/db', targetPort: 5_432, role: 'primary' }],
  });

describe('holdersOf', () => {
  const claim = (address: string, condition: string, role: Omit<HeldRole, 'name'>) =>
    containerAt(address, 'shop/db', { hostId: condition as HostId, roles: [{ name: 'primary', ...role }] });

  it.each([
    ['the earlier one', 'up', {}, A],
    ['the later one if the earlier has failed a check', 'up', { isInDoubt: true }, B],
    ["the later one if the earlier's agent is silent", 'standby', {}, B],
    ['a silent one that has passed its check since the later one appeared', 'standby', { confirmedMs: 2 }, A],
    ['never one on a lost host', 'lost', { confirmedMs: 2 }, B],
  ])('chooses %s', (_name, condition, fields, expected) => {
    const running = [claim(B, 'up', { sinceMs: 2 }), claim(A, condition, { sinceMs: 1, ...fields })];
    expect(holdersOf({ name: 'primary' }, running, String).map(({ address }) => address)).toEqual([expected]);
  });
});

describe('a role', () => {
  it('resolves to its address without a holder, also for the app itself, but not on other networks', () => {
    const resolver = new NameResolver(stateWith([]));
    for (const client of [CLIENT, A])
      expect(resolver.resolve(client, 'Primary.db')).toMatchObject({ kind: 'found', addresses: ['10.1.0.2'] });
    expect(resolver.resolve(STRANGER, 'primary.db.shop')).toEqual({ kind: 'forward' });
  });

  it('has rules only for its holder', () => {
    const rulesOf = (holders: string[]) => new KernelRules(new NetworkModel(stateWith(holders))).script;
    expect(rulesOf([])).not.toMatch(/10\.1\.0\.2|5432/);
    expect(rulesOf([B])).toContain('10.1.0.2');
    expect(rulesOf([B]).match(/dnat to \S+:5432/g)).toEqual([`dnat to ${B}:5432`]);
  });

  it('ends the connections to its former holder, unless it is shared', () => {
    expect(staleFlows(stateWith([A]), stateWith([B]))).toMatchObject({
      resets: [`-p tcp --orig-dst 10.1.0.2 --reply-src ${A}`, `-p tcp --dst-nat --orig-port-dst 5440 --reply-src ${A}`],
    });
    expect(staleFlows(stateWith([A]), stateWith([A]))).toEqual({ filters: [], subnets: [] });
    expect(JSON.stringify(staleFlows(stateWith([A], true), stateWith([B], true)))).not.toContain('tcp');
  });
});
