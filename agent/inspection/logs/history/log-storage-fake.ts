import { zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { limits } from '../../../../protocol/limits.ts';
import type { LogStorage } from './segment-store.ts';

/** The default limits on a disk without end. It compresses in the calling thread, because a simulation cannot wait for the thread pool. */
export const fakeLogStorage: LogStorage = {
  maxBytes: limits.logHistoryBytes,
  retentionMs: limits.logRetentionMs,
  freeDiskBytes: async () => undefined,
  zstd: {
    compress: async (bytes, options) => zstdCompressSync(bytes, options),
    decompress: async (bytes, options) => zstdDecompressSync(bytes, options),
  },
};
