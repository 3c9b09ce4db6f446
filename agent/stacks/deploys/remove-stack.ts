import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import type { StepName } from '../../../protocol/schemas/foundation/operation-step.ts';
import type { StackInput } from '../../../protocol/schemas/stacks/stack-operation.ts';
import { overlay } from '../../foundation/catalog/core/overlay.ts';
import type { Write } from '../../foundation/catalog/core/verdict.ts';
import type { Op } from '../../foundation/operations/op.ts';
import { LONG_TIMEOUT } from '../../foundation/operations/steps.ts';
import { volumeRecords } from '../../storage/volumes/records.ts';
import { storedLinksOf } from '../../traffic/network/core/database-links.ts';
import { whatIsLeftIn } from '../../workloads/apps/check-stack-empty.ts';
import { deployStateOf, previewParentOf } from '../../workloads/apps/core/stacks.ts';
import { leaveBin } from './core/bin.ts';
import type { PinnedDocument } from './core/change-set.ts';
import { databaseOf } from './core/database-parts.ts';
import { finishWrites } from './core/finish-writes.ts';
import { inventoryOf, networksNamedAfter, union, volumesOf } from './core/inventory.ts';
import type { StackRun } from './core/operation-types.ts';
import { asStackRun } from './core/operation-types.ts';
import { DEPLOY_KEY_PREFIX } from './core/push-states.ts';
import { EPOCH } from './core/stacks.ts';
import {
  APPS_WITH_OWN_STEP,
  blamingApp,
  cleanUp,
  deleteApps,
  deleteUnused,
  inTurn,
  objectDeletionsOf,
} from './delete-parts.ts';
import type { StacksDeps } from './deps.ts';
import { oldSeedDeletionsOf, orphanSeedDeletionsOf } from './directories.ts';
import { forkSteps, stackBackups, stackBuilds } from './extension-points.ts';
import { keptVariableWrites } from './source/stored-source.ts';
import { onStack, type StackStep } from './stack-step.ts';
import { readChanges } from './stored-changes.ts';

export function removalStepsOf({ apps, removesFork, removesOthers }: StackInput): StepName[] {
  const ofApps = apps.slice(0, APPS_WITH_OWN_STEP).map(({ name }): StepName => `delete-app ${name}`);
  const ofDatabases = (removesOthers?.databases ?? []).map((name): StepName => `delete-database ${name}`);
  return [...ofApps, ...(removesFork ? (['delete-fork'] as const) : ofDatabases)];
}

/** Removes a stack's apps, and then what they have used. A failure does not stop the other steps. */
export async function performRemoval(deps: StacksDeps, op: Op<StackInput>): Promise<void> {
  const { stack } = op;
  const { apps, removesFork, removesOthers: others } = op.input;
  op.atEnd(() => endRemoval(deps, op));
  const document = latestDocumentOf(deps, stack);
  const removeApps = () =>
    deleteApps(
      deps,
      op,
      apps.map(({ name }) => name),
      document?.apps,
    );
  if (removesFork)
    return inTurn(removeApps, () =>
      op.step('delete-fork', onStack(deps, deps.extensions.one(forkSteps).remove), LONG_TIMEOUT),
    );
  const builds = deps.extensions.one(stackBuilds);
  await inTurn(
    removeApps,
    () =>
      others && cleanUp(deps, op, () => [...builds.cancellations(stack), ...builds.deletions(stack)], 'delete-builds'),
    () => others && cleanUp(deps, op, () => linkDeletionsOf(deps, stack), 'delete-links'),
    () => others && deleteDatabases(deps, op, others.databases),
    () =>
      op.step(
        'clean-up-stack',
        onStack(deps, (step) => deleteObjects(step, document)),
      ),
  );
}

/** A stack whose current deploy cannot be read is removed too. */
function latestDocumentOf(deps: StacksDeps, stack: string): PinnedDocument | undefined {
  const latest = deployStateOf(deps.records, stack)?.retained.at(-1);
  try {
    return latest && readChanges(deps, stack, latest).document;
  } catch (error) {
    if (error instanceof ShoalError) return undefined;
    throw error;
  }
}

const linkDeletionsOf = ({ records }: StacksDeps, stack: string): Command[] =>
  storedLinksOf(records, stack).map(({ app, env, database }) => ({
    kind: 'database.unlink',
    stack,
    ...(app && { app }),
    env,
    database,
  }));

/** Checks whether a removal may delete a volume. A time to live spares those that are older than itself. */
const mayDelete = ({ volumesSince }: StackInput, { createdAt }: { readonly createdAt: string }): boolean =>
  volumesSince !== undefined && createdAt >= volumesSince;

function deleteDatabases(deps: StacksDeps, op: Op<StackInput>, names: readonly string[]): Promise<void> {
  const { stack } = op;
  const volumesOfDatabase = (database: string) =>
    deps.records
      .list(volumeRecords.prefix(stack))
      .map(({ value }) => value)
      .filter(({ name }) => databaseOf(deps.records, stack, 'volume', name) === `${stack}/${database}`);
  const workOf = (database: string) => (step: StackStep) => {
    const volumes =
      op.input.volumesSince !== undefined && volumesOfDatabase(database).every((each) => mayDelete(op.input, each));
    return blamingApp(step, database, step.perform('delete', [{ kind: 'database.delete', stack, database, volumes }]));
  };
  return op.all(
    names.map((name) => [`delete-database ${name}`, onStack(deps, workOf(name))]),
    { keepsGoing: true },
  );
}

/** Deletes secrets, networks and volumes. Volumes that stay keep the passwords that they may need. @throws ShoalError if a volume stays */
async function deleteObjects(step: StackStep, document: PinnedDocument | undefined): Promise<void> {
  const { deps, stack } = step;
  const { records } = deps;
  const { removesOthers: others } = step.operation.input;
  const isExternal = (network: string) =>
    document?.networks?.some(({ name, external }) => external && name === network);
  // The secrets of the source may open its data, so they wait for `deletePasswords`. A deploy key opens none.
  const secrets = inventoryOf(records, stack).secrets.filter((name) => !name.startsWith(DEPLOY_KEY_PREFIX));
  const keep = { networks: [], secrets };
  for (const network of others ? networksNamedAfter(records, stack) : [])
    if (!isExternal(network)) await step.deleteIfUnused({ kind: 'network.delete', network });
  await deleteUnused(step, objectDeletionsOf(deps, stack, keep));
  const own = volumesOf(records, stack, inventoryOf(records, stack)).flatMap((volume) =>
    mayDelete(step.operation.input, volume) ? volume.name : [],
  );
  await inTurn(
    ...union(others?.volumes ?? [], own).map((volume) => () => deleteVolume(step, volume)),
    () => deletePasswords(step),
    () => deleteUnused(step, orphanSeedDeletionsOf(deps, stack)),
  );
}

/** Deletes the stack's variables and secrets, unless data stays that may need them. */
async function deletePasswords(step: StackStep): Promise<void> {
  const { deps, stack } = step;
  const { volumesSince, removesOthers } = step.operation.input;
  const inventory = inventoryOf(deps.records, stack);
  const hasPaths = volumesSince !== EPOCH && Object.keys(inventory.pins).length > 0;
  const hasOwnData = hasPaths || volumesOf(deps.records, stack, inventory).length > 0;
  const hasAnyData = hasPaths || (volumesSince !== EPOCH && deps.records.list(volumeRecords.prefix(stack)).length > 0);
  const isNeeded = hasOwnData || (removesOthers !== undefined && hasAnyData);
  await step.scope.write(() => keptVariableWrites(deps, stack, isNeeded));
  if (isNeeded) return;
  for (const secret of union(inventory.secrets, removesOthers?.secrets ?? []))
    await step.deleteIfUnused({ kind: 'secret.delete', stack, secret });
}

async function deleteVolume(step: StackStep, volume: string): Promise<void> {
  const { deps, stack } = step;
  const refusal = await step.deleteIfUnused({ kind: 'volume.delete', stack, volume });
  if (refusal !== undefined) throw refusal;
  await deleteUnused(step, oldSeedDeletionsOf(deps, stack, volume, 0));
}

/** Says why the stack stays, if it does, and returns the writes that end the removal. */
function endRemoval(deps: StacksDeps, op: Op<StackInput>): Write[] {
  const { records } = deps;
  const operation = asStackRun(op.record);
  const { stack, input } = operation;
  // A preview is deleted by its parent.
  if (previewParentOf(records, stack) !== undefined) return finishWrites(records, operation, { isEmpty: false });
  const left = whatIsLeftIn(deps, stack);
  const paths = input.volumesSince === undefined ? Object.keys(inventoryOf(records, stack).pins) : [];
  const reason = left ?? (paths.length > 0 && msg('stacks.keeps-pins', { stack, paths }));
  if (reason) op.note(msg('stacks.still-exists', { reason }));
  else for (const note of deps.extensions.one(stackBackups).removalNotes(stack)) op.note(note);
  const view = overlay(records, leaveBin(records, stack, deps.clock.nowMs()));
  return finishWrites(view, operation, { isEmpty: left === undefined });
}

/** Checks whether a removal deletes data, or what the stack's source did not create. Its user must confirm that each time. */
export const needsConfirmation = ({ volumesSince, removesOthers }: StackInput): boolean =>
  volumesSince !== undefined || removesOthers !== undefined;

/** Returns the command that repeats a removal, unless that could delete something which its user has not seen. */
export function retryRemoval({ records }: StacksDeps, { id, stack, input }: StackRun): Command {
  if (deployStateOf(records, stack)?.operationId !== id || needsConfirmation(input))
    throw new ShoalError('conflict', msg('stacks.cannot-retry-removal', { stack }));
  return { kind: 'stack.delete', stack, volumes: false };
}
