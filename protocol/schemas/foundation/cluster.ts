import Type from 'typebox';
import { limits } from '../../limits.ts';
import { Constraint, Description, Name, Timestamp } from './common.ts';
import { command, requestBody } from './request.ts';

const selector = Type.Array(Constraint, { maxItems: limits.constraints });
const cpuOvercommit = Type.Optional(
  Type.Number({
    minimum: 1,
    maximum: 16,
    description: "How many cores can be reserved for each core of the cluster's hosts. 1 removes the setting.",
  }),
);

/** A named set of hosts: those whose labels match every constraint of the selector. The cluster `default` has all hosts and no record. */
export const Cluster = Type.Object(
  { name: Name, description: Type.Optional(Description), selector, cpuOvercommit, createdAt: Timestamp },
  { $id: 'Cluster' },
);
export type Cluster = Type.Static<typeof Cluster>;

export const ClusterChange = requestBody('ClusterChange', {
  description: Type.Optional(Description),
  selector,
  cpuOvercommit,
});

export const clusterCommands = [
  command('cluster.put', { cluster: Name, ...ClusterChange.properties }),
  command('cluster.delete', { cluster: Name }),
] as const;
