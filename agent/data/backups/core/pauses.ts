/**
 * Scheduled backups do not keep pausing an app for a volume that they fail to save, whatever the reason is.
 *
 * 1. The host records each such pause on the volume's copy, before it stores anything. So a crash counts as a failure too.
 * 2. A pause was in vain if no backup has had the volume since. Schedules of stacks and of the mesh share that count.
 * 3. After several in a row, schedules wait longer and longer before the next one. Other backups never wait.
 * 4. A backup that has the volume, another backup mode or a move ends the wait.
 */

import { engineOfImage } from '../../../../protocol/data/database-engines.ts';
import { backupIdOf } from '../../../../protocol/ids.ts';
import { findMessage } from '../../../../protocol/messages/find-message.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import { type CatalogView, timestamp } from '../../../foundation/catalog/core/verdict.ts';
import { keyOfVolume, type VolumeRef } from '../../../stacks/deploys/core/stack-data.ts';
import { currentCopy } from '../../../storage/volumes/core/copies.ts';
import { databaseOn } from '../../../storage/volumes/core/database-owners.ts';
import { usesOfAll } from '../../../storage/volumes/core/mounts.ts';
import { finishedBackups } from './backups.ts';
import { runningBackups } from './operations.ts';
import type { PlannedVolume, VolumeSet } from './plan-backup.ts';

const PAUSES_IN_VAIN_MAX = 3;
/** The wait grows with the time since the first failure. A daily schedule pauses in nights 1, 2, 4 and 10, and then weekly. */
const WAIT_FACTOR = 1.75;
const WAIT_MAX_MS = 6.5 * 86_400_000;

/** Counts the latest pauses in a row after which no backup has had the volume. */
export function pausesInVain(view: CatalogView, volume: PlannedVolume, mode: VolumeSet['mode']): number {
  const last = currentCopy(view, volume.stack, volume.copy.volume)?.lastPause;
  if (last === undefined || last.isStop !== (mode === 'stop')) return 0;
  const isSaved = finishedBackups(view).some(
    ({ id, volumes }) => id >= last.backupId && volumes.some((each) => keyOfVolume(each) === keyOfVolume(volume)),
  );
  if (isSaved) return 0;
  const isUndecided = runningBackups(view).some(({ id }) => backupIdOf(id) === last.backupId);
  return last.count - Number(isUndecided);
}

/** Returns why a schedule may not pause or stop the apps of a set now. */
export function whyPauseMustWait(view: CatalogView, { volumes, mode }: VolumeSet, nowMs: number): Message | undefined {
  for (const volume of volumes) {
    const { stack, copy } = volume;
    const count = pausesInVain(view, volume, mode);
    const last = currentCopy(view, stack, copy.volume)?.lastPause;
    if (last === undefined || count < PAUSES_IN_VAIN_MAX) continue;
    const atMs = Date.parse(last.at);
    const untilMs = atMs + Math.min(WAIT_MAX_MS, Math.round((atMs - Date.parse(last.since)) * WAIT_FACTOR));
    if (untilMs <= nowMs) continue;
    const until = timestamp({ nowMs: untilMs });
    const reason = msg('backing-up.paused-in-vain', { volume: keyOfVolume(volume), count, until, stack });
    return last.wasTooShort ? withChoices(view, [{ stack, name: copy.volume }], reason) : reason;
  }
  return undefined;
}

/** Adds what a user can do about volumes whose copy does not fit in the pause or on the disk. */
export function withChoices(view: CatalogView, volumes: readonly VolumeRef[], reason: Message): Message {
  const choices = msg('backing-up.choices', { reason, names: volumes.slice(0, 3).map(keyOfVolume) });
  // Of the databases that Shoal can adopt, only PostgreSQL is backed up without a pause.
  const [app] = volumes
    .filter(({ stack, name }) => databaseOn(view, stack, name) === undefined)
    .flatMap(({ stack, name }) => usesOfAll(view, stack, [name]))
    .flatMap(({ app, version }) => (engineOfImage(version.spec.image) === 'postgres' ? app : []));
  return app ? msg('backing-up.or-adopt', { choices, app: `${app.stack}/${app.name}` }) : choices;
}

/** Checks whether a copy has failed because it does not fit, so that another pause would fail too. */
export const doesNotFit = (reason: Message): boolean => findMessage(reason, 'backing-up.choices') !== undefined;
