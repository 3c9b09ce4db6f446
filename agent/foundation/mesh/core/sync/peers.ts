import type { HostId } from '../../../../../protocol/ids.ts';
import { limits } from '../../../../../protocol/limits.ts';
import { backoffMs } from '../../../lib/core/backoff.ts';
import { syncLimits } from './sync-limits.ts';

/** The budget and backoff state for one anti-entropy peer. */
export interface SyncPeer {
  /** The number of bytes that this member may still send in responses. */
  budgetBytes: number;
  budgetAtMs: number;
  /** The local and remote summaries from the last comparison that found a difference. */
  lastPair: string;
  /** The number of consecutive comparisons that changed nothing on either side. */
  roundsWithoutProgress: number;
  notBeforeMs: number;
}

export type SyncPeers = Map<HostId, SyncPeer>;

/** Returns the peer's state, creating it if necessary. The oldest entry is evicted when the map is full. */
export function peerOf(peers: SyncPeers, hostId: HostId, nowMs: number): SyncPeer {
  const known = peers.get(hostId);
  if (known !== undefined) return known;
  for (const oldest of peers.keys()) {
    if (peers.size < limits.members) break;
    peers.delete(oldest);
  }
  const peer: SyncPeer = {
    budgetBytes: syncLimits.budgetBytes,
    budgetAtMs: nowMs,
    lastPair: '',
    roundsWithoutProgress: 0,
    notBeforeMs: 0,
  };
  peers.set(hostId, peer);
  return peer;
}

/** Refills the peer's budget and returns it in bytes. The peer gets no response unless it is positive. */
export function refill(peer: SyncPeer, nowMs: number): number {
  const passedMs = Math.max(0, nowMs - peer.budgetAtMs);
  peer.budgetAtMs = nowMs;
  peer.budgetBytes = Math.min(
    syncLimits.budgetBytes,
    peer.budgetBytes + (passedMs * syncLimits.budgetBytesPerS) / 1_000,
  );
  return peer.budgetBytes;
}

/**
 * Records that two summaries differ, and returns true if this pair is new. A repeated pair means that the last sync
 * made no progress, for example because each side rejects the other's records. The peer then gets exponential backoff.
 */
export function noteDifference(peer: SyncPeer, pair: string, nowMs: number): boolean {
  if (peer.lastPair !== pair) {
    peer.lastPair = pair;
    peer.roundsWithoutProgress = 0;
    peer.notBeforeMs = nowMs;
    return true;
  }
  peer.roundsWithoutProgress += 1;
  peer.notBeforeMs = nowMs + backoffMs(peer.roundsWithoutProgress + 1, syncLimits.periodMs, syncLimits.backoffMaxMs);
  return false;
}

/**
 * Returns whether a deadline has passed. A deadline more than `longestMs` away also counts as passed, because the clock
 * must have been set back.
 */
export const isDue = (deadlineMs: number, nowMs: number, longestMs: number): boolean =>
  nowMs >= deadlineMs || deadlineMs - nowMs > longestMs;
