import type { BackupRecord } from '../../../../../protocol/schemas/data/backups/backup.ts';
import { IN_MESH } from '../../../../../protocol/schemas/data/backups/stored-data.ts';
import type { WalChain, WalPiece } from '../../../../../protocol/schemas/data/backups/wal.ts';
import { ownerOf } from '../../../../foundation/access/core/access.ts';
import { valuesUnder } from '../../../../foundation/catalog/core/values-under.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { archivesIn, storedBytesOf } from '../../../../storage/archives/core/archives-of.ts';
import { walPieceRecords } from '../../../../storage/archives/records.ts';
import { readDatabase } from '../../../../storage/volumes/core/database-owners.ts';
import type { DatabaseId } from '../../../databases/core/databases.ts';
import { finishedBackups } from '../../core/backups.ts';
import { scheduleOf } from '../../schedules/core/schedules.ts';
import { walArchiveRecords } from '../records.ts';
import { basedChainsOf, logTargetsOf, walArchiveOf, walPiecesOf } from './chains.ts';

const DAY_MS = 86_400_000;
const WINDOW_DAYS_MIN = 7;
const BASE_INTERVAL_MS = 10 * 60_000;
/** A backup is recorded some time after its copy, and needs the log since then. */
const SETTLED_MS = 10 * 60_000;

/** Returns how far the logs of a stack reach back. */
export const logWindowMsOf = (view: CatalogView, stack: string): number =>
  Math.max(WINDOW_DAYS_MIN, scheduleOf(view, stack).keep.daily) * DAY_MS;

const meshBytesOf = (pieces: readonly WalPiece[]): number => storedBytesOf(archivesIn(pieces.map(({ data }) => data)));

/** Checks whether all logs together exceed a budget, and that of a database exceeds its share: its team's, divided among that team's logs. */
export function isOverLogShare(view: CatalogView, id: DatabaseId, budgetBytes: number): boolean {
  if (meshBytesOf([...valuesUnder(view, walPieceRecords.prefix())]) <= budgetBytes) return false;
  const byTeam = Map.groupBy(valuesUnder(view, walArchiveRecords.prefix()), ({ stack }) =>
    ownerOf(view, 'stack', stack),
  );
  const shares = byTeam.size * (byTeam.get(ownerOf(view, 'stack', id.stack))?.length ?? 1);
  return meshBytesOf(walPiecesOf(view, id)) > budgetBytes / shares;
}

/** Lists the pieces whose chain the archive lacks, as after a partition or an interrupted deletion. */
export function strayPiecesOf(view: CatalogView, id: DatabaseId): WalPiece[] {
  const { chains } = walArchiveOf(view, id);
  return walPiecesOf(view, id).filter(({ chain }) => chains.every((each) => each.id !== chain));
}

interface Circumstances {
  readonly nowMs: number;
  /** True while the last chain is being received. */
  readonly isOngoing: boolean;
  readonly isOverShare: boolean;
  /** True if a member that is out of contact may have a longer retention. Nothing then expires by its age. */
  readonly isRetentionUnsure?: boolean;
}

/**
 * Decides what an archive keeps, and which places need a new base. It reaches back as many days as daily backups are kept, and at least
 * a week. Over its share of the disk, it gives up the log of its oldest base, but never that of its only one.
 */
export function planLogRetention(view: CatalogView, id: DatabaseId, circumstances: Circumstances) {
  const { nowMs, isOngoing, isOverShare, isRetentionUnsure } = circumstances;
  const archive = walArchiveOf(view, id);
  const backups = finishedBackups(view, id.stack);
  const oldestMs = nowMs - logWindowMsOf(view, id.stack);
  const keptSinceMs = isRetentionUnsure ? 0 : oldestMs;
  const all = basedChainsOf(archive, backups, isOngoing);
  // The last chain of a database that is down has its newest data, however old that is.
  const current = readDatabase(view, id.stack, id.name) && all.at(-1)?.source ? all.at(-1) : undefined;
  const inWindow = all
    .filter((chain) => chain === current || chain.end.completeMs >= keptSinceMs)
    .flatMap(({ bases }) => bases.filter((_, index) => (bases[index + 1]?.readyMs ?? Infinity) > keptSinceMs));
  const isTrimmed = isOverShare && inWindow.length > 1;
  const kept = inWindow.slice(isTrimmed ? 1 : 0);
  const chains = all.flatMap(({ bases, ...chain }): WalChain | [] => {
    const first = bases.find((base) => kept.includes(base));
    if (first !== undefined) return { ...chain, sinceMs: first.takenMs };
    // Log without a base is of no use.
    return chain.id === current?.id
      ? { ...chain, sinceMs: Math.max(chain.sinceMs, chain.end.readMs - SETTLED_MS) }
      : [];
  });
  const pieces = walPiecesOf(view, id).filter(({ chain, to }) => {
    const sinceMs = chains.find((each) => each.id === chain)?.sinceMs;
    return to.readMs < (sinceMs ?? (all.some((each) => each.id === chain) ? Infinity : 0));
  });
  const isUnused = (backup: BackupRecord) =>
    backup.cause === 'base' &&
    backup.only?.[0] === id.name &&
    !kept.some((base) => base.backup === backup) &&
    Date.parse(backup.takenAt) < (kept.at(-1)?.takenMs ?? keptSinceMs);
  // A new base lets the next run trim the log. Each reads the whole database, so they do not follow each other closely.
  const freshMs = isOverShare && !isTrimmed ? nowMs - BASE_INTERVAL_MS : oldestMs;
  const fresh = (current?.bases ?? []).filter((base) => kept.includes(base) && base.takenMs > freshMs);
  const hasBase = (place: string) =>
    fresh.some(({ volume }) => place === IN_MESH || volume.refs.some((ref) => ref.place === place));
  return {
    chains,
    isTrimmed,
    expiredPieces: pieces,
    expiredBases: backups.filter(isUnused),
    placesWithoutBase: isOngoing ? [IN_MESH, ...logTargetsOf(view, id.stack)].filter((place) => !hasBase(place)) : [],
  };
}
