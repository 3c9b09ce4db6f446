import { staleReason } from '../../../../../protocol/container-status.ts';
import type { DatabaseRecord } from '../../../../../protocol/schemas/data/database.ts';
import type { Container } from '../../../../../protocol/schemas/foundation/host.ts';
import type { VolumeRecord } from '../../../../../protocol/schemas/storage/volume.ts';
import { overlay } from '../../../../foundation/catalog/core/overlay.ts';
import type { CatalogView, DecideContext, Write } from '../../../../foundation/catalog/core/verdict.ts';
import {
  activation,
  copyKey,
  currentCopy,
  dataSinceOf,
  expiry,
  KEEP_REPLACED_MS,
  readVolume,
} from '../../../../storage/volumes/core/copies.ts';
import { deleteVolume } from '../../../../storage/volumes/core/volumes.ts';

/** Returns the container that has a role, unless its host no longer reports. */
export const holderOf = <C extends Pick<Container, 'roles' | 'hostStatus' | 'hostEngine'>>(
  containers: readonly C[],
  role: 'primary' | 'sync',
): C | undefined =>
  containers.find(
    (each) =>
      staleReason(each) === undefined && each.roles?.some(({ name, isOutranked }) => name === role && !isOutranked),
  );

/** Returns since when a database has its data. A replaced replica starts empty and clones it, which must not count as a loss. */
export const replicatedSinceOf = (view: CatalogView, volume: VolumeRecord): string =>
  [dataSinceOf(view, volume.stack, volume.name), volume.createdAt].sort()[0] ?? volume.createdAt;

/** The replica whose data a single server gets. `isComplete` means that it is known to have every commit. */
export interface Survivor {
  readonly replica: number;
  readonly isComplete: boolean;
}

/**
 * Makes a stopped replica's data that of the database's own volume, without copying it. The replica's volume is deleted in the same
 * write, because a steward that deleted it later might still count the copy as a part of it.
 */
export function takeData(
  view: CatalogView,
  { stack, volume }: DatabaseRecord,
  { replica, isComplete }: Survivor,
  context: DecideContext,
): Write[] {
  const [old, copy] = [currentCopy(view, stack, volume), currentCopy(view, stack, `${volume}@${replica}`)];
  const record = readVolume(view, stack, volume);
  const since = record && { dataSince: replicatedSinceOf(view, record) };
  if (copy === undefined) return old?.dataSince ? [{ key: copyKey(old), value: { ...old, ...since } }] : [];
  const writes = [
    { key: copyKey(copy), value: undefined },
    activation(view, { ...copy, ...since, volume, isDisposable: false }),
    ...(old && isComplete ? [expiry(old, context.nowMs + KEEP_REPLACED_MS)] : []),
  ];
  const deletion = deleteVolume({ kind: 'volume.delete', stack, volume: copy.volume }, overlay(view, writes), context);
  return [...writes, ...(deletion.ok ? deletion.writes : [])];
}
