import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { isStackOperation } from '../../../../protocol/schemas/stacks/stack-operation.ts';
import type { DeployState, StackRecord } from '../../../../protocol/schemas/workloads/stack.ts';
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
import { deployStateOf, markChanged, newStack, putStack, readStack } from '../../../workloads/apps/core/stacks.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { chunkRecords, settingsRecords } from '../records.ts';
import { storedDeploysOf, withHistory } from './history.ts';
import type { StackRun } from './operation-types.ts';

// Reads and writes the deploy state of a stack, which is the `deploys` field of its record.
//
// - The state names the stack's latest operation. Only that one may run.
// - `start-deploy.ts` and `start-removal.ts` write the state when an operation starts, and `finish-writes.ts` when it ends.
// - A change set can be larger than a record, so it is stored beside the state in chunks.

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

/** Accepts a command that starts an operation on a stack, or that joins the running one without any writes. */
export const acceptOperation = (operation: StackRun, writes: readonly Write[]): Verdict => ({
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

/** Checks whether its stack refers to an operation, and whether the change set of a deploy is here. */
export function isCurrent(view: CatalogView, { id, kind, stack }: StackRun): boolean {
  if (deployStateOf(view, stack)?.operationId !== id) return false;
  const chunkAt = (index: number) => view.get(chunkRecords.key(stack, id, index));
  return kind === 'stack-remove' || Array.from({ length: chunkAt(0)?.count ?? 1 }).every((_, index) => chunkAt(index));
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

/** Checks whether a stack's first deploy has failed and was undone. Its source is stored for the next try, but nothing runs from it. */
export function isFirstDeployUndone({ deploys, history = [] }: Partial<StackRecord> = {}): boolean {
  if (deploys === undefined || deploys.isRemoved || deploys.retained.length > 0) return false;
  // The deploy state of a removal looks the same, but a removal is not in the history.
  return deploys.inventory.apps.length === 0 && history.some(({ operationId }) => operationId === deploys.operationId);
}
