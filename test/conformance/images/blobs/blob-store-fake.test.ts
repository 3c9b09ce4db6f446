import { describe } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { FakeBlobStore } from '../../../../agent/images/blobs/blob-store/blob-store-fake.ts';
import { blobStoreSuite, type OpenedStore } from './blob-store.suite.ts';
import { MiB } from './content.ts';
import { diskSpaceSuite } from './disk-space.suite.ts';

async function openStore(): Promise<OpenedStore> {
  const clock = new FakeClock();
  const store = new FakeBlobStore({ clock, quotaBytes: 10 * MiB });
  return { store, clock, damage: async (digest, position) => store.damage(digest, position), dispose: async () => {} };
}

describe('FakeBlobStore', () => {
  blobStoreSuite('MemoryBlobStore', openStore);
});

describe('FakeBlobStore uploads and disk space', () => {
  diskSpaceSuite('MemoryBlobStore', openStore);
});
