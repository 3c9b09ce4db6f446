import { describe, expect, it } from 'vitest';
import { assignedNetworkOf, withTrustedNetwork } from '../../../../agent/foundation/hosts/core/trusted-network.ts';
import { withoutCopiedKeys } from '../../../../agent/traffic/network/core/address-plan.ts';
import { trustedEnd } from '../../../../agent/traffic/network/core/direct-path.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import type { WorkerAssignment } from '../../../../protocol/schemas/foundation/worker.ts';
import type { SubnetRecord } from '../../../../protocol/schemas/traffic/network.ts';

describe("the network fields of a worker's container", () => {
  const host = { hostId: 'w', hostName: 'w1', labels: {}, subnet: '10.208.2.0/24' };
  const spec = { networks: [{ name: 'front' }], hostname: 'node{{.Task.Slot}}', roles: [{ name: 'reader' }] };
  const trusted = (reported: Partial<ContainerState>, assigned: Parameters<typeof assignedNetworkOf>[0] = spec) => {
    const assignment = { containerId: 'ct_1', replica: 0, network: assignedNetworkOf(assigned) };
    return withTrustedNetwork(reported as ContainerState, assignment as WorkerAssignment, host);
  };

  it('stay as they are if they match the assignment', () => {
    const roles = [{ name: 'reader', sinceMs: 1 }];
    const honest = { address: '10.208.2.2', networks: spec.networks, hostname: 'node1', roles };
    expect(trusted(honest)).toEqual(honest);
  });

  it.each<Partial<ContainerState>>([
    { address: '10.208.3.2' },
    { address: '10.208.2.1' },
    { address: '169.254.169.254' },
    { lanAddress: '192.168.1.1' },
    { networks: [{ name: 'front', aliases: ['db'] }, { name: 'back' }] },
    { networkMode: 'host' },
    { hostname: 'db' },
    { roles: [{ name: 'primary', sinceMs: 0 }] },
  ])('lose %j', (claim) => expect(trusted(claim)).toEqual({ networks: spec.networks }));

  it('give no address to a replica without a network', () =>
    expect(trusted({ address: '10.208.2.2' }, { networkMode: 'none' })).toEqual({ networkMode: 'none' }));
});

it.each<readonly [string, boolean]>([
  ['198.51.100.1', true],
  ['192.168.1.2', true],
  ['2001:db8::1', true],
  ...['127.0.0.1', '0.0.0.0', '169.254.169.254', '224.0.0.1', '255.255.255.255', '10.208.1.1', '999.1.1.1'].map(
    (ip) => [ip, false] as const,
  ),
  ...['::1', '::ffff:127.0.0.1', 'fe80::1', 'localhost'].map((ip) => [ip, false] as const),
])('sends handshakes to a worker at %s: %s', (ip, isUsed) => {
  const end = { publicEndpoint: ip.includes(':') ? `[${ip}]:1` : `${ip}:1`, privateAddress: ip, port: 1 };
  expect(trustedEnd(end, '10.208.0.0/12')).toEqual(isUsed ? end : { port: 1 });
});

it('leaves out a worker with the key of a member or of an older worker', () => {
  const all = ['w1 a 1', 'member a 2', 'w2 b 4', 'w3 b 3', 'w4 c 5'].map((text) => {
    const [hostId, publicKey, claimedAt] = text.split(' ');
    return { hostId, publicKey, claimedAt } as SubnetRecord;
  });
  expect(withoutCopiedKeys(all, (id) => id === 'member').map(({ hostId }) => hostId)).toEqual(['member', 'w3', 'w4']);
});
