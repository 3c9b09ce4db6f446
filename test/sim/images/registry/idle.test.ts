import { expect, it, vi } from 'vitest';
import { LocalCatalog } from '../../../../agent/foundation/catalog/local-catalog.ts';
import { FakeStore } from '../../../../agent/foundation/mesh/store-fake.ts';
import { BlobPeers } from '../../../../agent/images/blobs/blob-peers.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { onMesh } from '../../framework/agent-scenario.ts';
import { pulling, push, testImage } from './image-scenario.ts';

const SWEEP_MS = 11 * 60_000;

it('idle hosts read no image metadata and compute no holders, and a push reads only its own repository', async () => {
  await onMesh({ hosts: 2 }, async (mesh) => {
    await push(mesh, 1, testImage('old', 1_000), 'team/old', '1');
    await mesh.advance(SWEEP_MS);
    using reads = vi.spyOn(LocalCatalog.prototype, 'record');
    using holders = vi.spyOn(BlobPeers.prototype, 'holdersOf');
    await mesh.advance(SWEEP_MS);
    expect(holders).not.toHaveBeenCalled();
    await push(mesh, 1, testImage('new', 2_000), 'team/new', '1');
    await mesh.advance(30_000);
    expect(reads.mock.calls.filter(([key]) => key.includes('team/old/'))).toEqual([]);
  });
});

it('keeps the blobs of an image whose metadata cannot be read from the disk', async () => {
  await onMesh({ hosts: 1 }, async (mesh) => {
    using reads = vi.spyOn(FakeStore.prototype, 'getSync');
    reads.mockImplementation(() => {
      throw new ShoalError('not-ready', msg('mesh.store-closed'));
    });
    // The records reach the disk, even if the push fails because it cannot read them back.
    await push(mesh, 1, testImage('one', 1_000), 'team/app', '1').catch(() => undefined);
    await mesh.advance(12 * SWEEP_MS);
    expect(reads).toHaveBeenCalled();
    reads.mockRestore();
    await mesh.settle(pulling(mesh.host(1), 'team/app', '1'));
  });
});
