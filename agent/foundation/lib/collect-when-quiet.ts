import { Session } from 'node:inspector';
import type { Clock } from './clock.ts';

const CHECK_MS = 10_000;
/** The process is quiet if it has used less than this share of a core since the last check. */
const QUIET_SHARE = 0.05;
/** A collection blocks for about 2 ms per MiB of heap, so it must be worth that. */
const GROWTH = { bytes: 4 * 1024 ** 2, share: 0.1 };

/** The JavaScript heap of a process. */
interface Heap {
  /** Includes garbage, free pages and the contents of buffers. */
  sizeBytes(): number;
  /** The CPU time that the process has used. */
  cpuMs(): number;
  /** Collects all garbage, and returns the free pages to the operating system. */
  collect(): Promise<void>;
}

const ownHeap: Heap = {
  sizeBytes() {
    const { heapTotal, external } = process.memoryUsage();
    return heapTotal + external;
  },
  cpuMs() {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1_000;
  },
  // This session is inside the process, and opens no port. `gc()` would need a V8 flag.
  async collect() {
    const session = new Session();
    session.connect();
    await new Promise((resolve) => session.post('HeapProfiler.collectGarbage', resolve));
    session.disconnect();
  },
};

/**
 * Collects garbage once whenever the process has gone quiet after its heap has grown. V8 collects only when the heap grows further,
 * so an idle process would keep the garbage of its last burst for hours. Returns a function that stops.
 */
export function collectWhenQuiet(clock: Clock, heap = ownHeap): () => void {
  let smallestBytes = 0;
  let lastCpuMs = heap.cpuMs();
  return clock.every(CHECK_MS, async () => {
    const sizeBytes = heap.sizeBytes();
    const cpuMs = heap.cpuMs();
    const isQuiet = cpuMs - lastCpuMs < QUIET_SHARE * CHECK_MS;
    lastCpuMs = cpuMs;
    smallestBytes = Math.min(smallestBytes, sizeBytes);
    if (!isQuiet || sizeBytes - smallestBytes < Math.max(GROWTH.bytes, GROWTH.share * smallestBytes)) return;
    await heap.collect();
    smallestBytes = heap.sizeBytes();
  });
}
