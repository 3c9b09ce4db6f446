import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { IN_MESH } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { targetRecords } from '../places/records.ts';
import { backupKeyOf, deletionWrites, findBackup } from './backups.ts';
import { type AnyBackup, isOffSite } from './places.ts';
import { isBeingRestored } from './readers.ts';

/** Returns the places from which this mesh can delete a backup. */
export const deletablePlaces = (view: CatalogView, record: AnyBackup, meshId: string | undefined): string[] =>
  record.places.filter(
    (name) => name === IN_MESH || (record.meshId === meshId && !view.get(targetRecords.key({ name }))?.isAppendOnly),
  );

/** Deletes a backup from every place that allows it. */
export function deleteBackup(
  { stack, backup: id, meshId }: CommandOf<'backup.delete'>,
  view: CatalogView,
  { actor }: DecideContext,
): Verdict {
  const primaryKey = backupKeyOf(stack, id);
  const record = stack === undefined ? view.get(primaryKey) : findBackup(view, { stack, id }, actor);
  if (record === undefined) return refuse('not-found', msg('offsite.no-backup', { id }));
  if ('stack' in record && record.isOfMeshBackup) return refuse('conflict', msg('backing-up.is-of-mesh', { id }));
  if (actor.role !== 'admin' && record.places.some(isOffSite))
    return refuse('forbidden', msg('backing-up.admin-deletes', { id }));
  if (isBeingRestored(view, id)) return refuse('in-progress', msg('backing-up.being-restored', { id }));
  const places = deletablePlaces(view, record, meshId);
  if (places.length > 0) return { ok: true, writes: deletionWrites(view, record, places), body: {}, primaryKey };
  if (record.meshId !== meshId) return refuse('conflict', msg('backing-up.of-other-mesh', { id }));
  return refuse('conflict', msg('offsite.append-only', { name: record.places[0] ?? '' }));
}
