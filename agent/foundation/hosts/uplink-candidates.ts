import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { rank } from '../mesh/core/rendezvous.ts';
import type { LoadedMesh } from '../mesh/mesh-disk.ts';
import type { PeerAddresses, Transport } from '../mesh/transport.ts';
import { directAddresses } from './core/host-addresses.ts';
import type { MeshView } from './mesh-view.ts';

const CANDIDATES_MAX = 8;

export interface UplinkCandidatesDeps {
  readonly view: MeshView;
  readonly disk: Pick<LoadedMesh, 'addresses'>;
  readonly transport: Pick<Transport, 'hostId' | 'addresses'>;
}

/**
 * Returns the members that a worker may dial: this one, and a few that differ between workers. Dead members come after live ones,
 * and those behind NAT last, because only a worker on their LAN reaches them.
 */
export function uplinkCandidates({ view, disk, transport }: UplinkCandidatesDeps, worker: HostId): PeerAddresses[] {
  const alive = new Set(view.aliveIds());
  const penalty = (hostId: HostId) => (view.isBehindNat(hostId) ? 2 : 0) + (alive.has(hostId) ? 0 : 1);
  const best = rank(worker, view.memberIds(), limits.members).toSorted((a, b) => penalty(a) - penalty(b));
  return [...new Set([...best.slice(0, CANDIDATES_MAX), transport.hostId])].map((hostId) => {
    const last = hostId === transport.hostId ? transport.addresses() : disk.addresses.of(hostId);
    const own = last.length > 0 ? last : view.addressesOf(hostId);
    const direct = directAddresses(view.reachabilityOf(hostId), own, undefined);
    return { hostId, addresses: (direct.length > 0 ? direct : own).slice(0, limits.addresses) };
  });
}
