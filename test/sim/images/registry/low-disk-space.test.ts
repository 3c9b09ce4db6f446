import { expect, it } from 'vitest';
import { MiB, onMesh, seeds } from '../../framework/agent-scenario.ts';
import { blobsOf, pulling, push, putUpstream, replicaCountOf, testImage } from './image-scenario.ts';

const minutes = (count: number): number => count * 60_000;

it.each(seeds(3))(
  'a host whose quota is lowered hands off its excess replicas and can pull again (seed %i)',
  async (seed) => {
    await onMesh({ hosts: 5, seed }, async (mesh) => {
      const images = Array.from({ length: 8 }, (_, index) => testImage(`app ${index}`, MiB));
      for (const [index, pushed] of images.entries()) await push(mesh, 1, pushed, 'team/app', `${index}`);
      const areKept = () => images.flatMap(blobsOf).every((digest) => replicaCountOf(mesh, digest) === 3);
      await mesh.until('three copies of each', areKept, minutes(2));
      const small = mesh.hosts.toSorted((a, b) => b.layers.list().length - a.layers.list().length)[0] ?? mesh.host(5);
      small.layers.setQuota(3 * MiB);
      const keptBytes = async () => (await small.layers.usage()).pinnedBytes;
      await mesh.advance(minutes(1));
      expect(await keptBytes()).toBeLessThanOrEqual(1.8 * MiB);
      await mesh.until('three copies of each again', areKept, minutes(2));
      const other = testImage('other', MiB);
      putUpstream(mesh, other, 'library/other', '1');
      await mesh.settle(pulling(small, 'registry.test/library/other', '1'));
    });
  },
);

it('layers that do not fit together are pulled in turn, and a layer that can never fit is refused immediately', async () => {
  await onMesh({ hosts: 3, linkBytesPerS: 2 * MiB }, async (mesh) => {
    const small = mesh.host(3);
    small.layers.setQuota(5 * MiB);
    const many = testImage('many', 2 * MiB, 2 * MiB, 2 * MiB, 2 * MiB, 2 * MiB, 2 * MiB);
    putUpstream(mesh, many, 'library/many', '1');
    await mesh.settle(pulling(small, 'registry.test/library/many', '1'));
    const large = testImage('large', 6 * MiB);
    putUpstream(mesh, large, 'library/large', '1');
    const startedMs = mesh.clock.monotonicMs();
    const refused = mesh.settle(pulling(small, 'registry.test/library/large', '1'));
    await expect(refused).rejects.toMatchObject({ code: 'not-stored' });
    expect(mesh.clock.monotonicMs() - startedMs).toBeLessThan(5_000);
  });
});
