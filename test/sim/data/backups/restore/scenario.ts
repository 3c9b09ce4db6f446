import { expect, vi } from 'vitest';
import { pause } from '../../../../../agent/foundation/lib/pause.ts';
import { stewardKeyOf } from '../../../../../agent/storage/volumes/records.ts';
import { backupIdOf } from '../../../../../protocol/ids.ts';
import type { RestoreRequest } from '../../../../../protocol/schemas/data/backups/restore.ts';
import type { MemoryHost } from '../../../../framework/memory-host.ts';
import type { MemoryMesh, MemoryMeshOptions } from '../../../../framework/memory-mesh.ts';
import { begin, deployed, onMesh } from '../../../framework/agent-scenario.ts';
import { context, type Services, stackOn } from '../../../stacks/deploys/stack-scenario.ts';
import { replicasOf } from '../../../storage/volumes/scenario.ts';
// They are loaded on demand, which would take real time while the virtual clock runs.
import '../../../../../agent/data/backups/restore/plan-restore.ts';
import '../../../../../agent/data/forks/plan-fork.ts';

const take = { kind: 'backup.create', stack: 'shop' } as const;
export const services: Services = { db: 'volumes: ["one:/data"]', files: 'volumes: ["two:/data"]' };

/** Backs up and restores one stack through a member. */
export function restoresOf(mesh: MemoryMesh, stack: string, via = () => 1) {
  const api = () => mesh.host(via()).platform.restores;
  const restores = {
    async backUp(): Promise<string> {
      const id = await begin(mesh, via(), { ...take, stack });
      expect((await mesh.finished(via(), id)).problem).toBeUndefined();
      await mesh.advance(500);
      return backupIdOf(id);
    },
    plan: (request: RestoreRequest = {}) => mesh.settle(api().plan(stack, request, context)),
    noticesOf: async (request: RestoreRequest = {}) =>
      (await restores.plan(request)).notices.map(({ detail }) => detail).join('\n'),
    start: async (request: RestoreRequest = {}) =>
      begin(mesh, via(), await mesh.settle(api().command(stack, request, context))),
    problemOf: async (id: string) => (await mesh.finished(via(), id, 300_000)).problem?.detail,
    /** Returns the request that undoes the restore. */
    async restore(request: RestoreRequest = {}): Promise<RestoreRequest> {
      const id = await restores.start(request);
      expect(await restores.problemOf(id)).toBeUndefined();
      return { backup: backupIdOf(id) };
    },
  };
  return restores;
}

/** Deploys a stack with one volume on each of two hosts. The third host is the steward of its volumes. */
async function shopOn(mesh: MemoryMesh) {
  const steward = mesh.host(mesh.stewardOf(stewardKeyOf('shop')));
  const [first = steward, second = steward] = mesh.hosts.filter((host) => host !== steward);
  for (const [volume, { id: hostId }] of [
    ['one', first],
    ['two', second],
  ] as const)
    await deployed(mesh, 1, { kind: 'volume.create', stack: 'shop', volume, hostId });
  const stack = stackOn(mesh);
  await stack.up(services);
  const replicas = () => ['db', 'files'].flatMap((app) => replicasOf(mesh, app));
  const shop = {
    ...restoresOf(mesh, 'shop', (): number => shop.via.number),
    mesh,
    stack,
    steward,
    first,
    second,
    /** The host that takes the requests. */
    via: first,
    /** Lists the value that each running container has. */
    read: () => replicas().map(({ files }) => files.get('row')),
    write(value: string): void {
      for (const { files } of replicas()) files.set('row', value);
    },
    runs: (value: string) =>
      mesh.until(`both services run on "${value}"`, () => shop.read().join() === `${value},${value}`, 240_000),
    /** Returns a check that no two containers ever ran on different data. */
    watchForMix(): () => void {
      let mixes = 0;
      mesh.clock.every(5, () => {
        if (new Set(shop.read()).size > 1) mixes += 1;
      });
      return () => expect(mixes).toBe(0);
    },
    /** Makes a host take this long to write each volume. */
    slowDown({ volumeFiles }: MemoryHost, ms: number): void {
      const extract = volumeFiles.extract.bind(volumeFiles);
      vi.spyOn(volumeFiles, 'extract').mockImplementation(async (volume, archive, signal) => {
        await pause(mesh.clock, ms, signal);
        return extract(volume, archive, signal);
      });
    },
    areIdle: () =>
      mesh.until(
        'no operation runs',
        () => shop.via.platform.operations().every(({ state }) => state !== 'running'),
        240_000,
      ),
  };
  return shop;
}

export type Shop = Awaited<ReturnType<typeof shopOn>>;

/** Runs a scenario with a stack whose volumes have changed since its backup. */
export const withBackup = (
  play: (shop: Shop, backup: string) => Promise<void>,
  options: Partial<MemoryMeshOptions> = {},
) =>
  onMesh({ hosts: 3, latencyMs: 2, localImages: ['other:1'], ...options }, async (mesh) => {
    const shop = await shopOn(mesh);
    shop.write('saved');
    const backup = await shop.backUp();
    shop.write('changed');
    await play(shop, backup);
  });
