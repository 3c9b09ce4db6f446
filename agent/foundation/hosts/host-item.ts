import { isAlive } from '../../../protocol/foundation/host-status.ts';
import { unknownCapacity } from '../../../protocol/foundation/unknown-capacity.ts';
import type { HostId } from '../../../protocol/ids.ts';
import type { Host } from '../../../protocol/schemas/foundation/host.ts';
import type { HostView } from './mesh-view.ts';

/** Converts a host to its API form. Until its first host record arrives, its capacity is zero and its engine is unreachable. */
export function hostItem(host: HostView, self: HostId): Omit<Host, 'health'> {
  const { record } = host;
  return {
    id: host.hostId,
    name: host.name,
    status: host.status,
    since: new Date(host.sinceMs).toISOString(),
    incarnation: host.incarnation,
    isSelf: host.hostId === self,
    ...(host.worker && { worker: host.worker }),
    ...(isAlive(host.status) && record?.isShuttingDown && { isShuttingDown: true }),
    cordoned: host.cordoned,
    ...(host.drainedBy === undefined ? {} : { drainedBy: host.drainedBy }),
    ...(host.drainedAt === undefined ? {} : { drainedAt: host.drainedAt }),
    ...(host.pricePerHour !== undefined && { pricePerHour: host.pricePerHour }),
    zone: host.labels.zone ?? record?.zone ?? '',
    labels: { ...host.labels },
    addresses: record?.addresses ?? [],
    ...(record?.api === undefined ? {} : { api: record.api }),
    agentVersion: record?.agentVersion ?? '',
    engine: record?.engine ?? { state: 'unreachable', version: '' },
    ...(isAlive(host.status) && record?.proxy?.problem && { proxyProblem: record.proxy.problem }),
    ...(isAlive(host.status) && record?.network?.problem && { networkProblem: record.network.problem }),
    ...(record?.network?.isCutOff && { isCutOff: true }),
    ...(record?.volumePlugins && { volumePlugins: record.volumePlugins }),
    capacity: record?.capacity ?? unknownCapacity,
    containers: record?.containers.length ?? 0,
    unmanaged: record?.unmanaged ?? [],
  };
}
