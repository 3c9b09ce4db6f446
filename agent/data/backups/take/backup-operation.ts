import { isAborted, ShoalError } from '../../../../protocol/errors.ts';
import { backupIdOf } from '../../../../protocol/ids.ts';
import { fromDetail, msg } from '../../../../protocol/messages/message.ts';
import type { BackupFailure } from '../../../../protocol/schemas/data/backups/backup.ts';
import type { OperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { StepName } from '../../../../protocol/schemas/foundation/operation-step.ts';
import type { Op } from '../../../foundation/operations/op.ts';
import { defineOperation, type OperationKind } from '../../../foundation/operations/operation-kind.ts';
import type { StepScope } from '../../../foundation/operations/step-scope.ts';
import { failureOf, LONG_TIMEOUT } from '../../../foundation/operations/steps.ts';
import { meshBackupRecords } from '../../../storage/archives/records.ts';
import { backupKeyOf, pendingDeletionWrites, stacksInBackup } from '../core/backups.ts';
import {
  type BackupInput,
  backupAhead,
  backupOperation,
  backupStewardKey,
  isAllOrNothing,
  runningMaintenanceOf,
} from '../core/operations.ts';
import { backupFailure, isOffSite } from '../core/places.ts';
import type { BackupsDeps } from '../deps.ts';
import { openRepository } from '../targets/check-target.ts';
import { backUpCatalog, backUpStacks } from './back-up-mesh.ts';
import { backUpStack } from './back-up-stack.ts';
import { type BackupRun, withoutAddresses } from './backup-run.ts';
import { recoverAfterFailedBackup } from './recover-uploads.ts';

/** Longer than the lock of a dead host lasts. */
const LOCK_WAIT_MINUTES = 45;

/** Defines the operation that backs up a stack or the mesh. */
export const defineBackup = (deps: BackupsDeps): OperationKind =>
  defineOperation(backupOperation, {
    stewardKey: backupStewardKey,
    plan: ({ stack, input }) => [
      ...input.places.filter(isOffSite).map((name): StepName => `open-target ${name}`),
      ...(stack === undefined ? (['back-up-stacks', 'back-up-catalog'] as const) : (['back-up-stack'] as const)),
    ],
    retry: ({ stack, input: { cause: _cause, isDefault: _default, ...request } }) => ({
      kind: 'backup.create',
      ...(stack && { stack }),
      ...request,
    }),
    async run(op) {
      const { records } = deps;
      const { stack } = op.record;
      const id = backupIdOf(op.record.id);
      const recorded = () => records.get(backupKeyOf(stack, id));
      const opened = await openPlaces(deps, op);
      op.atEnd(() => (recorded() ? [] : pendingDeletionWrites(stack, id, opened.places)));
      const inStep = (name: StepName, work: (run: BackupRun) => Promise<void>) =>
        op.step(
          name,
          async (step) => {
            if (!isAllOrNothing(op.input.cause)) await waitForEnd(step, () => backupAhead(records, op.record));
            await work({ ...op.input, ...opened, deps, step, id, isOfMeshBackup: stack === undefined });
          },
          { ...LONG_TIMEOUT, facts: { isCopyingStoppedApps: false } },
        );
      if (stack === undefined) {
        await inStep('back-up-stacks', backUpStacks);
        await inStep('back-up-catalog', backUpCatalog);
      } else await inStep('back-up-stack', (run) => backUpStack(run, stack));
      const all = [records.get(meshBackupRecords.key(id)) ?? [], stacksInBackup(records, id)].flat();
      checkComplete(
        id,
        all.flatMap(({ failed }) => failed),
      );
    },
  });

const waitForEnd = (step: StepScope, find: () => OperationRecord | undefined) =>
  step.wait(
    () => msg('operations.waiting-for-operation', { id: find()?.id ?? '' }),
    () => find() === undefined,
    LONG_TIMEOUT,
  );

/** Finds the places that can be written to, before any app is paused. @throws ShoalError if there is none */
async function openPlaces(deps: BackupsDeps, op: Op<BackupInput>): Promise<Pick<BackupRun, 'places' | 'failed'>> {
  const retry = ({ code }: ShoalError, attempt: number) =>
    code === 'in-progress' && attempt <= LOCK_WAIT_MINUTES ? 60_000 : undefined;
  let { places } = op.input;
  const failed: BackupFailure[] = [];
  for (const name of places.filter(isOffSite)) {
    const open = async (step: StepScope) => {
      await waitForEnd(step, () => runningMaintenanceOf(deps.records, name));
      await openRepository(deps, name, true, step.signal).catch((error: unknown) =>
        Promise.reject(withoutAddresses(deps, op.record.stack, name, error)),
      );
      await recoverAfterFailedBackup(deps, step, name);
    };
    const error = await failureOf(op.step(`open-target ${name}`, open, { retry }));
    if (error === undefined) continue;
    places = places.filter((place) => place !== name);
    if (places.length === 0 || isAborted(error)) throw error;
    failed.push(backupFailure('place', { name }, error.codedMessage));
  }
  return { places, failed };
}

function checkComplete(id: string, failed: readonly BackupFailure[]): void {
  const [first] = failed;
  if (first === undefined) return;
  const names = [...new Set(failed.map(({ stack, name }) => (stack ? `${stack}/${name}` : name)))];
  throw new ShoalError(
    'backup-partial',
    msg('offsite.partial', { id, count: names.length, names: names.slice(0, 5), reason: fromDetail(first) }),
  );
}
