import type { OperationId } from '../../../../protocol/ids.ts';
import type { Detail, Message } from '../../../../protocol/messages/message.ts';
import { fromDetail, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { OperationRecord, SequentialRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { GitAuth } from '../../../../protocol/schemas/stacks/build-definition.ts';
import type { DeployRecord } from '../../../../protocol/schemas/stacks/deploy.ts';
import type { Push } from '../../../../protocol/schemas/stacks/git-stack.ts';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { refName } from '../../../../protocol/stacks/build-summary.ts';
import { type CatalogView, timestamp, type Write } from '../../../foundation/catalog/core/verdict.ts';
import { readOperation, supersedeOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { runningOperationsOf } from '../../../foundation/operations/core/locks.ts';
import { deployStateOf } from '../../../workloads/apps/core/stacks.ts';
import { type GitStackRecord, gitStackRecords } from '../git-records.ts';
import { readTriggerState } from '../trigger-records.ts';
import { historyWrites, isOfHead, isStandingRollback, storedDeploysOf } from './history.ts';

const DETAIL_LENGTH = 2_048;

/** The name of a stack's generated deploy key starts with this. No build definition can have that name. */
export const DEPLOY_KEY_PREFIX = 'stack.deploy-key-';

/** Returns a stack's deploy key, if Shoal has generated it. */
export function generatedKeyOf(stack: GitStackRecord | undefined): GitAuth | undefined {
  const auth = stack?.pin ? undefined : stack?.settings.auth;
  return auth?.type === 'deploy-key' && auth.secret?.startsWith(DEPLOY_KEY_PREFIX) ? auth : undefined;
}

/** Checks whether a push may still be deployed. Only the newest one can be open. */
export const isOpen = ({ state }: DeployRecord): boolean =>
  state === 'queued' || state === 'building' || state === 'waiting';

/** Returns the stack operation that the operation of a push has started. */
export const deployIdOf = (operation: OperationRecord | undefined): OperationId | undefined =>
  operation?.kind === 'push' ? operation.steps.flatMap(({ operationIds = [] }) => operationIds)[0] : undefined;

/** Returns the state of a push that has not ended, and what it waits for. */
function progressOf({ steps, paused, facts = {} }: SequentialRecord): {
  state: Push['state'];
  reason?: Detail | undefined;
} {
  if (paused !== undefined) return { state: 'waiting', reason: paused };
  // The push lists its builds, and a confirmation ends a moment before its step does.
  const waiting = facts.isWaitExpected ? undefined : steps.find(({ state }) => state === 'waiting');
  const { detail, codedDetail } = waiting ?? {};
  const reason = detail === undefined ? undefined : { detail, ...(codedDetail && { codedDetail }) };
  return { state: facts.isBuilding ? 'building' : 'queued', reason };
}

/** Returns a stored deploy with the state of its operation. Once its result is stored, that applies. */
function withState(view: CatalogView, stored: DeployRecord): DeployRecord {
  const operation = stored.finishedAt === undefined ? readOperation(view, stored.id) : undefined;
  if (operation === undefined) return stored;
  const operationId = deployIdOf(operation) ?? stored.operationId;
  const inState = (state: DeployRecord['state'], reason?: Detail): DeployRecord => ({
    ...stored,
    state,
    ...(reason && toDetail(fromDetail(reason), DETAIL_LENGTH)),
    ...(operationId && { operationId }),
    ...(operation.finishedAt && { finishedAt: operation.finishedAt }),
  });
  const { state, problem } = operation;
  if (state === 'succeeded') return inState(state);
  if (state === 'superseded' && problem !== undefined) return inState('superseded', problem);
  if (state !== 'running') return inState('failed', problem);
  if (operationId !== undefined || operation.kind !== 'push') return inState('deploying');
  const progress = progressOf(operation);
  return inState(progress.state, progress.reason);
}

/** Returns the deploys of a stack, newest first. */
export const deploysOf = (view: CatalogView, stack: string): DeployRecord[] =>
  storedDeploysOf(view, stack)
    .map((deploy) => withState(view, deploy))
    .reverse();

/** Returns the deploys that a stack's current connection to its repository has made, newest first. */
export function pushesOf(view: CatalogView, stack: string | undefined): Push[] {
  const gitStack = stack === undefined ? undefined : view.get(gitStackRecords.key(stack));
  if (gitStack === undefined) return [];
  return deploysOf(view, gitStack.stack).filter((deploy): deploy is Push => deploy.connectionId === gitStack.uid);
}

/** Returns the write that copies the results of ended operations to a stack's history, which is kept for longer. */
export function resultWrites(view: CatalogView, stack: string, nowMs: number): Write[] {
  const retained: readonly string[] = deployStateOf(view, stack)?.retained ?? [];
  const resultOf = (stored: DeployRecord): DeployRecord => {
    const { id, operationId = '', finishedAt } = stored;
    if (finishedAt !== undefined) return stored;
    const current = withState(view, stored);
    if (readOperation(view, id)) return current.finishedAt ? current : stored;
    const ended = { ...stored, finishedAt: timestamp({ nowMs }) };
    if (retained.includes(operationId)) return { ...ended, state: 'succeeded' };
    return { ...ended, state: 'failed', ...toDetail(msg('pushes.operation-gone', { id, stack })) };
  };
  const isDue = storedDeploysOf(view, stack).some((stored) => resultOf(stored) !== stored);
  return isDue ? historyWrites(view, stack, (history) => history.map(resultOf)) : [];
}

/**
 * Returns the writes that end the open push of a stack. They run no undo step, so a later push can take over its builds.
 *
 * @param commit spares a push of any other commit
 */
export const supersedeOpen = (view: CatalogView, stack: string, reason: Message, nowMs: number, commit?: string) =>
  runningOperationsOf(view).flatMap((operation): Write | [] => {
    if (operation.kind !== 'push' || operation.stack !== stack || deployIdOf(operation)) return [];
    const push = storedDeploysOf(view, stack).find(({ id }) => id === operation.id);
    if (push?.operationId !== undefined || (commit !== undefined && push?.commit !== commit)) return [];
    const { paused: _paused, ...open } = operation;
    return supersedeOperation(open, reason, nowMs);
  });

/** Returns the commit that a change of settings deploys: the one that is under way, or else that of the stack's source. */
export function wantedCommitOf(view: CatalogView, stack: string): string | undefined {
  const { retained = [], attemptId = retained.at(-1) } = deployStateOf(view, stack) ?? {};
  const deploys = deploysOf(view, stack);
  const wanted =
    deploys.find(isOpen) ??
    deploys.find(({ state }) => state === 'deploying') ??
    deploys.find(({ operationId }) => operationId !== undefined && operationId === attemptId);
  return wanted?.commit;
}

/** Returns the latest rollback since a commit was first pushed. */
export function rollbackSince(view: CatalogView, stack: string, commit: string): DeployRecord | undefined {
  const deploys = deploysOf(view, stack);
  const index = deploys.findLastIndex((deploy) => isOfHead(deploy) && deploy.commit === commit);
  return deploys.slice(0, Math.max(0, index)).find(isStandingRollback);
}

/** Returns the latest commit of a git stack, if a rollback keeps it from being deployed. */
export function holdOf(view: CatalogView, stack: string): { deploy: number; commit: string } | undefined {
  const { commit } = pushesOf(view, stack).find(isOfHead) ?? {};
  if (commit === undefined || commit === wantedCommitOf(view, stack)) return undefined;
  const rollback = rollbackSince(view, stack, commit);
  return rollback && { deploy: rollback.number, commit };
}

/** Adds its repository to a stack. A push that is in progress counts as a deploy. */
export function withGit(view: CatalogView, stack: Stack): Stack {
  const record = view.get(gitStackRecords.key(stack.name));
  if (record === undefined) return stack;
  const { head, problem } = readTriggerState(view, record);
  const { url, branch = head && refName(head.ref) } = record.settings;
  const [push] = pushesOf(view, stack.name);
  const hold = holdOf(view, stack.name);
  const git = {
    url,
    ...(branch && { branch }),
    ...(hold && { hold }),
    ...(problem && { problem }),
    ...(push && { push }),
  };
  if (push?.state === 'queued' || push?.state === 'building' || push?.state === 'deploying')
    return { ...stack, git, status: 'deploying' };
  if (stack.status !== 'deployed' && stack.status !== 'empty') return { ...stack, git };
  const isEmpty = !stack.apps.some(({ isFromSource }) => isFromSource);
  return { ...stack, git, status: isEmpty && push?.state === 'failed' ? 'failed' : stack.status };
}
