import { newId, type OperationId } from '../../../protocol/ids.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { RebalanceRecord } from '../../../protocol/schemas/move.ts';
import type { MoveOperationRecord } from '../../../protocol/schemas/operation.ts';
import { type CatalogView, type DecideContext, refuse, timestamp, type Verdict } from '../../catalog/core/verdict.ts';
import { operationRecords } from '../../catalog/records.ts';
import { rebalanceRecord } from '../../hosts/records.ts';
import { cancelMoves, readMoveOperation } from './drains.ts';

/** Moves containers so that hosts are evenly used. One at a time in the mesh; one under way is answered. */
export function startRebalance(
  command: CommandOf<'rebalance.start'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const current = view.get(rebalanceRecord.key());
  const running = current === undefined ? undefined : readMoveOperation(view, current.operationId);
  if (running?.state === 'running') {
    return { ok: true, writes: [], body: running, primaryKey: rebalanceRecord.key(), operation: running };
  }
  const id = newId<OperationId>('operation', context.nowMs, context.rng);
  const isDone = command.moves.length === 0;
  const createdAt = timestamp(context);
  const operation: MoveOperationRecord = {
    id,
    kind: 'rebalance',
    state: isDone ? 'succeeded' : 'running',
    moves: command.moves,
    unmoved: [],
    createdAt,
    ...(isDone ? { finishedAt: createdAt } : {}),
    actor: context.actorId,
    acceptedBy: context.acceptedBy,
  };
  const record: RebalanceRecord = { operationId: id, moves: command.moves.map(({ containerId }) => containerId) };
  const writes = [
    { key: operationRecords.key(id), value: operation },
    ...(isDone ? [] : [{ key: rebalanceRecord.key(), value: record }]),
  ];
  return { ok: true, writes, body: operation, primaryKey: operationRecords.key(id), operation };
}

/** Containers that have not moved stay where they are. */
export function cancelRebalance(command: CommandOf<'rebalance.cancel'>, view: CatalogView): Verdict {
  const before = readMoveOperation(view, command.operationId);
  if (before === undefined || before.kind !== 'rebalance') {
    return refuse('not-found', `There is no operation ${command.operationId} that evens out hosts.`);
  }
  return cancelMoves(before, operationRecords.key(command.operationId));
}
