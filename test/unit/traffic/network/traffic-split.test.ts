import { describe, expect, it } from 'vitest';
import type { NetworkContainer } from '../../../../agent/traffic/network/core/network-state.ts';
import { mixedVersionsOf, splitTraffic } from '../../../../agent/traffic/network/core/traffic-split.ts';
import { startRollout } from '../../../../agent/workloads/apps/core/rollout/rollout.ts';
import type { ContainerId, HostId } from '../../../../protocol/ids.ts';
import type { Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { Rollout } from '../../../../protocol/schemas/workloads/rollout.ts';

const started = startRollout({ from: { version: 1, replicas: 4 }, replicas: 4, policy: {}, nowMs: 0 });
const header = { name: 'X-Canary', value: '1' };
const cookie = { name: 'beta' };
const blueGreen = { strategy: 'blue-green' } as const;
const switched = { ...blueGreen, switchedAt: started.openedAt };
const canary = (traffic: NonNullable<Rollout['traffic']>) => ({ holdAt: 1, traffic });

/** Builds a deployment of version 2. */
const deployment = (cluster: string, rollout?: Partial<Rollout>): Deployment => ({
  cluster,
  version: 2,
  replicas: 4,
  operationId: 'op',
  ...(rollout && { rollout: { ...started, ...rollout } }),
});

/** Builds one ready container for each digit, which is its version. */
const ready = (cluster: string, versions: string): NetworkContainer[] =>
  [...versions].map((version, replica) => ({
    id: `${cluster}${replica}` as ContainerId,
    hostId: 'h' as HostId,
    address: '10.0.0.2',
    networks: [],
    stack: 'shop',
    app: 'web',
    cluster,
    replica,
    version: Number(version),
    isInternal: false,
    isHostMode: false,
    isReady: true,
  }));

/** Returns each container's weight, with `*` for a canary and `-` if it is no endpoint. */
function weights(deployments: readonly Deployment[], containers: readonly NetworkContainer[]): string {
  const { endpoints } = splitTraffic(deployments, containers);
  return containers
    .map(({ id }) => endpoints.find(({ containerId }) => containerId === id))
    .map((endpoint) => (endpoint === undefined ? '-' : `${endpoint.weight}${endpoint.isCanary ? '*' : ''}`))
    .join(' ');
}

describe('splitTraffic', () => {
  it.each<[string, Partial<Rollout> | undefined, string, string]>([
    ['no rollout', undefined, '222', '1 1 1'],
    ['no ready replica', canary({ weight: 10 }), '', ''],
    ['a rolling update', {}, '1122', '1 1 1 1'],
    ['a canary without a weight', { holdAt: 1 }, '1112', '1 1 1 1*'],
    ['a canary with 10%', canary({ weight: 10 }), '1112', '3 3 3 1*'],
    ['two canaries with 30%', canary({ weight: 30 }), '11122', '14 14 14 9* 9*'],
    ['a canary with 100%', canary({ weight: 100 }), '112', '- - 1*'],
    ['a canary with a header', canary({ header }), '112', '1 1 0*'],
    ['a canary with a cookie and 50%', canary({ cookie, weight: 50 }), '112', '1 1 2*'],
    ['a ratio that must be rounded', canary({ weight: 1 }), `1${'2'.repeat(11)}`, `1000${' 1*'.repeat(11)}`],
    ['a canary that is not ready', canary({ weight: 100 }), '11', '1 1'],
    ['only a canary that has no weight', canary({ header }), '2', '1*'],
    ['blue-green before the switch', blueGreen, '1122', '1 1 - -'],
    ['blue-green on hold', { ...blueGreen, ...canary({ header }) }, '1122', '1 1 0* 0*'],
    ['blue-green after the switch', switched, '1122', '- - 1 1'],
    ['blue-green without an old replica', blueGreen, '22', '1 1'],
    ['blue-green without a new replica', switched, '11', '1 1'],
    ['blue-green that stops old containers first', { ...blueGreen, stopFirst: 'volumes' }, '12', '1 1'],
    ['an abandoned version', { abandoned: [3] }, '123', '1 1 -'],
    ['only an abandoned version', { abandoned: [3] }, '33', '1 1'],
  ])('%s', (_name, rollout, versions, expected) => {
    expect(weights([deployment('eu', rollout)], ready('eu', versions))).toBe(expected);
  });

  it.each<[string, Partial<Rollout>, Partial<Rollout> | undefined, string, string]>([
    ["takes a canary's percentage from its own cluster", canary({ weight: 25 }), undefined, '12', '3 1* 2 2'],
    ['does not count the idle side of blue-green', blueGreen, undefined, '1122', '1 1 - - 1 1'],
    ['prefers another cluster to a canary without a weight', canary({ header }), undefined, '2', '0* 1 1'],
    ["keeps a header from another cluster's canary", canary({ header }), { holdAt: 1 }, '12', '1 0* 1 1'],
  ])('%s', (_name, eu, us, versions, expected) => {
    const containers = [...ready('eu', versions), ...ready('us', '12')];
    expect(weights([deployment('eu', eu), deployment('us', us)], containers)).toBe(expected);
  });

  it('returns the header and cookie only while a canary is ready', () => {
    const deployments = [deployment('eu', canary({ header, cookie, weight: 5 }))];
    expect(splitTraffic(deployments, ready('eu', '12')).canaryMatch).toEqual({ header, cookie });
    expect(splitTraffic(deployments, ready('eu', '11')).canaryMatch).toBeUndefined();
  });
});

describe('mixedVersionsOf', () => {
  /** Stops the first containers one by one. Returns the replicas that are leaving, or undefined if a 404 is final. */
  function leavingOf(deployments: readonly Deployment[], versions: string, stops: number) {
    let app: Parameters<typeof mixedVersionsOf>[3];
    for (let stopped = 0; stopped <= stops; stopped++) {
      const all = ready('a', versions).map((each) =>
        each.replica < stopped ? { ...each, phase: 'stopping' as const } : each,
      );
      const { endpoints } = splitTraffic(deployments, all.slice(stopped));
      const mixedVersions = mixedVersionsOf(deployments, endpoints, all, app);
      app = { endpoints, ...(mixedVersions && { mixedVersions }) };
    }
    return app?.mixedVersions?.leaving.map(({ replica }) => replica);
  }

  it.each<[string, Partial<Rollout> | undefined, string, number, number[] | undefined]>([
    ['no rollout', undefined, '12', 0, undefined],
    ['a rolling update', {}, '112', 0, []],
    ['a rolling update without a new replica', {}, '11', 1, undefined],
    ['a rolling update whose old replicas stop', {}, '1122', 2, [0, 1]],
    ['a rolling update without any replica', {}, '12', 2, undefined],
    ['a canary', { holdAt: 1 }, '112', 0, undefined],
    ['an abandoned canary', { abandoned: [3] }, '322', 1, undefined],
    ['blue-green', blueGreen, '1122', 0, undefined],
    ['blue-green after its switch', switched, '1122', 2, undefined],
  ])('%s', (_name, rollout, versions, stops, expected) => {
    expect(leavingOf([deployment('a', rollout)], versions, stops)).toEqual(expected);
  });

  it('is absent while another cluster has a canary', () => {
    expect(leavingOf([deployment('a', {}), deployment('b', { holdAt: 1 })], '12', 0)).toBeUndefined();
  });
});
