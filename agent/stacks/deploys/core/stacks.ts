import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { DeployRecord } from '../../../../protocol/schemas/stacks/deploy.ts';
import type { StackPart } from '../../../../protocol/schemas/stacks/stack.ts';
import { isStackOperation, type StackInput } from '../../../../protocol/schemas/stacks/stack-operation.ts';
import type { DeployState, StackRecord } from '../../../../protocol/schemas/workloads/stack.ts';
import { overlay } from '../../../foundation/catalog/core/overlay.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import {
  deployStateOf,
  forkOf,
  markChanged,
  newStack,
  putStack,
  readStack,
  refuseNewStack,
} from '../../../workloads/apps/core/stacks.ts';
import { withStop } from '../../../workloads/apps/core/stopped-stacks.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { gitStackRecords } from '../git-records.ts';
import { chunkRecords, settingsRecords } from '../records.ts';
import { currentDeployOf, nextNumber, stillRetained, storedDeploysOf, withDeploy, withHistory } from './history.ts';
import { inventoryOf, remainingOf, union } from './inventory.ts';
import type { StackKind, StackRun } from './operation-types.ts';
import { asStackRun, startOnStack } from './operation-types.ts';
import { othersOf, refuseOthers } from './others.ts';
import { generatedKeyOf, isOpen, pushesOf, supersedeOpen } from './push-states.ts';
import { releaseCommandJobsOf } from './release-command-jobs.ts';

const CHUNK_LENGTH = limits.recordBytes / 2;
/** The `volumesSince` of a removal that deletes all volumes. */
export const EPOCH = timestamp({ nowMs: 0 });

/** Returns the operation that is running on a stack's source. */
export const runningOperationOf = (view: CatalogView, stack: string): StackRun | undefined =>
  ifRunning(view, deployStateOf(view, stack));

/** Returns the latest operation of a deploy state, if it is running. */
export function ifRunning(view: CatalogView, state: DeployState | undefined): StackRun | undefined {
  const operation = state && view.get(operationRecords.key(state.operationId));
  return operation?.state === 'running' && isStackOperation(operation) ? operation : undefined;
}

/** Returns the write that replaces a stack's deploy state, and creates the stack if needed. */
export function deployStateWrite(
  view: CatalogView,
  stack: string,
  deploys: DeployState,
  nowMs?: number,
  history = storedDeploysOf(view, stack),
): Write & { readonly value: StackRecord } {
  const record = readStack(view, stack) ?? newStack(view, stack, deploys.createdAt);
  const value = withHistory(markChanged({ ...record, deploys }, 'deploysMs', nowMs), history);
  return { key: stackRecords.key(stack), value };
}

/** Returns a stack's history with a deploy that begins to change its apps. A push is listed already. */
function historyWith(view: CatalogView, command: CommandOf<'stack.deploy'>, operation: StackRun): DeployRecord[] {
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
function pushesReplacedBy(view: CatalogView, { stack, cause, rollbackTo }: CommandOf<'stack.deploy'>, nowMs: number) {
  if (rollbackTo === undefined) return [];
  const commit = cause === 'automatic-rollback' ? (currentDeployOf(view, stack)?.commit ?? '') : undefined;
  return supersedeOpen(view, stack, msg('pushes.rolled-back'), nowMs, commit);
}

const accepted = (operation: StackRun, writes: readonly Write[]): Verdict => ({
  ok: true,
  writes,
  body: operation,
  primaryKey: stackRecords.key(operation.stack),
  operation,
});

/** Splits encrypted changes into pieces that each fit in a record. */
export function splitContent(content: string) {
  const count = Math.ceil(content.length / CHUNK_LENGTH);
  return Array.from({ length: count }, (_, index) => ({
    text: content.slice(index * CHUNK_LENGTH, (index + 1) * CHUNK_LENGTH),
    count,
  }));
}

/** Stores a planned deploy and starts its operation. A plan is valid only if no other operation has started since. */
export function deployStack(
  command: CommandOf<'stack.deploy'>,
  view: CatalogView,
  context: DecideContext,
  kind: StackKind = command.rollbackTo === undefined ? 'stack-deploy' : 'stack-rollback',
  options: Pick<StackInput, 'copiesData' | 'backup'> = {},
): Verdict {
  const { stack, digest, content, inventory, ttlMs, source } = command;
  const refused = refuseNewStack(view, stack);
  if (refused !== undefined) return refused;
  const before = deployStateOf(view, stack);
  const running = runningOperationOf(view, stack);
  if (running?.input.digest === digest && command.pushId === undefined) return accepted(running, []);
  if (running !== undefined) return refuse('in-progress', msg('stacks.in-progress', { stack, id: running.id }));
  const savedId = view.get(settingsRecords.key(stack))?.id ?? '';
  const lacksSettings = (source?.settingsId ?? savedId) !== savedId;
  const isPushGone =
    command.pushId && !pushesOf(view, stack).some((push) => push.id === command.pushId && isOpen(push));
  if (before?.operationId !== command.basedOn || content === '' || lacksSettings || isPushGone)
    return refuse('conflict', msg('stacks.changed', { stack }));
  const started = startOnStack(kind, stack, { apps: command.apps, digest, ...options }, view, context);
  if (!started.ok) return started;
  const operation = asStackRun(started.operation);
  const expiresAt =
    ttlMs === undefined
      ? !before?.isRemoved && before?.expiresAt
      : ttlMs > 0 && timestamp({ nowMs: context.nowMs + ttlMs });
  const deployState: DeployState = {
    retained: before?.retained ?? [],
    createdAt: before && !before.isRemoved ? before.createdAt : operation.createdAt,
    operationId: operation.id,
    inventory,
    ...(before?.sourceDigest && { sourceDigest: before.sourceDigest }),
    ...(before?.attemptId && { attemptId: before.attemptId }),
    ...(source && { nextSource: source }),
    ...(before?.isIncomplete && { isIncomplete: true }),
    ...(expiresAt && { expiresAt, temporarySince: before?.temporarySince ?? operation.createdAt }),
  };
  const chunks = splitContent(content).map((value, index) => ({
    key: chunkRecords.key(stack, operation.id, index),
    value,
  }));
  const write = deployStateWrite(view, stack, deployState, context.nowMs, historyWith(view, command, operation));
  return accepted(operation, [
    ...chunks,
    ...pushesReplacedBy(view, command, context.nowMs),
    ttlMs === undefined ? write : { ...write, value: markChanged(write.value, 'expiryMs', context.nowMs) },
    ...started.writes,
  ]);
}

/** Replaces the saved settings, unless another request has changed them since they were read. Creates the stack if needed. */
export function saveSettings(command: CommandOf<'stack.save'>, view: CatalogView, context: DecideContext): Verdict {
  const { stack, id, encrypted, basedOn } = command;
  const key = settingsRecords.key(stack);
  if (![basedOn, id].includes(view.get(key)?.id)) return refuse('conflict', msg('stacks.changed', { stack }));
  const created = readStack(view, stack) ? undefined : putStack({ kind: 'stack.put', stack }, view, context);
  if (created?.ok === false) return created;
  return accept({}, { key, value: { id, encrypted } }, ...(created?.writes ?? []));
}

/** Starts removing a stack. That supersedes any running operation, and disconnects its repository. */
export function deleteStack(command: CommandOf<'stack.delete'>, view: CatalogView, context: DecideContext): Verdict {
  const { stack, isExpiry } = command;
  const record = readStack(view, stack);
  const bin = record?.stop?.bin;
  const volumes = command.volumes || bin?.deletesVolumes;
  const isWhole = command.others === 'remove' || bin !== undefined;
  const git = view.get(gitStackRecords.key(stack));
  const saved = view.get(settingsRecords.key(stack));
  if ((record ?? git ?? saved) === undefined) return refuse('not-found', msg('stacks.not-found', { stack }));
  const before = deployStateOf(view, stack);
  const { nowSinceMs = () => context.nowMs } = context;
  const hasLived = isExpiry && before && timeToLiveMs(view, before, nowSinceMs) <= 0;
  if (isExpiry && !hasLived && !(bin && timeInBinMs(bin, nowSinceMs) <= 0))
    return refuse('conflict', msg('stacks.changed', { stack }));
  const refused = refuseOthers(view, isWhole ? { ...command, others: 'remove' } : command);
  if (refused !== undefined) return refused;
  const volumesSince = forkOf(view, stack) || volumes ? EPOCH : hasLived ? before.temporarySince : undefined;
  // The removal deletes only what exists now, because that is what its user has seen.
  const others = (kind: StackPart['kind']) =>
    othersOf(view, stack).flatMap((part) => (part.kind === kind ? part.name : []));
  const removesOthers = isWhole && {
    databases: others('database'),
    secrets: others('secret'),
    volumes: volumes ? others('volume') : [],
  };
  const running = runningOperationOf(view, stack);
  if (
    running?.kind === 'stack-remove' &&
    running.input.volumesSince === volumesSince &&
    (running.input.removesOthers !== undefined) === isWhole
  )
    return accepted(running, []);
  const own = inventoryOf(view, stack);
  const apps = [...own.apps, ...releaseCommandJobsOf(view, stack, own), ...(removesOthers ? others('app') : [])];
  const input = {
    apps: apps.map((name) => ({ name, change: 'remove' as const })),
    ...(forkOf(view, stack) && { removesFork: true }),
    ...(volumesSince && { volumesSince }),
    ...(removesOthers && { removesOthers }),
  };
  const started = startOnStack('stack-remove', stack, input, view, context);
  if (!started.ok) return started;
  const operation = asStackRun(started.operation);
  const {
    expiresAt: _expiry,
    nextSource: _source,
    temporarySince: _since,
    ...kept
  }: Partial<DeployState> = before ?? {};
  const inventory = { ...own, secrets: union(own.secrets, [generatedKeyOf(git)?.secret ?? []].flat()) };
  // Nothing may start again. The removal takes over from an operation that has stopped the stack, or is starting it.
  const stop = record?.stop && {
    reason: 'bin' as const,
    operationId: operation.id,
    bin: bin ?? { removedAt: operation.createdAt, deletesVolumes: volumes === true },
  };
  const stopped =
    record && stop ? [{ key: stackRecords.key(stack), value: withStop(record, stop, context.nowMs) }] : [];
  return accepted(operation, [
    deployStateWrite(
      overlay(view, stopped),
      stack,
      {
        retained: [],
        createdAt: operation.createdAt,
        ...kept,
        inventory,
        operationId: operation.id,
      },
      context.nowMs,
    ),
    ...started.writes,
    ...(saved && volumesSince === EPOCH ? [{ key: settingsRecords.key(stack), value: undefined }] : []),
    ...(git ? [{ key: gitStackRecords.key(stack), value: undefined }] : []),
  ]);
}

/** Returns the time that a stack has left in the bin. Steps of the clock since its removal do not count. */
const timeInBinMs = ({ removedAt }: { readonly removedAt: string }, nowSinceMs: (start: string) => number): number =>
  Date.parse(removedAt) + limits.stackBinMs - nowSinceMs(removedAt);

/** Returns the time until a stack expires, or NaN if it never does. Steps of the clock since its last operation do not count. */
const timeToLiveMs = (view: CatalogView, stack: DeployState, nowSinceMs: (start: string) => number): number =>
  Date.parse(stack.expiresAt ?? '') - nowSinceMs((readOperation(view, stack.operationId) ?? stack).createdAt);

/** Returns the time until a timer removes a stack, which is negative if that is overdue. It is infinite without a timer, and during a removal. */
export function timeToExpiryMs(view: CatalogView, stack: string, nowSinceMs: (start: string) => number): number {
  const { deploys, stop } = readStack(view, stack) ?? {};
  if (runningOperationOf(view, stack)?.kind === 'stack-remove') return Infinity;
  return Math.min(
    deploys?.expiresAt ? timeToLiveMs(view, deploys, nowSinceMs) : Infinity,
    stop?.bin ? timeInBinMs(stop.bin, nowSinceMs) : Infinity,
  );
}

/**
 * Checks whether a stack expires only when the writes of all members are known. A user may have cancelled its time to live, or undeleted
 * it, through a member that is cut off. Forks and previews do not wait, because they are made to be thrown away.
 */
export const waitsForAllMembers = ({ fork, preview }: StackRecord): boolean => (fork ?? preview) === undefined;

/** Checks whether its stack refers to an operation, and whether the change set of a deploy is here. */
export function isCurrent(view: CatalogView, { id, kind, stack }: StackRun): boolean {
  if (deployStateOf(view, stack)?.operationId !== id) return false;
  const chunkAt = (index: number) => view.get(chunkRecords.key(stack, id, index));
  return kind === 'stack-remove' || Array.from({ length: chunkAt(0)?.count ?? 1 }).every((_, index) => chunkAt(index));
}

/** Records which source the next deploy starts from. */
function withSourceAfter(
  { nextSource, ...stack }: DeployState,
  outcome: 'removed' | 'deployed' | 'attempted' | 'unchanged',
): DeployState {
  if (outcome === 'unchanged') return stack;
  const { sourceDigest: _digest, attemptId: _id, ...rest } = stack;
  const sourceDigest = outcome !== 'removed' && nextSource?.sourceDigest;
  return {
    ...rest,
    ...(sourceDigest && { sourceDigest }),
    ...(outcome === 'attempted' && { attemptId: stack.operationId }),
  };
}

/** What the source of a stack had before a deploy. */
export interface Reverted extends Pick<DeployState['inventory'], 'apps' | 'secrets'> {
  /** The volumes that existed without belonging to the source. A deploy that was undone has not made them its own. */
  readonly otherVolumes?: readonly string[];
}

/** What the end of an operation means for its stack. */
interface Outcome {
  /** Present if a failure was fully undone. */
  readonly revertedTo?: Reverted | undefined;
  /** True if nothing is left in the stack, so that its record can go. */
  readonly isEmpty: boolean;
}

/** Records that a deploy has run a release command, and that a rollback has replaced the deploy before it. */
function historyAfter(history: DeployRecord[], { id, steps, problem }: StackRun, last: DeployRecord | undefined) {
  const own = history.find(({ operationId }) => operationId === id);
  if (own === undefined) return history;
  if (steps.some(({ path, hasBegun }) => hasBegun && path[0]?.startsWith('release-command ')))
    return withDeploy(history, own.id, { hasRunReleaseCommand: true });
  const isUndo = problem === undefined && own.rollbackTo !== undefined && own.rollbackTo !== last?.number;
  return last && isUndo ? withDeploy(history, last.id, { undoneBy: own.number }) : history;
}

/** Returns the writes that go with the end of an operation: the deploy that the stack now runs, and the deletion of unneeded change sets. */
export function finishWrites(view: CatalogView, operation: StackRun, { revertedTo, isEmpty }: Outcome): Write[] {
  const { id: operationId, kind, problem, stack, input, steps } = operation;
  const record = readStack(view, stack);
  const deployState = record?.deploys;
  if (record === undefined || deployState === undefined) return [];
  const { secrets } = revertedTo ?? deployState.inventory;
  const volumes = deployState.inventory.volumes.filter((name) => !revertedTo?.otherVolumes?.includes(name));
  const remaining = remainingOf(view, stack, { ...deployState.inventory, secrets, volumes });
  const inventory = { ...remaining, ...(revertedTo && { apps: revertedTo.apps }) };
  // A fork whose removal has failed stays, so that a user can remove it again.
  const isDone = kind === 'stack-remove' && !(problem && forkOf(view, stack));
  const isRemoved = inventory.apps.length === 0 && (isDone || revertedTo !== undefined);
  const last = currentDeployOf(view, stack);
  const { sourceDigest, settingsId } = deployState.nextSource ?? {};
  const isNew =
    last === undefined ||
    last.state === 'failed' ||
    kind === 'stack-rollback' ||
    deployState.isIncomplete === true ||
    (sourceDigest !== undefined && sourceDigest !== deployState.sourceDigest) ||
    input.apps.some(({ change, hasReleaseCommand }) => change !== 'unchanged' || hasReleaseCommand) ||
    steps.some(({ path }) => path[0]?.startsWith('delete-app '));
  const added = problem === undefined && isNew && kind !== 'stack-remove' ? [operationId] : [];
  const history = historyAfter(record.history ?? [], operation, last);
  const all = { ...deployState, retained: [...deployState.retained, ...added] };
  const retained = isRemoved ? [] : stillRetained({ ...record, deploys: all, history });
  const isIncomplete =
    !isRemoved && (revertedTo === undefined ? problem !== undefined : deployState.isIncomplete === true);
  const hasData =
    inventory.volumes.length > 0 || (Object.keys(inventory.pins).length > 0 && input.volumesSince !== EPOCH);
  const isGone = isRemoved && (kind === 'stack-remove' || !hasData);
  const isAttempt =
    problem !== undefined && sourceDigest !== undefined && (revertedTo === undefined || last === undefined);
  const outcome = isGone ? 'removed' : added.length > 0 ? 'deployed' : isAttempt ? 'attempted' : 'unchanged';
  const next: DeployState = { ...withSourceAfter(deployState, outcome), inventory, retained, isIncomplete, isRemoved };
  const isApplied =
    settingsId !== undefined &&
    (problem === undefined || outcome === 'attempted') &&
    settingsId === view.get(settingsRecords.key(stack))?.id;
  const needed = [...retained, ...(next.attemptId ? [next.attemptId] : [])];
  // The next deploy must tell what a failure has left behind from overrides.
  if (problem !== undefined && !isRemoved) needed.push(operationId);
  const unneeded = view.list(chunkRecords.prefix(stack)).filter(({ key }) => needed.every((id) => !key.includes(id)));
  const { deploys: _, history: __, ...rest } = markChanged(record, 'deploysMs');
  const kept = isRemoved && !hasData ? rest : { ...rest, deploys: next };
  const value = isRemoved && kind === 'stack-remove' ? kept : withHistory(kept, history);
  return [
    { key: stackRecords.key(stack), value: kept === rest && isEmpty ? undefined : value },
    ...(isApplied ? [{ key: settingsRecords.key(stack), value: undefined }] : []),
    ...unneeded.map(({ key }) => ({ key, value: undefined })),
  ];
}
