import { isUp } from '../../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { MeshOptions } from './events.ts';
import { createGossip, type GossipState } from './gossip/gossip.ts';
import { livenessList, livenessSummary } from './membership/liveness.ts';
import { createMembership, type MembershipState } from './membership/state.ts';
import type { CatalogState } from './records/catalog.ts';
import type { HostRecordStore } from './records/host-records.ts';
import { createSync, type SyncState } from './sync/sync.ts';
import type { SyncView } from './sync/sync-messages.ts';
import { createTickClock, type TickClock } from './tick-clock.ts';

/** One member's complete mesh state. Only `meshStep` may change it, and other code may read it. */
export interface MeshState {
  readonly self: HostId;
  readonly membership: MembershipState;
  /** The admitted workers. Their records are gossiped, but they take no part in membership. */
  workers: ReadonlySet<HostId>;
  readonly catalog: CatalogState;
  readonly hosts: HostRecordStore;
  readonly gossip: GossipState;
  readonly sync: SyncState;
  readonly time: TickClock;
  readonly view: SyncView;
  /** The cached result of `runningMembers`, or undefined if it must be recomputed. */
  running: readonly HostId[] | undefined;
  nextExpireAtMs: number;
}

/** Creates the state of a member that has just started. */
export function createMesh({ self, startIncarnation, catalog, hosts }: MeshOptions): MeshState {
  const membership = createMembership(self, startIncarnation);
  const liveness = {
    livenessHash: () => livenessSummary(membership),
    livenessList: () => livenessList(membership),
  };
  return {
    self,
    membership,
    workers: new Set(),
    catalog,
    hosts,
    gossip: createGossip(),
    sync: createSync(),
    time: createTickClock(),
    view: { catalog, hosts, liveness },
    running: undefined,
    nextExpireAtMs: 0,
  };
}

/** Returns the other members that are alive or suspect, sorted by id. */
export function runningMembers(state: MeshState): readonly HostId[] {
  state.running ??= [...state.membership.members.values()]
    .filter(({ status }) => isUp(status))
    .map(({ hostId }) => hostId)
    .sort();
  return state.running;
}
