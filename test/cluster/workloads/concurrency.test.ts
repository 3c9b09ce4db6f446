/** @module-tag long */
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import type { AppOperation } from '../../../protocol/schemas/foundation/operation.ts';
import {
  accepted,
  containersOf,
  type DeployOptions,
  ended,
  itemsOf,
  pathOf,
  requestDeploy,
  shownByAll,
  succeeded,
} from '../../framework/deploys.ts';
import { RealCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';

const MiB = 1024 ** 2;
const HOSTS = 3;
const ALLOCATABLE_BYTES = 256 * MiB;
/** Three of these fit on a host. */
const APP_BYTES = 80 * MiB;
const SLOTS = HOSTS * Math.floor(ALLOCATABLE_BYTES / APP_BYTES);

/** The containers on one host, as its Docker engine reports them. */
interface Load {
  readonly limitBytes: number;
  readonly containers: number;
  /** One entry, such as `8080/tcp`, for each published port. */
  readonly ports: readonly string[];
}

async function loadOf({ docker }: RealHost): Promise<Load> {
  const listed = await docker.listContainers({ all: true, filters: { label: ['shoal.app'] } });
  const looked = await Promise.all(
    listed.map(({ Id }) =>
      docker
        .getContainer(Id)
        .inspect()
        .catch(() => undefined),
    ),
  );
  const containers = looked.filter((container) => container !== undefined);
  return {
    limitBytes: containers.reduce((sum, { HostConfig }) => sum + (HostConfig.Memory ?? 0), 0),
    containers: containers.length,
    ports: containers.flatMap(({ HostConfig }) =>
      Object.entries<readonly { HostPort: string }[]>(HostConfig.PortBindings ?? {}).flatMap(([key, bound]) =>
        bound.map(({ HostPort }) => `${HostPort}/${key.split('/')[1]}`),
      ),
    ),
  };
}

describe('deploys through several hosts at once', () => {
  let cluster: RealCluster;
  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'm', hosts: HOSTS, memory: '256m', cpu: '64' });
    await cluster.host(1).api('PATCH', '/v1/stacks/team', { body: {} });
    await shownByAll(cluster.hosts, '/v1/stacks/team', ({ status }) => status === 200);
  });
  afterAll(() => cluster?.down());
  afterEach(clear);

  /** Starts all deploys at once, rotating through the hosts, and checks the engines until the last one ends. */
  async function deployAll(
    requests: readonly (DeployOptions & { readonly name: string })[],
  ): Promise<readonly AppOperation[]> {
    let isOver = false;
    const ends = Promise.all(
      requests.map(async ({ name, ...options }, index) => {
        const host = cluster.host(1 + (index % HOSTS));
        return ended(host, accepted(await requestDeploy(host, name, options)), 120_000);
      }),
    ).finally(() => {
      isOver = true;
    });
    const watched = waitFor(
      'all deploys to end',
      async () => {
        await checkCapacity();
        return isOver;
      },
      150_000,
    );
    const [operations] = await Promise.all([ends, watched]);
    await checkCapacity();
    return operations;
  }

  /** Checks that no host's memory limits exceed its capacity, and that no port is published twice. */
  async function checkCapacity(): Promise<readonly Load[]> {
    const loads = await Promise.all(cluster.hosts.map(loadOf));
    for (const { limitBytes, ports } of loads) {
      if (limitBytes > ALLOCATABLE_BYTES) throw new Error(`limits of ${limitBytes} bytes exceed the capacity`);
      if (new Set(ports).size !== ports.length) throw new Error(`a port is published twice: ${ports}`);
    }
    return loads;
  }

  /** Deletes all apps and waits for empty engines and ledgers. */
  async function clear(): Promise<void> {
    const apps = await itemsOf<{ stack: string; name: string }>(cluster.host(1), '/v1/apps');
    await Promise.all(
      apps.map(async ({ stack, name }) => {
        // A failed first deploy deletes its app, and h1 may still list it.
        const response = await cluster.host(2).api<AppOperation>('DELETE', pathOf(`${stack}/${name}`));
        if (response.status !== 404) succeeded(await ended(cluster.host(2), accepted(response)));
      }),
    );
    await waitFor('empty hosts', async () => {
      for (const host of cluster.hosts) {
        expect(await loadOf(host)).toEqual({ limitBytes: 0, containers: 0, ports: [] });
        const { capacity } = (await host.api<{ capacity: object }>('GET', `/v1/hosts/${host.name}`)).body;
        expect(capacity).toMatchObject({ promisedBytes: 0, heldBytes: 0 });
      }
      return true;
    });
  }

  const succeededOf = (operations: readonly AppOperation[]) => operations.filter(({ state }) => state === 'succeeded');

  it('place exactly as many replicas as fit, and publish no port twice on a host', async () => {
    const requests = Array.from({ length: SLOTS + 6 }, (_, index) => ({
      name: `team/small-${index}`,
      spec: { memoryBytes: APP_BYTES, ports: [{ container: 80 }] },
    }));
    const operations = await deployAll(requests);
    const refused = operations.filter(({ state }) => state !== 'succeeded').map(({ problem }) => problem);
    const reasons = refused.map((problem) => problem?.detail).join('\n');
    expect(
      refused.map((problem) => problem?.code),
      reasons,
    ).toEqual(Array(6).fill('unplaceable'));
    for (const problem of refused) expect(problem?.detail).toMatch(/needs 80 MiB, 16 MiB free of 256 MiB/);
    expect((await checkCapacity()).map(({ containers }) => containers)).toEqual(Array(HOSTS).fill(SLOTS / HOSTS));
  });

  it('place one app completely and the other not at all when only one fits', async () => {
    const most = Math.ceil((SLOTS * 2) / 3);
    const options = { replicas: most, spec: { memoryBytes: APP_BYTES } };
    const names = ['team/big-1', 'team/big-2'];
    const operations = await deployAll(names.map((name) => ({ name, ...options })));
    expect(succeededOf(operations)).toHaveLength(1);
    expect(operations.find(({ state }) => state === 'failed')?.problem?.code).toBe('unplaceable');
    const placed = await Promise.all(names.map((name) => containersOf(cluster.host(3), name)));
    expect(placed.map(({ length }) => length).sort((a, b) => a - b)).toEqual([0, most]);
  });

  it('give a fixed port to one app per host, and fail the others because the port is taken', async () => {
    const spec = { ports: [{ container: 80, host: 9_000 }] };
    const operations = await deployAll(
      Array.from({ length: HOSTS + 2 }, (_, index) => ({ name: `team/port-${index}`, spec })),
    );
    expect(succeededOf(operations)).toHaveLength(HOSTS);
    for (const { state, problem } of operations.filter((operation) => operation.state !== 'succeeded')) {
      expect({ state, code: problem?.code }).toEqual({ state: 'failed', code: 'unplaceable' });
      expect(problem?.detail).toMatch(/port tcp\/9000 is taken by another container/);
    }
  });

  it('of the same app with different specs end with the containers of only one', async () => {
    const [red, blue] = await deployAll(
      ['red', 'blue'].map((color) => ({ name: 'team/torn', replicas: 3, spec: { env: { COLOR: color } } })),
    );
    const winner = [red, blue].find((operation) => operation?.state === 'succeeded');
    const loser = [red, blue].find((operation) => operation?.state !== 'succeeded');
    expect(loser?.problem?.code).toBe('superseded');
    const isSettled = ({ version, ready }: Container) => version === winner?.version && ready;
    await waitFor('the containers of the winner', async () => {
      const containers = await containersOf(cluster.host(3), 'team/torn');
      return containers.length === 3 && containers.every(isSettled);
    });
    expect((await checkCapacity()).map(({ containers }) => containers)).toEqual([1, 1, 1]);
  });
});
