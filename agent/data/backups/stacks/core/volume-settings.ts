import { msg } from '../../../../../protocol/messages/message.ts';
import type { Command } from '../../../../../protocol/schemas/commands.ts';
import type { VolumeRecord } from '../../../../../protocol/schemas/storage/volume.ts';
import { withoutUndefined } from '../../../../../protocol/setting-reader.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { readVolume } from '../../../../storage/volumes/core/copies.ts';
import { readDatabase } from '../../../../storage/volumes/core/database-owners.ts';
import { baseName } from '../../../../storage/volumes/core/mounts.ts';
import { canFailOverAutomatically } from '../../../../storage/volumes/core/standby-copies.ts';
import { about, type SavedStack } from './saved-stack.ts';

/**
 * Plans to give the volumes of a removed stack their standbys and backup settings again, which their data does not carry.
 * `before` creates the volumes that get no data, and `after` changes the others once they exist.
 *
 * @param view the current catalog, with the databases that the restore creates
 * @param filled the volumes that get data
 */
export function planVolumeSettings(
  view: CatalogView,
  { records: old, volumes, optedOut }: SavedStack,
  filled: readonly { readonly stack: string; readonly volume: string }[],
) {
  const [before, after, manual]: [Command[], Command[], string[]] = [[], [], []];
  const saved = new Map<string, VolumeRecord>();
  for (const { volume, database } of [...volumes, ...optedOut]) {
    const { stack } = volume;
    const base = readVolume(old, stack, baseName(volume.name));
    const name = database ? readDatabase(view, stack, database.name)?.volume : volume.name;
    // `data@1` inherits from `data`, which therefore comes first.
    if (base && !database) saved.set(`${stack}/${base.name}`, base);
    if (name !== undefined) saved.set(`${stack}/${name}`, { ...volume, name });
  }
  for (const [fullName, { stack, name: volume, image, backup, standbyIntervalMs, autoFailover }] of saved) {
    const isManual = autoFailover === true && !canFailOverAutomatically(view);
    const settings = withoutUndefined({ backup, standbyIntervalMs, autoFailover: isManual ? false : autoFailover });
    const isFilled = filled.some((each) => each.stack === stack && each.volume === volume);
    if (Object.keys(settings).length === 0 || (!isFilled && (image ?? readVolume(view, stack, volume)))) continue;
    if (isFilled) after.push({ kind: 'volume.update', stack, volume, ...settings });
    else before.push({ kind: 'volume.create', stack, volume, ...settings });
    if (isManual) manual.push(fullName);
  }
  return { before, after, notices: about(manual, (names) => msg('stack-backups.manual-failover', { names })) };
}
