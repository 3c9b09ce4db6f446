import type { Engine } from '../../foundation/docker/engine.ts';
import type { DiskScanner } from './disk-scanner.ts';

const MiB = 1024 ** 2;

/** Reports one disk, on which each image of the engine takes 100 MiB. */
export const fakeDiskScanner = (engine: Pick<Engine, 'listImages'>): DiskScanner => ({
  async scan() {
    const listed = await engine.listImages(new AbortController().signal);
    const images = listed.map((image) => ({ ...image, uniqueBytes: 100 * MiB, hasContainers: false }));
    return {
      fileSystems: [{ path: '/', totalBytes: 10_240 * MiB, usedBytes: 4_096 * MiB, freeBytes: 6_144 * MiB }],
      folders: [{ disk: '/', name: '/var/lib/shoal/store', sizeBytes: 8 * MiB }],
      volumes: [],
      logs: [],
      engine: { disk: '/', layersBytes: images.length * 100 * MiB, buildCacheBytes: 0, images, containers: [] },
      unmeasured: [],
    };
  },
});
