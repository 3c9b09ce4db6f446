import type { HostId } from '../../../../protocol/ids.ts';
import { bounds } from './bounds.ts';
import type { BanReason } from './events.ts';
import type { Blob, ExchangeState, Fault, Turn } from './exchange-state.ts';

function faultOf(blob: Blob, peer: HostId): Fault {
  const known = blob.faults.get(peer);
  if (known !== undefined) return known;
  const oldest = blob.faults.keys().next();
  if (blob.faults.size >= bounds.faultsKept && !oldest.done) blob.faults.delete(oldest.value);
  const fault = { strikes: 0, bans: 0, untilMs: 0, makerUntilMs: 0 };
  blob.faults.set(peer, fault);
  return fault;
}

export const isIgnored = ({ nowMs }: ExchangeState, blob: Blob, peer: HostId): boolean =>
  nowMs < (blob.faults.get(peer)?.untilMs ?? 0);

export const isBannedMaker = ({ nowMs }: ExchangeState, blob: Blob, maker: HostId): boolean =>
  nowMs < (blob.faults.get(maker)?.makerUntilMs ?? 0);

/** Ignores a peer for a time that grows with each strike. Returns whether it should now be dropped as a neighbour. */
export function strike({ state }: Turn, blob: Blob, peer: HostId): boolean {
  const fault = faultOf(blob, peer);
  fault.strikes += 1;
  fault.untilMs = Math.max(fault.untilMs, state.nowMs + bounds.ignoreMs * Math.min(fault.strikes, bounds.strikes));
  return fault.strikes >= bounds.strikes;
}

/** Resets a peer's strikes after a successful transfer. */
export function forgive(blob: Blob, peer: HostId): void {
  const fault = blob.faults.get(peer);
  if (fault !== undefined) fault.strikes = 0;
}

/** Bans a misbehaving peer for a time that doubles with each ban. */
export function ban(turn: Turn, blob: Blob, peer: HostId, why: BanReason): void {
  const fault = faultOf(blob, peer);
  const untilMs = turn.state.nowMs + Math.min(bounds.banMsMax, bounds.banMs * 2 ** fault.bans);
  fault.bans += 1;
  fault.untilMs = untilMs;
  if (why === 'false-proof') fault.makerUntilMs = untilMs;
  turn.effects.push({ type: 'banned', peer, digest: blob.digest, why });
}
