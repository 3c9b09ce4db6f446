import { msg } from '../../../../protocol/messages/message.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { stackOf } from '../../../foundation/operations/core/locks.ts';
import type { StepScope } from '../../../foundation/operations/step-scope.ts';
import { DRILL_ACTOR_ID } from '../../../stacks/deploys/core/stack-actor.ts';
import { runningOperationOf } from '../../../stacks/deploys/core/stacks.ts';
import { deployStateOf, forkOf, readStack } from '../../../workloads/apps/core/stacks.ts';
import { forkActorOf } from '../../forks/core/forks.ts';
import type { RestoreOptions, RestoresApi } from './api.ts';

const REMOVAL_MS = 3_600_000;

/** Removes copies, also after their stack has got another owner. */
export const drillAdmin: Actor = { id: DRILL_ACTOR_ID, role: 'admin' };

/** A copy is made with the rights of its stack's team, so that team's quotas and grants apply. */
export const drillActorOf = (view: CatalogView, stack: string): Actor => ({
  ...forkActorOf(view, stack),
  id: DRILL_ACTOR_ID,
});

/** Starts a fork that lasts only as long as the operation of this step. Returns the id of the fork's operation. */
export async function startCopy(
  view: CatalogView,
  restores: RestoresApi['restores'],
  step: StepScope,
  request: RestoreOptions & { readonly as: string },
) {
  const { id: drill, stack = '' } = step.record;
  // An earlier steward may have started the restore.
  if (forkOf(view, request.as)?.drill === drill) return deployStateOf(view, request.as)?.operationId;
  return step.send(await restores.command(stack, { ...request, drill }, { actor: step.actor, signal: step.signal }));
}

/** Only a stack that `startCopy` has created is removed, never a user's with the same name. */
export async function removeCopy(view: CatalogView, step: StepScope, stack: string): Promise<void> {
  const isGone = () => forkOf(view, stack)?.drill === undefined;
  if (!isGone()) await step.send({ kind: 'stack.delete', stack, volumes: true }, { actor: drillAdmin });
  const what = () => msg('operations.waiting-for-operation', { id: runningOperationOf(view, stack)?.id ?? '' });
  const hasEnded = () => isGone() || runningOperationOf(view, stack) === undefined;
  await step.wait(what, hasEnded, { timeoutMs: REMOVAL_MS, isWork: true });
}

/** Returns the writes that delete the operations of a copy that is gone. Its name stays with its team, as its logs do. */
export function forgetCopy(view: CatalogView, copy: string): Write[] {
  if (readStack(view, copy) !== undefined) return [];
  return view
    .list(operationRecords.prefix())
    .filter(({ value }) => value.state !== 'running' && stackOf(value) === copy)
    .map(({ key }) => ({ key, value: undefined }));
}
