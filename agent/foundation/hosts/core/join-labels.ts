import { PRIVATE_CLUSTER_LABEL } from '../../../../protocol/foundation/private-cluster.ts';
import { DETECTED_LABELS, WORKER_CLUSTER_LABEL } from '../../../../protocol/foundation/worker-labels.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Token } from '../../../../protocol/schemas/foundation/join-token.ts';
import { ownerOf } from '../../access/core/access.ts';
import { type CatalogView, type Refused, refuse, refuseField } from '../../catalog/core/verdict.ts';
import { sortedByKey } from '../../lib/core/order.ts';
import { readCluster } from './clusters.ts';
import { match } from './constraints.ts';

/**
 * Returns the labels of a host that joins with a token, on top of those that it has from an earlier join. A cluster adds the labels
 * that its selector requires. Rules on detected labels, such as `arch`, are left to the machine.
 */
export function joinLabels(
  {
    labels: given = {},
    zone,
    cluster = 'default',
    worker,
    team,
  }: Pick<Token, 'labels' | 'zone' | 'cluster' | 'worker' | 'team'>,
  view: CatalogView,
  existing: Readonly<Record<string, string>> = {},
): { readonly ok: true; readonly labels: Record<string, string> } | Refused {
  if (Object.hasOwn(given, PRIVATE_CLUSTER_LABEL)) return refuse('invalid-request', msg('teams.private-label'));
  const detected = Object.keys(given).find((label) => DETECTED_LABELS.has(label));
  if (detected !== undefined) return refuse('invalid-request', msg('hosts.label-read-only', { label: detected }));
  const selector = cluster === 'default' ? [] : readCluster(view, cluster)?.selector;
  if (selector === undefined) return refuse('not-found', msg('hosts.cluster-not-found', { cluster }));
  const owner = ownerOf(view, 'cluster', cluster);
  if (team !== undefined && (!worker || owner !== team))
    return refuseField('invalid-request', '/cluster', msg('workers.team-cluster', { team }));
  const ofWorker = worker && cluster !== 'default' && owner === undefined && { [WORKER_CLUSTER_LABEL]: cluster };
  const rules = selector.filter(({ label }) => !DETECTED_LABELS.has(label));
  const required = rules.flatMap((rule) => {
    const [value = '', ...others] = rule.values;
    const isOnlyChoice = (rule.op === '==' || rule.op === 'in') && others.length === 0;
    return isOnlyChoice ? [[rule.label, value] as const] : [];
  });
  const labels = sortedByKey({
    ...Object.fromEntries(required),
    ...existing,
    ...given,
    ...ofWorker,
    ...(zone && { zone }),
  });
  const matched = match(labels, rules);
  if (!matched.ok)
    return refuse('invalid-request', msg('bootstrap.cluster-mismatch', { cluster, reason: matched.detail }));
  const count = Object.keys(labels).length;
  if (count > limits.labels)
    return refuse('invalid-request', msg('hosts.too-many-labels', { max: limits.labels, count }));
  return { ok: true, labels };
}
