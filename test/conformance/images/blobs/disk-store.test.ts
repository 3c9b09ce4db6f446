import { mkdtemp, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { BlobFiles } from '../../../../agent/images/blobs/blob-store/blob-files.ts';
import { DiskStore } from '../../../../agent/images/blobs/blob-store/disk-store.ts';
import { Layout } from '../../../../agent/images/blobs/blob-store/layout.ts';
import { blobStoreSuite, type OpenedStore } from './blob-store.suite.ts';
import { chunksOf, digestOf, fill, MiB, randomBytes, readAll } from './content.ts';
import { diskSpaceSuite } from './disk-space.suite.ts';

async function openStore(): Promise<OpenedStore> {
  const directory = await mkdtemp(join(tmpdir(), 'shoal-blobs-'));
  const clock = new FakeClock();
  const store = await DiskStore.open({ directory, quotaBytes: 10 * MiB, minFreeBytes: 0, clock, log: silentLog });
  return {
    store,
    clock,
    damage: async (digest, position) => {
      const file = await open(new Layout(directory).blob(digest), 'r+');
      const byte = Buffer.alloc(1);
      await file.read(byte, 0, 1, position);
      await file.write(Buffer.of((byte[0] ?? 0) ^ 1), 0, 1, position);
      await file.close();
    },
    dispose: async () => {
      await store.close();
      await rm(directory, { recursive: true, force: true });
    },
  };
}

describe('DiskStore', () => {
  blobStoreSuite('DiskStore', openStore);

  it('serves a verified blob to readers and peers while a slow disk is still syncing it', async () => {
    const { store, dispose } = await openStore();
    onTestFinished(dispose);
    const bytes = randomBytes(MiB);
    const digest = digestOf(bytes);
    await fill(store, digest, bytes);
    const disk = Promise.withResolvers<void>();
    using commit = vi.spyOn(BlobFiles.prototype, 'commit').mockReturnValue(disk.promise);
    const read = chunksOf(store.read(digest, { start: 0, end: MiB }, new AbortController().signal));
    await store.readPiece(digest, 0);
    const completed = store.complete(digest);
    expect(digestOf(Buffer.concat(await read))).toBe(digest);
    await vi.waitFor(() => expect(commit).toHaveBeenCalled(), 30_000);
    expect(digestOf(await readAll(store, digest))).toBe(digest);
    expect(await store.readPiece(digest, 3)).toHaveLength(MiB / 4);
    expect(store.stat(digest)?.isComplete).toBe(false);
    disk.resolve();
    expect(await completed).toEqual({ ok: true });
  });
});

describe('DiskStore uploads and disk space', () => {
  diskSpaceSuite('DiskStore', openStore);
});
