import { type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { StackOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { GitAuth } from '../../../../protocol/schemas/stacks/build-definition.ts';
import type { Push } from '../../../../protocol/schemas/stacks/git-stack.ts';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { type CatalogView, type Refused, refuse, type Write } from '../../../foundation/catalog/core/verdict.ts';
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

/** Changes one push. Its earlier reason is dropped, and so is its confirmation if it waits again. */
export function withPush(state: PushState, id: string, change: Partial<Push>, reason?: Message): PushState {
  const changed = ({ detail: _text, codedDetail: _coded, confirmedBy, ...push }: Push): Push => ({
    ...push,
    ...(confirmedBy && change.state !== 'waiting' && { confirmedBy }),
    ...change,
    ...(reason && toDetail(reason, DETAIL_LENGTH)),
  });
  return { ...state, pushes: state.pushes.map((push) => (push.id === id ? changed(push) : push)) };
}

/** Returns the write that gives a push its operation. A push that was superseded or disconnected meanwhile is refused. */
export function startPush(
  view: CatalogView,
  id: string,
  { stack, id: operationId }: StackOperationRecord,
): Write[] | Refused {
  const gitStack = view.get(gitStackRecords.key(stack));
  const state = gitStack && readPushState(view, gitStack);
  if (!state?.pushes.some((push) => push.id === id && isOpen(push)))
    return refuse('conflict', msg('stacks.changed', { stack }));
  return [pushStateWrite(withPush(state, id, { state: 'deploying', operationId }))];
}

/** Adds its repository to a stack. It is not `running` while its latest commit is not deployed. */
export function withGit(view: CatalogView, stack: Stack): Stack {
  const record = view.get(gitStackRecords.key(stack.name));
  if (record === undefined) return stack;
  const { head, problem, pushes } = readPushState(view, record);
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
