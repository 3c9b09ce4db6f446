import { expect, it, onTestFinished } from 'vitest';
import { operationRecords } from '../../../../agent/foundation/catalog/records.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';

/** Lets hours pass while the agents are down, which is much faster than simulating them. */
async function skipHours(mesh: MemoryMesh, hours: number): Promise<void> {
  mesh.stop();
  for (const host of mesh.hosts) host.skewMs += hours * 3_600_000;
  for (const { number } of mesh.hosts) await mesh.restart(number);
  await mesh.advance(70_000);
}

it('deletes the operations and responses beyond the limit on every member, but not in their first hour', () =>
  onMesh({ hosts: 2 }, async (mesh) => {
    const before = { ...limits };
    onTestFinished(() => void Object.assign(limits, before));
    Object.assign(limits, { requestHistoryRecords: 10 });
    const send = (index: number) => mesh.run(1, deployOf('web', 0), { idempotencyKey: `${index}` });
    const ids: OperationId[] = [];
    for (let index = 0; index < 15; index++) {
      ids.push((await send(index)).operationId ?? expect.unreachable());
      await mesh.advance(500);
    }
    // A tombstone also removes the record from members that do not know the limit.
    const deleted = () =>
      mesh.hosts.map(({ services }) => ids.filter((id) => services.catalog.record(operationRecords.key(id))?.deleted));
    await mesh.advance(5_000);
    for (const host of mesh.hosts) host.skewMs = 3_600_000;
    await mesh.advance(70_000);
    expect(deleted(), 'after a clock step').toEqual([[], []]);
    await skipHours(mesh, 0);
    expect(deleted()).toEqual([ids.slice(0, 6), ids.slice(0, 6)]);
    expect([(await send(5)).replayed, (await send(6)).replayed]).toEqual([false, true]);
  }));

it('keeps a response for more than a day while its operation runs', () =>
  onMesh({ hosts: 2 }, async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 2));
    const upgrade = () => mesh.run(1, deployOf('web', 2, { image: 'test:2' }), { idempotencyKey: 'upgrade' });
    const pause = { kind: 'app.rollout', action: 'pause', stack: 'team', app: 'web', cluster: 'default' } as const;
    const { operationId = '' } = await upgrade();
    await mesh.run(1, pause);
    for (const hours of [13, 13]) await skipHours(mesh, hours);
    expect(mesh.host(1).platform.operation(operationId)?.state).toBe('running');
    expect(await upgrade()).toMatchObject({ operationId, replayed: true });
  }));
