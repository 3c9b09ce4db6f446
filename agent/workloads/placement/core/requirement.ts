import type { Cluster } from '../../../../protocol/schemas/foundation/cluster.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { Affinity, Version } from '../../../../protocol/schemas/workloads/version.ts';
import { gpusOf } from '../../../../protocol/workloads/gpu-requests.ts';
import { replicaReservationOf } from '../../../../protocol/workloads/replica-resources.ts';
import { entryBytesOf } from './entry-bytes.ts';
import { resolvedSpec } from './resolved-spec.ts';
import type { Requirement } from './types.ts';

/** Returns the resources and placement rules of one replica of a version. */
export function requirementOf(
  app: App,
  deployment: Pick<Deployment, 'cluster'>,
  version: Version,
  selector: Cluster['selector'],
  volumePlugins: readonly string[] = [],
): Requirement {
  const { spec } = version;
  const rules = (spec.affinity ?? []).map((rule) => withStack(rule, app.stack));
  const { near, affinity } = Object.groupBy(rules, ({ rule }) => (rule === 'near' ? 'near' : 'affinity'));
  return {
    stack: app.stack,
    app: app.name,
    appUid: app.uid,
    revision: revisionOf(version.number, version.specHash),
    cluster: deployment.cluster,
    image: spec.image,
    ...(version.resolvedImage === undefined ? {} : { resolvedImage: version.resolvedImage }),
    ...(version.platforms === undefined ? {} : { platforms: version.platforms }),
    ...(version.extraPlatforms === undefined ? {} : { extraPlatforms: version.extraPlatforms }),
    ...replicaReservationOf(resolvedSpec(version)),
    ...gpusOf(spec),
    ports: spec.ports ?? [],
    entryBytes: entryBytesOf({ stack: app.stack, app: app.name, cluster: deployment.cluster }, resolvedSpec(version)),
    constraints: [...selector, ...(spec.constraints ?? [])],
    ...(spec.maxPerHost === undefined ? {} : { maxPerHost: spec.maxPerHost }),
    ...(spec.allowWorkers && { allowWorkers: true }),
    ...(affinity && { affinity }),
    ...(spec.priority && { priority: spec.priority }),
    ...(near && { near: near.map((rule) => rule.app) }),
    ...(spec.spread === undefined ? {} : { spread: spec.spread }),
    ...((spec.networkMode === 'host' || spec.networkMode === 'none') && { canRunCutOff: true }),
    ...(volumePlugins.length > 0 && { volumePlugins }),
  };
}

/** Identifies a version of an app. The number alone does not, because that of a failed deploy is used again. */
export const revisionOf = (version: number, specHash: string): string => `${version}/${specHash}`;

/** Qualifies the app of an affinity rule. A name without a stack refers to the same stack. */
const withStack = (rule: Affinity, stack: string): Affinity =>
  rule.app.includes('/') ? rule : { ...rule, app: `${stack}/${rule.app}` };
