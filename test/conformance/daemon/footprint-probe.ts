// Runs before the bundle, with --import. On exit, or on SIGUSR2, it prints what the process has loaded.
import { writeSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { getHeapStatistics } from 'node:v8';

export interface Footprint {
  /** The size of each loaded file of the bundle, by its name. */
  readonly fileBytes: Record<string, number>;
  readonly heapBytes: number;
  readonly threads: number;
}

const fileBytes: Record<string, number> = {};
let threads = 0;

registerHooks({
  load(url, context, next) {
    const loaded = next(url, context);
    if (url.includes('/dist/')) fileBytes[url.replace(/.*\//, '')] = String(loaded.source).length;
    return loaded;
  },
});
process.on('worker', () => threads++);
process.on('SIGUSR2', () => process.exit());
process.on('exit', () => {
  globalThis.gc?.();
  const footprint: Footprint = { fileBytes, heapBytes: getHeapStatistics().used_heap_size, threads };
  writeSync(3, JSON.stringify(footprint));
});
