import { ShoalError } from '../../../../../protocol/errors.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { Command } from '../../../../../protocol/schemas/commands.ts';
import type { RestorePlan, RestoreRequest } from '../../../../../protocol/schemas/data/backups/restore.ts';
import { refuseLocked } from '../../../../foundation/operations/core/locks.ts';
import { isError } from '../../../../stacks/deploys/plan/check-plan.ts';
import type { PlanContext } from '../../../../workloads/apps/api.ts';
import { fullNameOf } from '../../../databases/core/databases.ts';
import { copyNameOf, tableOperation } from '../../drills/core/decisions.ts';
import { chooseDatabase, quotedTableName } from '../core/tables.ts';
import type { RestoreDeps } from '../deps.ts';
import { openTable } from './table-tasks.ts';

/** Plans the restore of one table. Whether it existed at that time is only known once the temporary fork runs. */
export async function planTable(
  deps: RestoreDeps,
  stack: string,
  { table: given = '', replaceTable, ...request }: RestoreRequest,
  context: PlanContext,
  planFork: (request: RestoreRequest) => Promise<RestorePlan>,
) {
  const table = quotedTableName(given);
  const record = chooseDatabase(deps.records, stack, request.only);
  const busy = refuseLocked(deps.records, { stack, name: tableOperation.kind });
  if (busy) throw new ShoalError(busy.code, busy.codedDetail);
  const database = fullNameOf(record);
  const copy = copyNameOf(deps.records, stack, 'table');
  const { fork: _, backup, ...plan } = await planFork({ ...request, only: [database], as: copy });
  // The name may have been that of an ordinary app, whose fork would start the whole stack.
  if (!plan.notices.some(isError) && (plan.apps.length !== 1 || !plan.volumes[0]?.database))
    throw new ShoalError('not-found', msg('restores.not-found', { stack }));
  using live = openTable(deps, record, table, context);
  const isReplaced = (await live.probe()) !== 'missing';
  return {
    plan: { ...plan, ...(backup && { backup }), apps: [], table: { name: table, database, isReplaced } },
    refused: undefined,
    async command(): Promise<Command> {
      if (isReplaced && !replaceTable) throw new ShoalError('conflict', msg('tables.exists', { table, database }));
      const source = { ...request, only: [database], ...(!request.at && backup && { backup }) };
      return { kind: 'table.restore', stack, table, isReplaced, copy, source };
    },
  };
}
