import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { fromDetail, msg } from '../../../../protocol/messages/message.ts';
import { problemOf, problemOfError } from '../../../../protocol/problem.ts';
import type { BackupManifest } from '../../../../protocol/schemas/data/backup-manifest.ts';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import { type BackupOperationRecord, isBackupOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import type { Result } from '../../../foundation/lib/controllers/controller.ts';
import { elapsedMs } from '../../../foundation/lib/elapsed.ts';
import { changeOperation } from '../../../foundation/operations/change-operation.ts';
import { endOperation, operationWrite, readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { outcomeWrites } from './core/schedule.ts';
import { type Hosts, nextStep, taskWrite, volumeSets } from './core/tasks.ts';
import { type OffsiteDeps, openTarget, storeInOrder } from './deps.ts';
import { finishBackup } from './finish-backup.ts';
import { check, prune } from './maintenance.ts';
import { BACKUPS_STEWARD_KEY, taskRecords } from './records.ts';
import { watchWhile } from './watch-while.ts';

/** A backup waits this long for a host that is down, which covers a restart of its agent. */
const HOST_WAIT_MS = 60_000;
/** Longer than the lock of a dead host lasts. */
const LOCK_WAIT_MS = 45 * 60_000;
const LOCK_POLL_MS = 60_000;
const POLL_MS = 10_000;

/** Runs backups, prunes and checks on the steward. All their progress is in the catalog, so that a successor continues. */
export function runOperations(deps: OffsiteDeps): void {
  const { controllers, catalog, records, runningOperations, restic, view, clock, log } = deps;
  const whileWanted = watchWhile(catalog, [operationRecords]);
  /** When each running backup first saw a host down. */
  const downSince = new Map<string, Map<HostId, number>>();
  const operationIn = (key: string) => key.split('/')[1] ?? '';

  function running(id: string): BackupOperationRecord | undefined {
    const operation = readOperation(records, id);
    return operation?.state === 'running' && isBackupOperation(operation) ? operation : undefined;
  }

  const update = (id: string, change: Partial<BackupOperationRecord>) =>
    changeOperation(deps, BACKUPS_STEWARD_KEY, () => {
      const before = running(id);
      const after = before && { ...before, ...change };
      return after && JSON.stringify(after) !== JSON.stringify(before) ? [operationWrite(after)] : [];
    });

  const end = (id: string, problem: Problem | undefined) =>
    changeOperation(deps, BACKUPS_STEWARD_KEY, () => {
      const [operation, nowMs] = [running(id), clock.nowMs()];
      return operation
        ? [
            operationWrite(endOperation(operation, problem, nowMs)),
            ...outcomeWrites(records, operation, problem, nowMs),
          ]
        : [];
    });

  function hostsOf(id: string): Hosts {
    const since = downSince.get(id) ?? new Map<HostId, number>();
    const alive = new Set(view.liveHostIds());
    downSince.set(id, since);
    for (const hostId of view.hostIds())
      if (alive.has(hostId)) since.delete(hostId);
      else if (!since.has(hostId)) since.set(hostId, clock.monotonicMs());
    return {
      stateOf: (hostId) =>
        alive.has(hostId)
          ? 'up'
          : clock.monotonicMs() - (since.get(hostId) ?? -Infinity) < HOST_WAIT_MS
            ? 'down'
            : 'lost',
      nameOf: (hostId) => view.nameOf(hostId),
      idOf: (name) => view.memberIds().find((hostId) => view.nameOf(hostId) === name),
    };
  }

  /** Checks that the target is the same repository. A backup also needs to write to it, before any app is paused. */
  async function open({ kind, target: name }: BackupOperationRecord, signal: AbortSignal): Promise<void> {
    const { target, repository } = openTarget(deps, name);
    const isBackup = kind === 'backup-run';
    const id = await restic.open(repository, isBackup, signal).catch(async (error: unknown) => {
      if (!isLocked(error)) throw error;
      await restic.unlock(repository, signal);
      return restic.open(repository, isBackup, signal);
    });
    if (id !== target.repositoryId) throw new ShoalError('not-found', msg('offsite.repository-replaced', { name }));
    if (!isBackup) await restic.unlock(repository, signal);
  }

  async function backUp(operation: BackupOperationRecord, signal: AbortSignal): Promise<Result> {
    const { id } = operation;
    if (operation.phase === 'opening' || operation.phase === 'locked') {
      try {
        await open(operation, signal);
      } catch (error) {
        if (!isLocked(error) || elapsedMs(clock, operation.createdAt) > LOCK_WAIT_MS) throw error;
        await update(id, { phase: 'locked' });
        return { requeueAfterMs: LOCK_POLL_MS };
      }
    }
    const { tasks, total, unreached } = nextStep(
      records,
      operation,
      volumeSets(records, operation),
      hostsOf(id),
      clock.nowMs(),
    );
    await update(id, { phase: unreached ? 'catalog' : 'volumes', total });
    await storeInOrder(deps, tasks.map(taskWrite));
    if (unreached === undefined) return { requeueAfterMs: POLL_MS };
    await end(id, problemOfBackup(await finishBackup(deps, operation, unreached, signal)));
  }

  async function maintain(operation: BackupOperationRecord, signal: AbortSignal): Promise<void> {
    await open(operation, signal);
    await update(operation.id, { phase: 'repository' });
    await (operation.kind === 'backup-prune' ? prune : check)(deps, operation, signal);
    await end(operation.id, undefined);
  }

  controllers.define({
    name: 'backup-operations',
    watches: [
      runningOperations.watch(isBackupOperation),
      watchRecords(catalog, [taskRecords], (key) => {
        const task = taskRecords.owns(key) ? records.get(key) : undefined;
        return task && (task.isDone || !running(task.operationId)) ? [task.operationId] : [];
      }),
    ],
    keys: () =>
      new Set([
        ...runningOperations.list(isBackupOperation).map(({ id }) => id),
        ...catalog.keys(taskRecords.prefix()).map(operationIn),
      ]),
    stewardKey: () => BACKUPS_STEWARD_KEY,
    requires: ['synced', 'resumed'],
    async reconcile(id, stopped) {
      const operation = running(id);
      if (operation === undefined) {
        downSince.delete(id);
        return storeInOrder(
          deps,
          catalog.keys(taskRecords.prefix(id)).map((key) => ({ key, value: undefined })),
        );
      }
      if (operation.cancelRequested) return end(id, problemOf('cancelled', msg('apps.cancelled'), id));
      using wanted = whileWanted(() => running(id) !== undefined && !running(id)?.cancelRequested, stopped);
      try {
        return await (operation.kind === 'backup-run' ? backUp : maintain)(operation, wanted.signal);
      } catch (error) {
        if (wanted.signal.aborted) return;
        // The catalog's own failures pass, and the controller retries.
        if (error instanceof ShoalError && ['not-replicated', 'not-stored'].includes(error.code)) throw error;
        log.warn({ error, operationId: id }, 'an operation on a backup target failed');
        await end(id, problemOfError(error, id));
      }
    },
    forget: (id) => void downSince.delete(id),
  });
}

const isLocked = (error: unknown): boolean => error instanceof ShoalError && error.code === 'in-progress';

function problemOfBackup({ id, failed }: BackupManifest): Problem | undefined {
  const [first] = failed;
  if (first === undefined) return undefined;
  const names = failed.slice(0, 5).map(({ stack, name }) => (stack ? `${stack}/${name}` : name));
  return problemOf(
    'backup-partial',
    msg('offsite.partial', { id, count: failed.length, names, reason: fromDetail(first) }),
    id,
  );
}
