import { outageOf } from '../../../../../protocol/errors.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../../protocol/schemas/commands.ts';
import { GitHead, type Push } from '../../../../../protocol/schemas/stacks/git-stack.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  refuse,
  type Verdict,
} from '../../../../foundation/catalog/core/verdict.ts';
import { operationWrite, readOperation } from '../../../../foundation/operations/core/lifecycle.ts';
import { operationType } from '../../../../foundation/operations/core/operation-type.ts';
import { historyWrites, isOfHead, nextNumber, storedDeploysOf, withDeploy } from '../../../deploys/core/history.ts';
import { pushesOf, rollbackSince, supersedeOpen, wantedCommitOf } from '../../../deploys/core/push-states.ts';
import { type GitStackRecord, pushStateWrite, readPushState } from '../../../deploys/git-records.ts';
import { readTriggerState, triggerStateWrite } from '../../../deploys/trigger-records.ts';

const CAUSES = {
  webhook: 'push',
  poll: 'push',
  manual: 'user',
  settings: 'settings',
  'base-change': 'base-change',
} as const;
export const TRIES_PER_COMMIT = 3;

export const shortCommit = ({ commit }: Pick<Push, 'commit'>): string => commit.slice(0, 7);

export const isSameHead = (a: GitHead | undefined, b: GitHead): boolean => a?.ref === b.ref && a.commit === b.commit;

/** The id of the operation is that of its push. */
export const pushOperation = operationType('push', GitHead);

/**
 * Starts a push. It supersedes an open one, and waits for one that is being deployed. A webhook or a poll starts none for the
 * head that was pushed last, so that a lost record of the watcher cannot undo a rollback.
 */
export function addPush(
  connection: Pick<GitStackRecord, 'stack' | 'uid'>,
  { ref, commit }: GitHead,
  origin: Pick<Push, 'trigger' | 'createdBy' | 'options'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { stack } = connection;
  const cause = CAUSES[origin.trigger];
  const { problem: _solved, ...watched } = readTriggerState(view, connection);
  const seen = triggerStateWrite({ ...watched, head: { ref, commit } });
  const isKnown = isSameHead(pushesOf(view, stack).find(isOfHead), { ref, commit });
  if (cause === 'push' && isKnown && !deservesRetry(view, stack, { ref, commit })) return accept({}, seen);
  const names = { stack, commit: shortCommit({ commit }) };
  const title = msg('operation-kinds.push', names);
  const fields = { title, stack, subject: { type: 'stack' }, input: { ref, commit } } as const;
  const started = pushOperation.start(fields, view, context);
  if (!started.ok) return started;
  const { id, createdAt } = started.operation;
  const number = nextNumber(storedDeploysOf(view, stack));
  const push: Push = { number, id, cause, ref, commit, ...origin, state: 'queued', notices: [], builds: [], createdAt };
  const listed = historyWrites(view, stack, (history) => [...history, { ...push, connectionId: connection.uid }]);
  const superseded = supersedeOpen(view, stack, msg('pushes.superseded', { commit: names.commit }), context.nowMs);
  // This record tells `cleanUpPushes` that a disconnected stack may have an open push.
  const state = pushStateWrite(readPushState(view, connection));
  return {
    ...started,
    ...accept(push, state, ...(isOfHead(origin) ? [seen] : []), ...listed, ...started.writes, ...superseded),
  };
}

/** Checks whether the latest push was that of a head, and has ended through no fault of its commit. The next poll queues it again. */
export function deservesRetry(view: CatalogView, stack: string, head: GitHead | undefined): boolean {
  const all = pushesOf(view, stack);
  const [push] = all;
  if (push === undefined || !isSameHead(head, push) || rollbackSince(view, stack, push.commit)) return false;
  // It has lost against the other side of a partition.
  if (push.state === 'superseded') return true;
  const operation = readOperation(view, push.id);
  if (!pushOperation.is(operation)) return false;
  const { problem, facts } = operation;
  if (push.state !== 'failed' || !problem || push.operationId !== undefined || push.createdBy !== undefined)
    return false;
  const tries = all.filter(({ commit }) => commit === push.commit).length;
  return tries < TRIES_PER_COMMIT && (outageOf(problem.code) !== undefined || facts?.hasFailedByOutage === true);
}

export function queuePush(
  stack: GitStackRecord,
  command: CommandOf<'git-stack.push'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { trigger, ref, options = {} } = command;
  // A rollback or a push may have begun since the request was read.
  const commit = (trigger === 'settings' && wantedCommitOf(view, stack.stack)) || command.commit;
  return addPush(stack, { ref, commit }, { trigger, options, createdBy: context.actor.id }, view, context);
}

/** Lets a waiting push go on. It is planned again, and waits again if that plan differs from the confirmed one. */
export function confirmPush(
  _gitStack: GitStackRecord,
  { stack, id, planDigest }: CommandOf<'git-stack.confirm'>,
  view: CatalogView,
  { actor }: DecideContext,
): Verdict {
  const operation = readOperation(view, id);
  const push = pushesOf(view, stack).find((each) => each.id === id);
  if (push?.state !== 'waiting' || !pushOperation.is(operation))
    return refuse('conflict', msg('pushes.not-waiting', { stack }));
  const { paused: _confirmed, ...resumed } = operation;
  const confirmed = historyWrites(view, stack, (history) =>
    withDeploy(history, id, { planDigest, confirmedBy: actor.id }),
  );
  return accept({}, operationWrite(resumed), ...confirmed);
}
