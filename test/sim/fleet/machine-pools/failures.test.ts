/** @module-tag long */
import { expect, it } from 'vitest';
import { STEWARD_KEY } from '../../../../agent/fleet/machine-pools/records.ts';
import type { StackRequest } from '../../../../protocol/schemas/stacks/stack.ts';
import { asAdmin } from '../../images/registry/image-scenario.ts';
import { cutPower, boot as powerOn } from '../../storage/standbys/scenario.ts';
import { MINUTE_MS, MiB, startCloud } from './scenario.ts';

const inPool = { constraints: [{ label: 'pool', op: '==' as const, values: ['cloud'] }] };
const web = { stack: 'shop', app: 'web', cluster: 'default' } as const;
const volumes = [{ name: 'data', target: '/data' }];

/** Starts a pool whose machines have joined. */
async function startPool(size: number, spareCount = 0) {
  const world = await startCloud(size + spareCount);
  const { mesh, self, platform, put, boot, pool } = world;
  await put({ min: size, max: size });
  if (size > 0) await boot(size);
  await mesh.until('the joins', () => pool()?.machines.filter(({ phase }) => phase === 'joined').length === size);
  return {
    ...world,
    worker: mesh.host(4),
    keptFor: () => pool()?.machines.flatMap(({ keptFor }) => keptFor?.detail ?? []),
    succeeds: async (id = '') => expect((await mesh.finished(self, id, 2 * MINUTE_MS)).problem?.detail).toBeUndefined(),
    async up(request: StackRequest) {
      return (await mesh.run(self, await mesh.settle(platform.stacks.deployCommand('shop', request, asAdmin))))
        .operationId;
    },
  };
}

it("keeps a machine with a stack's data directory while its service is scaled to zero", async () => {
  const { mesh, self, cloud, put, up, succeeds, keptFor } = await startPool(1);
  const spec = { image: 'test:1', allowWorkers: true as const, binds: ['/srv/web:/data'], ...inPool };
  await succeeds(await up({ document: { apps: [{ name: 'web', spec, dataPaths: ['/srv/web'] }] } }));
  await mesh.run(self, { kind: 'app.scale', ...web, replicas: 0 });
  await put({});
  await mesh.advance(3 * MINUTE_MS);
  expect([cloud.machines.length, keptFor()]).toEqual([1, ['the directory /srv/web of the stack shop']]);
});

it('lets the service of a stack wait for a machine, and keeps its volume even after the host is removed', async () => {
  const { mesh, self, cloud, worker, put, boot, up, succeeds, problems } = await startPool(0, 1);
  await put({});
  const spec = { image: 'test:1', allowWorkers: true as const, volumes, ...inPool };
  const id = await up({ document: { apps: [{ name: 'web', spec }], volumes: [{ name: 'data' }] } });
  await boot(1);
  await succeeds(id);
  await mesh.run(self, { kind: 'app.scale', ...web, replicas: 0 });
  await succeeds((await mesh.run(self, { kind: 'host.drain', hostId: worker.id, moves: [] })).operationId);
  const removal = { kind: 'host.remove', hostId: worker.id } as const;
  await expect(mesh.run(self, removal)).rejects.toThrow('it has the last copy of this data');
  await mesh.run(self, { ...removal, force: true });
  await mesh.advance(2 * MINUTE_MS);
  expect([cloud.machines.length, problems()]).toEqual([1, expect.stringContaining('may still have data')]);
});

it('keeps the machines with the volume of a sleeping app and with its standby, until the volume is deleted', async () => {
  const { mesh, self, platform, cloud, put, succeeds, keptFor } = await startPool(2);
  const spec = { image: 'test:1', allowWorkers: true as const, volumes, ...inPool };
  await succeeds((await mesh.run(self, { kind: 'app.deploy', ...web, spec, sleepAfterMs: 10_000 })).operationId);
  const data = { stack: 'shop', volume: 'data' };
  await mesh.run(self, { kind: 'volume.update', ...data, standbyIntervalMs: 60_000 });
  await mesh.until('the standby', () => keptFor()?.length === 2);
  await mesh.run(self, { kind: 'route.put', stack: 'shop', app: 'web', host: 'shop.test', targetPort: 80 });
  await mesh.until('the app to sleep', () => platform.containers().length === 0, 2 * MINUTE_MS);
  await put({});
  await mesh.advance(3 * MINUTE_MS);
  expect(cloud.machines).toHaveLength(2);
  await succeeds((await mesh.run(self, { kind: 'app.delete', stack: 'shop', app: 'web' })).operationId);
  await mesh.run(self, { kind: 'volume.delete', ...data });
  await mesh.until('no machines', () => cloud.machines.length === 0, 5 * MINUTE_MS);
});

it('deletes no machine for the drain of a reboot, and replaces one that was lost in its reboot', async () => {
  const { mesh, self, platform, cloud, worker, phases, problems } = await startPool(1);
  async function reboot() {
    const plan = await mesh.settle(platform.planReboot({ host: worker.id }));
    const { operationId = '' } = await mesh.run(self, { kind: 'reboot.start', ...plan });
    await mesh.until('the order', () => worker.maintainer.pending !== undefined);
    worker.maintainer.finish(undefined);
    cutPower(mesh, worker);
    return operationId;
  }
  const id = await reboot();
  await mesh.advance(MINUTE_MS);
  expect([phases(), problems(), cloud.createdCount]).toEqual(['joined', '', 1]);
  worker.maintainer.boots += 1;
  await powerOn(mesh, worker);
  expect((await mesh.finished(self, id, 2 * MINUTE_MS)).state).toBe('succeeded');
  await mesh.until('the uncordon', () => platform.hosts().every(({ cordoned }) => !cordoned));

  await reboot();
  await mesh.until('the report', () => problems().includes('unreachable'), 10 * MINUTE_MS);
  cloud.machines = [];
  await mesh.until('a new machine', () => cloud.createdCount === 2, 2 * MINUTE_MS);
});

it("uses another member's driver when the steward has none, and names the steward if no member has one", async () => {
  const { mesh, cloud, steward, put, boot, problems } = await startCloud(1);
  cloud.missingOn.add(steward);
  await put({ min: 1 });
  await boot(1);
  await put({ max: 0 });
  await mesh.until('no machines', () => cloud.machines.length === 0, 2 * MINUTE_MS);
  expect(cloud.createdCount).toBe(1);
  for (const number of [1, 2, 3]) cloud.missingOn.add(number);
  await expect(put({ settings: { image: 'new' } })).rejects.toThrow(/On h\d: There is no driver/);
  await mesh.until('the problem', () => problems().includes('There is no driver'), 6 * MINUTE_MS);
});

it('deletes a machine with only a global app and a finished job, also if the steward dies after the drain', async () => {
  const { mesh, self, cloud, worker, put, deploy, succeeds, phases } = await startPool(1);
  const spec = { image: 'test:1', allowWorkers: true as const, memoryBytes: 64 * MiB };
  await succeeds((await mesh.run(self, { kind: 'app.deploy', ...web, mode: 'global', spec })).operationId);
  await deploy('report', 1, inPool, 'job');
  await mesh.until('the run', () => worker.engine.containers.filter(({ state }) => state === 'running').length === 2);
  worker.engine.exit(worker.engine.containers[1]?.engineId ?? '', 0);
  cloud.refused.add('delete');
  await put({});
  await mesh.until('the deletion', () => phases() === 'deleting', 3 * MINUTE_MS);
  mesh.kill(mesh.stewardOf(STEWARD_KEY));
  cloud.refused.clear();
  await mesh.until('no machines', () => phases() === '', 3 * MINUTE_MS);
  expect([cloud.machines, cloud.createdCount]).toEqual([[], 1]);
});

it('neither drains nor recreates machines that replicas need because they must be apart', async () => {
  const { mesh, cloud, put, boot, deploy, succeeds, platform } = await startPool(0, 2);
  await put({ max: 5 });
  const id = await deploy('web', 2, { memoryBytes: 64 * MiB, maxPerHost: 1, ...inPool });
  await boot(2);
  await succeeds(id);
  await mesh.advance(4 * MINUTE_MS);
  expect([cloud.createdCount, platform.operations().filter(({ kind }) => kind === 'drain')]).toEqual([2, []]);
});

it('keeps within its maximum and backs off while machines never join and cannot be deleted', async () => {
  const { mesh, cloud, put } = await startCloud(0);
  cloud.refused.add('delete');
  await put({ min: 1, max: 2, joinTimeoutMs: MINUTE_MS });
  await mesh.advance(10 * MINUTE_MS);
  expect(cloud.createdCount).toBe(2);
  cloud.refused.clear();
  await mesh.advance(20 * MINUTE_MS);
  expect([cloud.createdCount, cloud.machines.length]).toEqual([5, 0]);
});

it('deletes a machine on which a service has completed', async () => {
  const { mesh, cloud, worker, put, deploy, succeeds, platform } = await startPool(1);
  await succeeds(await deploy('web', 1, { ...inPool, restartRules: { onlyOnFailure: true } }));
  worker.engine.exit(worker.engine.containers[0]?.engineId ?? '', 0);
  await mesh.until('the exit', () => platform.containers().every(({ phase }) => phase === 'completed'));
  await put({});
  await mesh.until('no machines', () => cloud.machines.length === 0, 3 * MINUTE_MS);
});
