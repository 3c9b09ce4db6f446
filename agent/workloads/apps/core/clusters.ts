import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { type CatalogView, refuse, type Verdict } from '../../../foundation/catalog/core/verdict.ts';
import { deleteCluster } from '../../../foundation/hosts/core/clusters.ts';
import { appRecords } from '../records.ts';

/** Deletes a cluster, unless an app is deployed in it. */
export function deleteUnusedCluster(command: CommandOf<'cluster.delete'>, view: CatalogView): Verdict {
  const verdict = deleteCluster(command, view);
  const user = view
    .list(appRecords.prefix())
    .find(({ value }) => value.deployments.some(({ cluster }) => cluster === command.cluster));
  if (!verdict.ok || user === undefined) return verdict;
  const { stack, name: app } = user.value;
  return refuse('conflict', msg('apps.cluster-in-use', { stack, app, cluster: command.cluster }));
}
