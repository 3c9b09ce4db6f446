import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import { defineCommand } from '../catalog/core/command.ts';
import type { CatalogView, Verdict } from '../catalog/core/verdict.ts';
import { refuse } from '../catalog/core/verdict.ts';
import { operationRecords } from '../catalog/records.ts';
import { canCancel, operationWrite, readOperation } from './core/lifecycle.ts';
import { stackOf } from './core/locks.ts';
import { cancellationRecords } from './records.ts';

const alreadyEndedCodes = {
  succeeded: 'apps.already-succeeded',
  failed: 'apps.already-failed',
  cancelled: 'apps.already-cancelled',
  superseded: 'operations.already-superseded',
} as const;

/**
 * Asks the steward of a running operation to cancel it. Repeating the request changes nothing, except that a sequential operation
 * which is undoing its steps gives up the current one.
 */
function cancel(
  { operationId: id, stack, hostId, isWithdrawn }: CommandOf<'operation.cancel'>,
  view: CatalogView,
): Verdict {
  const operation = readOperation(view, id);
  const isOfHost = hostId === undefined || (operation && 'hostId' in operation && operation.hostId === hostId);
  if (operation === undefined || stackOf(operation) !== stack || !isOfHost)
    return refuse('not-found', msg('operations.not-found', { id }));
  if (operation.state === 'succeeded' && 'app' in operation) {
    const sentences = [msg(alreadyEndedCodes.succeeded, { id }), msg('apps.deploy-or-scale-instead')];
    return refuse('conflict', msg('common.sentences', { sentences }));
  }
  if (operation.state !== 'running') return refuse('conflict', msg(alreadyEndedCodes[operation.state], { id }));
  if (!canCancel(operation)) return refuse('conflict', msg('operations.committed', { id }));
  const cancelled = { ...operation, cancelRequested: true, ...(isWithdrawn && { isWithdrawn }) };
  const cancellation = { key: cancellationRecords.key(id), value: {} };
  const writes = operation.cancelRequested === true ? [] : [operationWrite(cancelled), cancellation];
  return { ok: true, writes, body: cancelled, primaryKey: operationRecords.key(id), operation: cancelled };
}

export const operationCommands = [
  defineCommand('operation.cancel', {
    resource: ({ stack, hostId }) => {
      if (stack) return { type: 'stack', stack };
      if (hostId) return { type: 'host', host: hostId };
      return { type: 'mesh' };
    },
    stewardKey: ({ stewardKey }) => stewardKey,
    references: ({ operationId }) => [operationRecords.key(operationId)],
    decide: cancel,
    event: ({ operationId: id, stack, hostId, isWithdrawn }) => ({
      kind: 'operation.cancel',
      message: msg(isWithdrawn ? 'operations.event-withdraw' : 'operations.event-cancel', { id }),
      ...(stack && { stack }),
      ...(hostId && { host: hostId }),
    }),
  }),
];
