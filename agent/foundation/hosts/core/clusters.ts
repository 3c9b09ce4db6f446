import { privateSelector } from '../../../../protocol/foundation/private-cluster.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { Cluster } from '../../../../protocol/schemas/foundation/cluster.ts';
import { ownerOf } from '../../access/core/access.ts';
import { type CatalogView, type DecideContext, refuse, timestamp, type Verdict } from '../../catalog/core/verdict.ts';
import { clusterRecords } from '../records.ts';
import { validateConstraints } from './constraints.ts';

export const readCluster = (view: CatalogView, name: string): Cluster | undefined => view.get(clusterRecords.key(name));

const reserved = () => refuse('conflict', msg('hosts.cluster-reserved'));

/** Creates a cluster or replaces its selector. Other settings are kept unless the command has them. */
export function putCluster(command: CommandOf<'cluster.put'>, view: CatalogView, context: DecideContext): Verdict {
  if (command.cluster === 'default') return reserved();
  const fieldErrors = validateConstraints(command.selector, '/selector');
  if (fieldErrors.length > 0) return refuse('invalid-request', msg('hosts.selector-invalid'), fieldErrors);
  const key = clusterRecords.key(command.cluster);
  const before = readCluster(view, command.cluster);
  if (before === undefined && view.listReadable(clusterRecords.prefix()).length >= limits.clusters) {
    return refuse('conflict', msg('hosts.too-many-clusters', { max: limits.clusters }));
  }
  const { cpuOvercommit: ratioBefore = 1, ...kept }: Omit<Cluster, 'selector'> = before ?? {
    name: command.cluster,
    createdAt: timestamp(context),
  };
  const { cpuOvercommit = ratioBefore } = command;
  const cluster: Cluster = {
    ...kept,
    ...(cpuOvercommit > 1 && { cpuOvercommit }),
    ...(command.description === undefined ? {} : { description: command.description }),
    selector:
      ownerOf(view, 'cluster', command.cluster) === undefined ? command.selector : privateSelector(command.cluster),
  };
  return { ok: true, writes: [{ key, value: cluster }], body: cluster, primaryKey: key };
}

/** Deletes a cluster. The caller checks that it is not in use. */
export function deleteCluster(command: CommandOf<'cluster.delete'>, view: CatalogView): Verdict {
  if (command.cluster === 'default') return reserved();
  const key = clusterRecords.key(command.cluster);
  const cluster = readCluster(view, command.cluster);
  if (cluster === undefined) return refuse('not-found', msg('hosts.cluster-not-found', { cluster: command.cluster }));
  return { ok: true, writes: [{ key, value: undefined }], body: cluster, primaryKey: key };
}
