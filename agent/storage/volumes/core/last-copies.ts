/**
 * The removal of a host loses these of its copies:
 *
 * - A current copy, unless it is disposable. A standby does not make up for it, because it lacks the latest writes.
 * - An old copy that does not expire, such as a second history. Only a user may give it up.
 * - A standby or an expiring old copy, while the current copy is unavailable. It may be all that is left.
 */

import type { HostId } from '../../../../protocol/ids.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { VolumeCopy } from '../../../../protocol/schemas/storage/volume.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { nameSome } from '../../../foundation/hosts/core/name-some.ts';
import { copyRecords } from '../records.ts';
import { currentCopy } from './copies.ts';
import { type ExpiryContext, fateOfCopy } from './expired-copies.ts';
import { type HostStates, problemOfCopy } from './locations.ts';
import { usesOfAll } from './mounts.ts';
import { isOldCopy, retirementOf } from './old-copies.ts';
import { isFinishedStandby } from './standby-copies.ts';
import { hostNameOf } from './start-operation.ts';

type Loss = `volumes.last-${'current' | 'global' | 'old' | 'fallback'}`;

/** Names the volumes that would lose data with a host, in one message for each way to keep it. */
export function describeLastCopies(view: CatalogView, hostId: HostId, stateOf: HostStates): Message[] {
  const own = view.list(copyRecords.prefix()).flatMap(({ value }) => (value.hostId === hostId ? value : []));
  const host = hostNameOf(view, hostId);
  return [...Map.groupBy(own, (copy) => lossOf(view, copy, stateOf))].flatMap(([code, copies]) =>
    code ? msg(code, { names: nameSome(copies.map(({ stack, volume }) => `${stack}/${volume}`)), host }) : [],
  );
}

function lossOf(view: CatalogView, copy: VolumeCopy, stateOf: HostStates): Loss | undefined {
  if (copy.isMissing) return undefined;
  const current = currentCopy(view, copy.stack, copy.volume);
  if (current?.id === copy.id) {
    if (current.isDisposable) return undefined;
    const isGlobal = usesOfAll(view, copy.stack, [copy.volume]).some(({ app }) => app.mode === 'global');
    return isGlobal ? 'volumes.last-global' : 'volumes.last-current';
  }
  const isOld = isOldCopy(view, copy);
  if (isOld && expiryOf(view, copy) === undefined) return 'volumes.last-old';
  const hasData = isOld || (isFinishedStandby(copy) && !copy.standby.finished.isEmpty);
  return hasData && current && problemOfCopy(current, stateOf) ? 'volumes.last-fallback' : undefined;
}

/** A copy that its host has yet to retire has the same expiry as afterwards. */
const expiryOf = (view: CatalogView, copy: VolumeCopy): string | undefined =>
  (copy.state === 'retired' ? copy : retirementOf(view, copy))?.expiresAt;

/** Checks whether a copy on a removed host is one that this host would have deleted by now. Any other stays, in case it joins again. */
export function isObsolete(view: CatalogView, copy: VolumeCopy, context: ExpiryContext): boolean {
  if (copy.state === 'standby') {
    const current = currentCopy(view, copy.stack, copy.volume);
    return current !== undefined && problemOfCopy(current, context.stateOf) === undefined;
  }
  const expiresAt = expiryOf(view, copy);
  const isUnretired = copy.state === 'active' && expiresAt !== undefined;
  return fateOfCopy(view, isUnretired ? { ...copy, state: 'retired', expiresAt } : copy, context) === 'expired';
}
