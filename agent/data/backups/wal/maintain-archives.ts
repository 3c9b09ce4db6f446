import { limits } from '../../../../protocol/limits.ts';
import { msg, optionalMessage } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import { defaultBackups } from '../../../../protocol/schemas/data/backups/default-backups.ts';
import { IN_MESH } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import type { WalPiece } from '../../../../protocol/schemas/data/backups/wal.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import { resourceRecords } from '../../../foundation/catalog/core/resource-records.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import { outsidePauseOf } from '../../../foundation/hosts/core/outside-pause.ts';
import { outsidePauseRecord } from '../../../foundation/hosts/records.ts';
import type { Result } from '../../../foundation/lib/controllers/controller.ts';
import { watch } from '../../../foundation/lib/controllers/controller.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { union } from '../../../stacks/deploys/core/inventory.ts';
import { dropWrites } from '../../../storage/archives/core/drop-writes.ts';
import { backupRecords, walPieceRecords } from '../../../storage/archives/records.ts';
import { readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import { databaseRecords, stewardKeyOf, volumeRecords } from '../../../storage/volumes/records.ts';
import { isStackStopped } from '../../../workloads/apps/core/stopped-stacks.ts';
import type { DatabaseId } from '../../databases/core/databases.ts';
import { finishedBackups } from '../core/backups.ts';
import { deletablePlaces } from '../core/deletions.ts';
import { runningBackups } from '../core/operations.ts';
import { isBeingRestored } from '../core/readers.ts';
import { storeEach } from '../deps.ts';
import { meshScheduleRecord, scheduleRecords, stackIn } from '../schedules/records.ts';
import { basedChainsOf, pieceKeyOf, timeTextOf, walArchiveOf, walArchiveWrite, whyNotArchived } from './core/chains.ts';
import { isOverLogShare, planLogRetention, strayPiecesOf } from './core/log-retention.ts';
import type { WalDeps } from './deps.ts';
import { reportLogFailure } from './log-receiver.ts';
import { archiveKeysOf, archiverOf, databaseOfKey, flushLog, isChainOngoing } from './receive-logs.ts';
import { walArchiveRecords } from './records.ts';

const actor: Actor = { id: 'schedule', role: 'admin' };
const CHECK_MS = 3_600_000;
/** The record of a piece can arrive before that of its chain. */
const STRAY_MS = 60_000;
const BUSY_MS = 5_000;
/** How often an expiry that waits for all members is tried again. */
const ABSENT_MEMBER_MS = 60_000;
/** Each attempt reads the whole database, so the delay doubles. */
const BASE_RETRY_MS = { first: 15_000, max: 3_600_000 };
/** The part of the budget of default backups that logs may use. The rest stays free for the backups. */
const LOG_SHARE = 0.5;

type RetentionPlan = ReturnType<typeof planLogRetention>;

const expiresMore = (plan: RetentionPlan, other: RetentionPlan): boolean =>
  plan.expiredPieces.length > other.expiredPieces.length ||
  plan.expiredBases.length > other.expiredBases.length ||
  plan.chains.length < other.chains.length;

/** Takes the base backups that chains lack, and deletes the log and the bases that are no longer kept. */
export function maintainArchives(deps: WalDeps): void {
  const { records, catalog, clock, steward, meshId } = deps;
  const attempts = new Map<string, { chain: string; count: number; nextMs: number; operationId: string | undefined }>();
  const straySinceMs = new Map<string, ReadonlyMap<string, number>>();
  const withPieces = (prefix: ReturnType<typeof walPieceRecords.prefix>) =>
    union(
      archiveKeysOf(deps),
      records.listReadable(prefix).map(({ value }) => `${value.stack}/${value.database}`),
    );
  const ofStack = (key: string) =>
    withPieces(walPieceRecords.prefix(stackIn(key))).filter((each) => databaseOfKey(each).stack === stackIn(key));
  const send = (command: Command, signal: AbortSignal) =>
    deps.commands.run(command, { actor, signal: AbortSignal.any([signal, deadlineAfter(limits.apiCommandMs)]) });

  /** Returns when to look again. */
  async function takeBase(key: string, places: string[], signal: AbortSignal): Promise<number> {
    const id = databaseOfKey(key);
    const chain = walArchiveOf(records, id).chains.at(-1)?.id ?? '';
    if (places.length === 0 || attempts.get(key)?.chain !== chain) attempts.delete(key);
    const { count = 0, nextMs = 0, operationId = '' } = attempts.get(key) ?? {};
    await reportLogFailure(
      deps,
      id,
      'base',
      count > 1 ? optionalMessage(readOperation(records, operationId)?.problem) : undefined,
    );
    if (places.length === 0) return CHECK_MS;
    if (nextMs > clock.monotonicMs()) return nextMs - clock.monotonicMs();
    // A target that is down must not delay the first base.
    const order = {
      places: places.includes(IN_MESH) && count % 2 === 1 ? [IN_MESH] : places,
      only: [id.name],
      command: [],
    };
    const started = await send(
      { kind: 'backup.create', stack: id.stack, cause: 'base', mode: 'pause', isDefault: true, ...order },
      signal,
    );
    const delayMs = Math.min(BASE_RETRY_MS.first * 2 ** count, BASE_RETRY_MS.max);
    attempts.set(key, {
      chain,
      count: count + 1,
      nextMs: clock.monotonicMs() + delayMs,
      operationId: started.operationId,
    });
    return BUSY_MS;
  }

  async function deletePieces({ stack }: DatabaseId, pieces: readonly WalPiece[]): Promise<void> {
    await storeEach(
      deps,
      pieces,
      // The receiver may have extended it meanwhile.
      (piece) =>
        records.get(pieceKeyOf(piece))?.to.position === piece.to.position
          ? [{ key: pieceKeyOf(piece), value: undefined }, ...dropWrites([piece.data])]
          : [],
      stewardKeyOf(stack),
    );
  }

  /** Returns when to look again. */
  async function deleteStrays(key: string): Promise<number> {
    const id = databaseOfKey(key);
    const nowMs = clock.monotonicMs();
    const before = straySinceMs.get(key);
    const pieces = outsidePauseOf(records) ? [] : strayPiecesOf(records, id);
    const sinceOf = ({ chain }: WalPiece) => before?.get(chain) ?? nowMs;
    straySinceMs.set(key, new Map(pieces.map((piece) => [piece.chain, sinceOf(piece)])));
    if (pieces.length === 0) return CHECK_MS;
    await deletePieces(
      id,
      pieces.filter((piece) => nowMs - sinceOf(piece) >= STRAY_MS),
    );
    return STRAY_MS;
  }

  async function expire(id: DatabaseId, plan: () => RetentionPlan, signal: AbortSignal): Promise<void> {
    const { stack, name } = id;
    const {
      expiredBases,
      expiredPieces,
      isTrimmed,
      chains: [first],
    } = plan();
    const database = readDatabase(records, stack, name);
    const isOff = database === undefined || whyNotArchived(records, database) !== undefined;
    await steward.change(stewardKeyOf(stack), () => {
      const before = walArchiveOf(records, id);
      const { chains } = plan();
      const after = isOff
        ? { ...before, chains: chains.map(({ source: _, ...chain }) => chain), failures: [] }
        : { ...before, chains };
      return canonicalJson(after) === canonicalJson(before) ? [] : [walArchiveWrite(after)];
    });
    await deletePieces(id, expiredPieces);
    for (const base of expiredBases.filter((each) => deletablePlaces(records, each, meshId).length > 0))
      await send({ kind: 'backup.delete', stack, backup: base.id, meshId }, signal);
    if (!isTrimmed || first === undefined) return;
    const message = msg('wal.event-trimmed', { database: `${stack}/${name}`, at: timeTextOf(first.sinceMs) });
    deps.events.record({ kind: 'backup.deleted', message, stack, app: name });
  }

  async function reconcile(key: string, signal: AbortSignal): Promise<Result> {
    const id = databaseOfKey(key);
    if (archiverOf(deps, id) !== deps.hostId || isStackStopped(records, id.stack)) return void straySinceMs.delete(key);
    const strayCheckMs = await deleteStrays(key);
    if (!records.get(walArchiveRecords.key(id.stack, id.name))) return { requeueAfterMs: strayCheckMs };
    // A running backup may become a base.
    if (runningBackups(records).some(({ stack }) => stack === id.stack)) return { requeueAfterMs: BUSY_MS };
    const last = basedChainsOf(
      walArchiveOf(records, id),
      finishedBackups(records, id.stack),
      isChainOngoing(deps, id),
    ).at(-1);
    // A new base outlasts the receiver only if the stored chain reaches it.
    if (last?.bases.some(({ readyMs }) => readyMs > last.end.completeMs)) await flushLog(deps, id, signal);
    const isOverShare = isOverLogShare(records, id, LOG_SHARE * (await deps.archiveStore.budgetBytes()));
    const planIf = (isRetentionUnsure: boolean) =>
      planLogRetention(records, id, {
        nowMs: clock.nowMs(),
        isOngoing: isChainOngoing(deps, id),
        isOverShare,
        isRetentionUnsure,
      });
    const isDue = expiresMore(planIf(false), planIf(true));
    const mayExpire = isDue && (await deps.hasSeenAllWrites(signal));
    const recheckMs = isDue && !mayExpire ? ABSENT_MEMBER_MS : CHECK_MS;
    const plan = () => planIf(!mayExpire);
    const { placesWithoutBase } = plan();
    // A restored mesh has yet to list the bases in its target.
    const isPaused = outsidePauseOf(records) !== undefined;
    const isInUse = finishedBackups(records, id.stack).some((each) => isBeingRestored(records, each.id));
    if (!isPaused && !isInUse) await expire(id, plan, signal);
    const places = placesWithoutBase.filter((place) => isChainOngoing(deps, id) && (place === IN_MESH || !isPaused));
    return { requeueAfterMs: Math.min(strayCheckMs, recheckMs, await takeBase(key, places, signal)) };
  }

  deps.controllers.define({
    name: 'wal-archives',
    watches: [
      watchRecords(
        catalog,
        [walArchiveRecords, backupRecords, databaseRecords, scheduleRecords, volumeRecords],
        ofStack,
      ),
      watchRecords(catalog, [meshScheduleRecord, outsidePauseRecord, resourceRecords(defaultBackups)]),
      watchRecords(catalog, [walPieceRecords], (key) => [key.split('/').slice(1, 3).join('/')]),
      watch(deps.hostChanges.status),
    ],
    keys: () => withPieces(walPieceRecords.prefix()),
    requires: ['synced', 'connected'],
    reconcile,
    forget(key) {
      attempts.delete(key);
      straySinceMs.delete(key);
    },
  });
}
