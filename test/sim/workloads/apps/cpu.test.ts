import { expect, it } from 'vitest';
import { begin, deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';

it('places replicas by their CPU reservation, also after the agent restarts', async () => {
  await onMesh({ hosts: 1 }, async (mesh) => {
    await deployed(mesh, 1, deployOf('a', 2, { cpuMilli: 6_000, cpuReservationMilli: 500 }));
    await deployed(mesh, 1, deployOf('b', 1, { cpuReservationMilli: 2_000 }));
    await deployed(mesh, 1, deployOf('c', 1, { cpuMilli: 1_000 }));
    await expect(mesh.run(1, deployOf('d', 1, { cpuMilli: 100, cpuReservationMilli: 200 }))).rejects.toMatchObject({
      code: 'invalid-request',
    });
    mesh.kill(1);
    await mesh.restart(1);
    await mesh.advance(1_000);
    const { platform, engine } = mesh.host(1);
    expect(
      platform
        .containers()
        .map((c) => [c.app, c.cpuMilli, c.cpuLimitMilli])
        .sort(),
    ).toEqual([
      ['a', 500, 6_000],
      ['a', 500, 6_000],
      ['b', 2_000, 0],
      ['c', 1_000, undefined],
    ]);
    expect(engine.containers.map(({ cpuMilli }) => cpuMilli)).toEqual([6_000, 6_000, 0, 1_000]);
    expect(platform.hosts()[0]?.capacity.promisedCpuMilli).toBe(4_000);
  });
});

it("multiplies a host's cores by the lowest overcommit ratio of its clusters", async () => {
  await onMesh({ hosts: 1 }, async (mesh) => {
    const hasCores = (cores: number) =>
      mesh.until(`${cores} cores`, () => mesh.host(1).platform.hosts()[0]?.capacity.cpuMilli === cores * 1_000);
    const large = deployOf('large', 3, { cpuReservationMilli: 4_000 });
    expect(await mesh.finished(1, await begin(mesh, 1, large))).toMatchObject({ problem: { code: 'unplaceable' } });
    await mesh.run(1, { kind: 'cluster.put', cluster: 'all', selector: [], cpuOvercommit: 4 });
    await hasCores(32);
    await deployed(mesh, 1, large);
    const selector = [{ label: 'env', op: '==' as const, values: ['prod'] }];
    await mesh.run(1, { kind: 'cluster.put', cluster: 'prod', selector, cpuOvercommit: 1.25 });
    await mesh.run(1, { kind: 'host.set', hostId: mesh.host(1).id, labels: { env: 'prod' } });
    await hasCores(10);
    mesh.kill(1);
    await mesh.restart(1);
    await mesh.advance(1_000);
    await hasCores(10);
    await mesh.run(1, { kind: 'cluster.put', cluster: 'prod', selector, cpuOvercommit: 1 });
    await hasCores(32);
    await mesh.run(1, { kind: 'cluster.delete', cluster: 'all' });
    await hasCores(8);
    expect(mesh.host(1).engine.containers).toHaveLength(3);
  });
});
