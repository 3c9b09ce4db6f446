import { MachineRecord, machinePools, PoolState } from '../../../protocol/schemas/fleet/machine-pool.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';
import { resourceRecords } from '../../foundation/catalog/core/resource-records.ts';

/** One steward runs all pools, so that two never grow for the same replicas, or count on the same free capacity. */
export const STEWARD_KEY = 'machinepools';

export const poolRecords = resourceRecords(machinePools);

/** Each machine has its own key, so that no merge after a partition can lose track of one. */
export const machineRecords = defineRecordKind({
  name: 'machines',
  schema: MachineRecord,
  path: (pool: string, name: string) => `${pool}/${name}`,
  idOf: ({ pool, name }) => [pool, name] as const,
  topics: ['hosts'],
  finalState: { isReached: ({ phase }) => phase === 'deleting' },
  // Machines are tagged with the id of their mesh, so a restored one could neither list nor delete them.
  isDroppedByRestore: true,
});

export const poolStateRecords = defineRecordKind({
  name: 'machinepoolstates',
  schema: PoolState,
  path: (name: string) => name,
  topics: ['hosts'],
});
