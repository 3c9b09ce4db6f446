import { expect, vi } from 'vitest';
import { pause } from '../../../../agent/foundation/lib/pause.ts';
import { stewardKeyOf } from '../../../../agent/storage/volumes/records.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import { isStackDataOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { StackRestoreRequest } from '../../../../protocol/schemas/stacks/stack-snapshot.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh, MemoryMeshOptions } from '../../../framework/memory-mesh.ts';
import { begin, deployed, onMesh } from '../../framework/agent-scenario.ts';
import { context, type Services, stackOn } from '../../stacks/deploys/stack-scenario.ts';
import { replicasOf } from '../volumes/scenario.ts';

export const take = { kind: 'stack-snapshot.create', stack: 'shop' } as const;
export const services: Services = { db: 'volumes: ["one:/data"]', files: 'volumes: ["two:/data"]' };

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
    list: () => shop.via.platform.stackSnapshots.list('shop'),
    members: () => shop.via.platform.snapshots.list(),
    operation(id: string) {
      const operation = shop.via.platform.operation(id);
      return operation && isStackDataOperation(operation) ? operation : expect.unreachable();
    },
    begin: (command: Command) => begin(mesh, shop.via.number, command),
    problemOf: async (id: string) => (await mesh.finished(shop.via.number, id, 300_000)).problem?.detail,
    async succeeds(command: Command): Promise<void> {
      expect(await shop.problemOf(await shop.begin(command))).toBeUndefined();
      await mesh.advance(500);
    },
    restoreOf: (request: StackRestoreRequest = {}, id = shop.list().at(-1)?.id ?? ''): Promise<Command> =>
      mesh.settle(shop.via.platform.stackSnapshots.restoreCommand('shop', id, request, context.signal)),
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

export const withShop = (play: (shop: Shop) => Promise<void>, options: Partial<MemoryMeshOptions> = {}) =>
  onMesh({ hosts: 3, latencyMs: 2, localImages: ['other:1', 'postgres:18'], ...options }, async (mesh) => {
    const shop = await shopOn(mesh);
    shop.write('saved');
    await play(shop);
  });

/** Runs a scenario with a stack whose volumes have changed since its snapshot. */
export const withSnapshot = (play: (shop: Shop) => Promise<void>, options?: Partial<MemoryMeshOptions>) =>
  withShop(async (shop) => {
    await shop.succeeds(take);
    shop.write('changed');
    await play(shop);
  }, options);
