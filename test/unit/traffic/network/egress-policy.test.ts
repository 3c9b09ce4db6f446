import { expect, it } from 'vitest';
import { roleNeededFor } from '../../../../agent/foundation/access/core/roles.ts';
import type { CatalogView } from '../../../../agent/foundation/catalog/core/verdict.ts';
import { policyOf } from '../../../../agent/traffic/network/core/egress-policy.ts';
import { deleteNetwork } from '../../../../agent/traffic/network/core/networks.ts';
import { appRecords } from '../../../../agent/workloads/apps/records.ts';
import { newWorld } from '../../../framework/model-world.ts';

const names = { stack: 'web', app: 'shop' };
const transfer = { kind: 'owner.set', type: 'stack', name: 'web', team: 'red', from: null } as const;

function setUp() {
  const world = newWorld();
  world.do({ kind: 'team.put', team: 'red' });
  world.do({ kind: 'network.create', network: 'backend' });
  world.do({ kind: 'app.put', ...names });
  const appUid = (world as CatalogView).get(appRecords.key(names.stack, names.app))?.uid ?? '';
  return { world, egress: () => policyOf(world, { ...names, appUid }, ['default', 'backend']).egress };
}

it('lets an app reach metadata addresses only while an admin allows it', () => {
  const { world, egress } = setUp();
  expect(egress()?.canReachMetadata).toBe(false);
  for (const canReachMetadata of [true, false]) {
    world.do({ kind: 'network-exceptions.set', ...names, canReachMetadata });
    world.do({ kind: 'network-exceptions.set', ...names, canUseAnyAddress: true });
    expect(egress()?.canReachMetadata).toBe(canReachMetadata);
  }
});

it("does not let a team lift its list or its network's", () => {
  const { world, egress } = setUp();
  expect([roleNeededFor('egress.set'), roleNeededFor('network-exceptions.set')]).toEqual([undefined, undefined]);
  world.do(transfer);
  world.do({ kind: 'egress.set', type: 'team', name: 'red', allowList: ['10.0.0.0/8'] });
  world.do({ kind: 'egress.set', type: 'network', name: 'backend', allowList: [] });
  const deletion = { kind: 'network.delete', network: 'backend' } as const;
  const verdict = deleteNetwork(deletion, world, { ...world.context(), actor: { id: 'ann', role: 'member' } });
  world.apply(verdict.ok ? verdict.writes : []);
  world.do({ kind: 'network.create', network: 'backend' });
  expect(egress()?.allowLists).toEqual([['10.0.0.0/8'], []]);
  world.do(deletion);
  expect(egress()?.allowLists).toEqual([['10.0.0.0/8']]);
});

it.each([
  'example.com',
  '::1',
  '10.0.0.1/33',
  '010.0.0.1',
  '10.0.0.1:0',
  '10.0.0.1:65536',
  '10.0.0.1:9-8',
  '10.0.0.1\n',
  '169.254.169.254:80',
])('refuses the destination %j', (text) => {
  const allowList = ['0.0.0.0/0:1-65535/udp', text];
  expect(setUp().world.ask({ kind: 'egress.set', type: 'team', name: 'red', allowList })).toMatchObject({
    code: 'invalid-request',
    fieldErrors: [{ pointer: '/allowList/1' }],
  });
});
