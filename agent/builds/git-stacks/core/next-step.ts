import { fromDetail, type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Push } from '../../../../protocol/schemas/git-stack.ts';
import type { CatalogView } from '../../../catalog/core/verdict.ts';
import { readOperation } from '../../../operations/core/lifecycle.ts';
import { runningOperationOf } from '../../../stacks/core/stacks.ts';
import type { PushState } from '../../../stacks/git-records.ts';
import { stackRecords } from '../../../stacks/records.ts';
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
  const { group, pushes, work } = state;
  for (const push of pushes) {
    const operation = push.state === 'deploying' && push.operationId && readOperation(view, push.operationId);
    if (!operation || operation.state === 'running') continue;
    if (operation.problem === undefined) return { type: 'end', push, outcome: 'succeeded' };
    return { type: 'end', push, outcome: 'deploy-failed', reason: fromDetail(operation.problem) };
  }
  const [push] = pushes;
  if (push?.state !== 'queued' && push?.state !== 'building') return undefined;
  if (work?.pushId !== push.id) return { type: 'plan', push };
  const reason = buildFailureOf(view, group, push);
  if (reason !== undefined) return { type: 'end', push, outcome: 'build-failed', reason };
  if (work.builds.some((build) => isUnderWay(view, group, build))) return undefined;
  const running = runningOperationOf(view, view.get(stackRecords.key(group)));
  return running
    ? { type: 'pause', push, reason: msg('pushes.after-operation', { id: running.id }) }
    : { type: 'plan', push };
}

function buildFailureOf(view: CatalogView, group: string, { builds, commit }: Push): Message | undefined {
  for (const { services, buildId: id } of builds) {
    const { state, source, detail = '', codedDetail } = view.get(buildRecords.key({ group, id })) ?? {};
    // A build that was taken over from an earlier push is repeated, because a force push may have removed its commit.
    if (state === 'cancelled' || (state === 'failed' && source?.type === 'git' && source.commit === commit))
      return msg('pushes.build-failed', { services, id, reason: fromDetail({ detail, codedDetail }) });
  }
  return undefined;
}
