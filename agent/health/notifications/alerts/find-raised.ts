import type { HostId } from '../../../../protocol/ids.ts';
import { formatMessage, fromDetail, type Message, msg } from '../../../../protocol/messages/message.ts';
import { operationName } from '../../../../protocol/operation-messages.ts';
import type { OperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import { isSequential } from '../../../../protocol/schemas/foundation/operation.ts';
import type { HostAlert } from '../../../../protocol/schemas/health/alert.ts';
import { isAsleep } from '../../../../protocol/sleep.ts';
import type { Catalog } from '../../../foundation/catalog/catalog.ts';
import { isDown } from '../../../foundation/hosts/core/placed-container.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { elapsedMs } from '../../../foundation/lib/elapsed.ts';
import type { OperationsServices } from '../../../foundation/operations/index.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import type { Incident } from '../core/incidents.ts';
import { isRebooting, isStoppingApps, MAINTENANCE_MS } from './core/maintenance.ts';
import { isTurnedOff } from './core/thresholds.ts';

interface Sources extends Pick<OperationsServices, 'runningOperations'> {
  readonly catalog: Catalog;
  readonly clock: Clock;
  readonly view: MeshView;
}

type CodedIncident = Incident & { readonly stack?: string; readonly codedMessage: Message };

export const textOf = (codedMessage: Message) => ({ message: formatMessage(codedMessage), codedMessage });

/** Returns the alerts in the host records. An app that has one on several hosts is one incident. */
export function findRaised(sources: Sources): CodedIncident[] {
  const found = new Map<string, CodedIncident>();
  for (const { hostId, record } of sources.view.hosts()) {
    if (record?.alerts === undefined) continue;
    const status = sources.view.effectiveStatusOf(hostId);
    // A full disk may be the reason why Docker is down, so only the agent's status counts.
    const isLost = isDown(status.hostStatus) && !isRebooting(status) && !sources.view.liveHostIds().includes(hostId);
    for (const alert of record.alerts.raised) {
      // The replicas of a lost host are replaced, but its disk is still full.
      const incident = isLost && alert.app ? undefined : incidentOf(sources, alert, hostId);
      if (incident === undefined || found.has(incident.id)) continue;
      found.set(incident.id, isLost ? { ...incident, isIncluded: true } : incident);
    }
  }
  return [...found.values()];
}

function incidentOf({ catalog, view }: Sources, alert: HostAlert, hostId: HostId): CodedIncident | undefined {
  const { kind, subject } = alert;
  const id = [kind, alert.app?.uid ?? hostId, subject].filter(Boolean).join('/');
  const incident = { id, kind, ...textOf(fromDetail(alert)) };
  if (alert.app === undefined) return { ...incident, hostId };
  const { stack, name, uid, version } = alert.app;
  const app = catalog.get(appRecords.key(stack, name))?.value;
  if (app?.uid !== uid || app.state === 'deleting' || isTurnedOff(app, kind)) return undefined;
  const isDeployed = app.deployments.some(
    (each) => each.replicas > 0 && [undefined, each.version, each.rollout?.from.version].includes(version),
  );
  const containers = view.containersOf(stack, name);
  const isStopped = containers.length > 0 && containers.every(({ wanted }) => wanted === 'stopped');
  if (!isDeployed || isStopped || isAsleep(app)) return undefined;
  // An error rate is published by the steward, and is not about that host.
  return { ...incident, stack, app: name, ...(kind !== 'route.errors' && { hostId }) };
}

/** Returns the running operations that can overrun. */
export const runningMaintenance = ({ runningOperations }: Sources): OperationRecord[] =>
  runningOperations.list((each): each is OperationRecord =>
    /^(volume-|restore-part|database-upgrade|mesh-upgrade)/.test(each.kind),
  );

/** Returns the maintenance that is stuck. A failed operation is reported by its event instead. */
export function findStuckMaintenance(sources: Sources): CodedIncident[] {
  return runningMaintenance(sources).flatMap((operation): CodedIncident | [] => {
    const { id } = operation;
    const incident = { id: `stuck/${id}`, kind: 'maintenance.stuck' };
    if (isSequential(operation) && operation.kind === 'mesh-upgrade') {
      // A user can pause an upgrade too.
      if (operation.paused === undefined || !operation.steps.some(({ state }) => state === 'failed')) return [];
      const reason = fromDetail(operation.paused);
      return { ...incident, ...textOf(msg('alerts.upgrade-paused', { reason, operation: id })) };
    }
    const { updatedAt = operation.createdAt } = operation;
    if (!isStoppingApps(operation) || elapsedMs(sources.clock, updatedAt) < MAINTENANCE_MS) return [];
    return {
      ...incident,
      ...textOf(msg('alerts.overdue', { operation: operationName(operation), id })),
      ...('stack' in operation && { stack: operation.stack }),
      ...('hostId' in operation && operation.hostId !== undefined && { hostId: operation.hostId }),
    };
  });
}
