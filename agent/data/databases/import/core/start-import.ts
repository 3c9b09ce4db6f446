import { msg } from '../../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../../protocol/schemas/commands.ts';
import type { CatalogView, DecideContext, Verdict } from '../../../../foundation/catalog/core/verdict.ts';
import { accept, refuseField } from '../../../../foundation/catalog/core/verdict.ts';
import { operationWrite } from '../../../../foundation/operations/core/lifecycle.ts';
import { databaseImport, databaseOperationOf } from '../../../../storage/volumes/core/database-owners.ts';
import { replaceData } from '../../core/databases.ts';

/** Starts an import, or tells one that is waiting which of its databases the links use. */
export function startImport(command: CommandOf<'database.import'>, view: CatalogView, context: DecideContext): Verdict {
  const { stack, database: name, operationId: id, databaseName: chosenName = '' } = command;
  if (id === undefined) return replaceData(command, view, context);
  const operation = databaseOperationOf(view, { stack, name });
  const isRunning = databaseImport.is(operation) && operation.id === id && operation.problem === undefined;
  const names = isRunning ? (operation.facts?.databaseChoices ?? []) : [];
  if (!isRunning || names.length === 0 || names.includes(operation.input.chosenName ?? ''))
    return refuseField('conflict', '/operationId', msg('databases.not-asking', { id }));
  if (!names.includes(chosenName))
    return refuseField('invalid-request', '/databaseName', msg('databases.choose-one', { names }));
  const answered = { ...operation, input: { ...operation.input, chosenName } };
  return { ...accept({}, operationWrite(answered)), operation: answered };
}
