/*
 * Decides whether an agent has died inside a key. Many keys are in progress at once, but JavaScript runs one callback at a time, so
 * only the key of the last callback, or the key that holds the memory, can be the cause. In doubt, no key is blamed.
 *
 * - A kill from outside or a power loss leaves no sign, and blames no key.
 * - A blocked event loop or an uncaught exception blames the key whose callback was running.
 * - Exhausted memory blames the key that took a third of the limit, in its last callback or over many. The callback that made the
 *   last allocation may be innocent.
 */

import type { DeathCause } from '../../../../../protocol/schemas/foundation/controller-failure.ts';

/** One key of one controller. */
export interface ControllerKey {
  readonly controller: string;
  readonly key: string;
}

/** What the process noted when its last callback began. */
export interface Trace {
  /** Absent if the callback belongs to no run of a controller. */
  readonly running?: ControllerKey | undefined;
  /** The key that holds the most memory. */
  readonly holder?: (ControllerKey & { readonly heldBytes: number }) | undefined;
  readonly heapUsedBytes: number;
  readonly heapLimitBytes: number;
  readonly peakResidentBytes: number;
  /** The memory limit of the process: that of its cgroup, or else of the machine. */
  readonly memoryLimitBytes: number;
}

/** What an agent that did not stop cleanly has left behind. */
export interface Death {
  readonly agentVersion: string;
  /** Absent after SIGKILL, which the kernel also sends when it is out of memory, and after a power loss. */
  readonly sign?: 'watchdog' | 'heap' | 'exception' | undefined;
  /** Absent if the agent was not tracing. */
  readonly trace?: Trace | undefined;
  /** The peak of its resident memory, as another process last saw it. */
  readonly peakResidentBytes?: number | undefined;
}

export interface Culprit extends ControllerKey {
  readonly cause: DeathCause;
}

const GUILTY_SHARE = 1 / 3;
/** With a heap this full, the garbage collector itself can block the event loop. */
const THRASHING_SHARE = 0.8;
/** A process that was killed with less than this share of its limit did not exhaust it. Samples lag, so it is well below 1. */
const EXHAUSTED_SHARE = 2 / 3;

/** Returns the key inside which an agent has died, if that is certain. */
export function blame({ sign, trace, peakResidentBytes = 0 }: Death): Culprit | undefined {
  if (trace === undefined) return undefined;
  const { running, heapUsedBytes, heapLimitBytes, memoryLimitBytes } = trace;
  if (sign === 'exception') return running && { ...running, cause: 'exception' };
  if (sign === 'watchdog' && heapUsedBytes < THRASHING_SHARE * heapLimitBytes)
    return running && { ...running, cause: 'loop' };
  if (sign !== undefined) return blameForMemory(trace, heapLimitBytes - heapUsedBytes, heapLimitBytes);
  if (peakResidentBytes < EXHAUSTED_SHARE * memoryLimitBytes) return undefined;
  return blameForMemory(trace, peakResidentBytes - trace.peakResidentBytes, memoryLimitBytes);
}

function blameForMemory({ running, holder }: Trace, lastGrowthBytes: number, limitBytes: number): Culprit | undefined {
  const heldBytes = holder?.heldBytes ?? 0;
  if (Math.max(heldBytes, lastGrowthBytes) < GUILTY_SHARE * limitBytes) return undefined;
  const largest = heldBytes > lastGrowthBytes ? holder : running;
  return largest && { controller: largest.controller, key: largest.key, cause: 'memory' };
}

/**
 * Updates the least memory that each owner must hold, after a callback. Growth counts for the callback's owner. Nobody knows whose
 * garbage was collected, so a decrease counts for all. An owner that only makes garbage thus never appears to hold much.
 */
export function chargeMemory<Owner>(held: Map<Owner, number>, owner: Owner | undefined, growthBytes: number): void {
  if (growthBytes > 0) {
    if (owner !== undefined) held.set(owner, (held.get(owner) ?? 0) + growthBytes);
    return;
  }
  for (const [each, heldBytes] of held) {
    if (heldBytes + growthBytes > 0) held.set(each, heldBytes + growthBytes);
    else held.delete(each);
  }
}
