import type { HostId } from '../../../../../protocol/ids.ts';
import { backoffMs } from '../../../../foundation/lib/core/backoff.ts';
import type { BanReason } from './events.ts';
import { peerLimits } from './limits.ts';
import type { Blob, PeerState, Penalty, Step } from './peer-state.ts';

function penaltyOf(blob: Blob, peer: HostId): Penalty {
  const known = blob.penalties.get(peer);
  if (known !== undefined) return known;
  const oldest = blob.penalties.keys().next();
  if (blob.penalties.size >= peerLimits.penaltiesKept && !oldest.done) blob.penalties.delete(oldest.value);
  const penalty = { strikes: 0, bans: 0, untilMs: 0, signerBannedUntilMs: 0 };
  blob.penalties.set(peer, penalty);
  return penalty;
}

export const isIgnored = ({ nowMs }: PeerState, blob: Blob, peer: HostId): boolean =>
  nowMs < (blob.penalties.get(peer)?.untilMs ?? 0);

export const isBannedSigner = ({ nowMs }: PeerState, blob: Blob, maker: HostId): boolean =>
  nowMs < (blob.penalties.get(maker)?.signerBannedUntilMs ?? 0);

/** Ignores a peer for a time that grows with each strike. Returns whether it should now be dropped as a neighbour. */
export function strike({ state }: Step, blob: Blob, peer: HostId): boolean {
  const penalty = penaltyOf(blob, peer);
  penalty.strikes += 1;
  penalty.untilMs = Math.max(
    penalty.untilMs,
    state.nowMs + peerLimits.ignoreMs * Math.min(penalty.strikes, peerLimits.strikes),
  );
  return penalty.strikes >= peerLimits.strikes;
}

/** Resets a peer's strikes after a successful transfer. */
export function resetStrikes(blob: Blob, peer: HostId): void {
  const penalty = blob.penalties.get(peer);
  if (penalty !== undefined) penalty.strikes = 0;
}

/** Bans a misbehaving peer for a time that doubles with each ban. */
export function ban(step: Step, blob: Blob, peer: HostId, why: BanReason): void {
  const penalty = penaltyOf(blob, peer);
  const untilMs = step.state.nowMs + backoffMs(penalty.bans + 1, peerLimits.banMs, peerLimits.banMsMax);
  penalty.bans += 1;
  penalty.untilMs = untilMs;
  if (why === 'false-proof') penalty.signerBannedUntilMs = untilMs;
  step.effects.push({ type: 'banned', peer, digest: blob.digest, why });
}
