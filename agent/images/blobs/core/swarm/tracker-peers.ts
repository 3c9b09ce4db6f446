import type { HostId } from '../../../../../protocol/ids.ts';
import { compareText, pickSome } from '../../../../foundation/lib/core/order.ts';
import { Distance } from './distance.ts';
import { trackerLimits } from './limits.ts';
import { holdersOf, type Participant, type Swarm, type TrackerState } from './tracker-state.ts';

/**
 * Selects the peers for one participant, in this order:
 *
 * 1. A few hosts with the complete blob, preferring direct paths and then the participant's zone.
 * 2. The seeder, for a limited number of participants.
 * 3. Other participants, least often returned first, so that all get a similar number of neighbours. The participant's zone is
 *    preferred, but some peers always come from other zones so that pieces can cross between zones.
 */
export function peersFor(
  state: TrackerState,
  swarm: Swarm,
  requester: Participant,
  rng: () => number,
  relayed: readonly HostId[] = [],
): readonly HostId[] {
  const { peers, holdersPerResponse } = trackerLimits;
  const { hostId } = requester;
  const holders = holdersOf(state, swarm).filter((holder) => holder !== hostId && !swarm.participants.has(holder));
  const isFar = (holder: HostId) => state.holders.get(swarm.digest)?.get(holder)?.zone !== requester.zone;
  const distanceOf = (holder: HostId) => {
    if (relayed.includes(holder)) return Distance.relayed;
    return isFar(holder) ? Distance.otherZone : Distance.sameZone;
  };
  const named = pickSome([...holders].sort(compareText), holders.length, rng)
    .sort((a, b) => distanceOf(a) - distanceOf(b))
    .slice(0, holdersPerResponse);
  if (isNeighbourOfSeeder(state, swarm, hostId)) named.push(state.self);
  const { inCharge } = swarm;
  if (inCharge !== undefined && inCharge !== hostId && !named.includes(inCharge)) named.push(inCharge);
  const others = [...swarm.participants.values()].filter((one) => one.hostId !== hostId && !named.includes(one.hostId));
  const isSeederFull = swarm.lease !== undefined;
  const wanted = others.filter((one) => one.hostId !== state.self || !isSeederFull);
  const chosen = leastReturned(wanted, requester.zone, peers - named.length, rng);
  for (const participant of chosen) participant.named += 1;
  return [...named, ...chosen.map((participant) => participant.hostId)];
}

/** The seeder is always returned to the same hosts, so that its number of neighbours stays limited. */
function isNeighbourOfSeeder(state: TrackerState, swarm: Swarm, hostId: HostId): boolean {
  if (swarm.lease === undefined || hostId === state.self) return false;
  if (swarm.seederNeighbours.has(hostId)) return true;
  if (swarm.seederNeighbours.size >= trackerLimits.seederNeighbours) return false;
  swarm.seederNeighbours.add(hostId);
  return true;
}

function leastReturned(all: readonly Participant[], zone: string, count: number, rng: () => number): Participant[] {
  const order = all
    .map((participant) => ({ participant, chance: rng() }))
    .sort((a, b) => a.participant.named - b.participant.named || a.chance - b.chance)
    .map(({ participant }) => participant);
  const near = order.filter((participant) => participant.zone === zone);
  const far = order.filter((participant) => participant.zone !== zone);
  const farCount = Math.max(count - near.length, Math.min(far.length, trackerLimits.otherZonePeers));
  return [...near.slice(0, Math.max(0, count - farCount)), ...far.slice(0, farCount)];
}
