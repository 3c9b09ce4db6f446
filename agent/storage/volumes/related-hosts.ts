import type { HostId } from '../../../protocol/ids.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import { isMoveOperation, type OperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import type { App, Deployment } from '../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../protocol/schemas/workloads/version.ts';
import { readCluster } from '../../foundation/hosts/core/clusters.ts';
import { isGone, isReachable } from '../../foundation/hosts/core/placed-container.ts';
import type { Finding } from '../../foundation/hosts/extension-points.ts';
import { hostItem } from '../../foundation/hosts/host-item.ts';
import { stewardOf } from '../../foundation/mesh/core/rendezvous.ts';
import { readApp } from '../../workloads/apps/core/apps.ts';
import { runningOperation } from '../../workloads/apps/core/operations.ts';
import { isRolling, mayStopFirst, whyStopFirst } from '../../workloads/apps/core/rollout/rollout.ts';
import { readVersion } from '../../workloads/apps/core/versions.ts';
import { refuseHost } from '../../workloads/placement/core/filter.ts';
import { requirementOf } from '../../workloads/placement/core/requirement.ts';
import type { HostPreference } from '../../workloads/placement/core/types.ts';
import type { VolumesContext } from './context.ts';
import { readVolume, runningOperationOf } from './core/copies.ts';
import { locate } from './core/locations.ts';
import { usesOfAll, volumeNameOf, workloadsOf } from './core/mounts.ts';
import { volumeMove } from './core/operations.ts';
import {
  followsRelations,
  type HostsOf,
  hostCostsOf,
  misplacedAmong,
  relationsOf,
  tiedGroupOf,
} from './core/related-apps.ts';

/** Each choice may cost an auction. */
const CHOICES_MAX = 3;

/** The hosts that were chosen for volumes (`stack/name`), but are in no record yet. */
export type ChosenHosts = ReadonlyMap<string, HostId>;

/** Locates the apps of a stack: where their volumes are or are going, or else where their containers stay. */
function locateApps({ records, view, stateOf }: VolumesContext, stack: string, chosen?: ChosenHosts): HostsOf {
  const { mustLeave } = view.conditions();
  const hostOfVolume = (name: string) => {
    const operation = runningOperationOf(records, readVolume(records, stack, name));
    const target = volumeMove.is(operation) ? operation.input.toHostId : operation?.hostId;
    const hostId = chosen?.get(`${stack}/${name}`) ?? target ?? locate(records, stack, name)?.hostId;
    return hostId && ['up', 'drained'].includes(stateOf(hostId)) ? hostId : [];
  };
  const workloads = workloadsOf(records, stack);
  return (name) => {
    const ofVolumes = workloads
      .filter(({ app, replicas }) => app.name === name && replicas === 1)
      .flatMap(({ mounts, cluster }) => mounts.flatMap((mount) => hostOfVolume(volumeNameOf(mount, cluster, 0))));
    const staying = view
      .containersOf(stack, name)
      .filter((c) => isReachable(c) && !isGone(c) && c.phase !== 'completed' && !mustLeave(c));
    return ofVolumes.length > 0 ? ofVolumes : staying.map(({ hostId }) => hostId);
  };
}

/**
 * Returns how badly each host suits an app, given where its related apps are. Tied apps lose their host at the same moment, and have
 * different stewards. These agree on the next host by hashing, among those that can take all of the apps.
 */
export function currentCostsOf(context: VolumesContext, { stack, name }: App, chosen?: ChosenHosts) {
  const { records, view } = context;
  const relations = relationsOf(records, stack);
  const costOf = hostCostsOf(relations, name, locateApps(context, stack, chosen));
  const group = tiedGroupOf(relations, name);
  if (group.length === 0) return costOf;
  const needs = group.flatMap((each) => {
    const app = readApp(records, stack, each);
    const deployment = app?.deployments[0];
    const version = app && deployment && readVersion(records, app, deployment.version);
    if (!version) return [];
    const selector = readCluster(records, deployment.cluster)?.selector ?? [];
    return { ...requirementOf(app, deployment, version, selector), replicas: deployment.replicas };
  });
  const neededBytes = needs.reduce((sum, each) => sum + each.memoryReservationBytes * each.replicas, 0);
  const suitable = view
    .hosts()
    .map((host) => hostItem(host, context.hostId))
    .filter(({ capacity }) => capacity.allocatableBytes - capacity.promisedBytes >= neededBytes)
    .filter((host) => needs.every((each) => refuseHost(host, each, { selector: [] }) === undefined))
    .map(({ id }) => id);
  const agreed = stewardOf(`${stack}/${group[0]}`, suitable);
  return (hostId: HostId) => costOf(hostId) - (hostId === agreed ? 0.5 : 0);
}

/** Implements `VolumePlacement.preferenceOf`. */
export function preferenceOf(
  context: VolumesContext,
  app: App,
  deployment: Deployment,
  version: Version,
): HostPreference {
  const { records, view } = context;
  const relations = relationsOf(records, app.stack);
  // The other apps of a stack's deploy may not exist yet, so its plan has chosen for all of them.
  const planned = runningOperation(records, deployment)?.plannedHostId;
  const byCost = followsRelations(relations, app.name, version.spec)
    ? [...Map.groupBy(view.liveHostIds(), currentCostsOf(context, app))].sort(([a], [b]) => a - b)
    : [];
  const better = byCost.slice(0, -1).map(([, hostIds]) => hostIds);
  const canStopFirst =
    deployment.replicas === 1 && isRolling(deployment) && !deployment.rollout.stopFirst && mayStopFirst(deployment);
  const ownHosts = new Set(view.containersOf(app.stack, app.name).map(({ hostId }) => hostId));
  return {
    choices: [...(planned ? [[planned]] : []), ...better].slice(0, CHOICES_MAX),
    mustStopFirst: (refusals) => canStopFirst && whyStopFirst(refusals, ownHosts) !== undefined,
  };
}

/** Describes the peers of a stack that share a host now, and its tied apps that do not. */
const misplacedIn = (context: VolumesContext, stack: string) =>
  misplacedAmong(relationsOf(context.records, stack), locateApps(context, stack), (id) => context.view.nameOf(id));

/** Finds the tied apps that are apart. Each looks healthy, although they do not work together. */
export function* findAppsApart(context: VolumesContext): Generator<Finding> {
  const { records, view } = context;
  for (const stack of new Set(view.containers().map((container) => container.stack))) {
    if (relationsOf(records, stack).ties.length === 0) continue;
    for (const { apps, message } of misplacedIn(context, stack).apart)
      yield { kind: 'app.apart', stack, app: apps[0], key: apps.join(), message };
  }
}

/** Warns of the apps that a drain or the move of a volume has put with a peer, or away from an app that they need. */
export function warningsOfMove(context: VolumesContext, operation: OperationRecord): Message[] {
  if (operation.state === 'running') return [];
  const volumeMoves = volumeMove.is(operation) ? [operation] : context.movesOfDrain(operation.id);
  const moved = [
    ...(isMoveOperation(operation) ? operation.moves : []),
    ...volumeMoves.flatMap(({ stack, input }) =>
      usesOfAll(context.records, stack, input.volumes).map(({ app }) => ({ stack, app: app.name })),
    ),
  ];
  return [...Map.groupBy(moved, ({ stack }) => stack)].flatMap(([stack, own]) =>
    Object.values(misplacedIn(context, stack))
      .flat()
      .filter(({ apps }) => own.some(({ app }) => apps.includes(app)))
      .map(({ message }) => msg('common.labelled', { label: stack, text: message })),
  );
}
