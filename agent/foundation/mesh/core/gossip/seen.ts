import type { HostId } from '../../../../../protocol/ids.ts';
import type { Delta } from '../messages.ts';
import { gossipLimits } from './gossip-limits.ts';

interface Seen {
  readonly atMs: number;
  /** The peer that delivered the delta first, or undefined if it originated here. */
  readonly from: HostId | undefined;
  readonly hops: number;
}

/** Size-limited caches of recent broadcasts. Ids are kept for a minute and full deltas for a few seconds. */
export interface SeenChanges {
  /** Ordered by arrival, so that the oldest entry is evicted first. */
  readonly ids: Map<string, Seen>;
  readonly kept: Map<string, { readonly delta: Delta; readonly atMs: number; readonly sizeBytes: number }>;
  keptBytes: number;
}

export const createSeen = (): SeenChanges => ({ ids: new Map(), kept: new Map(), keptBytes: 0 });

export function addSeen(seen: SeenChanges, id: string, entry: Seen): void {
  seen.ids.set(id, entry);
  if (seen.ids.size > gossipLimits.seen) dropFirst(seen.ids);
}

/** Caches a delta to serve `graft` requests. */
export function keep(seen: SeenChanges, id: string, delta: Delta, nowMs: number): void {
  const sizeBytes = deltaBytes(delta);
  // A delta that is published again is counted once and becomes the newest entry.
  seen.keptBytes += sizeBytes - (seen.kept.get(id)?.sizeBytes ?? 0);
  seen.kept.delete(id);
  seen.kept.set(id, { delta, atMs: nowMs, sizeBytes });
  while (seen.keptBytes > gossipLimits.keptBytes) dropKept(seen);
}

/** Removes expired entries, in amortised constant time per entry. */
export function expireSeen(seen: SeenChanges, nowMs: number): void {
  for (const { atMs } of seen.kept.values()) {
    if (nowMs < atMs + gossipLimits.keptMs) break;
    dropKept(seen);
  }
  for (const { atMs } of seen.ids.values()) {
    if (nowMs < atMs + gossipLimits.seenMs) break;
    dropFirst(seen.ids);
  }
}

function dropKept(seen: SeenChanges): void {
  seen.keptBytes -= dropFirst(seen.kept)?.sizeBytes ?? 0;
}

function dropFirst<T>(map: Map<string, T>): T | undefined {
  const first = map.entries().next();
  if (first.done === true) return undefined;
  map.delete(first.value[0]);
  return first.value[1];
}

/** Estimates the size of a delta in memory and on the wire. */
function deltaBytes(delta: Delta): number {
  switch (delta.kind) {
    case 'liveness':
      return 128;
    case 'host':
      return 256 + delta.record.payload.length + (delta.patch?.length ?? 0);
    case 'catalog':
      return delta.records.reduce((bytes, record) => bytes + 256 + record.key.length + record.value.length, 0);
  }
}
