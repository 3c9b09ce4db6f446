import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { StackPart } from '../../../../protocol/schemas/stacks/stack.ts';
import { isStackOperation, type StackInput } from '../../../../protocol/schemas/stacks/stack-operation.ts';
import type { DeployState } from '../../../../protocol/schemas/workloads/stack.ts';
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
import { stackRecords } from '../../../workloads/apps/records.ts';
import { gitStackRecords } from '../git-records.ts';
import { chunkRecords, settingsRecords } from '../records.ts';
import { inventoryOf, remainingOf, union } from './inventory.ts';
import type { StackKind, StackRun } from './operation-types.ts';
import { asStackRun, startOnStack } from './operation-types.ts';
import { othersOf, refuseOthers } from './others.ts';
import { generatedKeyOf, startPush } from './push-states.ts';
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
export function deployStateWrite(view: CatalogView, stack: string, deploys: DeployState, nowMs?: number): Write {
  const record = readStack(view, stack) ?? newStack(view, stack, deploys.createdAt);
  return { key: stackRecords.key(stack), value: markChanged({ ...record, deploys }, 'deploysMs', nowMs) };
}

const accepted = (operation: StackRun, writes: readonly Write[]): Verdict => ({
  ok: true,
  writes,
  body: operation,
  primaryKey: stackRecords.key(operation.stack),
  operation,
});

/** Stores a planned deploy and starts its operation. A plan is valid only if no other operation has started since. */
export function deployStack(
  command: CommandOf<'stack.deploy'>,
  view: CatalogView,
  context: DecideContext,
  kind: StackKind = command.isRollback ? 'stack-rollback' : 'stack-deploy',
  options: Pick<StackInput, 'copiesData'> = {},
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
  if (before?.operationId !== command.basedOn || content === '' || lacksSettings)
    return refuse('conflict', msg('stacks.changed', { stack }));
  const started = startOnStack(kind, stack, { apps: command.apps, digest, ...options }, view, context);
  if (!started.ok) return started;
  const operation = asStackRun(started.operation);
  const pushed = command.pushId === undefined ? [] : startPush(view, command.pushId, operation);
  if ('ok' in pushed) return pushed;
  const expiresAt =
    ttlMs === undefined
      ? !before?.isRemoved && before?.expiresAt
      : ttlMs > 0 && timestamp({ nowMs: context.nowMs + ttlMs });
  const deployState: DeployState = {
    revisions: before?.revisions ?? [],
    createdAt: before && !before.isRemoved ? before.createdAt : operation.createdAt,
    operationId: operation.id,
    inventory,
    ...(before?.sourceDigest && { sourceDigest: before.sourceDigest }),
    ...(before?.attemptId && { attemptId: before.attemptId }),
    ...(source && { nextSource: source }),
    ...(before?.isIncomplete && { isIncomplete: true }),
    ...(expiresAt && { expiresAt, temporarySince: before?.temporarySince ?? operation.createdAt }),
  };
  const count = Math.ceil(content.length / CHUNK_LENGTH);
  const chunks = Array.from({ length: count }, (_, index) => ({
    key: chunkRecords.key(stack, operation.id, index),
    value: { text: content.slice(index * CHUNK_LENGTH, (index + 1) * CHUNK_LENGTH), count },
  }));
  return accepted(operation, [
    ...chunks,
    ...pushed,
    deployStateWrite(view, stack, deployState, context.nowMs),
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
  const { stack, volumes, isExpiry } = command;
  const git = view.get(gitStackRecords.key(stack));
  const saved = view.get(settingsRecords.key(stack));
  if ((readStack(view, stack) ?? git ?? saved) === undefined)
    return refuse('not-found', msg('stacks.not-found', { stack }));
  const before = deployStateOf(view, stack);
  if (isExpiry && !(before && timeToLiveMs(view, before, context.nowSinceMs ?? (() => context.nowMs)) <= 0))
    return refuse('conflict', msg('stacks.changed', { stack }));
  const refused = refuseOthers(view, command);
  if (refused !== undefined) return refused;
  const volumesSince = forkOf(view, stack) ? EPOCH : isExpiry ? before?.temporarySince : volumes ? EPOCH : undefined;
  // The removal deletes only what exists now, because that is what its user has seen.
  const others = (kind: StackPart['kind']) =>
    othersOf(view, stack).flatMap((part) => (part.kind === kind ? part.name : []));
  const removesOthers = command.others === 'remove' && {
    databases: others('database'),
    secrets: others('secret'),
    volumes: volumes ? others('volume') : [],
  };
  const running = runningOperationOf(view, stack);
  if (
    running?.kind === 'stack-remove' &&
    running.input.volumesSince === volumesSince &&
    (running.input.removesOthers !== undefined) === (command.others === 'remove')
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
  return accepted(operation, [
    deployStateWrite(
      view,
      stack,
      {
        revisions: [],
        createdAt: operation.createdAt,
        ...kept,
        inventory,
        operationId: operation.id,
      },
      context.nowMs,
    ),
    ...started.writes,
    ...(saved ? [{ key: settingsRecords.key(stack), value: undefined }] : []),
    ...(git ? [{ key: gitStackRecords.key(stack), value: undefined }] : []),
  ]);
}

/** Returns the time until a stack expires, or NaN if it never does. Steps of the clock since its last operation do not count. */
export const timeToLiveMs = (view: CatalogView, stack: DeployState, nowSinceMs: (start: string) => number): number =>
  Date.parse(stack.expiresAt ?? '') - nowSinceMs((readOperation(view, stack.operationId) ?? stack).createdAt);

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

/** What the end of an operation means for its stack. */
interface Outcome {
  /** The stack's earlier apps, if a failure was fully undone. */
  readonly revertedTo?: string[] | undefined;
  /** True if nothing is left in the stack, so that its record can go. */
  readonly isEmpty: boolean;
}

/** Returns the writes that go with the end of an operation: the stack's new revision, and the deletion of unneeded change sets. */
export function finishWrites(view: CatalogView, operation: StackRun, { revertedTo, isEmpty }: Outcome): Write[] {
  const { id: operationId, kind, problem, stack, createdAt, actor: createdBy, input, steps } = operation;
  const record = readStack(view, stack);
  const deployState = record?.deploys;
  if (record === undefined || deployState === undefined) return [];
  const inventory = { ...remainingOf(view, stack, deployState.inventory), ...(revertedTo && { apps: revertedTo }) };
  // A fork whose removal has failed stays, so that a user can remove it again.
  const isDone = kind === 'stack-remove' && !(problem && forkOf(view, stack));
  const isRemoved = inventory.apps.length === 0 && (isDone || revertedTo !== undefined);
  const last = deployState.revisions.at(-1);
  const { sourceDigest, commit, settingsId } = deployState.nextSource ?? {};
  const isNew =
    last === undefined ||
    deployState.isIncomplete === true ||
    (sourceDigest !== undefined && sourceDigest !== deployState.sourceDigest) ||
    input.apps.some(({ change, hasReleaseCommand }) => change !== 'unchanged' || hasReleaseCommand) ||
    steps.some(({ path }) => path[0]?.startsWith('delete-app '));
  const origin = { ...(commit && { commit }), ...(kind === 'stack-rollback' && { isRollback: true }) };
  const added =
    problem === undefined && isNew
      ? [{ number: (last?.number ?? 0) + 1, operationId, createdAt, createdBy, ...origin }]
      : [];
  const revisions = isRemoved ? [] : [...deployState.revisions, ...added].slice(-limits.stackRevisions);
  const isIncomplete =
    !isRemoved && (revertedTo === undefined ? problem !== undefined : deployState.isIncomplete === true);
  const hasData =
    inventory.volumes.length > 0 || (Object.keys(inventory.pins).length > 0 && input.volumesSince !== EPOCH);
  const isGone = isRemoved && (kind === 'stack-remove' || !hasData);
  const isAttempt =
    problem !== undefined && sourceDigest !== undefined && (revertedTo === undefined || last === undefined);
  const outcome = isGone ? 'removed' : added.length > 0 ? 'deployed' : isAttempt ? 'attempted' : 'unchanged';
  const next: DeployState = { ...withSourceAfter(deployState, outcome), inventory, revisions, isIncomplete, isRemoved };
  const isApplied =
    settingsId !== undefined &&
    (problem === undefined || outcome === 'attempted') &&
    settingsId === view.get(settingsRecords.key(stack))?.id;
  const needed = [...revisions.map((revision) => revision.operationId), ...(next.attemptId ? [next.attemptId] : [])];
  // The next deploy must tell what a failure has left behind from overrides.
  if (problem !== undefined && !isRemoved) needed.push(operationId);
  const unneeded = view.list(chunkRecords.prefix(stack)).filter(({ key }) => needed.every((id) => !key.includes(id)));
  const { deploys: _, ...rest } = markChanged(record, 'deploysMs');
  const remaining = isEmpty ? undefined : rest;
  return [
    { key: stackRecords.key(stack), value: isRemoved && !hasData ? remaining : { ...rest, deploys: next } },
    ...(isApplied ? [{ key: settingsRecords.key(stack), value: undefined }] : []),
    ...unneeded.map(({ key }) => ({ key, value: undefined })),
  ];
}
