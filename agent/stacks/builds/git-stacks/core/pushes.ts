import { newId } from '../../../../../protocol/ids.ts';
import type { MessageCode } from '../../../../../protocol/messages/english.ts';
import { type Message, msg } from '../../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../../protocol/schemas/commands.ts';
import type { GitHead, Push } from '../../../../../protocol/schemas/stacks/git-stack.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
} from '../../../../foundation/catalog/core/verdict.ts';
import type { Context } from '../../../../foundation/lib/core/context.ts';
import { isOpen, withPush } from '../../../deploys/core/push-states.ts';
import { type GitStackRecord, type PushState, pushStateWrite, readPushState } from '../../../deploys/git-records.ts';

const PUSHES_KEPT = 10;
const TRIES_PER_COMMIT = 3;

export const shortCommit = ({ commit }: Pick<Push, 'commit'>): string => commit.slice(0, 7);

export const isSameHead = (a: GitHead | undefined, b: GitHead): boolean => a?.ref === b.ref && a.commit === b.commit;

export const endPush = (
  pushes: PushState,
  id: string,
  state: 'succeeded' | 'failed' | 'superseded',
  nowMs: number,
  reason?: Message,
): PushState => withPush(pushes, id, { state, finishedAt: timestamp({ nowMs }) }, reason);

/** Queues a push. It supersedes an open one, and waits for one that is being deployed. */
export function addPush(
  state: PushState,
  { ref, commit }: GitHead,
  origin: Pick<Push, 'trigger' | 'createdBy' | 'options'>,
  context: Context,
): PushState {
  const id = newId('push', context.nowMs, context.rng);
  const push: Push = {
    id,
    ref,
    commit,
    ...origin,
    state: 'queued',
    notices: [],
    builds: [],
    createdAt: timestamp(context),
  };
  const open = state.pushes.find(isOpen);
  const reason = msg('pushes.superseded', { commit: shortCommit(push) });
  const older = (open ? endPush(state, open.id, 'superseded', context.nowMs, reason) : state).pushes
    .filter((each, index) => index < PUSHES_KEPT - 1 || each.state === 'deploying')
    .map(({ options: _options, missingVariables: _missing, ...each }) => ({ ...each, notices: [] }));
  // New variables apply to the commit that runs, which after a rollback is not the head.
  return { ...state, ...(origin.trigger !== 'variables' && { head: { ref, commit } }), pushes: [push, ...older] };
}

/** A plan or a build keeps only the message of such a failure, not its error code. */
const OUTAGES: ReadonlySet<string> = new Set<MessageCode>([
  'apps.resolve-timed-out',
  'build-source.fetch-failed',
  'build-source.lfs-connection',
  'build-source.unknown-host',
  'images.not-replicated',
  'mesh.host-timed-out',
  'placement.engine-unreachable',
  'placement.host-dead',
  'placement.host-left',
  'placement.no-response',
  'registry.upstream-unreachable',
  'volumes.host-down',
  'volumes.host-unavailable',
]);

/** Checks whether a reason says that a forge, a registry or a host did not respond. */
export const isOutage = ({ code, params }: Message): boolean =>
  OUTAGES.has(code) ||
  Object.values(params)
    .flat()
    .some((param) => typeof param === 'object' && isOutage(param));

/** Forgets the head of a push that failed through no fault of its commit, so that the next poll queues it again. */
export function withRetry(state: PushState, push: Push): PushState {
  const { head, ...rest } = state;
  const tries = state.pushes.filter(({ commit }) => commit === push.commit).length;
  return push.createdBy === undefined && isSameHead(head, push) && tries < TRIES_PER_COMMIT ? rest : state;
}

export function queuePush(
  stack: GitStackRecord,
  command: CommandOf<'git-stack.push'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { trigger, options = {} } = command;
  const origin = { trigger, options, createdBy: context.actor.id };
  const state = addPush(readPushState(view, stack), command, origin, context);
  return accept({ ...state.pushes[0] }, pushStateWrite(state));
}

/** Lets a waiting push go on. It is planned again, and waits again if that plan differs from the confirmed one. */
export function confirmPush(
  gitStack: GitStackRecord,
  { stack, id, planDigest }: CommandOf<'git-stack.confirm'>,
  view: CatalogView,
  { actor }: DecideContext,
): Verdict {
  const state = readPushState(view, gitStack);
  const push = state.pushes.find((each) => each.id === id);
  if (push?.state !== 'waiting') return refuse('conflict', msg('pushes.not-waiting', { stack }));
  const confirmed = withPush(state, id, { state: 'queued', planDigest, confirmedBy: actor.id });
  return accept({}, pushStateWrite(confirmed));
}
