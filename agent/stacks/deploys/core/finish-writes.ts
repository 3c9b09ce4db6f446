import type { DeployRecord } from '../../../../protocol/schemas/stacks/deploy.ts';
import type { DeployState, StackInventory, StackRecord } from '../../../../protocol/schemas/workloads/stack.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { forkOf, markChanged, previewParentOf, readStack } from '../../../workloads/apps/core/stacks.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { chunkRecords, settingsRecords } from '../records.ts';
import { currentDeployOf, stillRetained, withDeploy, withHistory } from './history.ts';
import { remainingOf } from './inventory.ts';
import type { StackRun } from './operation-types.ts';
import { EPOCH } from './stacks.ts';

// What the end of an operation changes in the records of its stack.
//
// - A deploy that has succeeded is retained for rollbacks, unless it has changed nothing.
// - The next deploy starts from the source of that one. It starts from the source of a failed deploy if that was the first, or has
//   left something behind. For example, a database that it has created needs the same password again.
// - A source counts as removed once a removal has left none of its apps. Its deploy state stays as long as it has data.
// - The undo of a first deploy removes the source only of a fork, a preview or an adoption. Their next try starts from their origin again.
// - Saved settings and change sets are deleted once nothing needs them.

/** What the source of a stack had before a deploy. */
export interface Reverted extends Pick<StackInventory, 'apps' | 'secrets'> {
  /** The volumes that existed without belonging to the source. A deploy that was undone has not made them its own. */
  readonly otherVolumes?: readonly string[];
}

/** What an operation has left of its stack. */
interface Outcome {
  /** Present if a failure was fully undone. */
  readonly revertedTo?: Reverted | undefined;
  /** True if nothing is left in the stack, so that its record can go. */
  readonly isEmpty: boolean;
}

/** The facts from which the records after an operation follow. */
interface Ending {
  readonly operation: StackRun;
  /** The deploy state while the operation ran. */
  readonly state: DeployState;
  /** The deploy that the stack ran before. */
  readonly previous: DeployRecord | undefined;
  /** What the source still has. */
  readonly inventory: StackInventory;
  readonly hasFailed: boolean;
  readonly isReverted: boolean;
  readonly isRemoved: boolean;
  readonly hasData: boolean;
  /** Whether the operation is a deploy that the stack runs from now on. */
  readonly isRetained: boolean;
}

/** The source that the next deploy starts from: none, that of this successful or failed deploy, or the same as before. */
type NextSource = 'removed' | 'deployed' | 'attempted' | 'unchanged';

/** Returns the writes that go with the end of an operation: the deploy that the stack now runs, and the deletion of unneeded records. */
export function finishWrites(view: CatalogView, operation: StackRun, { revertedTo, isEmpty }: Outcome): Write[] {
  const record = readStack(view, operation.stack);
  if (record?.deploys === undefined) return [];
  const ending = endingOf(view, operation, record.deploys, revertedTo);
  const history = historyAfter(record.history ?? [], ending);
  const state: DeployState = {
    ...withNextSource(ending.state, nextSourceOf(ending)),
    inventory: ending.inventory,
    retained: retainedAfter({ ...record, history }, ending),
    isIncomplete: isIncompleteAfter(ending),
    isRemoved: ending.isRemoved,
  };
  const isGone = isEmpty && !keepsState(ending);
  return [
    { key: stackRecords.key(operation.stack), value: isGone ? undefined : recordAfter(record, state, history, ending) },
    ...settingsDeletions(view, ending),
    ...chunkDeletions(view, state, ending),
  ];
}

function endingOf(view: CatalogView, operation: StackRun, state: DeployState, reverted: Reverted | undefined): Ending {
  const { stack, kind, problem, input } = operation;
  const hasFailed = problem !== undefined;
  const isReverted = reverted !== undefined;
  const previous = currentDeployOf(view, stack);
  const inventory = inventoryAfter(view, stack, state.inventory, reverted);
  // A fork whose removal has failed stays, so that a user can remove it again.
  const isFinalRemoval = kind === 'stack-remove' && !(hasFailed && forkOf(view, stack));
  const hasOrigin = kind === 'stack-fork' || kind === 'stack-adopt' || previewParentOf(view, stack) !== undefined;
  const keepsDataPaths = Object.keys(inventory.pins).length > 0 && input.volumesSince !== EPOCH;
  return {
    operation,
    state,
    previous,
    inventory,
    hasFailed,
    isReverted,
    isRemoved: inventory.apps.length === 0 && (isFinalRemoval || (isReverted && hasOrigin)),
    hasData: inventory.volumes.length > 0 || keepsDataPaths,
    isRetained: !hasFailed && kind !== 'stack-remove' && isChange(operation, state, previous),
  };
}

/** Returns what still exists of an inventory. After an undo, the source has the apps, secrets and volumes that it had before. */
function inventoryAfter(
  view: CatalogView,
  stack: string,
  inventory: StackInventory,
  reverted: Reverted | undefined,
): StackInventory {
  if (reverted === undefined) return remainingOf(view, stack, inventory);
  const { apps, secrets, otherVolumes = [] } = reverted;
  const volumes = inventory.volumes.filter((name) => !otherVolumes.includes(name));
  return { ...remainingOf(view, stack, { ...inventory, secrets, volumes }), apps };
}

/** Checks whether a deploy counts as a change. A rollback always does, and so does any deploy after a failure. */
function isChange({ kind, input, steps }: StackRun, state: DeployState, previous: DeployRecord | undefined): boolean {
  const followsGoodDeploy = previous !== undefined && previous.state !== 'failed' && state.isIncomplete !== true;
  const sourceDigest = state.nextSource?.sourceDigest;
  const hasNewSource = sourceDigest !== undefined && sourceDigest !== state.sourceDigest;
  const hasChangedApp = input.apps.some(({ change, hasReleaseCommand }) => change !== 'unchanged' || hasReleaseCommand);
  // The input does not list the job of a release command that the stack no longer has.
  const hasDeletedApp = steps.some(({ path }) => path[0]?.startsWith('delete-app '));
  return !followsGoodDeploy || kind === 'stack-rollback' || hasNewSource || hasChangedApp || hasDeletedApp;
}

/** Records that a deploy has run a release command, and that a rollback has replaced the deploy before it. */
function historyAfter(history: DeployRecord[], { operation, previous, hasFailed }: Ending): DeployRecord[] {
  const own = history.find(({ operationId }) => operationId === operation.id);
  if (own === undefined) return history;
  if (operation.steps.some(({ path, hasBegun }) => hasBegun && path[0]?.startsWith('release-command ')))
    return withDeploy(history, own.id, { hasRunReleaseCommand: true });
  const isUndo = !hasFailed && own.rollbackTo !== undefined && own.rollbackTo !== previous?.number;
  return previous && isUndo ? withDeploy(history, previous.id, { undoneBy: own.number }) : history;
}

function nextSourceOf(ending: Ending): NextSource {
  const { operation, state, previous, hasFailed, isReverted, isRemoved, hasData, isRetained } = ending;
  if (isRemoved && (operation.kind === 'stack-remove' || !hasData)) return 'removed';
  if (isRetained) return 'deployed';
  const hasFiles = state.nextSource?.sourceDigest !== undefined;
  if (hasFailed && hasFiles && (!isReverted || previous === undefined)) return 'attempted';
  return 'unchanged';
}

function withNextSource({ nextSource, ...state }: DeployState, next: NextSource): DeployState {
  if (next === 'unchanged') return state;
  const { sourceDigest: _digest, attemptId: _id, ...rest } = state;
  if (next === 'removed') return rest;
  const sourceDigest = nextSource?.sourceDigest;
  return {
    ...rest,
    ...(sourceDigest && { sourceDigest }),
    ...(next === 'attempted' && { attemptId: state.operationId }),
  };
}

/** Returns the operations whose change sets the stack keeps for rollbacks. */
function retainedAfter(
  record: StackRecord,
  { operation, state, isRemoved, isRetained }: Ending,
): DeployState['retained'] {
  if (isRemoved) return [];
  const retained = isRetained ? [...state.retained, operation.id] : state.retained;
  return stillRetained({ ...record, deploys: { ...state, retained } });
}

/** Checks whether a failure has left changes behind. An undo removes only its own, not those of an earlier failure. */
function isIncompleteAfter({ state, hasFailed, isReverted, isRemoved }: Ending): boolean {
  if (isRemoved) return false;
  return isReverted ? state.isIncomplete === true : hasFailed;
}

const keepsState = ({ isRemoved, hasData }: Ending): boolean => !isRemoved || hasData;

/** Returns the stack's record. Only a removal clears the history. */
function recordAfter(record: StackRecord, state: DeployState, history: DeployRecord[], ending: Ending): StackRecord {
  const { deploys: _deploys, history: _history, ...rest } = markChanged(record, 'deploysMs');
  const next = keepsState(ending) ? { ...rest, deploys: state } : rest;
  return ending.isRemoved && ending.operation.kind === 'stack-remove' ? next : withHistory(next, history);
}

/** Deletes the saved settings once they are part of the stack's source, unless a user has changed them since the plan. */
function settingsDeletions(view: CatalogView, ending: Ending): Write[] {
  const key = settingsRecords.key(ending.operation.stack);
  const settingsId = ending.state.nextSource?.settingsId;
  const isInSource = settingsId !== undefined && (!ending.hasFailed || nextSourceOf(ending) === 'attempted');
  return isInSource && settingsId === view.get(key)?.id ? [{ key, value: undefined }] : [];
}

/** Deletes the change sets that neither a rollback nor the next deploy needs. */
function chunkDeletions(view: CatalogView, state: DeployState, { operation, hasFailed, isRemoved }: Ending): Write[] {
  const needed: string[] = [...state.retained];
  if (state.attemptId) needed.push(state.attemptId);
  // The next deploy must tell what a failure has left behind from overrides.
  if (hasFailed && !isRemoved) needed.push(operation.id);
  return view
    .list(chunkRecords.prefix(operation.stack))
    .filter(({ key }) => needed.every((id) => !key.includes(id)))
    .map(({ key }) => ({ key, value: undefined }));
}
