import { ShoalError } from '../../../protocol/errors.ts';
import { fromDetail } from '../../../protocol/messages/message.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import { nowSinceMs } from '../../foundation/lib/elapsed.ts';
import { readOperation } from '../../foundation/operations/core/lifecycle.ts';
import { gitStackRecords } from '../../stacks/deploys/git-records.ts';
import { settingsRecords } from '../../stacks/deploys/records.ts';
import { checkStackEmpty } from '../../workloads/apps/check-stack-empty.ts';
import { deployStateOf } from '../../workloads/apps/core/stacks.ts';
import { imageDeletions, isBusy, objectDeletions, workloadDeletions } from '../forks/core/leftovers.ts';
import type { PreviewsDeps } from './deps.ts';
import { CONTROLLER } from './steward.ts';

/** How long a failed removal of a stack is reported before it is tried again. */
const REMOVE_AGAIN_MS = 60_000;

/** Takes the next steps that remove a preview and all that is in it. Call it until its record is gone. @throws ShoalError */
export async function removePreview(
  { records, runner, clock, extensions }: PreviewsDeps,
  stack: string,
  signal: AbortSignal,
): Promise<void> {
  const send = async (commands: readonly Command[], tolerated = ['not-found']) => {
    for (const command of commands)
      await runner.run(command, { actor: CONTROLLER, signal }).catch((error: unknown) => {
        if (!(error instanceof ShoalError && tolerated.includes(error.code))) throw error;
      });
  };
  await send(workloadDeletions(records, stack, deployStateOf(records, stack)?.inventory.apps));
  const deployState = deployStateOf(records, stack);
  const last = deployState && readOperation(records, deployState.operationId);
  if (last?.kind === 'stack-remove') {
    if (last.state === 'running') return;
    if (last.problem && nowSinceMs(clock, last.createdAt) - Date.parse(last.createdAt) < REMOVE_AGAIN_MS)
      throw new ShoalError('conflict', fromDetail(last.problem));
  }
  // This also deletes the variables that were saved for a stack which was never deployed.
  const exists = deployState !== undefined || records.get(gitStackRecords.key(stack)) !== undefined;
  const hasVariables = records.get(settingsRecords.key(stack)) !== undefined;
  if (exists || (hasVariables && !isBusy(records, stack))) await send([{ kind: 'stack.delete', stack, volumes: true }]);
  if (deployStateOf(records, stack) !== undefined || isBusy(records, stack)) return;
  await send(objectDeletions(records, stack));
  // An image that was promoted to another stack is in use, and stays.
  await send(imageDeletions(records, stack), ['not-found', 'conflict']);
  checkStackEmpty({ records, extensions }, stack);
  await send([{ kind: 'preview.release', stack }]);
}
