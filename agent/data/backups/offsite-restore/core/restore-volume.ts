import { limits } from '../../../../../protocol/limits.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../../protocol/schemas/commands.ts';
import type { BackedUpVolume } from '../../../../../protocol/schemas/data/backup-manifest.ts';
import type { VolumeBackup } from '../../../../../protocol/schemas/data/backup-source.ts';
import type { VolumeRecord } from '../../../../../protocol/schemas/storage/volume.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
} from '../../../../foundation/catalog/core/verdict.ts';
import { currentCopy, readVolume } from '../../../../storage/volumes/core/copies.ts';
import { volumeRestore } from '../../../../storage/volumes/core/operations.ts';
import { startOperation } from '../../../../storage/volumes/core/start-operation.ts';
import { volumeRecords } from '../../../../storage/volumes/records.ts';
import { noSuchStack, readStack } from '../../../../workloads/apps/core/stacks.ts';

type Restore = CommandOf<'volume.restore-backup'>;

/** Returns what `volume.restore-backup` needs to know about a volume in the manifest of a backup. */
export function sourceOf(
  target: string,
  backupId: VolumeBackup['backupId'],
  { stack, name, snapshotId, takenAt, sizeBytes, settings: { createdAt: _createdAt, ...settings } }: BackedUpVolume,
): Required<Pick<Restore, 'source' | 'settings'>> {
  return { source: { target, backupId, stack, volume: name, snapshotId, takenAt, sizeBytes }, settings };
}

/** Starts the operation that fills a volume from an off-site backup. Creates the volume if needed. */
export function restoreVolume(command: Restore, view: CatalogView, context: DecideContext): Verdict {
  const { stack, volume: name, toHostId: hostId, source, settings } = command;
  if (readStack(view, stack) === undefined) return noSuchStack(stack);
  if (command.replaces !== undefined && currentCopy(view, stack, name)?.id !== command.replaces)
    return refuse('conflict', msg('offsite-restore.already-replaced', { volume: `${stack}/${name}` }));
  const existing = readVolume(view, stack, name);
  if (existing === undefined && view.list(volumeRecords.prefix(stack)).length >= limits.volumesPerStack)
    return refuse('conflict', msg('snapshots.too-many-volumes', { max: limits.volumesPerStack }));
  const volume: VolumeRecord = existing ?? {
    sharing: name.includes('@') ? 'per-replica' : 'shared',
    ...(source.volume === name && settings),
    stack,
    name,
    createdAt: timestamp(context),
  };
  const title = msg('operation-kinds.volume-restore', { volume: `${stack}/${name}` });
  return startOperation(volumeRestore, { volumes: [volume], hostId, title, input: { backup: source } }, view, context);
}
