import { msg, toDetail } from '../../../../../protocol/messages/message.ts';
import { backoffMs } from '../../../../foundation/lib/core/backoff.ts';
import { PieceSet, pieceCountOf } from '../pieces.ts';
import { difference } from './choose.ts';
import type { OriginFailure, TrackerEffect } from './events.ts';
import { slowestPieceMs, trackerLimits } from './limits.ts';
import { holdersOf, missingPieces, type Swarm, type TrackerState } from './tracker-state.ts';

/** Starts or cancels the upstream fetch. Call it after any change in which hosts have which pieces. */
export function reviewOrigin(state: TrackerState, swarm: Swarm): TrackerEffect[] {
  if (swarm.lease !== undefined) return isLeaseNeeded(state, swarm) ? [] : cancelLease(state, swarm);
  const missing = piecesToFetch(state, swarm);
  if (missing.length === 0) {
    swarm.missingSinceMs = undefined;
    return [];
  }
  swarm.missingSinceMs ??= state.nowMs;
  const origin = originOf(swarm);
  if (origin === undefined || !isFetchDue(state, swarm, swarm.missingSinceMs)) return [];
  const { digest, sizeBytes } = swarm;
  swarm.lease = { origin, isStuckRetry: isStuck(state, swarm), open: new Set(missing) };
  swarm.missingSinceMs = undefined;
  return [{ type: 'fetch-origin', digest, sizeBytes, origin, pieces: missing }];
}

/** Participants may name different upstream repositories. Each attempt uses the next one. */
function originOf({ participants, attempts }: Swarm): string | undefined {
  const origins = new Set([...participants.values()].flatMap(({ origin }) => (origin === undefined ? [] : [origin])));
  return [...origins][attempts % Math.max(1, origins.size)];
}

function cancelLease(state: TrackerState, swarm: Swarm): TrackerEffect[] {
  endLease(state, swarm);
  return [{ type: 'cancel-origin', digest: swarm.digest }];
}

/** Ends the fetch and sets an exponential backoff for the next one. */
function endLease({ nowMs }: TrackerState, swarm: Swarm): void {
  const { originBackoffMs, originBackoffMsMax } = trackerLimits;
  swarm.lease = undefined;
  swarm.notBeforeMs = nowMs + backoffMs(swarm.attempts + 1, originBackoffMs, originBackoffMsMax);
  swarm.attempts += 1;
  swarm.progressAtMs = nowMs;
}

function isLeaseNeeded(state: TrackerState, swarm: Swarm): boolean {
  // All pieces have arrived, and `origin-ended` will follow.
  if (swarm.lease?.open.size === 0) return true;
  const others = [...swarm.participants.values()].filter(({ hostId }) => hostId !== state.self);
  const isWantedHere = swarm.participants.get(state.self)?.origin !== undefined;
  if (others.length === 0 && !isWantedHere) return false;
  if (swarm.lease?.isStuckRetry) return [...swarm.participants.values()].some(({ have }) => !have.isFull);
  if (holdersOf(state, swarm).length > 0) return false;
  return missingPieces(swarm, state.self).some((piece) => swarm.lease?.open.has(piece));
}

/** Returns whether some participants lack pieces and none has made progress for too long. */
function isStuck({ nowMs }: TrackerState, { participants, progressAtMs, sizeBytes, rejoinMs }: Swarm): boolean {
  const isWanted = [...participants.values()].some(({ have }) => !have.isFull);
  return isWanted && nowMs - progressAtMs >= trackerLimits.stuckMs + rejoinMs + slowestPieceMs(sizeBytes);
}

/** Returns the pieces that no host has. If the swarm is stuck, returns all pieces that this host lacks. */
function piecesToFetch(state: TrackerState, swarm: Swarm): readonly number[] {
  if (swarm.participants.size === 0) return [];
  const holders = holdersOf(state, swarm);
  if (isStuck(state, swarm) && !holders.includes(state.self)) {
    const own = swarm.participants.get(state.self)?.have ?? new PieceSet(pieceCountOf(swarm.sizeBytes));
    return difference(PieceSet.full(own.count), [own]);
  }
  return holders.length > 0 ? [] : missingPieces(swarm);
}

function isFetchDue(state: TrackerState, swarm: Swarm, missingSinceMs: number): boolean {
  const { nowMs } = state;
  // Leave the fetch to the other member, unless this swarm is stuck.
  if (swarm.inCharge !== undefined && !isStuck(state, swarm)) return false;
  if (nowMs < swarm.notBeforeMs || nowMs < (swarm.failure?.untilMs ?? 0)) return false;
  if (swarm.attempts === 0) {
    const isUnsettled = swarm.startedAtMs < state.settledAtMs;
    const changedAtMs = state.settledAtMs - trackerLimits.unsettledMs;
    // After a membership change another member may be the tracker, so wait for a new join.
    if (swarm.joinedAtMs < changedAtMs) return false;
    const sinceMs = Math.max(swarm.startedAtMs, changedAtMs);
    const isBegun = [...swarm.participants.values()].some(({ have }) => have.size > 0);
    const graceMs = isBegun ? trackerLimits.graceBegunMs : trackerLimits.graceMs;
    // Constant membership changes must not delay the fetch forever.
    const isLate = nowMs - missingSinceMs >= trackerLimits.unsettledMs;
    return !isUnsettled || isLate || nowMs - sinceMs >= graceMs;
  }
  return nowMs - missingSinceMs >= trackerLimits.missingMs;
}

/** Handles the end of an upstream fetch. */
export function onOriginEnded(state: TrackerState, swarm: Swarm, failure: OriginFailure | undefined): void {
  // The fetch was already cancelled.
  if (swarm.lease === undefined) return;
  endLease(state, swarm);
  const untilMs = Math.max(swarm.notBeforeMs, state.nowMs + swarm.rejoinMs + trackerLimits.failureMs);
  swarm.failure = failure === undefined ? undefined : { failure, untilMs };
}

/** Handles a digest mismatch in upstream data. All pieces become invalid, and every participant gets the failure. */
export function onOriginMismatch(state: TrackerState, swarm: Swarm, failure: OriginFailure): void {
  if (swarm.lease !== undefined) endLease(state, swarm);
  for (const participant of swarm.participants.values()) participant.have = new PieceSet(pieceCountOf(swarm.sizeBytes));
  swarm.failure = { failure, untilMs: state.nowMs + trackerLimits.mismatchMs };
}

/** Returns why the missing pieces cannot be obtained, or undefined if they still can. */
export function failureOf(state: TrackerState, swarm: Swarm): OriginFailure | undefined {
  const { nowMs } = state;
  if (
    swarm.lease !== undefined ||
    swarm.inCharge !== undefined ||
    holdersOf(state, swarm).length > 0 ||
    missingPieces(swarm).length === 0
  )
    return undefined;
  if (swarm.failure !== undefined && nowMs < swarm.failure.untilMs) return swarm.failure.failure;
  const hasOrigin = [...swarm.participants.values()].some(({ origin }) => origin !== undefined);
  if (hasOrigin || nowMs - (swarm.missingSinceMs ?? nowMs) < trackerLimits.notFoundMs) return undefined;
  return { code: 'not-found', ...toDetail(msg('registry.blob-unavailable', { digest: swarm.digest })) };
}
