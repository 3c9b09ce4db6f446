import type { HostRecord, Liveness } from '../../../../../protocol/schemas/foundation/host.ts';
import {
  isSequential,
  isVolumePart,
  type OperationRecord,
} from '../../../../../protocol/schemas/foundation/operation.ts';
import type { PlacedContainer } from '../../../../foundation/hosts/core/placed-container.ts';

/** Planned maintenance that takes longer than this raises an alert. */
export const MAINTENANCE_MS = 10 * 60_000;
/** A cordoned host may be off for longer, but is easy to forget. */
const CORDONED_MS = 24 * 3_600_000;

interface HostFacts extends Pick<PlacedContainer, 'hostStatus' | 'hostLostMs'> {
  /** Its agent's status. `hostStatus` is also `dead` while only Docker is down. */
  readonly status: Liveness;
  readonly cordoned: boolean;
  readonly drainedAt: string | undefined;
  readonly record: Pick<HostRecord, 'containers'> | undefined;
}

export const isRebooting = ({ hostStatus, hostLostMs }: Pick<HostFacts, 'hostStatus' | 'hostLostMs'>): boolean =>
  hostStatus === 'left' && hostLostMs < MAINTENANCE_MS;

/** Checks whether a host that is down is in planned maintenance. A cordoned host that fails while it runs containers is not. */
export function isPlannedDowntime(host: HostFacts): boolean {
  const hasFailed = host.status === 'dead' && (host.record?.containers.length ?? 0) > 0;
  if (host.cordoned && host.drainedAt !== undefined) return true;
  return isRebooting(host) || (host.cordoned && !hasFailed && host.hostLostMs < CORDONED_MS);
}

/**
 * Checks whether an app that has no ready replica is in planned maintenance.
 *
 * @param operations the app's running operations
 * @param ageMs returns the time since a timestamp
 */
export function isPlannedOutage(
  containers: readonly PlacedContainer[],
  operations: readonly Pick<OperationRecord, 'createdAt'>[],
  ageMs: (at: string) => number,
): boolean {
  const isRecent = (at: string | undefined) => at !== undefined && ageMs(at) < MAINTENANCE_MS;
  if (containers.some(({ hostStatus }) => hostStatus === 'dead')) return false;
  // An operation reports its own failure.
  if (operations.some(({ createdAt }) => isRecent(createdAt))) return true;
  const hasFailed = ({ phase, health, reason, lastCrash }: PlacedContainer) =>
    phase === 'failed' ||
    phase === 'backoff' ||
    health === 'unhealthy' ||
    reason?.code === 'container-unhealthy' ||
    isRecent(lastCrash?.at);
  if (containers.some(hasFailed)) return false;
  // Without a failure, only a user, a move or a reboot stops and starts containers.
  return containers.some((container) => {
    const { hostStatus, phase, reason, startedAt, createdAt } = container;
    if (hostStatus === 'left') return isRebooting(container);
    if (['stopping', 'removing', 'starting'].includes(phase) || reason?.code === 'host-shut-down') return true;
    return ['claimed', 'pulling', 'creating', 'running'].includes(phase) && isRecent(startedAt ?? createdAt);
  });
}

/** Checks whether an operation keeps apps stopped now. Their replicas then look as if a user had stopped them. */
export function isStoppingApps(operation: OperationRecord): boolean {
  if (isVolumePart(operation)) return !['pending', 'copying'].includes(operation.phase);
  const isDowntime = (step = '') => /^(stop |stop-and-|wait-for-apps )/.test(step);
  return isSequential(operation) && operation.steps.some(({ path }) => isDowntime(path.at(-1)));
}
