import { fromDetail, type Message, msg } from '../../../../../protocol/messages/message.ts';
import type { Push } from '../../../../../protocol/schemas/stacks/git-stack.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { readOperation } from '../../../../foundation/operations/core/lifecycle.ts';
import { deployStateOf } from '../../../../workloads/apps/core/stacks.ts';
import { runningOperationOf } from '../../../deploys/core/stacks.ts';
import type { PushState } from '../../../deploys/git-records.ts';
import { buildRecords } from '../../records.ts';
import { isUnderWay } from './images.ts';

/** Builds and operations raise their own alerts, so their failures have their own events. */
export type Outcome = 'succeeded' | 'failed' | 'build-failed' | 'deploy-failed';

type Step = { readonly push: Push } & (
  | { readonly type: 'plan' }
  | { readonly type: 'pause'; readonly reason: Message }
  | { readonly type: 'end'; readonly outcome: Outcome; readonly reason?: Message }
);

/** Decides what a stack's pushes need next, from records alone. Returns undefined while they wait for a build, a deploy or a member. */
export function nextStep(view: CatalogView, state: PushState): Step | undefined {
  const { stack, pushes, work } = state;
  const deployState = deployStateOf(view, stack);
  for (const push of pushes) {
    const { operationId: id } = push;
    if (push.state !== 'deploying' || id === undefined) continue;
    const operation = readOperation(view, id);
    if (operation?.state === 'running') continue;
    if (operation?.problem)
      return { type: 'end', push, outcome: 'deploy-failed', reason: fromDetail(operation.problem) };
    // The record of an operation expires, and may be missing after a restore.
    if (operation || deployState?.revisions.some(({ operationId }) => operationId === id))
      return { type: 'end', push, outcome: 'succeeded' };
    return { type: 'end', push, outcome: 'failed', reason: msg('pushes.operation-gone', { id, stack }) };
  }
  const [push] = pushes;
  if (push?.state !== 'queued' && push?.state !== 'building') return undefined;
  if (work?.pushId !== push.id) return { type: 'plan', push };
  const reason = buildFailureOf(view, stack, push);
  if (reason !== undefined) return { type: 'end', push, outcome: 'build-failed', reason };
  if (work.builds.some((build) => isUnderWay(view, stack, build))) return undefined;
  const running = runningOperationOf(view, stack);
  return running
    ? { type: 'pause', push, reason: msg('pushes.after-operation', { id: running.id }) }
    : { type: 'plan', push };
}

function buildFailureOf(view: CatalogView, stack: string, { builds, commit }: Push): Message | undefined {
  for (const { services, buildId: id } of builds) {
    const { state, source, detail = '', codedDetail } = view.get(buildRecords.key({ stack, id })) ?? {};
    // A build that was taken over from an earlier push is repeated, because a force push may have removed its commit.
    if (state === 'cancelled' || (state === 'failed' && source?.type === 'git' && source.commit === commit))
      return msg('pushes.build-failed', { services, id, reason: fromDetail({ detail, codedDetail }) });
  }
  return undefined;
}
