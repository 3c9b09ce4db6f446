import { timeOfUlid } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { VolumeCopy } from '../../../../protocol/schemas/storage/volume.ts';
import type { VolumeDeletion } from '../../../../protocol/schemas/storage/volume-deletion.ts';
import { overlay } from '../../../foundation/catalog/core/overlay.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { appRecords, runRecords } from '../../../workloads/apps/records.ts';
import { deletionRecords } from '../records.ts';
import { currentCopy, ensureVolumeWrite, readVolume, volumeWrite } from './copies.ts';
import { changeCopies } from './copy-writes.ts';
import { usesOfAll } from './mounts.ts';

/** Returns the uids of the apps that would use a deleted volume if it still existed. */
export function usersOf(view: CatalogView, { volume }: VolumeDeletion): string[] {
  const uses = usesOfAll(overlay(view, [volumeWrite(volume)]), volume.stack, [volume.name]);
  return [...new Set(uses.flatMap(({ app }) => (app.state === 'active' ? app.uid : [])))];
}

/**
 * Notes which apps begin to use the name of a deleted volume with these local writes. Timestamps could not tell such a deploy, which
 * must start empty, from one on the other side of a partition, which must keep its data.
 */
export function acknowledgeDeletions(view: CatalogView, writes: readonly Write[]): Write[] {
  const stacks = writes.flatMap(({ key }) =>
    appRecords.owns(key) || runRecords.owns(key) ? key.split('/').slice(1, 2) : [],
  );
  return [...new Set(stacks)]
    .flatMap((stack) => view.list(deletionRecords.prefix(stack)))
    .flatMap(({ key, value }) => {
      const unaware = usersOf(overlay(view, writes), value).filter((uid) => !value.seenBy.includes(uid));
      const added = unaware.filter((uid) => !usersOf(view, value).includes(uid));
      const seenBy = [...value.seenBy, ...added].slice(-limits.appsPerStack);
      return added.length === 0 ? [] : { key, value: { ...value, seenBy }, isFollowUp: true };
    });
}

/** Checks whether a volume was deleted although apps that have not seen the deletion use it. */
export function mustRestore(view: CatalogView, stack: string, name: string): boolean {
  const deletion = view.get(deletionRecords.key(stack, name));
  if (deletion === undefined) return false;
  const users = usersOf(view, deletion);
  return users.length > 0 && !users.some((uid) => deletion.seenBy.includes(uid));
}

/** Checks whether a deleted copy may still be restored. The record of its deletion can arrive later than the copy's own. */
export function mayBeRestored(view: CatalogView, copy: VolumeCopy): boolean {
  if (copy.state !== 'deleted' || copy.wasCurrent !== true) return false;
  const { stack, volume } = copy;
  if (view.get(deletionRecords.key(stack, volume)) !== undefined) return mustRestore(view, stack, volume);
  return currentCopy(view, stack, volume) === undefined && usesOfAll(view, stack, [volume]).length > 0;
}

/** Undoes a deletion. */
export function restoreVolume(view: CatalogView, { volume, copy }: VolumeDeletion): Write[] {
  const { stack, name } = volume;
  return [
    ensureVolumeWrite(readVolume(view, stack, name) ?? volume),
    { key: deletionRecords.key(stack, name), value: undefined },
    ...(copy ? changeCopies(view, { do: 'undelete', copy }) : []),
  ];
}

/**
 * Returns the writes that bring back the record of a volume that has a current copy. One side of a partition has deleted the volume, or
 * failed to create it, while the other made that copy. Apps would mount it, but no list and no backup would have it.
 */
export function restoreRecordOfCopy(view: CatalogView, stack: string, name: string): Write[] {
  const copy = readVolume(view, stack, name) === undefined ? currentCopy(view, stack, name) : undefined;
  if (copy === undefined || mustRestore(view, stack, name)) return [];
  const createdAt = new Date(timeOfUlid(copy.id)).toISOString();
  const { volume = { stack, name, sharing: 'shared', createdAt } } = view.get(deletionRecords.key(stack, name)) ?? {};
  return restoreVolume(view, { volume, seenBy: [] });
}
