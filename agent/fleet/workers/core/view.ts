import type { HostId } from '../../../../protocol/ids.ts';
import type { HostRecord } from '../../../../protocol/schemas/foundation/host.ts';
import type { Write } from '../../../foundation/catalog/core/verdict.ts';
import { appsRunBy } from '../../../foundation/hosts/core/worker-rules.ts';
import { pastAssignmentRecords } from '../../../foundation/hosts/records.ts';
import { forwardScopeOf } from '../../../inspection/logs/core/log-forwards.ts';
import { logForwardRecords } from '../../../inspection/logs/records.ts';
import { copyRecords, databaseRecords } from '../../../storage/volumes/records.ts';
import { readStack } from '../../../workloads/apps/core/stacks.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { appsPart } from './parts/apps.ts';
import { hostPart } from './parts/host.ts';
import { linksPart } from './parts/links.ts';
import { networkPart } from './parts/network.ts';
import { volumesPart } from './parts/volumes.ts';
import type { WorkerScope } from './scope.ts';
import type { ViewPart, ViewRecord } from './view-part.ts';

/** Tells a worker which logs to send to its uplinks. It never learns where those go. */
const logsPart: ViewPart = {
  records: ({ catalog, hostId }) =>
    catalog
      .listReadable(logForwardRecords.prefix())
      .filter(({ value }) => appsRunBy(catalog, hostId, forwardScopeOf(value)).length > 0)
      .map(({ key, value: { name, createdAt, updatedAt, ...rest } }) => ({
        key,
        value: { name, ...forwardScopeOf(rest), createdAt, updatedAt, updatedBy: '', url: 'https://uplink.invalid' },
      })),
};

/** If two parts give the same record, the earlier one wins. */
const parts: readonly ViewPart[] = [hostPart, appsPart, linksPart, logsPart, volumesPart, networkPart];

/** All that a worker learns about the mesh. */
export interface WorkerView {
  readonly records: ReadonlyMap<string, ViewRecord>;
  readonly hosts: ReadonlyMap<HostId, HostRecord>;
}

/** Returns the catalog records and the records of other hosts that a worker's replicas need. */
export function workerView(scope: WorkerScope): WorkerView {
  const records = new Map<string, ViewRecord>();
  for (const record of parts.flatMap((part) => part.records?.(scope) ?? []))
    if (!records.has(record.key)) records.set(record.key, record);
  for (const record of renamedStacksOf(scope, records)) if (!records.has(record.key)) records.set(record.key, record);
  const hosts = new Map<HostId, HostRecord>();
  for (const host of parts.flatMap((part) => part.hosts?.(scope) ?? [])) {
    const earlier = hosts.get(host.hostId)?.containers ?? [];
    const added = host.containers.filter(({ id }) => !earlier.some((each) => each.id === id));
    hosts.set(host.hostId, { ...host, ...hosts.get(host.hostId), containers: [...earlier, ...added] });
  }
  hosts.delete(scope.hostId);
  return { records, hosts };
}

/** Gives a worker the IDs for linked databases, and for the volumes and file copies that it keeps without a replica. Other stacks have their name as ID. */
const renamedStacksOf = ({ catalog }: WorkerScope, records: WorkerView['records']): ViewRecord[] =>
  [...records.keys()].flatMap((key) => {
    const kept =
      (copyRecords.owns(key) && catalog.get(key)) ||
      (pastAssignmentRecords.owns(key) && catalog.get(key)) ||
      (databaseRecords.owns(key) && catalog.get(key));
    const stack = kept && readStack(catalog, kept.stack);
    if (!stack || stack.id === stack.name) return [];
    const { id, name, createdAt } = stack;
    return { key: stackRecords.key(name), value: { id, name, createdAt } };
  });

/** Checks whether a worker may write or delete a catalog record. The value has passed the gate. */
export const mayWrite = (scope: WorkerScope, write: Write): boolean =>
  parts.some((part) => part.mayWrite?.(scope, write));
