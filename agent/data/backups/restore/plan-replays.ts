import { notice } from '../../../../protocol/compose/notices.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { BackedUpVolume, RestoredVolume } from '../../../../protocol/schemas/data/backups/backup.ts';
import type { RestoreRequest } from '../../../../protocol/schemas/data/backups/restore.ts';
import type { StackNotice } from '../../../../protocol/schemas/stacks/stack-document.ts';
import { selectParts, stackDataOf } from '../../../stacks/deploys/core/stack-data.ts';
import { problemOfCopy } from '../../../storage/volumes/core/locations.ts';
import { finishedBackups } from '../core/backups.ts';
import { isSameOrigin, withCurrentOwners } from '../core/owners.ts';
import { joinData, onlyIn } from '../core/places.ts';
import {
  basedChainsOf,
  COMMIT_LAG_MS,
  chooseReplay,
  piecesToReplay,
  restorableRangesOf,
  walArchiveOf,
  withReplayServer,
} from '../wal/core/chains.ts';
import type { RestoreOptions } from './api.ts';
import type { SavedStack } from './core/saved-stack.ts';
import type { RestoreDeps } from './deps.ts';

const RANGES_NAMED_MAX = 4;

/** Checks whether some parts of a stack include a database that has a log archive, and whose volume is lost. */
function hasLostDatabase({ records, volumeHost }: RestoreDeps, stack: string, only: readonly string[] = []): boolean {
  const all = stackDataOf(records, stack).volumes.map(({ volume, ...rest }) => ({ ...volume, ...rest }));
  return (only.length > 0 ? selectParts(records, stack, all, only).selected : all).some(
    ({ database, copy }) =>
      database && problemOfCopy(copy, volumeHost.stateOf) && walArchiveOf(records, database).chains.length > 0,
  );
}

/** Makes a request without a time or a backup go to the end of the log, if it restores a database whose volume is lost. */
export function withLatestIfLost<T extends RestoreRequest>(deps: RestoreDeps, stack: string, request: T): T {
  const { at, backup, only, isDrill } = request;
  return !at && !backup && !isDrill && hasLostDatabase(deps, stack, only) ? { ...request, at: 'latest' } : request;
}

/**
 * Gives a saved PostgreSQL volume the base and the log for a time, or says why it cannot have that time.
 * Without a time, it goes to the end of the log that is stored already.
 */
async function planReplay(
  deps: RestoreDeps,
  saved: SavedStack,
  volume: BackedUpVolume,
  { at: wanted, place }: RestoreRequest,
  signal: AbortSignal,
): Promise<[RestoredVolume, StackNotice?]> {
  const { records, wal } = deps;
  const { backup, records: old } = saved;
  const at = wanted ?? 'latest';
  if (old === undefined || volume.database?.engine !== 'postgres') return [volume];
  const id = { stack: volume.stack, name: volume.database.name };
  const database = `${id.stack}/${id.name}`;
  const storedMs = walArchiveOf(records, id).chains.at(-1)?.end.completeMs ?? Infinity;
  if (wanted === 'latest' || Date.parse(at) + COMMIT_LAG_MS >= storedMs) await wal.flush(id, signal);

  // The caller may read this volume, and so the other backups of its owner.
  const origin = id.stack === backup.stack ? backup : volume;
  const backups = finishedBackups(records, id.stack)
    .filter((each) => isSameOrigin(withCurrentOwners(records, each), origin) && (!place || each.places.includes(place)))
    .map((each) => (place ? onlyIn(each, [place]) : each));
  const archive = walArchiveOf(records, id);
  const chosen = chooseReplay(archive, backups, at);
  if (chosen === undefined || Date.parse(chosen.replay.at) < Date.parse(backup.takenAt)) {
    const ranges = restorableRangesOf(basedChainsOf(archive, backups))
      .slice(-RANGES_NAMED_MAX)
      .map(({ fromAt, toAt }) => `${fromAt} - ${toAt}`);
    if (ranges.length === 0 || at === 'latest')
      return [volume, notice('warning', msg('wal.no-log', { database, at: backup.takenAt }))];
    return [volume, notice('error', msg('wal.out-of-range', { database, at, ranges, stack: backup.stack }))];
  }
  const { base, replay } = chosen;
  if (base.volume.name !== volume.name || base.volume.database?.version !== volume.database.version)
    return [volume, notice('error', msg('wal.other-version', { ...id, database, at }))];
  if (piecesToReplay(records, replay) === undefined)
    return [volume, notice('error', msg('wal.incomplete', { database }))];
  return [
    { ...volume, ...joinData([base.volume]), replay: withReplayServer(old, replay) },
    notice('note', msg('wal.replays', { database, at: replay.at })),
  ];
}

/** Says which commits a restore without a time leaves out. A copy of a database that still has them loses nothing. */
function reportUnreplayed(deps: RestoreDeps, { replay }: RestoredVolume, request: RestoreOptions): StackNotice[] {
  if (replay === undefined || request.isDrill || request.drill) return [];
  const { stack, database: name, at } = replay;
  const params = { stack, name, at };
  if (hasLostDatabase(deps, stack, [name])) return [notice('warning', msg('wal.lost-commits', params))];
  return request.as || request.into ? [] : [notice('note', msg('wal.later-commits', params))];
}

/** Rolls the PostgreSQL databases of a saved stack forward to the time of a request. */
export async function withReplays(
  deps: RestoreDeps,
  saved: SavedStack,
  request: RestoreOptions,
  signal: AbortSignal,
): Promise<SavedStack> {
  const planned = await Promise.all(saved.volumes.map((volume) => planReplay(deps, saved, volume, request, signal)));
  if (request.at === undefined) {
    const notices = planned.flatMap(([volume]) => reportUnreplayed(deps, volume, request));
    return { ...saved, notices: [...saved.notices, ...notices] };
  }
  return {
    ...saved,
    volumes: planned.map(([volume]) => volume),
    notices: [...saved.notices, ...planned.flatMap(([, each]) => each ?? [])],
  };
}
