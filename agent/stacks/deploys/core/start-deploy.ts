import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { DeployRecord } from '../../../../protocol/schemas/stacks/deploy.ts';
import type { StackInput } from '../../../../protocol/schemas/stacks/stack-operation.ts';
import type { DeployState } from '../../../../protocol/schemas/workloads/stack.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { deployStateOf, markChanged, refuseNewStack } from '../../../workloads/apps/core/stacks.ts';
import { chunkRecords, settingsRecords } from '../records.ts';
import { currentDeployOf, nextNumber, storedDeploysOf, withDeploy } from './history.ts';
import { asStackRun, type StackKind, type StackRun, startOnStack } from './operation-types.ts';
import { isOpen, pushesOf, supersedeOpen } from './push-states.ts';
import { acceptOperation, deployStateWrite, runningOperationOf, splitContent } from './stacks.ts';

// The stage *start*: the stack's steward decides the command `stack.deploy`. It does not plan again.
//
// - While an operation runs, the same request joins it, and any other is refused. A push never joins.
// - A plan is refused if what it was made from has changed, for example because another deploy has started since.
// - The change set, the deploy state, the history and the operation are written together, so any later steward can continue.

type DeployCommand = CommandOf<'stack.deploy'>;

/** Stores a planned deploy and starts its operation. */
export function startDeploy(
  command: DeployCommand,
  view: CatalogView,
  context: DecideContext,
  kind: StackKind = command.rollbackTo === undefined ? 'stack-deploy' : 'stack-rollback',
  options: Pick<StackInput, 'copiesData' | 'backup'> = {},
): Verdict {
  const { stack, apps, digest, pushId } = command;
  const refused = refuseNewStack(view, stack);
  if (refused !== undefined) return refused;
  const running = runningOperationOf(view, stack);
  if (running?.input.digest === digest && pushId === undefined) return acceptOperation(running, []);
  if (running !== undefined) return refuse('in-progress', msg('stacks.in-progress', { stack, id: running.id }));
  if (isOutdated(view, command)) return refuse('conflict', msg('stacks.changed', { stack }));

  const started = startOnStack(kind, stack, { apps, digest, ...options }, view, context);
  if (!started.ok) return started;
  const operation = asStackRun(started.operation);
  return acceptOperation(operation, [
    ...chunkWrites(command, operation),
    ...pushesReplacedBy(view, command, context.nowMs),
    stackWrite(view, command, operation, context.nowMs),
    ...started.writes,
  ]);
}

/** Checks whether the stack has changed since the command was planned. */
function isOutdated(view: CatalogView, { stack, basedOn, content, source, pushId }: DeployCommand): boolean {
  const hasNewerOperation = deployStateOf(view, stack)?.operationId !== basedOn;
  // It was planned while an operation ran, and could only have joined that one.
  const lacksChangeSet = content === '';
  const savedId = view.get(settingsRecords.key(stack))?.id ?? '';
  const lacksSettings = source?.settingsId !== undefined && source.settingsId !== savedId;
  const isPushGone = pushId !== undefined && !pushesOf(view, stack).some((push) => push.id === pushId && isOpen(push));
  return hasNewerOperation || lacksChangeSet || lacksSettings || isPushGone;
}

const chunkWrites = ({ stack, content }: DeployCommand, { id }: StackRun): Write[] =>
  splitContent(content).map((value, index) => ({ key: chunkRecords.key(stack, id, index), value }));

/** Returns the write that makes a deploy the stack's latest operation, and adds it to the history. */
function stackWrite(view: CatalogView, command: DeployCommand, operation: StackRun, nowMs: number): Write {
  const { stack, ttlMs } = command;
  const state = stateDuring(deployStateOf(view, stack), command, operation, nowMs);
  const write = deployStateWrite(view, stack, state, nowMs, historyWith(view, command, operation));
  // After a partition, the side that has set the time to live later wins.
  return ttlMs === undefined ? write : { ...write, value: markChanged(write.value, 'expiryMs', nowMs) };
}

/** Returns the deploy state while a deploy runs. Its source is only the `nextSource` until it has ended. */
function stateDuring(
  before: DeployState | undefined,
  { inventory, source, ttlMs }: DeployCommand,
  operation: StackRun,
  nowMs: number,
): DeployState {
  // A source that was removed starts from scratch, although the stack remembers its data.
  const live = before?.isRemoved ? undefined : before;
  const expiresAt = ttlMs === undefined ? live?.expiresAt : expiryOf(ttlMs, nowMs);
  return {
    retained: before?.retained ?? [],
    createdAt: live?.createdAt ?? operation.createdAt,
    operationId: operation.id,
    inventory,
    ...(before?.sourceDigest && { sourceDigest: before.sourceDigest }),
    ...(before?.attemptId && { attemptId: before.attemptId }),
    ...(source && { nextSource: source }),
    ...(before?.isIncomplete && { isIncomplete: true }),
    ...(expiresAt && { expiresAt, temporarySince: before?.temporarySince ?? operation.createdAt }),
  };
}

/** A time to live of 0 cancels the expiry. */
const expiryOf = (ttlMs: number, nowMs: number): string | undefined =>
  ttlMs > 0 ? timestamp({ nowMs: nowMs + ttlMs }) : undefined;

/** Returns a stack's history with a deploy that begins to change its apps. A push is listed already. */
function historyWith(view: CatalogView, command: DeployCommand, operation: StackRun): DeployRecord[] {
  const { stack, pushId, cause = 'user', rollbackTo, notices = [], source: { commit } = {} } = command;
  const { id, createdAt, actor } = operation;
  const history = storedDeploysOf(view, stack);
  const apps = command.apps.filter(({ change }) => change !== 'unchanged');
  const begun = { operationId: id, apps, ...withoutUndefined({ previous: currentDeployOf(view, stack)?.number }) };
  if (pushId !== undefined) return withDeploy(history, pushId, begun);
  const { subject, author } = history.findLast((each) => each.subject && each.commit === commit) ?? {};
  const createdBy = cause === 'automatic-rollback' ? undefined : actor;
  const facts = withoutUndefined({ createdBy, commit, subject, author, rollbackTo });
  const number = nextNumber(history);
  return [...history, { number, id, cause, state: 'deploying', createdAt, notices, builds: [], ...facts, ...begun }];
}

/** A rollback ends the open push, which would undo it. After an automatic one, another commit goes on, because it may be the fix. */
function pushesReplacedBy(view: CatalogView, { stack, cause, rollbackTo }: DeployCommand, nowMs: number) {
  if (rollbackTo === undefined) return [];
  const commit = cause === 'automatic-rollback' ? (currentDeployOf(view, stack)?.commit ?? '') : undefined;
  return supersedeOpen(view, stack, msg('pushes.rolled-back'), nowMs, commit);
}
