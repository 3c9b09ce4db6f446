import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { MoveOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { RebalanceRecord } from '../../../../protocol/schemas/workloads/move.ts';
import type { CatalogView, DecideContext, Verdict } from '../../../foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { rebalanceRecord } from '../../../foundation/hosts/records.ts';
import { beginOperation, endOperation, operationWrite } from '../../../foundation/operations/core/lifecycle.ts';
import { readMoveOperation } from './drains.ts';

/** Starts a rebalance. The mesh runs one at a time, so if one is already running, that operation is returned. */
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
  const begun: MoveOperationRecord = {
    ...beginOperation(context),
    kind: 'rebalance',
    moves: command.moves,
    unmoved: [],
  };
  const id = begun.id;
  const isDone = command.moves.length === 0;
  const operation = isDone ? endOperation(begun, undefined, context.nowMs) : begun;
  const record: RebalanceRecord = { operationId: id, moves: command.moves.map(({ containerId }) => containerId) };
  const writes = [operationWrite(operation), ...(isDone ? [] : [{ key: rebalanceRecord.key(), value: record }])];
  return { ok: true, writes, body: operation, primaryKey: operationRecords.key(id), operation };
}
