import { ShoalError } from '../../../../../protocol/errors.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { TableRestore } from '../../../../../protocol/schemas/data/backups/restore.ts';
import type { Op } from '../../../../foundation/operations/op.ts';
import { defineOperation } from '../../../../foundation/operations/operation-kind.ts';
import type { StepScope } from '../../../../foundation/operations/step-scope.ts';
import { failureOf } from '../../../../foundation/operations/steps.ts';
import { listDatabases } from '../../../../storage/volumes/core/database-owners.ts';
import { fullNameOf } from '../../../databases/core/databases.ts';
import { serverOf } from '../../../databases/server-of.ts';
import { tableOperation } from '../../drills/core/decisions.ts';
import { DRILLS_STEWARD_KEY } from '../../drills/records.ts';
import type { RestoresApi } from '../api.ts';
import { chooseDatabase } from '../core/tables.ts';
import type { RestoreDeps } from '../deps.ts';
import { drillActorOf, forgetCopy, removeCopy, startCopy } from '../temporary-fork.ts';
import { openTable } from './table-tasks.ts';

/** Indexes can take hours. A second load would discard what clients have written since the first. */
const COPY = { timeoutMs: 12 * 3_600_000, isOnce: true };
const SERVER_WAIT = { timeoutMs: 120_000 };

/** Defines the operation that restores a database as a temporary fork, and copies one table from it into the live database. */
export const defineTableRestore = (deps: RestoreDeps, restores: RestoresApi['restores']) =>
  defineOperation(tableOperation, {
    stewardKey: () => DRILLS_STEWARD_KEY,
    quorum: 'majority',
    actor: ({ stack = '' }) => drillActorOf(deps.records, stack),
    plan: () => ['prove-backup', 'copy-table', 'remove-copy'],
    async run(op) {
      const { copy, source } = op.input;
      const remove = (step: StepScope) => removeCopy(deps.records, step, copy);
      op.atEnd(() => forgetCopy(deps.records, copy));
      op.undo('remove-copy', remove);
      await op.step('prove-backup', async (step) =>
        step.join(await startCopy(deps.records, restores, step, { ...source, as: copy })),
      );
      const failure = await failureOf(op.step('copy-table', (step) => copyTable(deps, op, step), COPY));
      if (failure !== undefined) {
        // A commit whose answer was lost looks like any other failure.
        if (failure.code !== 'not-found') op.note(msg('tables.all-or-nothing'));
        throw failure;
      }
      // The table is back, even if a user has just cancelled. The controller of drills removes a copy that stays.
      await failureOf(op.commit().then(() => op.step('remove-copy', remove)));
    },
  });

async function copyTable(deps: RestoreDeps, op: Op<TableRestore>, step: StepScope): Promise<void> {
  const { copy, source, table, isReplaced } = op.input;
  const live = chooseDatabase(deps.records, op.stack, source.only);
  const findSaved = () =>
    serverOf(deps, live, step.actor) &&
    listDatabases(deps.records, copy).find((database) => serverOf(deps, database, step.actor));
  const database = fullNameOf(live);
  const saved = await step.wait(msg('databases.waiting-for-server', { database }), findSaved, SERVER_WAIT);
  using from = openTable(deps, saved, table, step);
  using to = openTable(deps, live, table, step);
  const kind = await from.probe();
  if (kind === 'missing') throw new ShoalError('not-found', msg('tables.not-found', { table }));
  if (kind === 'partition' && !isReplaced) throw new ShoalError('not-found', msg('tables.partition', { table }));
  const kept = isReplaced ? op.record.id.toLowerCase() : '';
  const { count, lost, added } = await to.load(kept, from.dump(kept));
  step.summary = { message: msg('tables.restored', { count, table, database }) };
  if (isReplaced) op.note(msg('tables.kept', { kept }));
  if (lost.length > 0) op.note(msg('tables.lost', { names: lost }));
  if (added.length > 0) op.note(msg('tables.added', { names: added }));
}
