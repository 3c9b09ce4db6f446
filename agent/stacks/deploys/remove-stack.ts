import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import type { StepName } from '../../../protocol/schemas/foundation/operation-step.ts';
import type { StackInput } from '../../../protocol/schemas/stacks/stack-operation.ts';
import type { Write } from '../../foundation/catalog/core/verdict.ts';
import type { Op } from '../../foundation/operations/op.ts';
import { NO_TIMEOUT } from '../../foundation/operations/steps.ts';
import { storedLinksOf } from '../../traffic/network/core/database-links.ts';
import { whatIsLeftIn } from '../../workloads/apps/check-stack-empty.ts';
import { deployStateOf, previewParentOf } from '../../workloads/apps/core/stacks.ts';
import type { PinnedDocument } from './core/change-set.ts';
import { inventoryOf, networksNamedAfter, union, volumesOf } from './core/inventory.ts';
import type { StackRun } from './core/operation-types.ts';
import { asStackRun } from './core/operation-types.ts';
import { finishWrites } from './core/stacks.ts';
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
import { oldSeedDeletionsOf } from './directories.ts';
import { forkSteps } from './extension-points.ts';
import { expiredSnapshotDeletionsOf } from './snapshots/release-command-snapshot.ts';
import { onStack, type StackStep } from './stack-step.ts';
import { readChanges } from './stored-changes.ts';

export function planRemoval({ apps, removesFork, removesOthers }: StackInput): StepName[] {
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
      op.step('delete-fork', onStack(deps, deps.extensions.one(forkSteps).remove), NO_TIMEOUT),
    );
  await inTurn(
    removeApps,
    () => others && cleanUp(deps, op, () => linkDeletionsOf(deps, stack), 'delete-links'),
    () => others && deleteDatabases(deps, op, others.databases),
    () =>
      op.step(
        'clean-up-stack',
        onStack(deps, (step) => deleteObjects(step, document)),
      ),
  );
}

/** A stack whose latest revision cannot be read is removed too. */
function latestDocumentOf(deps: StacksDeps, stack: string): PinnedDocument | undefined {
  const latest = deployStateOf(deps.records, stack)?.revisions.at(-1);
  try {
    return latest && readChanges(deps, stack, latest.operationId).document;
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

function deleteDatabases(deps: StacksDeps, op: Op<StackInput>, names: readonly string[]): Promise<void> {
  const { stack } = op;
  const volumes = op.input.volumesSince !== undefined;
  const workOf = (database: string) => (step: StackStep) =>
    blamingApp(step, database, step.perform('delete', [{ kind: 'database.delete', stack, database, volumes }]));
  return op.all(
    names.map((name) => [`delete-database ${name}`, onStack(deps, workOf(name))]),
    { keepsGoing: true },
  );
}

/** Deletes secrets, networks, volumes and snapshots. @throws ShoalError if a volume stays */
async function deleteObjects(step: StackStep, document: PinnedDocument | undefined): Promise<void> {
  const { deps, stack } = step;
  const { records } = deps;
  const { volumesSince, removesOthers: others } = step.operation.input;
  const isExternal = (network: string) =>
    document?.networks?.some(({ name, external }) => external && name === network);
  const keep = { networks: [], secrets: [] };
  for (const secret of others?.secrets ?? []) await step.deleteIfUnused({ kind: 'secret.delete', stack, secret });
  for (const network of others ? networksNamedAfter(records, stack) : [])
    if (!isExternal(network)) await step.deleteIfUnused({ kind: 'network.delete', network });
  await deleteUnused(step, objectDeletionsOf(deps, stack, keep));
  const own = volumesOf(records, stack, inventoryOf(records, stack)).flatMap(({ name, createdAt }) =>
    volumesSince !== undefined && createdAt >= volumesSince ? name : [],
  );
  await inTurn(...union(others?.volumes ?? [], own).map((volume) => () => deleteVolume(step, volume)), () =>
    deleteUnused(step, expiredSnapshotDeletionsOf(records, step.operation)),
  );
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
  return finishWrites(records, operation, { isEmpty: left === undefined });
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
