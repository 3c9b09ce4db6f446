import { limits } from '../../../protocol/limits.ts';
import type { Cluster } from '../../../protocol/schemas/cluster.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import { type CatalogView, type DecideContext, refuse, timestamp, type Verdict } from '../../catalog/core/verdict.ts';
import { clusterRecords } from '../records.ts';
import { validateConstraints } from './constraints.ts';

export const readCluster = (view: CatalogView, name: string): Cluster | undefined => view.get(clusterRecords.key(name));

const reserved = () => refuse('conflict', 'Cluster "default" is all hosts and can\'t be changed. Use another name.');

/** Creates a cluster or replaces its selector; a description that is left out stays. */
export function putCluster(command: CommandOf<'cluster.put'>, view: CatalogView, context: DecideContext): Verdict {
  if (command.cluster === 'default') return reserved();
  const fieldErrors = validateConstraints(command.selector, '/selector');
  if (fieldErrors.length > 0) return refuse('invalid-request', "The selector can't be used.", fieldErrors);
  const key = clusterRecords.key(command.cluster);
  const before = readCluster(view, command.cluster);
  if (before === undefined && view.list(clusterRecords.prefix()).length >= limits.clusters) {
    return refuse('conflict', `The mesh has ${limits.clusters} clusters, the most it may have. Delete one first.`);
  }
  const cluster: Cluster = {
    ...(before ?? { name: command.cluster, createdAt: timestamp(context) }),
    ...(command.description === undefined ? {} : { description: command.description }),
    selector: command.selector,
  };
  return { ok: true, writes: [{ key, value: cluster }], body: cluster, primaryKey: key };
}

/** Deletes a cluster. The caller checks that it is not in use. */
export function deleteCluster(command: CommandOf<'cluster.delete'>, view: CatalogView): Verdict {
  if (command.cluster === 'default') return reserved();
  const key = clusterRecords.key(command.cluster);
  const cluster = readCluster(view, command.cluster);
  if (cluster === undefined) return refuse('not-found', `There is no cluster "${command.cluster}".`);
  return { ok: true, writes: [{ key, value: undefined }], body: cluster, primaryKey: key };
}
