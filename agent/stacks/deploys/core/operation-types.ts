import { msg } from '../../../../protocol/messages/message.ts';
import type { SequentialRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import { isStackOperation, StackInput } from '../../../../protocol/schemas/stacks/stack-operation.ts';
import { overlay } from '../../../foundation/catalog/core/overlay.ts';
import type { CatalogView, DecideContext, Write } from '../../../foundation/catalog/core/verdict.ts';
import { supersedeOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { runningOperationsOf } from '../../../foundation/operations/core/locks.ts';
import { operationType } from '../../../foundation/operations/core/operation-type.ts';

const titles = {
  'stack-adopt': 'operation-kinds.stack-adopt',
  'stack-bin': 'operation-kinds.stack-bin',
  'stack-undelete': 'operation-kinds.stack-undelete',
  'stack-deploy': 'operation-kinds.stack-deploy',
  'stack-rollback': 'operation-kinds.stack-rollback',
  'stack-fork': 'operation-kinds.stack-fork',
  'stack-remove': 'operation-kinds.stack-remove',
} as const;

export type StackKind = keyof typeof titles;

/** The record of an operation on a stack. */
export type StackRun = SequentialRecord & { readonly stack: string; readonly input: StackInput };

export const stackOperationType = (kind: StackKind) => operationType(kind, StackInput);

/** Narrows the record that the engine passes to the functions of a stack's operation. */
export function asStackRun(record: SequentialRecord): StackRun {
  if (!isStackOperation(record)) throw new Error(`the operation ${record.id} does not work on a stack`);
  return record;
}

/** Returns the write that ends an operation because another one on its stack has replaced it. */
export const superseding = (running: StackRun, nowMs: number): Write =>
  supersedeOperation(running, msg('stacks.superseded'), nowMs);

/**
 * Starts an operation that locks its stack. The stack's record will refer to it, so it replaces any that still runs: one that a
 * removal interrupts, or one that has lost in a partition. A rename keeps its lock.
 */
export function startOnStack(
  kind: StackKind,
  stack: string,
  input: StackInput,
  view: CatalogView,
  context: DecideContext,
) {
  const ended = runningOperationsOf(view)
    .filter(isStackOperation)
    .filter((running) => running.kind !== 'stack-rename')
    .flatMap((running) => (running.stack === stack ? superseding(running, context.nowMs) : []));
  const fields = {
    title: msg(titles[kind], { stack }),
    stack,
    subject: { type: 'stack' as const },
    locks: ['stack'],
    input,
    ...(['stack-remove', 'stack-bin', 'stack-undelete'].includes(kind) && { isCommitted: true }),
  };
  return stackOperationType(kind).start(fields, overlay(view, ended), context, ...ended);
}
