import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { isPrimary } from '../../../../protocol/workloads/held-roles.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { intentOf } from '../../../foundation/hosts/core/hosts.ts';
import { isObserved, type PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import { lockHolderOf } from '../../../foundation/operations/core/locks.ts';
import { stuckRecords } from '../records.ts';
import { readApp } from './apps.ts';
import { readMoveOperation } from './drains.ts';
import { runningOperation } from './operations.ts';
import { readVersion } from './versions.ts';

type Replica = Omit<PlacedContainer, 'hostLostMs'>;

/** Checks whether replicas elect a primary. They usually need a majority, so maintenance stops them one host at a time. */
export const hasPrimary = (spec: VersionSpec | undefined): boolean =>
  spec?.roles?.some(({ shared }) => !shared) === true;

/** The lock of a volume move that stops a replica of such an app. */
export const replicasLock = (app: string): string => `replicas ${app}`;

const replicasWith = ({ appUid, cluster }: Replica, all: readonly Replica[]) =>
  all.filter((each) => each.appUid === appUid && each.cluster === cluster);

/**
 * Returns why maintenance must not stop a container now: its app has a primary, and a role is vacant, or a replica on another host is
 * down or about to stop.
 *
 * @param moveId the volume move that asks
 * @param isAtDeadline counts other draining hosts as down, because their deadlines may pass at the same moment
 */
export function whyMustKeepRunning(
  view: CatalogView,
  container: Replica,
  all: readonly Replica[],
  { moveId = '', isAtDeadline = false } = {},
): Message | undefined {
  const { stack, app: name, cluster, hostId } = container;
  // An unhealthy replica still has a vote, and may be unhealthy only because its primary is down.
  const app =
    ['running', 'paused'].includes(container.phase) && isObserved(container) ? readApp(view, stack, name) : undefined;
  const deployment = app?.deployments.find((each) => each.cluster === cluster);
  const spec = app && readVersion(view, app, container.version)?.spec;
  if (deployment === undefined || !hasPrimary(spec)) return undefined;
  const { id = moveId } =
    runningOperation(view, deployment) ?? lockHolderOf(view, { stack, name: replicasLock(name) }) ?? {};
  if (id !== moveId) return msg('roles.wait-operation', { app: `${stack}/${name}`, id });
  const counted = replicasWith(container, all).filter((each) => {
    const { reboot, drain } = intentOf(view, each.hostId);
    return each.hostId === hostId || (each.ready && isObserved(each) && !reboot?.mayGoDown && !(isAtDeadline && drain));
  });
  const count = deployment.replicas - new Set(counted.map(({ replica }) => replica)).size;
  if (count > 0) return msg('roles.wait-replicas', { app: `${stack}/${name}`, count });
  if (!container.ready || counted.every((each) => each.hostId === hostId)) return undefined;
  // An election is under way, or no standby could be promoted yet.
  const held = counted.flatMap(({ roles = [] }) => roles.map((role) => role.name));
  const vacant = spec?.roles?.find((role) => !held.includes(role.name));
  return vacant && msg('roles.wait-role', { app: `${stack}/${name}`, role: vacant.name });
}

/** Checks whether a primary that cannot leave its draining host has yet to restart, which lets a replica on another host take over. */
export function mustHandOver(view: CatalogView, container: Replica, all: readonly Replica[]): boolean {
  const { id, hostId, ready, startedAt = '' } = container;
  if (!ready || !isPrimary(container) || view.get(stuckRecords.key(id)) === undefined) return false;
  const drain = readMoveOperation(view, intentOf(view, hostId).drain?.operationId ?? '');
  const others = replicasWith(container, all).filter((each) => each.id !== id);
  const hasSuccessor = others.length > 0 && others.every((each) => each.hostId !== hostId);
  return hasSuccessor && drain !== undefined && !drain.cancelRequested && startedAt < drain.createdAt;
}
