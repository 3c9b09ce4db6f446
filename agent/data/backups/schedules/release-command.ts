import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { IN_MESH } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import { formatDuration } from '../../../../protocol/units.ts';
import { failureOf } from '../../../foundation/operations/steps.ts';
import { keyOfVolume, stackDataOf } from '../../../stacks/deploys/core/stack-data.ts';
import { cancelBackups } from '../../../stacks/deploys/data-operations.ts';
import type { StackBackups } from '../../../stacks/deploys/extension-points.ts';
import type { StackStep } from '../../../stacks/deploys/stack-step.ts';
import { planStackBackup, replacementOf } from '../core/plan-backup.ts';
import { stateOf, withFailure, writesVolumes } from './core/due.ts';
import { scheduleOf } from './core/schedules.ts';
import type { SchedulesDeps } from './deps.ts';
import { makeRoom } from './make-room.ts';
import { stateKeyOf } from './records.ts';

/** How long a deploy waits for a default backup, and how long if a volume is busy. */
const DEFAULT_WAIT_MS = 10 * 60_000;
const BUSY_WAIT_MS = 10_000;

/** Backs up a stack before a release command. A failure is noted and becomes a problem. @throws ShoalError if the backup is required */
export async function backUpForRelease(
  deps: SchedulesDeps,
  ...[step, { existingVolumes }, need]: Parameters<StackBackups['take']>
): Promise<void> {
  const { stack, scope } = step;
  const { records, clock } = step.deps;
  const hadData = stackDataOf(records, stack).volumes.some(
    ({ volume, database, isOptedOut }) =>
      !isOptedOut &&
      (database ?? (existingVolumes.includes(volume.name) && (need === 'required' || writesVolumes(records, stack)))),
  );
  if (!hadData || (need === 'default' && !scheduleOf(records, stack).isEnabled)) return;
  let failure = await failureOf(take(step, need, 'backup'));
  const remove = async (backup: string) =>
    !(await failureOf(step.send(`delete ${backup}`, { kind: 'backup.delete', stack, backup })));
  // The second attempt can be the first that measures how much room the backup needs.
  for (const key of ['backup 1', 'backup 2']) {
    if (failure?.code !== 'disk-full' || need !== 'default' || !(await makeRoom(deps, stack, remove, step.signal)))
      break;
    failure = await failureOf(take(step, need, key));
  }
  if (failure === undefined) return;
  step.signal.throwIfAborted();
  const { code, codedMessage: reason } = failure;
  if (need === 'required')
    throw new ShoalError(code === 'cancelled' ? 'conflict' : code, msg('release-commands.backup-failed', { reason }));
  await cancelBackups(step);
  const note = msg('release-commands.backup-skipped', { reason });
  scope.note(note);
  await scope.write(() => [
    { key: stateKeyOf(stack), value: withFailure(stateOf(records, stack), note, clock.nowMs()) },
  ]);
}

async function take(step: StackStep, need: 'required' | 'default', key: string): Promise<void> {
  const { stack, scope } = step;
  const { records, clock } = step.deps;
  const { only } = scheduleOf(records, stack);
  const options = need === 'default' && { isDefault: true, ...(only && { only }) };
  const order = { cause: 'release-command' as const, places: [IN_MESH], ...options };
  const startMs = clock.monotonicMs();
  await scope.join(await step.send(key, { kind: 'backup.create', stack, ...order }), () => {
    const waitedMs = clock.monotonicMs() - startMs;
    if (need === 'required' || waitedMs < BUSY_WAIT_MS) return;
    if (waitedMs > DEFAULT_WAIT_MS)
      throw new ShoalError(
        'timeout',
        msg('release-commands.backup-slow', { duration: formatDuration(DEFAULT_WAIT_MS) }),
      );
    for (const volume of planStackBackup(records, stack, order).volumes) {
      const { id } = replacementOf(records, volume) ?? {};
      if (id) throw new ShoalError('in-progress', msg('volumes.busy', { volume: keyOfVolume(volume), id }));
    }
  });
}
