import { expect, it } from 'vitest';
import { hasOnlyMoreEndpoints } from '../../../../agent/traffic/network/core/has-only-more-endpoints.ts';
import type { AppNetworkState } from '../../../../agent/traffic/network/core/network-state.ts';
import type { ContainerId, HostId } from '../../../../protocol/ids.ts';

/** Each letter is a replica: `R` is ready, `s` is starting, and `x` is stopping. */
function stateOf(replicas: string): AppNetworkState {
  const containers = [...replicas].map((letter, replica) => ({
    id: `web${replica}` as ContainerId,
    hostId: 'h1' as HostId,
    address: `10.208.1.${replica + 2}`,
    networks: [],
    isInternal: false,
    isHostMode: false,
    stack: 'shop',
    app: 'web',
    cluster: 'default',
    replica,
    version: 1,
    isReady: letter === 'R',
    ...(letter === 'x' && { phase: 'stopping' as const }),
  }));
  const endpoints = containers
    .filter(({ isReady }) => isReady)
    .map(({ id, hostId, address, replica }) => ({
      containerId: id,
      hostId,
      address,
      replica,
      version: 1,
      weight: 1,
      isCanary: false,
    }));
  return { containers, app: { stack: 'shop', app: 'web', networks: [], endpoints } };
}

it.each([
  ['Rss', 'RRs', true, 'a second replica is ready'],
  ['sss', 'Rss', false, 'the first one is'],
  ['RRs', 'RRR', false, 'the last one is'],
  ['Rsss', 'sRRs', false, 'one is no longer ready'],
  ['Rsss', 'RRsx', false, 'one is stopping'],
  ['Rss', 'RRss', false, 'a new one needs its rules'],
])('%s to %s: %s, because %s', (before, after, canWait) => {
  expect(hasOnlyMoreEndpoints(stateOf(before), stateOf(after))).toBe(canWait);
});
