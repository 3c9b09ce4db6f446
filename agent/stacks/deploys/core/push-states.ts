import type { OperationId } from '../../../../protocol/ids.ts';
import type { Detail } from '../../../../protocol/messages/message.ts';
import { fromDetail, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { OperationRecord, SequentialRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { StepName, StepRecord } from '../../../../protocol/schemas/foundation/operation-step.ts';
import type { GitAuth } from '../../../../protocol/schemas/stacks/build-definition.ts';
import type { Push } from '../../../../protocol/schemas/stacks/git-stack.ts';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { type CatalogView, type Refused, refuse, type Write } from '../../../foundation/catalog/core/verdict.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { type GitStackRecord, gitStackRecords, type PushState, pushStateWrite, readPushState } from '../git-records.ts';

const DETAIL_LENGTH = 2_048;

/** The name of a stack's generated deploy key starts with this. No build definition can have that name. */
export const DEPLOY_KEY_PREFIX = 'stack.deploy-key-';

/** Returns a stack's deploy key, if Shoal has generated it. */
export function generatedKeyOf(stack: GitStackRecord | undefined): GitAuth | undefined {
  const auth = stack?.pin ? undefined : stack?.settings.auth;
  return auth?.type === 'deploy-key' && auth.secret?.startsWith(DEPLOY_KEY_PREFIX) ? auth : undefined;
}

/** Checks whether a push may still be deployed. Only the newest one can be open. */
export const isOpen = ({ state }: Push): boolean => state === 'queued' || state === 'building' || state === 'waiting';

/** Changes one stored push. Fields that are undefined are removed. */
export function withPush(state: PushState, id: string, change: { [F in keyof Push]?: Push[F] | undefined }): PushState {
  const changed = (push: Push) =>
    Object.fromEntries(Object.entries({ ...push, ...change }).filter(([, value]) => value !== undefined)) as Push;
  return { ...state, pushes: state.pushes.map((push) => (push.id === id ? changed(push) : push)) };
}

/** Returns the stack operation that the operation of a push has started. */
export const deployIdOf = (operation: OperationRecord | undefined): OperationId | undefined =>
  operation?.kind === 'push' ? operation.steps.flatMap(({ operationIds = [] }) => operationIds)[0] : undefined;

const hasVerb = ({ path: [name = ''] }: StepRecord, verb: StepName): boolean => name.startsWith(`${verb} `);

/** Returns the state of a push that has not ended, and what it waits for. */
function progressOf({ steps, paused }: SequentialRecord): { state: Push['state']; reason?: Detail | undefined } {
  if (paused !== undefined) return { state: 'waiting', reason: paused };
  const wait = steps.findLast((step) => hasVerb(step, 'build-commit') || hasVerb(step, 'confirm-commit'));
  // The push lists its builds, and a confirmation ends a moment before its step does.
  const { detail, codedDetail } = steps.find((step) => step.state === 'waiting' && step !== wait) ?? {};
  const reason = detail === undefined ? undefined : { detail, ...(codedDetail && { codedDetail }) };
  return { state: wait && hasVerb(wait, 'build-commit') ? 'building' : 'queued', reason };
}

/** Returns a stored push with the state of its operation. The stored state applies only once the operation has expired. */
export function currentPush(view: CatalogView, stored: Push): Push {
  const operation = readOperation(view, stored.id);
  if (operation?.kind !== 'push') return stored;
  const { detail: _text, codedDetail: _coded, finishedAt: _end, ...facts } = stored;
  const operationId = deployIdOf(operation) ?? stored.operationId;
  const inState = (state: Push['state'], reason?: Detail): Push => ({
    ...facts,
    state,
    ...(reason && toDetail(fromDetail(reason), DETAIL_LENGTH)),
    ...(operationId && { operationId }),
    ...(operation.finishedAt && { finishedAt: operation.finishedAt }),
  });
  const { state, problem } = operation;
  if (state === 'succeeded') return inState(state);
  if (state === 'cancelled' && problem?.code === 'superseded') return inState('superseded', problem);
  if (state !== 'running') return inState('failed', problem);
  if (operationId !== undefined) return inState('deploying');
  const progress = progressOf(operation);
  return inState(progress.state, progress.reason);
}

/** Returns the pushes of a stack, newest first. */
export function pushesOf(view: CatalogView, stack: string | undefined): Push[] {
  const gitStack = stack === undefined ? undefined : view.get(gitStackRecords.key(stack));
  return gitStack === undefined ? [] : readPushState(view, gitStack).pushes.map((push) => currentPush(view, push));
}

/** Returns the write that gives a push its operation. A push that was superseded or disconnected meanwhile is refused. */
export function startPush(
  view: CatalogView,
  id: string,
  { stack, id: operationId }: { readonly stack: string; readonly id: OperationId },
): Write[] | Refused {
  const gitStack = view.get(gitStackRecords.key(stack));
  if (gitStack === undefined || !pushesOf(view, stack).some((push) => push.id === id && isOpen(push)))
    return refuse('conflict', msg('stacks.changed', { stack }));
  return [pushStateWrite(withPush(readPushState(view, gitStack), id, { operationId }))];
}

/** Adds its repository to a stack. It is not `running` while its latest commit is not deployed. */
export function withGit(view: CatalogView, stack: Stack): Stack {
  const record = view.get(gitStackRecords.key(stack.name));
  if (record === undefined) return stack;
  const { head, problem } = readPushState(view, record);
  const pushes = pushesOf(view, stack.name);
  const { url, branch = head?.ref.replace(/^refs\/heads\//, '') } = record.settings;
  const [push] = pushes;
  const { subject } = pushes.find((one) => one.subject && one.commit === stack.revisions.at(-1)?.commit) ?? {};
  const git = {
    url,
    ...(branch && { branch }),
    ...(subject && { subject }),
    ...(problem && { problem }),
    ...(push && { push }),
  };
  if (push?.state === 'queued' || push?.state === 'building' || push?.state === 'deploying')
    return { ...stack, git, status: 'deploying' };
  if (stack.status !== 'running' && stack.status !== 'empty') return { ...stack, git };
  const isEmpty = !stack.apps.some(({ isFromSource }) => isFromSource);
  if (isEmpty && push?.state === 'failed') return { ...stack, git, status: 'failed' };
  const isBehind = isEmpty || problem !== undefined || push?.state === 'failed' || push?.state === 'waiting';
  return { ...stack, git, status: isBehind ? 'degraded' : 'running' };
}
