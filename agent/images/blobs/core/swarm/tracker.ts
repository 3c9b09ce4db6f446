import type { Digest } from '../../../../../protocol/digest.ts';
import type { HostId } from '../../../../../protocol/ids.ts';
import { msg, toDetail } from '../../../../../protocol/messages/message.ts';
import { assertNever, type Context } from '../../../../foundation/lib/core/context.ts';
import { PieceSet, pieceCountOf } from '../pieces.ts';
import type { OriginFailure, TrackerEffect, TrackerEvent } from './events.ts';
import { SWARM_TICK_MS, trackerLimits } from './limits.ts';
import { failureOf, onOriginEnded, onOriginMismatch, reviewOrigin } from './tracker-origin.ts';
import { peersFor } from './tracker-peers.ts';
import { newSwarm, type Participant, type Swarm, setHeld, type TrackerState } from './tracker-state.ts';

export { isTrackerIdle, type TrackerState } from './tracker-state.ts';

/** Creates a tracker that knows no blobs. It starts unsettled, because holders have not announced their blobs yet. */
export const createTracker = ({ self }: { readonly self: HostId }): TrackerState => ({
  self,
  nowMs: 0,
  settledAtMs: trackerLimits.unsettledMs,
  swarms: new Map(),
  holders: new Map(),
  heldBy: new Map(),
});

/**
 * Runs one step of the tracker, which introduces peers to each other and decides when to fetch from the upstream. The caller
 * must apply the effects in order.
 *
 * Only the tracker uses the upstream, and only for pieces that no other host has. If it dies, the next steward briefly collects
 * announcements and then fetches the rest.
 */
export function stepTracker(state: TrackerState, event: TrackerEvent, { rng }: Context): TrackerEffect[] {
  switch (event.type) {
    case 'announced':
      return onAnnounced(state, event);
    case 'join':
      return onJoin(state, event, rng);
    case 'leave':
      return onSwarm(state, event.digest, (swarm) => remove(swarm, event.from));
    case 'origin-piece':
      return onSwarm(state, event.digest, (swarm) => {
        swarm.lease?.open.delete(event.piece);
        swarm.progressAtMs = state.nowMs;
        swarm.participants.get(state.self)?.have.add(event.piece);
      });
    case 'origin-ended':
      return onSwarm(state, event.digest, (swarm) => onOriginEnded(state, swarm, event.failure));
    case 'origin-mismatch':
      return onSwarm(state, event.digest, (swarm) => onOriginMismatch(state, swarm, event.failure));
    case 'gone':
      return onGone(state, event.peer);
    case 'members-changed':
      unsettle(state);
      return [];
    case 'tick':
      return onTick(state);
    default:
      return assertNever(event);
  }
}

function onSwarm(state: TrackerState, digest: Digest, change: (swarm: Swarm) => void): TrackerEffect[] {
  const swarm = state.swarms.get(digest);
  if (swarm === undefined) return [];
  change(swarm);
  return review(state, swarm);
}

/** Runs after every change. Starts or cancels the upstream fetch, and deletes an empty swarm. */
function review(state: TrackerState, swarm: Swarm): TrackerEffect[] {
  const effects = reviewOrigin(state, swarm);
  if (effects.some(({ type }) => type === 'fetch-origin')) joinAsSeeder(state, swarm);
  // Keep an empty swarm until its failure and backoff expire, because hosts may retry.
  const isOver = swarm.participants.size === 0 && swarm.lease === undefined;
  if (isOver && state.nowMs >= Math.max(swarm.notBeforeMs, swarm.failure?.untilMs ?? 0))
    state.swarms.delete(swarm.digest);
  return effects;
}

/** The host that fetches from the upstream joins the swarm, even if it does not want the blob itself. */
function joinAsSeeder(state: TrackerState, swarm: Swarm): void {
  const { self } = state;
  const known = swarm.participants.get(self);
  if (known !== undefined) return;
  const have = new PieceSet(pieceCountOf(swarm.sizeBytes));
  const seeder = { hostId: self, zone: '', origin: undefined, have, seenAtMs: state.nowMs, named: 0 };
  swarm.participants.set(self, seeder);
}

function remove(swarm: Swarm, hostId: HostId): void {
  swarm.participants.delete(hostId);
  swarm.seederNeighbours.delete(hostId);
}

/** Records a host's complete blobs and removes it from their swarms. */
function onAnnounced(state: TrackerState, event: Extract<TrackerEvent, { type: 'announced' }>): TrackerEffect[] {
  const { from, zone, held, dropped, isAll } = event;
  const named = new Set(held.map(({ digest }) => digest));
  const gone = isAll ? [...(state.heldBy.get(from) ?? [])].filter((digest) => !named.has(digest)) : dropped;
  for (const digest of gone) setHeld(state, from, digest, undefined);
  for (const { digest, sizeBytes, isPinned } of held) {
    if ((state.heldBy.get(from)?.size ?? 0) >= trackerLimits.heldPerHost) break;
    setHeld(state, from, digest, { zone, sizeBytes, isPinned });
  }
  const known = [...named].flatMap((digest) => onSwarm(state, digest, (swarm) => remove(swarm, from)));
  return [...known, ...gone.flatMap((digest) => onSwarm(state, digest, () => {}))];
}

function onJoin(
  state: TrackerState,
  event: Extract<TrackerEvent, { type: 'join' }>,
  rng: () => number,
): TrackerEffect[] {
  const { digest, sizeBytes } = event;
  const known = state.swarms.get(digest);
  const swarm =
    known !== undefined && !hasWrongSize(known, sizeBytes) ? known : newSwarm(digest, sizeBytes, state.nowMs);
  const refusal = refusalOf(state, swarm, event);
  if (refusal !== undefined) return [joined(event, swarm, [], { code: 'not-ready', ...toDetail(refusal) })];
  state.swarms.set(digest, swarm);
  swarm.inCharge = event.inCharge;
  swarm.joinedAtMs = state.nowMs;
  const participant = enter(state, swarm, event);
  const effects = review(state, swarm);
  const peers = peersFor(state, swarm, participant, rng, event.relayed);
  return [...effects, joined(event, swarm, peers, failureOf(state, swarm))];
}

const joined = (
  { from, digest }: Extract<TrackerEvent, { type: 'join' }>,
  { rejoinMs }: Swarm,
  peers: readonly HostId[],
  failure: OriginFailure | undefined,
): TrackerEffect => ({ type: 'joined', to: from, digest, peers, rejoinMs, failure });

/** A manifest can state a wrong layer size. If a fetch with that size produced nothing, a join with another size replaces the swarm. */
const hasWrongSize = (swarm: Swarm, sizeBytes: number): boolean =>
  swarm.sizeBytes !== sizeBytes &&
  swarm.lease === undefined &&
  swarm.attempts > 0 &&
  [...swarm.participants.values()].every(({ have }) => have.size === 0);

function refusalOf(state: TrackerState, swarm: Swarm, { from, sizeBytes }: { from: HostId; sizeBytes: number }) {
  if (swarm.sizeBytes !== sizeBytes)
    return msg('registry.swarm-size-conflict', { knownBytes: swarm.sizeBytes, sizeBytes });
  if (!state.swarms.has(swarm.digest) && state.swarms.size >= trackerLimits.swarms)
    return msg('registry.too-many-swarms');
  const isFull = !swarm.participants.has(from) && swarm.participants.size >= trackerLimits.participants;
  return isFull ? msg('registry.swarm-full') : undefined;
}

function enter(state: TrackerState, swarm: Swarm, event: Extract<TrackerEvent, { type: 'join' }>): Participant {
  const { from, zone, origin } = event;
  const known = swarm.participants.get(from);
  const have = new PieceSet(pieceCountOf(swarm.sizeBytes), event.have);
  if (known === undefined || have.size > known.have.size) swarm.progressAtMs = state.nowMs;
  const participant = { hostId: from, zone, origin, have, seenAtMs: state.nowMs, named: known?.named ?? 0 };
  swarm.participants.set(from, participant);
  const { joinGapMs, rejoinMsMax } = trackerLimits;
  swarm.rejoinMs = Math.max(swarm.rejoinMs, Math.min(rejoinMsMax, swarm.participants.size * joinGapMs));
  return participant;
}

/** Starts a period in which this host may be the tracker of blobs that have not been announced to it yet. */
function unsettle(state: TrackerState): void {
  state.settledAtMs = state.nowMs + trackerLimits.unsettledMs;
}

function onGone(state: TrackerState, peer: HostId): TrackerEffect[] {
  unsettle(state);
  const digests = [...(state.heldBy.get(peer) ?? [])];
  for (const digest of digests) setHeld(state, peer, digest, undefined);
  return [...state.swarms.values()].flatMap((swarm) => {
    remove(swarm, peer);
    return review(state, swarm);
  });
}

function onTick(state: TrackerState): TrackerEffect[] {
  state.nowMs += SWARM_TICK_MS;
  return [...state.swarms.values()].flatMap((swarm) => {
    for (const { hostId, seenAtMs } of swarm.participants.values()) {
      const isFetching = hostId === state.self && swarm.lease !== undefined;
      if (!isFetching && state.nowMs - seenAtMs >= trackerLimits.joinsMissed * swarm.rejoinMs) remove(swarm, hostId);
    }
    return review(state, swarm);
  });
}
