/**
 * A copy that was replaced is an *old copy*, in one of two ways:
 *
 * - Its host had confirmed the switch. The host then retires it, and it may expire.
 * - Its host had not, because it was down or cut off. It stays active, and is a *second history*: it may have writes that the current
 *   copy lacks. It never expires, and it is a problem until a user decides.
 */

import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import type { OldCopy } from '../../../../protocol/schemas/storage/old-copy.ts';
import type { ActiveCopy, CopyFacts, VolumeCopy } from '../../../../protocol/schemas/storage/volume.ts';
import { type CatalogView, timestamp } from '../../../foundation/catalog/core/verdict.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { copyRecords } from '../records.ts';
import { copiesOf, copyKey, currentCopy, generationOf, isActive, isCurrent, labelOf, originOf } from './copies.ts';
import { isOfReplica } from './database-owners.ts';

/** How long a copy is kept after a move, a restore or a seed has replaced it. */
export const KEEP_REPLACED_MS = 24 * 3_600_000;

/** After these, the old data is in the new copy, or the user was offered a backup of it. */
const EXPIRING_KINDS = ['volume-move', 'volume-seed', 'restore'];

/** Checks whether a copy holds earlier data of its volume. */
export const isOldCopy = (view: CatalogView, copy: VolumeCopy): boolean =>
  !copy.isMissing && (copy.state === 'retired' || (isActive(copy) && !copy.isDisposable && !isCurrent(view, copy)));

/** Checks whether the operation that a copy's host has confirmed is the one that has replaced it. */
const isReplacedAsConfirmed = (view: CatalogView, { stack, volume, confirmedFor, generation }: ActiveCopy): boolean =>
  confirmedFor !== undefined &&
  copiesOf(view, stack, volume).some((other) => other.operationId === confirmedFor && generationOf(other) > generation);

/** Checks whether a copy is that of a database's replica that has cloned the primary again. The other replicas have all of its commits. */
function isReplacedReplica(view: CatalogView, copy: ActiveCopy): boolean {
  const current = currentCopy(view, copy.stack, copy.volume) ?? copy;
  // A second history from the database's time as a single server can have the same origin.
  const wasSingleServer = copy.database !== undefined && copy.database.ha === undefined;
  return current.id !== copy.id && originOf(current) === originOf(copy) && isOfReplica(view, copy) && !wasSingleServer;
}

export const isSecondHistory = (view: CatalogView, copy: VolumeCopy): boolean =>
  isActive(copy) && isOldCopy(view, copy) && !isReplacedAsConfirmed(view, copy) && !isReplacedReplica(view, copy);

/** Checks whether the host of a second history has looked at it since it was replaced. Until then, its `writtenAt` is outdated. */
export const isExamined = (copy: VolumeCopy): boolean => isActive(copy) && copy.hadWriter !== undefined;

export const secondHistoriesOf = (view: CatalogView, stack: string, name: string): ActiveCopy[] =>
  copiesOf(view, stack, name)
    .filter(isActive)
    .filter((copy) => isSecondHistory(view, copy));

/**
 * Returns how a copy's host retires it, or undefined if it must stay active. That is so while the operation runs, because a move may
 * still return to its source. After a failure the copy does not expire, since a user may want to go back.
 */
export function retirementOf(view: CatalogView, copy: VolumeCopy): { readonly expiresAt?: string } | undefined {
  if (!isActive(copy)) return undefined;
  if (!isReplacedAsConfirmed(view, copy)) return isReplacedReplica(view, copy) ? {} : undefined;
  const { kind = '', state, finishedAt } = readOperation(view, copy.confirmedFor ?? '') ?? {};
  if (state === 'running') return undefined;
  if (state !== 'succeeded' || finishedAt === undefined || !EXPIRING_KINDS.includes(kind)) return {};
  return { expiresAt: timestamp({ nowMs: Date.parse(finishedAt) + KEEP_REPLACED_MS }) };
}

/** Checks whether a failover in a stack has left a copy that its host has not looked at since. Afterwards, that copy has its own problem. */
export const hasUnexaminedFailover = (view: CatalogView, stack: string): boolean =>
  view
    .list(copyRecords.prefix(stack))
    .some(({ value }) => isActive(value) && value.failedOverAt !== undefined && !isExamined(value));

/** Lists the other copies that name a copy's Docker volume and are not deleted. While there is one, that volume must stay. */
export const othersNaming = (view: CatalogView, copy: VolumeCopy): VolumeCopy[] =>
  view
    .list(copyRecords.prefix())
    .map(({ value }) => value)
    .filter(
      (other) => other.state !== 'deleted' && copyKey(other) !== copyKey(copy) && isSameDockerVolume(other, copy),
    );

/** Docker may have lost a volume, and given its name to a new one. The labels tell the two apart. */
export const isSameDockerVolume = (a: CopyFacts, b: CopyFacts): boolean =>
  a.dockerName === b.dockerName && (a.isAdopted || b.isAdopted ? a.hostName === b.hostName : labelOf(a) === labelOf(b));

export const placeOf = ({ hostId, hostName, dockerName, directory, sizeBytes }: CopyFacts) => ({
  hostId,
  hostName,
  dockerName,
  ...withoutUndefined({ directory, sizeBytes }),
});

/** Builds the API view of the old copies of a volume. */
export const listOldCopies = (view: CatalogView, stack: string, name: string): OldCopy[] =>
  copiesOf(view, stack, name)
    .filter((copy) => isOldCopy(view, copy))
    .map((copy) => {
      const { expiresAt } = copy.state === 'retired' ? copy : (retirementOf(view, copy) ?? {});
      const history = isSecondHistory(view, copy) && {
        isSecondHistory: true,
        writtenAt: isExamined(copy) ? copy.writtenAt : undefined,
      };
      return {
        id: copy.id,
        ...placeOf(copy),
        ...withoutUndefined({ expiresAt, ...history, image: copy.database?.image }),
      };
    });
