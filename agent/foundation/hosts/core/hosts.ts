import { PRIVATE_CLUSTER_LABEL } from '../../../../protocol/foundation/private-cluster.ts';
import { DETECTED_LABELS, GPUS_LABEL, isGpuCount } from '../../../../protocol/foundation/worker-labels.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { HostIntent } from '../../../../protocol/schemas/foundation/host.ts';
import { ownerOf } from '../../access/core/access.ts';
import { type CatalogView, type DecideContext, refuse, type Verdict } from '../../catalog/core/verdict.ts';
import { sortedByKey } from '../../lib/core/order.ts';
import { hostIntentRecords } from '../records.ts';
import { activeMember, evictMember } from './members.ts';

/** Updates the labels that operators have set for a host (`null` removes one), cordons or uncordons it, and sets its price. */
export function setHost(command: CommandOf<'host.set'>, view: CatalogView, { actor }: DecideContext): Verdict {
  // A team's admin may change its own hosts, but not what they cost the team.
  if (command.pricePerHour !== undefined && actor.role !== 'admin')
    return refuse('forbidden', msg('access.mesh-admin-required', { action: 'host.set' }));
  const found = activeMember(view, command.hostId);
  if (!found.ok) return found;
  const key = hostIntentRecords.key(command.hostId);
  const before = intentOf(view, command.hostId);
  if (before.drain !== undefined && command.cordoned === false) {
    const message = msg('hosts.uncordon-while-draining', {
      host: found.member.name,
      operation: before.drain.operationId,
    });
    return refuse('conflict', message, [{ pointer: '/cordoned', detail: msg('hosts.field-draining') }]);
  }
  if (command.labels?.[PRIVATE_CLUSTER_LABEL] !== undefined)
    return refuse('invalid-request', msg('teams.private-label'));
  const [detected] =
    Object.entries(command.labels ?? {}).find(([label, value]) => value !== null && DETECTED_LABELS.has(label)) ?? [];
  if (detected !== undefined) {
    const fieldErrors = [{ pointer: `/labels/${detected}`, detail: msg('hosts.field-read-only-label') }];
    return refuse('invalid-request', msg('hosts.label-read-only', { label: detected }), fieldErrors);
  }
  if (!isGpuCount(command.labels?.[GPUS_LABEL] ?? '0')) {
    const fieldErrors = [{ pointer: `/labels/${GPUS_LABEL}`, detail: msg('hosts.field-gpus') }];
    return refuse('invalid-request', msg('hosts.label-gpus'), fieldErrors);
  }
  const merged = { ...before.labels, ...command.labels };
  const set = Object.entries(merged).filter((entry): entry is [string, string] => entry[1] !== null);
  const labels = sortedByKey(Object.fromEntries(set));
  if (Object.keys(labels).length > limits.labels) {
    const message = msg('hosts.too-many-labels', { max: limits.labels, count: Object.keys(labels).length });
    return refuse('invalid-request', message, [{ pointer: '/labels', detail: msg('hosts.field-too-many-labels') }]);
  }
  const cordoned = command.cordoned ?? before.cordoned;
  const { drainedAt, pricePerHour: priceBefore = null, ...kept } = before;
  const { pricePerHour = priceBefore } = command;
  const intent: HostIntent = {
    ...kept,
    labels,
    cordoned,
    ...(pricePerHour !== null && { pricePerHour }),
    ...(cordoned && drainedAt !== undefined ? { drainedAt } : {}),
    ...(before.reboot && { reboot: { ...before.reboot, wasCordoned: command.cordoned ?? before.reboot.wasCordoned } }),
  };
  return { ok: true, writes: [{ key, value: intent }], body: intent, primaryKey: key };
}

/** Returns what operators have set for a host. By default it has no labels and is not cordoned. */
export const intentOf = (view: Pick<CatalogView, 'get'>, hostId: HostId): HostIntent =>
  view.get(hostIntentRecords.key(hostId)) ?? { hostId, labels: {}, cordoned: false };

/** Checks whether a team may keep data on a host: the host is in no private cluster, or in one of that team. */
export function mayUseHost(view: Pick<CatalogView, 'get'>, team: string | undefined, hostId: HostId): boolean {
  const cluster = intentOf(view, hostId).labels[PRIVATE_CLUSTER_LABEL];
  return cluster === undefined || ownerOf(view, 'cluster', cluster) === team;
}

/** Removes a host from the mesh permanently. Unless forced, the host must have been drained and not uncordoned since. */
export function removeHost(command: CommandOf<'host.remove'>, view: CatalogView, context: DecideContext): Verdict {
  const found = activeMember(view, command.hostId);
  if (!found.ok) return found;
  if (intentOf(view, command.hostId).drainedAt === undefined && command.force !== true) {
    return refuse('conflict', msg('hosts.not-drained', { host: found.member.name }));
  }
  return evictMember({ hostId: command.hostId, reason: 'removed' }, view, context);
}
