import { describe, expect, it } from 'vitest';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { AppOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';

const REPLICAS = 4;
const three = { hosts: 3, latencyMs: 20 };
const web = { stack: 'team', app: 'web', cluster: 'default' } as const;
const header = { name: 'X-Canary', value: '1' };
const blueGreen = { rollout: { strategy: 'blue-green' } } as const;

const statesOf = (mesh: MemoryMesh) => mesh.hosts.map(({ dataplane }) => dataplane.state);
const appsOf = (mesh: MemoryMesh) => statesOf(mesh).map((state) => state?.apps[0]);

/** Returns the percentage of traffic that each host sends to version 2. It is NaN for a host that sends traffic nowhere. */
const percents = (mesh: MemoryMesh): number[] =>
  appsOf(mesh).map((app) => {
    const total = (least: number) =>
      (app?.endpoints ?? []).reduce((sum, { version, weight }) => sum + (version >= least ? weight : 0), 0);
    return (100 * (total(2) - total(3))) / total(1);
  });

const untilPercent = (mesh: MemoryMesh, percent: number) =>
  mesh.until(`${percent}% on every host`, () => percents(mesh).every((each) => each === percent));

const operationOf = (mesh: MemoryMesh, id: string) => mesh.host(1).platform.operation(id) as AppOperation | undefined;

/** Deploys version 1 and starts a rollout of version 2. Returns its operation id. */
async function upgrade(mesh: MemoryMesh, options: Partial<CommandOf<'app.deploy'>>): Promise<string> {
  await deployed(mesh, 1, deployOf('web', REPLICAS));
  await untilPercent(mesh, 0);
  return begin(mesh, 1, { ...deployOf('web', REPLICAS, { image: 'test:2' }), ...options });
}

const isHolding = (mesh: MemoryMesh, id: string) => operationOf(mesh, id)?.rollout?.phase === 'holding';
const hasEnded = (mesh: MemoryMesh, id: string) => operationOf(mesh, id)?.finishedAt !== undefined;

/** Runs until a condition holds, and returns every percentage that any host applied meanwhile. */
async function percentsUntil(mesh: MemoryMesh, isDone: () => boolean): Promise<number[]> {
  const seen = new Set<number>();
  await mesh.until('the end of the step', () => {
    for (const percent of percents(mesh)) seen.add(percent);
    return isDone();
  });
  return [...seen];
}

describe('a rolling update', () => {
  it('lets every proxy try a 404 on the other version, until just before its last replica stops', async () => {
    await onMesh(three, async (mesh) => {
      const id = await upgrade(mesh, {});
      await mesh.run(1, {
        kind: 'route.put',
        stack: 'team',
        app: 'web',
        protocol: 'http',
        host: 'web.test',
        targetPort: 80,
      });
      const backends = () => mesh.hosts.map(({ proxy }) => proxy.state?.routes[0]?.backend);
      await mesh.until('two versions', () => backends().every((backend) => backend?.mixedVersions));
      await untilPercent(mesh, 100);
      await mesh.advance(800);
      const running = mesh.hosts.flatMap(({ engine }) => engine.containers.filter(({ state }) => state === 'running'));
      const last = backends().map((backend) => backend?.mixedVersions?.leaving.at(-1));
      expect(last).toMatchObject(Array(3).fill({ version: 1 }));
      expect(running.map(({ name }) => name)).toContain(last[0]?.container);
      expect(await mesh.finished(1, id)).toMatchObject({ state: 'succeeded' });
      await mesh.until('one version', () => backends().every((backend) => backend?.mixedVersions === undefined));
    });
  });
});

describe('a canary', () => {
  it('gets the chosen percentage, which can change until the rollout is continued', async () => {
    await onMesh(three, async (mesh) => {
      const id = await upgrade(mesh, { canary: { count: 1 }, traffic: { weight: 10 } });
      expect(await percentsUntil(mesh, () => isHolding(mesh, id))).toEqual([0, 10]);
      await mesh.run(2, { kind: 'app.traffic', ...web, traffic: { weight: 50, header } });
      await untilPercent(mesh, 50);
      expect(appsOf(mesh).map((app) => app?.canaryMatch)).toEqual(Array(3).fill({ header }));

      await mesh.run(2, { kind: 'app.rollout', ...web, action: 'continue' });
      await untilPercent(mesh, 25);
      expect(appsOf(mesh).map((app) => app?.canaryMatch)).toEqual(Array(3).fill(undefined));
      await expect(mesh.run(2, { kind: 'app.traffic', ...web, traffic: {} })).rejects.toMatchObject({
        code: 'conflict',
      });
      expect(await mesh.finished(1, id)).toMatchObject({ state: 'succeeded' });
    });
  });

  it.each([
    ['an abort', { kind: 'app.rollout', ...web, action: 'abort' }],
    ['a rollback', { kind: 'app.rollback', ...web }],
    ['a newer version', deployOf('web', REPLICAS, { image: 'test:2', env: { FIXED: '1' } })],
  ] as const)('that is selected by a header gets no other traffic, even after %s', async (_name, command) => {
    await onMesh(three, async (mesh) => {
      const id = await upgrade(mesh, { canary: { count: 1 }, traffic: { header } });
      expect(await percentsUntil(mesh, () => isHolding(mesh, id))).toEqual([0]);
      expect(appsOf(mesh)[2]?.endpoints.filter(({ isCanary }) => isCanary)).toMatchObject([{ version: 2 }]);
      const next = await begin(mesh, 1, command);
      expect(await percentsUntil(mesh, () => hasEnded(mesh, next))).toEqual([0]);
    });
  });

  it('is required for a weight', async () => {
    await onMesh({ hosts: 1 }, async (mesh) => {
      await expect(upgrade(mesh, { traffic: { weight: 10 } })).rejects.toMatchObject({ code: 'invalid-request' });
    });
  });
});

describe('a blue-green rollout', () => {
  it('switches every host at once, before any old container is withdrawn', async () => {
    await onMesh(three, async (mesh) => {
      const id = await upgrade(mesh, blueGreen);
      const isAnyWithdrawn = () =>
        statesOf(mesh).some(
          (state) => state?.containers.filter((c) => c.version === 1 && c.isReady).length !== REPLICAS,
        );
      expect(await percentsUntil(mesh, isAnyWithdrawn)).toEqual([0, 100]);
      expect(appsOf(mesh).map((app) => app?.endpoints.map(({ version }) => version))).toEqual(
        Array(3).fill([2, 2, 2, 2]),
      );
      expect(await percentsUntil(mesh, () => hasEnded(mesh, id))).toEqual([100]);
    });
  });

  it('sends nothing to the new version while it holds, or after an abort', async () => {
    await onMesh(three, async (mesh) => {
      const id = await upgrade(mesh, { ...blueGreen, hold: true });
      expect(await percentsUntil(mesh, () => isHolding(mesh, id))).toEqual([0]);
      await mesh.run(2, { kind: 'app.rollout', ...web, action: 'abort' });
      expect(await percentsUntil(mesh, () => hasEnded(mesh, id))).toEqual([0]);
    });
  });

  it('switches back if it is aborted right after the switch', async () => {
    await onMesh(three, async (mesh) => {
      const id = await upgrade(mesh, blueGreen);
      await untilPercent(mesh, 100);
      await mesh.run(2, { kind: 'app.rollout', ...web, action: 'abort' });
      expect((await percentsUntil(mesh, () => hasEnded(mesh, id))).toSorted()).toEqual([0, 100]);
      expect(percents(mesh)).toEqual([0, 0, 0]);
    });
  });
});
