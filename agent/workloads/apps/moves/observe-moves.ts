import { isAlive } from '../../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { MoveOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Catalog } from '../../../foundation/catalog/catalog.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import type { ObservedContainer, ObservedMoves } from '../core/moves/evaluate-moves.ts';
import { appRecords, stuckRecords } from '../records.ts';

export interface ObserveMovesDeps {
  readonly catalog: Pick<Catalog, 'get' | 'list' | 'listReadable'>;
  readonly view: Pick<MeshView, 'containers' | 'host' | 'hosts' | 'effectiveStatusOf'>;
  /** Returns how long visitors may still get a host's address from DNS after its drain has begun. */
  readonly dnsLeaveDelayMs: (hostId: HostId) => number;
}

/** Collects this member's observed state for a drain or rebalance. */
export function observeMoves(
  { hostId }: Pick<MoveOperationRecord, 'hostId'>,
  deps: ObserveMovesDeps,
  nowMs: number,
): ObservedMoves {
  const { catalog, view } = deps;
  const stuck = catalog.listReadable(stuckRecords.prefix()).map(({ value }) => [value.containerId, value] as const);
  const host = hostId === undefined ? undefined : view.host(hostId);
  const blobs = host?.record?.blobs;
  const isGlobal = ({ stack, app }: Container) => catalog.get(appRecords.key(stack, app))?.value.mode === 'global';
  // A host whose engine is lost counts as dead: nothing can be removed there, so containers with a ready replacement count as
  // moved.
  const withEffectiveStatus = (c: Container): ObservedContainer =>
    c.hostId === hostId ? { ...c, hostStatus: view.effectiveStatusOf(hostId).hostStatus, isGlobal: isGlobal(c) } : c;
  return {
    containers: view.containers().map(withEffectiveStatus),
    stuck: new Map(stuck),
    host:
      host === undefined
        ? undefined
        : {
            name: host.name,
            status: host.status,
            isEngineUnreachable: isAlive(host.status) && host.record?.engine.state === 'unreachable',
            // A host without a blob store has no blobs to hand over.
            blobsLeftBytes: host.record !== undefined && blobs === undefined ? 0 : blobs?.leftBytes,
          },
    dnsWaitMs: hostId === undefined ? 0 : deps.dnsLeaveDelayMs(hostId),
    hasOtherHosts: view.hosts().some((other) => other.hostId !== hostId && isAlive(other.status) && !other.cordoned),
    nowMs,
  };
}
