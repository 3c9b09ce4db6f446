import { getHeapStatistics, setFlagsFromString } from 'node:v8';

/** The heap is looked at this often. Milliseconds. */
const LOOK_MS = 10_000;
/** Less garbage is not worth the pause: some forty milliseconds, several times that where others take the processors. */
const GARBAGE_BYTES = 4 * 1024 * 1024;
/** An agent that computes for a larger share of the time, or waits for a processor to do so, has something to do. */
const BUSY_SHARE = 0.05;
/** For so much it is interrupted all the same: V8 alone would let the heap grow to twice what it holds. */
const BUSY_GARBAGE_BYTES = 16 * 1024 * 1024;
/**
 * Small buffers are cut out of slabs. Those of 64 KiB, which Node.js makes by itself, are in use for so long that only a full collection
 * frees them: 8 MB of an agent that moves layers. Without any it computes 2 % more.
 */
const SLAB_BYTES = 8 * 1024;

/** Keeps the memory of the thread that calls small, from now on. */
export function keepMemorySmall(): void {
  Buffer.poolSize = SLAB_BYTES;
  collectAtRest();
}

/**
 * Collects the garbage of this thread while the agent has nothing else to do. V8 by itself does it when the heap has grown by a few megabytes,
 * which is in the middle of the work: a third of what the agents computed during a deploy. So `bin/shoal` lets the heap grow to twice
 * its size, and this keeps it small. Does nothing in a process without `--expose-gc`.
 */
function collectAtRest(): void {
  const { gc } = globalThis;
  if (gc === undefined) return;
  let last = { atMs: performance.now(), cpuMs: cpuMs(), loop: performance.eventLoopUtilization() };
  let cleanBytes = 0;
  setInterval(() => {
    const now = { atMs: performance.now(), cpuMs: cpuMs(), loop: performance.eventLoopUtilization() };
    const computed = (now.cpuMs - last.cpuMs) / (now.atMs - last.atMs);
    const { utilization } = performance.eventLoopUtilization(now.loop, last.loop);
    const busyShare = Math.max(computed, utilization);
    last = now;
    const garbageBytes = getHeapStatistics().used_heap_size - cleanBytes;
    if (garbageBytes < (busyShare > BUSY_SHARE ? BUSY_GARBAGE_BYTES : GARBAGE_BYTES)) return;
    // For this one V8 also moves what is left together and gives back the room: some 7 MB.
    setFlagsFromString('--optimize-for-size');
    gc();
    setFlagsFromString('--no-optimize-for-size');
    cleanBytes = getHeapStatistics().used_heap_size;
  }, LOOK_MS).unref();
}

/** Of all threads: while one moves layers, a pause of another is long and comes at a bad time as well. */
function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}
