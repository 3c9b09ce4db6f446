import { isAlive } from '../../../protocol/foundation/host-status.ts';
import { PRIVATE_CLUSTER_LABEL } from '../../../protocol/foundation/private-cluster.ts';
import type { ContainerId } from '../../../protocol/ids.ts';
import type { ContainerState } from '../../../protocol/schemas/foundation/host.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import { teamCountOf } from '../../foundation/access/core/tenants.ts';
import { isReachable } from '../../foundation/hosts/core/placed-container.ts';
import { hostItem } from '../../foundation/hosts/host-item.ts';
import type { HostView, MeshView } from '../../foundation/hosts/mesh-view.ts';
import { subnetRecords } from '../../foundation/hosts/records.ts';
import { hostInAddress } from '../../foundation/mesh/core/host-in-address.ts';
import { isIngressHost, readIngressSettings } from '../../traffic/ingress/core/route-table.ts';
import { capacityOf } from '../../traffic/network/core/address-plan.ts';
import { entryBytesOf } from '../../workloads/placement/core/entry-bytes.ts';
import { createLedger, totals } from '../../workloads/placement/core/ledger.ts';
import { defaultPortRange, type PortKey } from '../../workloads/placement/core/ports.ts';
import type { Claim } from '../../workloads/placement/core/types.ts';
import { freeBytesOf } from './core/bids.ts';
import type { LiveHost } from './core/state.ts';
import type { Pace, WhatIfDeps } from './deps.ts';

export const isUp = (view: MeshView, { hostId, record }: HostView): boolean =>
  record !== undefined && isReachable(view.effectiveStatusOf(hostId));

/** Lists the IP addresses that a host has published. */
export const addressesOf = ({ record }: HostView): string[] => [
  ...(record?.addresses ?? []).flatMap((address) => hostInAddress(address) ?? []),
  ...(record?.inventory?.interfaces ?? []).map(({ ipv4 }) => ipv4),
];

function claimOf(container: ContainerState): Claim {
  const { id: containerId, stack, app, appUid, memoryBytes: memoryReservationBytes, cpuMilli, ports } = container;
  const entryBytes = entryBytesOf(container, { image: container.image, ports });
  return { containerId, app: `${stack}/${app}`, appUid, memoryReservationBytes, cpuMilli, ports, entryBytes };
}

/** Rebuilds the ledger and the facts of each host that is up from its record. Ports are not gossiped, so hosts are asked for them. */
export async function readHosts(deps: WhatIfDeps, needsPorts: boolean, pace: Pace): Promise<LiveHost[]> {
  const { view, records, hostId: self } = deps;
  const takenPorts = needsPorts ? await deps.takenPorts() : new Map<string, string[]>();
  const routePorts = new Set(deps.routePorts());
  const ingress = readIngressSettings(records);
  const teamCount = teamCountOf(records);
  const teamOf = (stack: string) => ownerOf(records, 'stack', stack);
  const hosts: LiveHost[] = [];
  for (const host of view.hosts().filter((each) => isUp(view, each))) {
    await pace();
    const item = hostItem(host, self);
    const { id, name, zone, labels, capacity } = item;
    const ledger = createLedger(capacity);
    for (const container of host.record?.containers ?? [])
      if (container.phase !== 'failed' && container.phase !== 'completed')
        ledger.claims.set(container.id, claimOf(container));
    const claimed = totals(ledger);
    const overuseBytes = Math.max(0, capacity.promisedBytes - claimed.promisedBytes);
    // One more claim stands for measured use, builds and open reservations.
    const containerId = 'rest' as ContainerId;
    const cpuMilli = Math.max(0, capacity.promisedCpuMilli - claimed.promisedCpuMilli);
    const rest = { memoryReservationBytes: overuseBytes + capacity.heldBytes, cpuMilli, ports: [] };
    ledger.claims.set(containerId, { containerId, app: '', appUid: '', ...rest });
    const subnet = records.get(subnetRecords.key(id))?.subnet;
    const addressCount = subnet === undefined ? undefined : capacityOf(subnet);
    const isShared = teamCount > 1 && !(PRIVATE_CLUSTER_LABEL in labels);
    hosts.push({
      ...item,
      ledger,
      overuseBytes,
      images: host.record?.images ?? [],
      freeAddressCount: (addressCount ?? Infinity) - item.containers,
      isUnreliable: !isAlive(item.status) || item.networkProblem !== undefined,
      // Hosts report whole GiB.
      isLowOnDisk: host.record?.blobs?.diskFreeBytes === 0,
      arePortsKnown: takenPorts.has(name),
      isIngress: isIngressHost(ingress, labels),
      facts: {
        hostId: id,
        hostName: name,
        zone,
        labels,
        // The auctioneer's filter checks these two.
        isCordoned: false,
        isEngineReady: true,
        unmanagedContainers: item.unmanaged.length,
        takenPorts: new Set(takenPorts.get(name) as PortKey[] | undefined),
        routePorts,
        portRange: defaultPortRange,
        addresses: addressesOf(host),
        hasImage: false,
        recentFailures: 0,
        shares: isShared ? { teamCount, teamOf, addressCount, inherited: [], hasFreed: false } : undefined,
      },
    });
  }
  return hosts.sort((a, b) => freeBytesOf(b) - freeBytesOf(a));
}
