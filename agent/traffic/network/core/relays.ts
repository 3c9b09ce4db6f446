import type { HostId } from '../../../../protocol/ids.ts';
import { rank } from '../../../foundation/mesh/core/rendezvous.ts';

/** A host behind NAT probes and reports only this many relays, however large the mesh is. */
const MESH_RELAYS = 4;
const ZONE_RELAYS = 2;
/** A relay that has failed must respond for this long before traffic returns to it. */
const HOLD_MS = 30_000;
/** Only real traffic shows that a relay forwards again, and each such test may interrupt it. */
const DROPS_HOLD_MS = 3_600_000;

/** A reachable member. It can read what it relays, so it must be a full member. */
export interface PossibleRelay {
  readonly hostId: HostId;
  readonly isInOwnZone: boolean;
}

/** Returns the members to probe. All hosts rank them in the same order, so any two have some in common. */
export function relayCandidates(members: readonly PossibleRelay[]): HostId[] {
  const first = (some: readonly PossibleRelay[], count: number) =>
    rank(
      'relay',
      some.map(({ hostId }) => hostId),
      count,
    );
  const near = members.filter(({ isInOwnZone }) => isInOwnZone);
  return [...new Set([...first(members, MESH_RELAYS), ...first(near, ZONE_RELAYS)])];
}

export interface Relays {
  /** The relays that this host reports, sorted. */
  readonly working: readonly HostId[];
  /** Until when each relay that has failed stays out, on the monotonic clock. */
  readonly heldUntilMs: ReadonlyMap<HostId, number>;
}

/** An `unsure` relay has missed only a few probes. One that `drops` responds, but does not forward. */
export type RelayHealth = 'responds' | 'unsure' | 'fails' | 'drops';

/** Returns the relays after a round of probes. A relay that responds is not held back if there is no other. */
export function stepRelays(before: Relays, candidates: ReadonlyMap<HostId, RelayHealth>, nowMs: number): Relays {
  const heldUntilMs = new Map([...before.heldUntilMs].filter(([, untilMs]) => untilMs > nowMs));
  const usable: HostId[] = [];
  for (const [hostId, health] of candidates) {
    const wasWorking = before.working.includes(hostId);
    if (health === 'responds' || (health === 'unsure' && wasWorking)) usable.push(hostId);
    else if (wasWorking || heldUntilMs.has(hostId)) {
      const untilMs = nowMs + (health === 'drops' ? DROPS_HOLD_MS : HOLD_MS);
      heldUntilMs.set(hostId, Math.max(untilMs, heldUntilMs.get(hostId) ?? 0));
    }
  }
  if (usable.every((hostId) => heldUntilMs.has(hostId))) for (const hostId of usable) heldUntilMs.delete(hostId);
  return { working: usable.filter((hostId) => !heldUntilMs.has(hostId)).sort(), heldUntilMs };
}
