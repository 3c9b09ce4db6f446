import type { ErrorCode } from '../../../../../protocol/errors.ts';
import type { MessageCode } from '../../../../../protocol/messages/english.ts';
import { fromDetail, type Message, msg, toDetail } from '../../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../../protocol/schemas/commands.ts';
import { GitHead, type Push } from '../../../../../protocol/schemas/stacks/git-stack.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../../../foundation/catalog/core/verdict.ts';
import {
  operationWrite,
  readOperation,
  supersedeOperation,
  transientCodes,
} from '../../../../foundation/operations/core/lifecycle.ts';
import { operationType } from '../../../../foundation/operations/core/operation-type.ts';
import { currentPush, isOpen, pushesOf, withPush } from '../../../deploys/core/push-states.ts';
import { type GitStackRecord, type PushState, pushStateWrite, readPushState } from '../../../deploys/git-records.ts';

const PUSHES_KEPT = 10;
const TRIES_PER_COMMIT = 3;

export const shortCommit = ({ commit }: Pick<Push, 'commit'>): string => commit.slice(0, 7);

export const isSameHead = (a: GitHead | undefined, b: GitHead): boolean => a?.ref === b.ref && a.commit === b.commit;

/** The id of the operation is that of its push. */
export const pushOperation = operationType('push', GitHead);

/** Returns the writes that end the open push of a stack. They run no undo step, so a later push can take over its builds. */
export const supersedeOpen = (view: CatalogView, { pushes }: PushState, reason: Message, nowMs: number): Write[] =>
  pushes.flatMap((push) => {
    const operation = readOperation(view, push.id);
    if (!pushOperation.is(operation) || !isOpen(currentPush(view, push))) return [];
    const { paused: _paused, ...open } = operation;
    return supersedeOperation(open, reason, nowMs);
  });

/** Starts a push. It supersedes an open one, and waits for one that is being deployed. */
export function addPush(
  state: PushState,
  { ref, commit }: GitHead,
  origin: Pick<Push, 'trigger' | 'createdBy' | 'options'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { stack } = state;
  const names = { stack, commit: shortCommit({ commit }) };
  const title = msg('operation-kinds.push', names);
  const fields = { title, stack, subject: { type: 'stack' }, input: { ref, commit } } as const;
  const started = pushOperation.start(fields, view, context);
  if (!started.ok) return started;
  const { id, createdAt } = started.operation;
  const push: Push = { id, ref, commit, ...origin, state: 'queued', notices: [], builds: [], createdAt };
  const older = state.pushes
    .filter((each, index) => index < PUSHES_KEPT - 1 || currentPush(view, each).state === 'deploying')
    .map(({ options: _options, missingVariables: _missing, ...each }) => ({ ...each, notices: [] }));
  // New variables apply to the commit that runs, which after a rollback is not the head.
  const head = origin.trigger === 'variables' ? {} : { head: { ref, commit } };
  const superseded = supersedeOpen(view, state, msg('pushes.superseded', { commit: names.commit }), context.nowMs);
  const write = pushStateWrite({ ...state, ...head, pushes: [push, ...older] });
  return { ...started, ...accept(push, write, ...started.writes, ...superseded) };
}

/** The errors that say only that the forge or the mesh is not available at this moment. */
export const OUTAGE_CODES: ReadonlySet<string> = new Set<ErrorCode>(['git-unavailable', ...transientCodes]);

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
  'placement.shutting-down',
  'registry.upstream-unreachable',
  'volumes.host-down',
  'volumes.host-unavailable',
]);

/** Checks whether a reason says that a forge, a registry or a host did not respond. */
const isOutage = ({ code, params }: Message): boolean =>
  OUTAGES.has(code) ||
  Object.values(params)
    .flat()
    .some((param) => typeof param === 'object' && isOutage(param));

/** Checks whether a push that has just ended did so through no fault of its commit. */
function deservesRetry(view: CatalogView, push: Push, all: readonly Push[]): boolean {
  // The push that replaced it was lost in a partition.
  if (push.state === 'superseded') return push === all[0];
  const { problem } = readOperation(view, push.id) ?? {};
  if (problem === undefined || push.operationId !== undefined || push.createdBy !== undefined) return false;
  const tries = all.filter(({ commit }) => commit === push.commit).length;
  return tries < TRIES_PER_COMMIT && (OUTAGE_CODES.has(problem.code) || isOutage(fromDetail(problem)));
}

/** Copies the states of a stack's pushes from their operations. It forgets the head if the next poll should queue that again. */
export function withResults(view: CatalogView, state: PushState, nowMs: number): PushState {
  const { head, ...rest } = state;
  const pushes = state.pushes.map((push): Push => {
    if (push.finishedAt !== undefined || readOperation(view, push.id)) return currentPush(view, push);
    const reason = msg('pushes.operation-gone', { id: push.id, stack: state.stack });
    return { ...push, state: 'failed', ...toDetail(reason), finishedAt: timestamp({ nowMs }) };
  });
  const isRetried = pushes.some(
    (push, index) =>
      push.state !== state.pushes[index]?.state && isSameHead(head, push) && deservesRetry(view, push, pushes),
  );
  return { ...(isRetried ? rest : state), pushes };
}

export function queuePush(
  stack: GitStackRecord,
  command: CommandOf<'git-stack.push'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { trigger, options = {} } = command;
  return addPush(readPushState(view, stack), command, { trigger, options, createdBy: context.actor.id }, view, context);
}

/** Lets a waiting push go on. It is planned again, and waits again if that plan differs from the confirmed one. */
export function confirmPush(
  gitStack: GitStackRecord,
  { stack, id, planDigest }: CommandOf<'git-stack.confirm'>,
  view: CatalogView,
  { actor }: DecideContext,
): Verdict {
  const operation = readOperation(view, id);
  const push = pushesOf(view, stack).find((each) => each.id === id);
  if (push?.state !== 'waiting' || !pushOperation.is(operation))
    return refuse('conflict', msg('pushes.not-waiting', { stack }));
  const { paused: _confirmed, ...resumed } = operation;
  const confirmed = withPush(readPushState(view, gitStack), id, { planDigest, confirmedBy: actor.id });
  return accept({}, pushStateWrite(confirmed), operationWrite(resumed));
}
