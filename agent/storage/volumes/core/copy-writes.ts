/**
 * Every write of a copy's record comes from `changeCopies`. Each record is merged by last writer wins, so these rules make merges safe:
 *
 * 1. A record only moves forward: `filling` or `standby`, then `active`, `retired` and `deleted`. Data that is used again gets a new
 *    record, so a stale deletion of the old one cannot reach it. The only way back is to undo a deletion that turns out to be stale.
 * 2. Only a user's command and an activation are ordinary writes. All others are follow-ups, which lose against those two.
 * 3. Only a copy's own host retires it, and an active copy is otherwise deleted only by a user.
 * 4. A change starts from the record in the view, never from the caller's older value. If its state does not allow it, nothing is written.
 */

import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import type { DatabaseContents } from '../../../../protocol/schemas/data/database.ts';
import {
  type ActiveCopy,
  CopyFacts,
  type FillingCopy,
  type StandbyCopy,
  type VolumeCopy,
} from '../../../../protocol/schemas/storage/volume.ts';
import { overlay } from '../../../foundation/catalog/core/overlay.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { type CopyRef, copiesOf, copyKey, currentCopy, generationOf, labelOf, originOf } from './copies.ts';
import { contentsOf, databaseOn } from './database-owners.ts';

/** Like `Partial`, but a field may be set to undefined, which removes it. */
type Changes<T> = { readonly [Key in keyof T]?: T[Key] | undefined };

/** What the host of a copy finds out about it. */
export type Observation = Changes<
  Pick<ActiveCopy, 'sizeBytes' | 'writtenAt' | 'isMissing' | 'isDisposable' | 'keptSince' | 'hadWriter'> &
    Pick<ActiveCopy, 'hostId' | 'hostName' | 'standbyProblem' | 'staleStandbyAt' | 'lastPause'>
>;

/** What a copy gets when it becomes current. By default, `dataSince` and `database` are those of the copy that it replaces. */
type Activation = Changes<
  Pick<ActiveCopy, 'operationId' | 'sizeBytes' | 'dataSince' | 'database' | 'isDisposable' | 'awaited'>
>;

export type CopyChange =
  /** Records a new Docker volume that an operation fills. */
  | { readonly do: 'stage'; readonly copy: CopyFacts; readonly operationId: OperationId }
  | { readonly do: 'hand-over'; readonly copy: CopyRef; readonly handover: NonNullable<FillingCopy['handover']> }
  /** Records that a restore has all the data of the copy on disk. */
  | { readonly do: 'mark-filled'; readonly copy: CopyRef }
  /** Records a new Docker volume as a standby, or an update of a standby. */
  | {
      readonly do: 'update-standby';
      readonly copy: CopyFacts;
      readonly standby: StandbyCopy['standby'];
      readonly sizeBytes?: number;
    }
  /** Makes a new, filled or standby copy current. `isSameData` is true if it continues the data of the current one, as after a move. */
  | { readonly do: 'activate'; readonly copy: CopyFacts; readonly with?: Activation; readonly isSameData?: boolean }
  /** Makes the Docker volume of an active or retired copy the current copy of a volume in its stack. No file is copied. */
  | { readonly do: 'reuse'; readonly copy: CopyRef; readonly as: Omit<CopyRef, 'stack'>; readonly with?: Activation }
  /** Makes the active copy of a database's replica a second history of the database's own volume. */
  | {
      readonly do: 'set-aside';
      readonly copy: CopyRef;
      readonly as: Omit<CopyRef, 'stack'>;
      readonly database: DatabaseContents;
    }
  /** Says what an active copy holds, after its data was converted in place. */
  | { readonly do: 'describe'; readonly copy: CopyRef; readonly with: Pick<Activation, 'database' | 'dataSince'> }
  | { readonly do: 'mark-failed-over'; readonly copy: CopyRef; readonly at: string }
  | { readonly do: 'observe'; readonly copy: CopyRef; readonly observed: Observation }
  /** Its host agrees that an operation replaces it. */
  | { readonly do: 'confirm'; readonly copy: CopyRef; readonly operationId: OperationId }
  /** Its host takes that back, because it is about to start a container on it. */
  | { readonly do: 'resume'; readonly copy: CopyRef }
  /** A move from its worker has failed, so it gets writes again. Behind a partition, a member may have confirmed that move for it. */
  | { readonly do: 'withdraw'; readonly copy: CopyRef }
  /** Its host keeps a replaced copy or a standby as an old copy. */
  | { readonly do: 'retire'; readonly copy: CopyRef; readonly expiresAt?: string | undefined }
  /** Gives up a copy that has never been current. */
  | { readonly do: 'discard'; readonly copy: CopyRef }
  /** A user deletes it, or its host knows that no container has started on it. `historyAt` is the time, if it is a second history. */
  | {
      readonly do: 'delete';
      readonly copy: CopyRef;
      readonly wasCurrent?: boolean;
      readonly historyAt?: string | undefined;
    }
  /** Its host undoes the deletion of a second history, because that has got writes since. */
  | { readonly do: 'keep-history'; readonly copy: CopyRef }
  /** Undoes the deletion of its volume. */
  | { readonly do: 'undelete'; readonly copy: ActiveCopy }
  /** Its host removes the record, because the Docker volume is gone or belongs to another copy. For a removed host, the steward does. */
  | { readonly do: 'forget'; readonly copy: CopyRef }
  /** A user's command removes the record, and leaves the Docker volume alone. */
  | { readonly do: 'release'; readonly copy: CopyRef };

/** Returns the writes for changes to copies. Each change sees the result of those before it. */
export function changeCopies(view: CatalogView, ...changes: readonly CopyChange[]): Write[] {
  const writes = new Map<string, Write>();
  for (const change of changes)
    for (const write of writesOf(writes.size === 0 ? view : overlay(view, [...writes.values()]), change))
      writes.set(write.key, write);
  return [...writes.values()];
}

const ordinary = (copy: VolumeCopy): Write => ({ key: copyKey(copy), value: copy });
const followUp = (copy: VolumeCopy): Write => ({ ...ordinary(copy), isFollowUp: true });
/** It also wins against the sizes that the copy's host records meanwhile. */
const decisive = (copy: VolumeCopy): Write => ({ ...followUp(copy), isDecisive: true });
const removal = (copy: CopyRef): Write => ({ key: copyKey(copy), value: undefined });

function writesOf(view: CatalogView, change: CopyChange): Write[] {
  const stored = view.get(copyKey(change.copy));
  switch (change.do) {
    case 'stage':
      return stored ? [] : [ordinary({ ...factsOf(change.copy), state: 'filling', operationId: change.operationId })];
    case 'hand-over':
      return stored?.state === 'filling' ? [followUp({ ...stored, handover: change.handover })] : [];
    case 'mark-filled':
      return stored?.state === 'filling' ? [followUp({ ...stored, isFilled: true })] : [];
    case 'update-standby':
      return stored === undefined || stored.state === 'standby' ? [followUp(updatedStandby(view, stored, change))] : [];
    case 'activate':
      return stored === undefined || stored.state === 'filling' || stored.state === 'standby'
        ? [ordinary(activated(view, factsOf(stored ?? change.copy), change))]
        : [];
    case 'reuse':
      return stored?.state === 'active' || stored?.state === 'retired'
        ? [removal(stored), ordinary(activated(view, reused(stored, change.as), change))]
        : [];
    case 'set-aside':
      return stored?.state === 'active'
        ? [
            removal(stored),
            ordinary({ ...reused(stored, change.as), database: change.database, state: 'active', generation: 1 }),
          ]
        : [];
    case 'describe':
      return stored?.state === 'active' ? [decisive(changed<ActiveCopy>(unconfirmed(stored), change.with))] : [];
    case 'mark-failed-over':
      return stored?.state === 'active' ? [decisive({ ...unconfirmed(stored), failedOverAt: change.at })] : [];
    case 'observe':
      return stored ? [followUp(observed(stored, change.observed))] : [];
    case 'confirm':
      return stored?.state === 'active' ? [followUp({ ...stored, confirmedFor: change.operationId })] : [];
    case 'resume':
      return stored?.state === 'active' && stored.confirmedFor ? [decisive(unconfirmed(stored))] : [];
    case 'withdraw':
      return stored?.state === 'active' ? [decisive(unconfirmed(stored))] : [];
    case 'retire':
      return stored?.state === 'active' || stored?.state === 'standby'
        ? [followUp(retired(stored, change.expiresAt))]
        : [];
    case 'discard':
      return stored?.state === 'filling' || stored?.state === 'standby'
        ? [decisive({ ...factsOf(stored), state: 'deleted' })]
        : [];
    case 'delete':
      return stored ? [ordinary(deleted(stored, change))] : [];
    case 'keep-history':
      return stored?.state === 'deleted' && stored.history && currentCopy(view, stored.stack, stored.volume)
        ? [ordinary({ ...factsOf(stored), state: 'active', generation: stored.history.generation, hadWriter: true })]
        : [];
    case 'undelete':
      return undeleted(view, stored, change.copy);
    case 'forget':
      return stored ? [{ ...removal(stored), isFollowUp: true }] : [];
    case 'release':
      return stored ? [removal(stored)] : [];
  }
}

const changed = <T extends object>(value: T, changes: Changes<T>): T => withoutUndefined({ ...value, ...changes }) as T;

/** Drops the fields of a copy's state. */
const factsOf = (copy: CopyFacts): CopyFacts =>
  Object.fromEntries(Object.entries(copy).filter(([name]) => name in CopyFacts.properties)) as CopyFacts;

/** Another host's view of a confirmation may be outdated, so its write never carries one. */
const unconfirmed = ({ confirmedFor: _, ...copy }: ActiveCopy): ActiveCopy => copy;

function observed(copy: VolumeCopy, observation: Observation): VolumeCopy {
  const {
    isDisposable: _disposable,
    keptSince: _kept,
    hadWriter: _writer,
    lastPause: _pause,
    ...ofStandby
  } = observation;
  const { standbyProblem: _problem, staleStandbyAt: _stale, ...facts } = ofStandby;
  if (copy.state === 'active')
    return changed<ActiveCopy>(copy, { ...observation, ...(copy.hadWriter && { hadWriter: true }) });
  return copy.state === 'standby'
    ? changed<StandbyCopy>(copy, ofStandby)
    : (changed<CopyFacts>(copy, facts) as VolumeCopy);
}

function updatedStandby(
  view: CatalogView,
  stored: StandbyCopy | undefined,
  { copy, standby, sizeBytes }: Extract<CopyChange, { do: 'update-standby' }>,
): StandbyCopy {
  const source = standby.finished && currentCopy(view, copy.stack, copy.volume);
  return {
    ...factsOf(stored ?? copy),
    ...(source && withoutUndefined({ originId: originOf(source), database: source.database })),
    ...withoutUndefined({ sizeBytes }),
    state: 'standby',
    standby,
  };
}

function activated(
  view: CatalogView,
  copy: CopyFacts,
  { with: given = {}, isSameData = false }: { readonly with?: Activation; readonly isSameData?: boolean },
): ActiveCopy {
  const { stack, volume } = copy;
  const replaced = currentCopy(view, stack, volume);
  const database = databaseOn(view, stack, volume);
  const inherited = { dataSince: replaced?.dataSince, database: database && contentsOf(database) };
  // An absent host may have moved or restored its copy unnoticed. Skipping a generation wins against that too.
  const isUnconfirmed =
    replaced !== undefined && replaced.confirmedFor === undefined && !replaced.isDisposable && !replaced.awaited;
  const latest = Math.max(0, ...copiesOf(view, stack, volume).map(generationOf));
  return {
    ...withoutUndefined(inherited),
    ...copy,
    ...withoutUndefined(given),
    ...(isSameData && replaced && { originId: originOf(replaced) }),
    state: 'active',
    generation: latest + (isUnconfirmed ? 2 : 1),
  };
}

/** The data starts a new origin, so that no standby of another history counts as its own. */
function reused(copy: VolumeCopy, as: Omit<CopyRef, 'stack'>): CopyFacts {
  const { stack, hostId, hostName, dockerName, isAdopted, isFromHost, directory, sizeBytes, isMissing } = copy;
  const place = { stack, hostId, hostName, dockerName, ...withoutUndefined({ isAdopted, isFromHost, directory }) };
  const database = as.volume === copy.volume ? copy.database : undefined;
  return { ...place, ...as, labelId: labelOf(copy), ...withoutUndefined({ sizeBytes, isMissing, database }) };
}

const retired = (copy: VolumeCopy, expiresAt: string | undefined): VolumeCopy => ({
  ...factsOf(copy),
  state: 'retired',
  ...withoutUndefined({ generation: generationOf(copy) || undefined, expiresAt }),
});

function deleted(copy: VolumeCopy, { wasCurrent, historyAt }: Extract<CopyChange, { do: 'delete' }>): VolumeCopy {
  const history = copy.state === 'active' && historyAt && { generation: copy.generation, deletedAt: historyAt };
  return { ...factsOf(copy), state: 'deleted', ...(wasCurrent && { wasCurrent }), ...(history && { history }) };
}

/** A copy that its host has already removed comes back as missing, so that replicas wait instead of starting empty. */
function undeleted(view: CatalogView, stored: VolumeCopy | undefined, copy: ActiveCopy): Write[] {
  // The deletion of the copy can arrive after that of its volume, and must lose then too.
  if (stored?.state === 'active') return [ordinary(unconfirmed(stored))];
  if (stored !== undefined) return stored.state === 'deleted' ? [ordinary(unconfirmed(copy))] : [];
  return currentCopy(view, copy.stack, copy.volume) ? [] : [ordinary({ ...unconfirmed(copy), isMissing: true })];
}
