import { isAlive } from '../../../../protocol/foundation/host-status.ts';
import { isReservedForOther } from '../../../../protocol/foundation/private-cluster.ts';
import { isUnwantedWorker } from '../../../../protocol/foundation/worker-labels.ts';
import { formatMessage } from '../../../../protocol/messages/message.ts';
import type { Move } from '../../../../protocol/schemas/foundation/operation.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import type { Catalog } from '../../../foundation/catalog/catalog.ts';
import { match } from '../../../foundation/hosts/core/constraints.ts';
import type { HostView, MeshView } from '../../../foundation/hosts/mesh-view.ts';
import { clusterRecords } from '../../../foundation/hosts/records.ts';
import { affinityLimits } from '../../placement/core/affinity.ts';
import { pluginProblem } from '../../placement/core/filter.ts';
import { gpuShortage } from '../../placement/core/gpus.ts';
import { platformMismatch } from '../../placement/core/platforms.ts';
import { planRebalance, type RebalanceContainer, type RebalanceHost } from '../../placement/core/rebalance.ts';
import { requirementOf } from '../../placement/core/requirement.ts';
import type { Requirement } from '../../placement/core/types.ts';
import { countByHost } from '../core/count-by-host.ts';
import type { WithVolumePlacement } from '../core/deploy/version-volumes.ts';
import { appRecords, versionRecords } from '../records.ts';

const ALL_HOSTS = 'default';

export interface RebalancePlanDeps extends WithVolumePlacement {
  readonly catalog: Pick<Catalog, 'get'>;
  readonly view: Pick<MeshView, 'hosts' | 'containers'>;
}

/** Proposes the moves that would balance the hosts, from this member's view. Stopped containers, global apps, related apps and those with volumes never move. */
export function rebalancePlan(
  { catalog, view, volumePlacement }: RebalancePlanDeps,
  maxMoves: number,
): readonly Move[] {
  const taking = view
    .hosts()
    .filter(
      ({ status, cordoned, record }) =>
        isAlive(status) && !cordoned && record !== undefined && !record.network?.isCutOff,
    );
  const labels = new Map(taking.map((host) => [host.hostId, host.labels]));
  const records = new Map(taking.map((host) => [host.hostId, host.record]));
  const hosts = taking.map(({ hostId, name, labels: own, record }): RebalanceHost => {
    const { allocatableBytes = 0, promisedBytes = 0 } = record?.capacity ?? {};
    return { hostId, hostName: name, zone: own.zone ?? record?.zone ?? '', allocatableBytes, promisedBytes };
  });
  const settled = view.containers().filter((c) => c.ready && c.wanted === 'running' && labels.has(c.hostId));
  const countOn = countByHost(view.containers());
  const stacks = new Set(settled.map(({ stack }) => stack));
  const related = new Map([...stacks].map((stack) => [stack, volumePlacement().relatedAppsOf(stack)]));
  const movable = settled.flatMap((container): RebalanceContainer[] => {
    const app = catalog.get(appRecords.key(container.stack, container.app))?.value;
    const version = catalog.get(versionRecords.key(container.stack, container.app, container.version))?.value;
    const deployment = app?.deployments.find(({ cluster }) => cluster === container.cluster);
    const selector =
      container.cluster === ALL_HOSTS ? [] : catalog.get(clusterRecords.key(container.cluster))?.value.selector;
    const isMovable = deployment !== undefined && deployment.rollout === undefined && app?.uid === container.appUid;
    if (
      !isMovable ||
      app === undefined ||
      isJob(app) ||
      app.mode === 'global' ||
      version === undefined ||
      selector === undefined
    )
      return [];
    const volumes = volumePlacement().ofVersion(app, container.cluster, version);
    if (container.changedFiles !== undefined || related.get(app.stack)?.includes(app.name)) return [];
    if (volumes.isExclusive || volumes.of(container.replica).volumeHost !== undefined) return [];
    const rules = requirementOf(app, container, version, selector, volumePlacement().pluginsOf(app, version));
    const from = labels.get(container.hostId) ?? {};
    return [
      {
        containerId: container.id,
        hostId: container.hostId,
        spreadKey: `${container.stack}/${container.app}`,
        hasOwnSpread: (rules.spread ?? []).length > 0,
        memoryReservationBytes: container.memoryBytes,
        fits: (hostId) =>
          pluginProblem(records.get(hostId), rules) === undefined &&
          mayMove(rules, from, labels.get(hostId) ?? {}, countOn(hostId)),
      },
    ];
  });
  const byId = new Map(settled.map((container) => [container.id, container]));
  return planRebalance(hosts, movable, maxMoves).flatMap(({ containerId, why }): Move[] => {
    const container = byId.get(containerId);
    if (container === undefined) return [];
    const { stack, app, cluster, replica, hostId } = container;
    return [
      { containerId, stack, app, cluster, replica, hostId, why: formatMessage(why).slice(0, 256), codedWhy: why },
    ];
  });
}

/**
 * Checks whether a container's placement rules allow a move between hosts with these labels. An app with its own spread rules may
 * be uneven on purpose, so its containers move only between hosts with the same values for those labels. One that prefers
 * the zone of another app stays in its zone.
 */
function mayMove(
  rules: Requirement,
  from: HostView['labels'],
  to: HostView['labels'],
  countOf: (app: string) => number,
): boolean {
  const labels = [...(rules.spread ?? []).map(({ label }) => label), ...(rules.near ? ['zone'] : [])];
  const isAlike = labels.every((label) => from[label] === to[label]);
  const affinity = affinityLimits(rules, (app) => ({ running: countOf(app), held: 0 }));
  const isSuitable =
    !isReservedForOther(to, rules.cluster) &&
    !isUnwantedWorker(to, rules) &&
    match(to, rules.constraints).ok &&
    gpuShortage(to, rules.gpus) === undefined &&
    platformMismatch(to, rules.platforms) === undefined;
  return isAlike && isSuitable && affinity.every(({ slots }) => slots > 0);
}
