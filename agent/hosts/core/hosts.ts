import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { HostIntent } from '../../../protocol/schemas/host.ts';
import { type CatalogView, type DecideContext, refuse, type Verdict } from '../../catalog/core/verdict.ts';
import { sortedByKey } from '../../lib/core/order.ts';
import { hostIntentRecords } from '../records.ts';
import { activeMember, evictMember } from './members.ts';

/** Labels that say what a host is; one that was set over them would have containers go where they can't run. */
const FACTS: ReadonlySet<string> = new Set('host arch os distro kernel cores memory virtual engine'.split(' '));

/** Merges operators' labels of a host (`null` takes one away) and sets whether it is cordoned. */
export function setHost(command: CommandOf<'host.set'>, view: CatalogView): Verdict {
  const found = activeMember(view, command.hostId);
  if (!found.ok) return found;
  const key = hostIntentRecords.key(command.hostId);
  const before = intentOf(view, command.hostId);
  if (before.drain !== undefined && command.cordoned === false) {
    const detail = `Host "${found.member.name}" is being drained by operation ${before.drain.operationId}. Cancel that first.`;
    return refuse('conflict', detail, [{ pointer: '/cordoned', detail: 'is being drained' }]);
  }
  const [fact] =
    Object.entries(command.labels ?? {}).find(([label, value]) => value !== null && FACTS.has(label)) ?? [];
  if (fact !== undefined) {
    const detail = `The label "${fact}" is what the host itself says. Use another name.`;
    return refuse('invalid-request', detail, [{ pointer: `/labels/${fact}`, detail: 'is measured' }]);
  }
  const merged = { ...before.labels, ...command.labels };
  const set = Object.entries(merged).filter((entry): entry is [string, string] => entry[1] !== null);
  const labels = sortedByKey(Object.fromEntries(set));
  if (Object.keys(labels).length > limits.labels) {
    const detail = `A host may have ${limits.labels} labels; with these it would have ${Object.keys(labels).length}.`;
    return refuse('invalid-request', detail, [{ pointer: '/labels', detail: 'too many labels' }]);
  }
  const cordoned = command.cordoned ?? before.cordoned;
  const { drainedAt, ...kept } = before;
  const intent: HostIntent = {
    ...kept,
    labels,
    cordoned,
    ...(cordoned && drainedAt !== undefined ? { drainedAt } : {}),
  };
  return { ok: true, writes: [{ key, value: intent }], body: intent, primaryKey: key };
}

/** What operators want of a host; nothing special unless they said so. */
export const intentOf = (view: Pick<CatalogView, 'get'>, hostId: HostId): HostIntent =>
  view.get(hostIntentRecords.key(hostId)) ?? { hostId, labels: {}, cordoned: false };

/** A host leaves the mesh for good. Unless forced, only one that was drained and has got nothing since. */
export function removeHost(command: CommandOf<'host.remove'>, view: CatalogView, context: DecideContext): Verdict {
  const found = activeMember(view, command.hostId);
  if (!found.ok) return found;
  if (intentOf(view, command.hostId).drainedAt === undefined && command.force !== true) {
    const detail = `Host "${found.member.name}" was not drained. Drain it first, or force its removal: what runs there is lost.`;
    return refuse('conflict', detail);
  }
  return evictMember({ hostId: command.hostId, reason: 'removed' }, view, context);
}
